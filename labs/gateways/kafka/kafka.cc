#include "labs/gateways/kafka/kafka.h"

#include "labs/gateways/gather.h"
#include "labs/gateways/kafka/kafka_groups.h"
#include "labs/gateways/log_client.h"

namespace gateways {
namespace kafka {
namespace {

constexpr std::string_view kTopic = "events";
constexpr int kBrokerId = 1;

using messaging::Offset, messaging::PollReply;

// A request that is being answered.
struct PendingRequest {
  ApiRequest request;
  ResponseCallback respond;
  Reply reply;
  std::shared_ptr<ReplyChannel> line;
  core::Time deadline{};  // Until when a Fetch waits for records.
};

// The answer for one partition when there is nothing but an error code.
WireWriter encode_partition_error(Api api, Error error) {
  if (api == Api::offset_commit) return WireWriter().i16(error);
  if (api == Api::offset_fetch) return WireWriter().i64(-1).text("").i16(error);
  WireWriter out = WireWriter().i16(error).i64(-1).i64(-1);
  return api == Api::fetch ? out.i32(0).blob("") : out;
}

WireWriter encode_answers_by_topic(const ApiRequest& request,
                                   const std::vector<WireWriter>& answers) {
  std::map<std::string, std::vector<std::size_t>> topics;
  for (std::size_t i = 0; i < answers.size(); ++i) topics[request.partitions[i].topic].push_back(i);
  WireWriter out;
  out.i32(topics.size());
  for (const auto& [topic, indexes] : topics) {
    out.text(topic).i32(indexes.size());
    for (const std::size_t i : indexes) out.i32(request.partitions[i].index).raw(answers[i].out);
  }
  if (request.api == Api::produce) out.i32(0);  // Throttle time.
  return out;
}

// A client that uses a newer version is told which one to use (KIP-511).
WireWriter api_versions_response(const ApiRequest& request) {
  WireWriter out;
  const bool supported = is_supported(request.api, request.version);
  out.i16(supported ? kNone : kUnsupportedVersion).i32(kVersions.size());
  for (const ApiVersionRange& range : kVersions)
    out.i16(static_cast<std::uint64_t>(range.api)).i16(range.oldest).i16(range.newest);
  if (supported && request.version > 0) out.i32(0);  // Throttle time.
  return out;
}

class KafkaGateway final : public Gateway {
 public:
  KafkaGateway(const GatewayContext& of, std::uint16_t port, const Limits& limits)
      : Gateway(of),
        connections_(
            of.world.event_loop(), port,
            [this](std::shared_ptr<ReplyChannel> line) {
              return std::make_unique<Client>(*this, std::move(line));
            },
            limits) {
    expire_members();
  }
  std::vector<std::uint16_t> ports() const override { return {connections_.port()}; }
  std::size_t clients() const override { return connections_.clients(); }
  std::uint64_t dropped_count() const override {
    return malformed_ + connections_.dropped_count() + connections_.rejected_count();
  }

 private:
  struct Client final : ProtocolHandler {
    Client(KafkaGateway& at, std::shared_ptr<ReplyChannel> to) : gateway(at), line(std::move(to)) {}
    std::size_t consume(std::string_view bytes) override {
      return gateway.consume_request(line, bytes);
    }
    KafkaGateway& gateway;
    std::shared_ptr<ReplyChannel> line;
  };

  std::size_t consume_request(const std::shared_ptr<ReplyChannel>& line, std::string_view bytes) {
    ApiRequest request;
    std::size_t length = 0;
    try {
      length = read_request(bytes, request);
    } catch (const BadWire&) {
      ++malformed_;
      line->close_after_replies();
    }
    if (length == 0) return 0;
    const Reply reply(line);
    reply.charge_memory(2 * length);
    if (request.api != Api::produce) reply.pause_until_answered();
    WireWriter head = WireWriter().i32(request.correlation);
    if (begins_with_throttle_time(request)) head.i32(0);
    const ResponseCallback respond = [this, reply, head,
                                      silent = request.acks == 0](const WireWriter& body) {
      std::string text =
          silent
              ? ""
              : WireWriter().i32(head.out.size() + body.out.size()).raw(head.out).raw(body.out).out;
      log_.relay.post([reply, text = std::move(text)]() mutable { reply(std::move(text)); });
    };
    const core::Time deadline =
        log_.relay.now() + std::chrono::milliseconds(std::min(request.wait_ms, 5000));
    // A search by time reads a page from each partition.
    const auto by_time = [](const PartitionRequest& item) { return item.offset >= 0; };
    const auto pages =
        request.api == Api::list_offsets ? std::ranges::count_if(request.partitions, by_time) : 0;
    const auto open = std::make_shared<PendingRequest>(
        PendingRequest{std::move(request), respond, reply, line, deadline});
    reply.reserve(
        length + std::min<std::size_t>(pages, log_.relay.partition_count()) * LogClient::kPageBytes,
        0, [this, open] { dispatch(open); });
    return length;
  }

