#include "labs/gateways/kafka/kafka_codec.h"

#include <set>

#include "labs/gateways/message_escaping.h"

namespace gateways::kafka {
namespace {

using std::int16_t, std::int32_t, std::int64_t;

constexpr std::string_view kEmptyValue = "%";  // In the log, an empty value is Kafka's null.

std::uint32_t crc32c(std::string_view bytes) {
  static constexpr auto kTable = [] {
    std::array<std::uint32_t, 256> table{};
    for (std::uint32_t i = 0; i < table.size(); ++i) {
      table[i] = i;
      for (int bit = 0; bit < 8; ++bit) table[i] = table[i] >> 1 ^ (table[i] & 1 ? 0x82f63b78 : 0);
    }
    return table;
  }();
  std::uint32_t crc = ~0u;
  for (const char byte : bytes)
    crc = crc >> 8 ^ kTable[(crc ^ static_cast<std::uint8_t>(byte)) & 255];
  return ~crc;
}

std::string read_name(WireReader& in) {
  const std::string_view name = in.length_prefixed<int16_t>();
  if (name.size() > kMaxName) throw BadWire("a name is too long");
  return std::string(name);
}

Error read_record(WireReader in, std::vector<messaging::Message>& messages) {
  in.bytes(1);
  in.zigzag();
  in.zigzag();  // Attributes, time, offset.
  const std::string_view key = in.bytes(std::max<int64_t>(in.zigzag(), 0));
  const int64_t length = in.zigzag();
  const std::string_view value = in.bytes(std::max<int64_t>(length, 0));
  if (key.size() + value.size() > kMaxMessage) return kMessageTooLarge;
  if (in.zigzag() != 0) return kInvalidRecord;  // The log has no place for headers.
  messages.push_back(
      {std::string(key), length == 0 ? std::string(kEmptyValue) : escape_message(value)});
  return kNone;
}

Error read_batches(WireReader batches, std::vector<messaging::Message>& messages) {
  while (!batches.rest().empty()) {
    batches.bytes(8);  // Base offset.
    WireReader in(batches.length_prefixed<int32_t>());
    in.bytes(4);  // Leader epoch.
    if (in.read<std::int8_t>() != 2) return kInvalidRecord;
    const auto crc = in.read<std::uint32_t>();
    const bool intact = crc == crc32c(in.rest());
    if (in.read<int16_t>() & 7) return kUnsupportedCompression;
    in.bytes(4 + 8 + 8 + 8 + 2 + 4);  // Last offset, two times, producer, its epoch and sequence.
    for (auto count = in.read<int32_t>(); count > 0; --count)
      if (const Error error = read_record(WireReader(in.bytes(in.zigzag())), messages))
        return error;
    if (!intact) return kCorruptMessage;
  }
  return kNone;
}

void read_partition_requests(WireReader& in, ApiRequest& request) {
  constexpr std::size_t kMaxPartitions = 1000;
  std::set<std::pair<std::string, int32_t>> named;
  for (auto topics = in.read<int32_t>(); topics > 0; --topics) {
    const std::string topic = read_name(in);
    for (auto count = in.read<int32_t>(); count > 0; --count) {
      PartitionRequest partition{topic, in.read<int32_t>()};
      if (!named.emplace(topic, partition.index).second || named.size() > kMaxPartitions)
        throw BadWire("too many partitions, or a duplicate partition");
      if (request.api == Api::produce)
        partition.error =
            read_batches(WireReader(in.length_prefixed<int32_t>()), partition.messages);
      else if (request.api != Api::offset_fetch) partition.offset = in.read<int64_t>();
      if (request.api == Api::fetch) in.bytes(4);                            // Size limit.
      if (request.api == Api::offset_commit) in.length_prefixed<int16_t>();  // Metadata.
      request.partitions.push_back(std::move(partition));
    }
  }
}

void read_group_request(WireReader& in, Api api, int version, GroupRequest& group) {
  group.name = read_name(in);
  if (api == Api::offset_fetch || api == Api::find_coordinator) return;
  if (api != Api::leave_group)
    (api == Api::join_group ? group.session_ms : group.generation) = in.read<int32_t>();
  // The rebalance timeout: the session timeout serves for both.
  if (api == Api::join_group && version >= 1) in.bytes(4);
  group.member = read_name(in);
  if (api == Api::offset_commit) in.bytes(8);  // Retention.
  if (api == Api::join_group) read_name(in);   // "consumer"
  if (api != Api::join_group && api != Api::sync_group) return;
  auto count = in.read<int32_t>();
  if (api == Api::join_group && count > 16) throw BadWire("too many assignment protocols");
  for (; count > 0; --count) {
    const std::string name = read_name(in);
    group.entries.emplace_back(name, in.length_prefixed<int32_t>());
  }
}

void read_request_body(WireReader& in, ApiRequest& request) {
  switch (request.api) {
    case Api::metadata:
      if (auto count = in.read<int32_t>(); count >= (request.version == 0 ? 1 : 0))
        for (request.topics.emplace(); count > 0; --count) request.topics->push_back(read_name(in));
      return;
    case Api::produce:
      read_name(in);  // Transactional id.
      request.acks = in.read<int16_t>();
      in.bytes(4);  // Timeout.
      break;
    case Api::fetch:
      in.bytes(4);  // Replica.
      request.wait_ms = in.read<int32_t>();
      in.bytes(4 + 4 + 1);  // Size limits, isolation.
      break;
    case Api::list_offsets:
      in.bytes(4);  // Replica.
      break;
    default:
      read_group_request(in, request.api, request.version, request.group);
      if (request.api != Api::offset_commit && request.api != Api::offset_fetch) return;
  }
  read_partition_requests(in, request);
}

}  // namespace

bool is_supported(Api api, std::int16_t version) {
  return std::ranges::any_of(kVersions, [&](const ApiVersionRange& range) {
    return range.api == api && range.oldest <= version && version <= range.newest;
  });
}

bool begins_with_throttle_time(const ApiRequest& request) {
  const auto range = std::ranges::find(kVersions, request.api, &ApiVersionRange::api);
  return request.api != Api::api_versions && request.version >= range->throttled;
}

std::size_t read_request(std::string_view bytes, ApiRequest& request) {
  if (bytes.size() < 4) return 0;
  const std::size_t length = WireReader(bytes).read<std::uint32_t>();
  // So is anything that starts like HTTP.
  if (length > kMaxRequest) throw BadWire("the request is too long");
  if (bytes.size() - 4 < length) return 0;
  WireReader in(bytes.substr(4, length));
  request.api = static_cast<Api>(in.read<int16_t>());
  request.version = in.read<int16_t>();
  request.correlation = in.read<int32_t>();
  if (request.api != Api::produce && length > kMaxOther) throw BadWire("the request is too long");
  if (request.api == Api::api_versions) return 4 + length;
  if (!is_supported(request.api, request.version)) throw BadWire("unsupported request or version");
  in.length_prefixed<int16_t>();  // Client id.
  read_request_body(in, request);
  return 4 + length;
}

int64_t to_world_millis(core::Time time) {
  return std::chrono::duration_cast<std::chrono::milliseconds>(time - core::Time{}).count();
}

std::string encode_record_batch(const std::vector<messaging::Record>& records,
                                messaging::Offset from, messaging::Offset next, int64_t epoch_ms) {
  if (next <= from) return "";
  WireWriter body;
  body.i16(0)
      .i32(next - 1 - from)
      .i64(epoch_ms)
      .i64(epoch_ms + (records.empty() ? 0 : to_world_millis(records.back().at)));
  body.i64(-1).i16(-1).i32(-1).i32(records.size());
  for (const auto& record : records) {
    const std::string value = record.value == kEmptyValue ? "" : unescape_message(record.value);
    WireWriter wire_writer;
    wire_writer.i8(0).zigzag(to_world_millis(record.at)).zigzag(record.offset - from);
    wire_writer.zigzag(record.key.empty() ? -1 : std::ssize(record.key)).raw(record.key);
    wire_writer.zigzag(record.value.empty() ? -1 : std::ssize(value)).raw(value).zigzag(0);
    body.zigzag(wire_writer.out.size()).raw(wire_writer.out);
  }
  return WireWriter()
      .i64(from)
      .blob(WireWriter().i32(-1).i8(2).i32(crc32c(body.out)).raw(body.out).out)
      .out;
}

}  // namespace gateways::kafka