  void dispatch(const std::shared_ptr<PendingRequest>& open) {
    const ApiRequest& request = open->request;
    const ResponseCallback& respond = open->respond;
    const core::Time now = log_.relay.now();
    switch (request.api) {
      case Api::api_versions:
        return respond(api_versions_response(request));
      case Api::metadata:
        return respond(metadata_response(request));
      case Api::find_coordinator:
        return respond(WireWriter().i16(kNone).raw(encode_broker_address()));
      case Api::join_group:
        open->reply.release();  // It waits for the other members, and never reaches the cluster.
        return groups_.join(now, request.group, respond);
      case Api::sync_group:
        open->reply.release();
        return groups_.sync(request.group, respond);
      case Api::heartbeat:
        return respond(WireWriter().i16(groups_.heartbeat(now, request.group)));
      case Api::leave_group:
        return respond(WireWriter().i16(groups_.leave(now, request.group)));
      case Api::fetch:
        return await_records(open);
      default:
        return serve_partition_requests(open);
    }
  }

  std::string encode_broker_address() const {
    return WireWriter().i32(kBrokerId).text("127.0.0.1").i32(connections_.port()).out;
  }

  WireWriter metadata_response(const ApiRequest& request) const {
    const auto topics = request.topics ? std::set(request.topics->begin(), request.topics->end())
                                       : std::set{std::string(kTopic)};
    WireWriter out;
    out.i32(1).raw(encode_broker_address());
    if (request.version >= 1) out.i16(-1);            // No rack.
    if (request.version >= 2) out.text("faultline");  // The cluster's id.
    if (request.version >= 1) out.i32(kBrokerId);     // The controller.
    out.i32(topics.size());
    for (const std::string& topic : topics) {
      const std::uint32_t partitions = topic == kTopic ? log_.relay.partition_count() : 0;
      out.i16(topic != kTopic   ? kUnknownTopicOrPartition
              : partitions == 0 ? kLeaderNotAvailable
                                : kNone);
      out.text(topic);
      if (request.version >= 1) out.i8(0);  // It is not internal.
      out.i32(partitions);
      for (std::uint32_t p = 0; p < partitions; ++p)
        out.i16(kNone).i32(p).i32(kBrokerId).i32(1).i32(kBrokerId).i32(1).i32(kBrokerId);
    }
    return out;
  }

  bool partition_exists(const PartitionRequest& request) const {
    return request.topic == kTopic &&
           static_cast<std::uint32_t>(request.index) < log_.relay.partition_count();
  }

  // A Fetch first asks where the partitions end. It waits until one has records or an error to
  // report, and reserves room for those.
  void await_records(const std::shared_ptr<PendingRequest>& open) {
    auto& partitions = open->request.partitions;
    const auto counted =
        gather_answers<int>(partitions.size(), [this, open](const std::vector<int>& has_page) {
          const auto pages = static_cast<std::size_t>(std::ranges::count(has_page, 1));
          const auto& requested = open->request.partitions;
          const bool idle = std::ranges::all_of(
              requested, [](const PartitionRequest& request) { return request.at_end; });
          if (!idle || log_.relay.now() >= open->deadline || open->line->closing())
            return open->reply.reserve(0, pages * LogClient::kPageBytes,
                                       [this, open] { serve_partition_requests(open); });
          LogClient::Offsets from;
          for (const PartitionRequest& request : requested)
            from.emplace_back(request.index + 1, request.offset);
          open->reply.release();
          log_.wait_for_records(std::move(from), open->deadline, open->line,
                                [this, open] { await_records(open); });
        });
    for (std::size_t i = 0; i < partitions.size(); ++i) {
      PartitionRequest& request = partitions[i];
      if (!partition_exists(request)) counted(i, 0);
      else
        log_.get_offset_range(request.index + 1, [&request, counted, i](const PollReply* bounds) {
          if (!bounds) request.error = kLeaderNotAvailable;
          request.at_end = bounds && bounds->watermark == static_cast<Offset>(request.offset);
          counted(i, bounds && !request.at_end ? 1 : 0);
        });
    }
  }

  void serve_partition_requests(const std::shared_ptr<PendingRequest>& open) {
    ApiRequest& request = open->request;
    const auto answer = gather_answers<WireWriter>(
        request.partitions.size(), [open](const std::vector<WireWriter>& responses) {
          open->respond(encode_answers_by_topic(open->request, responses));
        });
    for (std::size_t i = 0; i < request.partitions.size(); ++i) {
      PartitionRequest& partition = request.partitions[i];
      const ResponseCallback respond = [answer, i](const WireWriter& part) { answer(i, part); };
      if (!partition_exists(partition)) partition.error = kUnknownTopicOrPartition;
      if (partition.error != kNone) respond(encode_partition_error(request.api, partition.error));
      else if (request.api == Api::produce) handle_produce(partition, request.acks, respond);
      else if (request.api == Api::fetch) handle_fetch(partition, respond);
      else if (request.api == Api::list_offsets) list_offset(partition, respond);
      else if (request.api == Api::offset_commit) commit_offset(partition, request.group, respond);
      else fetch_committed_offset(partition, request.group, respond);
    }
  }

  void handle_produce(PartitionRequest& request, int acks, const ResponseCallback& respond) {
    log_.append(request.index + 1, std::move(request.messages),
                acks < 0 ? messaging::Acks::all : messaging::Acks::leader,
                [respond](const messaging::ProduceReply* reply) {
                  respond(reply ? WireWriter().i16(kNone).i64(reply->offset).i64(-1)
                                : encode_partition_error(Api::produce, kTimedOut));
                });
  }

  void handle_fetch(const PartitionRequest& request, const ResponseCallback& respond) {
    const Offset from = request.offset;
    if (request.at_end) return respond(WireWriter().i16(kNone).i64(from).i64(from).i32(0).blob(""));
    log_.read(request.index + 1, from, [=, this](const PollReply* reply) {
      const Error error = !reply                                   ? kLeaderNotAvailable
                          : reply->status == messaging::Status::ok ? kNone
                                                                   : kOffsetOutOfRange;
      if (error != kNone) return respond(encode_partition_error(Api::fetch, error));
      respond(WireWriter()
                  .i16(kNone)
                  .i64(reply->watermark)
                  .i64(reply->watermark)
                  .i32(0)
                  .blob(encode_record_batch(reply->records, from, reply->next, epoch_ms_)));
    });
  }

  void list_offset(const PartitionRequest& request, const ResponseCallback& respond) {
    log_.get_offset_range(request.index + 1, [=, this](const PollReply* reply) {
      if (!reply) respond(encode_partition_error(Api::list_offsets, kLeaderNotAvailable));
      else if (request.offset < 0)
        respond(WireWriter().i16(kNone).i64(-1).i64(request.offset == -1 ? reply->watermark
                                                                         : reply->start));
      else
        find_offset_by_time(request, reply->start, reply->watermark,
                            encode_partition_error(Api::list_offsets, kNone), respond);
    });
  }

  // Finds the first record at or after a time. `best` is the answer if there is none from `low` to
  // before `high`.
  void find_offset_by_time(const PartitionRequest& request, Offset low, Offset high,
                           const WireWriter& best, const ResponseCallback& respond) {
    if (low >= high) return respond(best);
    const Offset middle = low + (high - low) / 2;
    log_.read(request.index + 1, middle, [=, this](const PollReply* reply) {
      if (!reply || reply->status != messaging::Status::ok)
        return respond(encode_partition_error(Api::list_offsets, kLeaderNotAvailable));
      if (reply->records.empty()) return find_offset_by_time(request, low, middle, best, respond);
      const std::int64_t at = epoch_ms_ + to_world_millis(reply->records[0].at);
      if (at < request.offset) find_offset_by_time(request, middle + 1, high, best, respond);
      else
        find_offset_by_time(request, low, middle,
                            WireWriter().i16(kNone).i64(at).i64(reply->records[0].offset), respond);
    });
  }

  void commit_offset(const PartitionRequest& request, const GroupRequest& group,
                     const ResponseCallback& respond) {
    if (const Error error = request.offset < 0 ? kOffsetOutOfRange : groups_.validate_commit(group))
      return respond(WireWriter().i16(error));
    log_.commit("kafka:" + group.name, request.index + 1, request.offset, true, [respond](bool ok) {
      respond(WireWriter().i16(ok ? kNone : kCoordinatorNotAvailable));
    });
  }

  void fetch_committed_offset(const PartitionRequest& request, const GroupRequest& group,
                              const ResponseCallback& respond) {
    log_.committed_offsets("kafka:" + group.name, [respond, partition = request.index + 1](
                                                      const LogClient::Positions* positions) {
      if (positions && positions->contains(partition))
        respond(WireWriter().i64(positions->at(partition).offset).text("").i16(kNone));
      else
        respond(encode_partition_error(Api::offset_fetch,
                                       positions ? kNone : kCoordinatorNotAvailable));
    });
  }

  void expire_members() {
    groups_.expire(log_.relay.now());
    log_.relay.after(std::chrono::milliseconds(100), [this] { expire_members(); });
  }

  LogClient log_{*this};
  GroupCoordinator groups_;
  const std::int64_t epoch_ms_ =
      std::chrono::system_clock::now().time_since_epoch() / std::chrono::milliseconds(1) -
      to_world_millis(log_.relay.now());
  std::uint64_t malformed_ = 0;
  ConnectionServer connections_;
};

}  // namespace
}  // namespace kafka

std::unique_ptr<Gateway> open_kafka(const GatewayContext& house, std::uint16_t port,
                                    const Limits& limits) {
  return std::make_unique<kafka::KafkaGateway>(house, port, limits);
}

}  // namespace gateways
