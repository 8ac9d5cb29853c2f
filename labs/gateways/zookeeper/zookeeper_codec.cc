#include "labs/gateways/zookeeper/zookeeper_codec.h"

#include <algorithm>

namespace gateways {
namespace {

using coordination::Change;
using coordination::Stat;
using coordination::Status;

class JuteReader {
 public:
  explicit JuteReader(std::string_view bytes) : left_(bytes) {}

  std::uint64_t read_big_endian(std::size_t size) {
    if (left_.size() < size) throw BadZookeeper("the message ends too early");
    std::uint64_t value = 0;
    for (std::size_t i = 0; i < size; ++i)
      value = value << 8 | static_cast<unsigned char>(left_[i]);
    left_.remove_prefix(size);
    return value;
  }
  std::int32_t int32() { return static_cast<std::int32_t>(read_big_endian(4)); }
  std::int64_t int64() { return static_cast<std::int64_t>(read_big_endian(8)); }
  bool boolean() { return read_big_endian(1) != 0; }
  // -1 means null, which is treated as empty.
  std::string text() {
    const std::int32_t length = int32();
    if (length < 0) return "";
    if (static_cast<std::size_t>(length) > left_.size())
      throw BadZookeeper("a string is longer than its message");
    const std::string_view bytes = left_.substr(0, static_cast<std::size_t>(length));
    left_.remove_prefix(bytes.size());
    return std::string(bytes);
  }
  bool next_is_null() const { return JuteReader(*this).int32() < 0; }
  // A list's length. Each item takes at least four bytes.
  std::size_t read_list_length(std::size_t most) {
    const std::int32_t items = int32();
    if (items < 0) return 0;
    if (static_cast<std::size_t>(items) > std::min(most, left_.size() / 4))
      throw BadZookeeper("a list is too long");
    return static_cast<std::size_t>(items);
  }
  bool at_end() const { return left_.empty(); }

 private:
  std::string_view left_;
};

class JuteWriter {
 public:
  JuteWriter& write_big_endian(std::uint64_t value, std::size_t size) {
    for (std::size_t i = size; i-- > 0;) out_ += static_cast<char>(value >> (8 * i) & 0xff);
    return *this;
  }
  JuteWriter& int32(std::int64_t value) {
    return write_big_endian(static_cast<std::uint64_t>(value), 4);
  }
  JuteWriter& int64(std::int64_t value) {
    return write_big_endian(static_cast<std::uint64_t>(value), 8);
  }
  JuteWriter& boolean(bool value) { return write_big_endian(value ? 1 : 0, 1); }
  JuteWriter& text(std::string_view value) {
    int32(static_cast<std::int64_t>(value.size()));
    out_ += value;
    return *this;
  }
  JuteWriter& raw(std::string_view value) {
    out_ += value;
    return *this;
  }
  JuteWriter& stat(const Stat& of, std::int64_t epoch_ms) {
    const auto wall = [&](core::Time time) {
      return epoch_ms + time.time_since_epoch().count() / 1'000'000;
    };
    int64(static_cast<std::int64_t>(of.created)).int64(static_cast<std::int64_t>(of.modified));
    int64(wall(of.created_at)).int64(wall(of.modified_at));
    int32(static_cast<std::int64_t>(of.version))
        .int32(static_cast<std::int64_t>(of.children_version))
        .int32(0);
    int64(static_cast<std::int64_t>(of.owner)).int32(static_cast<std::int64_t>(of.bytes));
    return int32(static_cast<std::int64_t>(of.children))
        .int64(static_cast<std::int64_t>(of.children_modified));
  }
  // With its length prefix.
  std::string framed_message() const {
    JuteWriter frame;
    frame.text(out_);
    return frame.out_;
  }
  std::string take() { return std::move(out_); }

 private:
  std::string out_;
};

// ACLs are not stored: all clients may do everything.
void skip_acl(JuteReader& in) {
  for (std::size_t left = in.read_list_length(1000); left > 0; --left) {
    in.int32();
    in.text();
    in.text();
  }
}

Change read_write_operation(JuteReader& in, ZkOpCode code) {
  Change change;
  change.path = in.text();
  switch (code) {
    case ZkOpCode::create:
    case ZkOpCode::create_container:
    case ZkOpCode::create_with_stat: {
      change.verb = coordination::ChangeType::create;
      change.null = in.next_is_null();
      change.data = in.text();
      skip_acl(in);
      const std::int32_t flags = in.int32();
      if (flags < 0 || flags > 4) throw BadZookeeper("nodes with a time to live are not supported");
      change.ephemeral = (flags & 1) != 0;
      change.sequential = (flags & 2) != 0;
      return change;
    }
    case ZkOpCode::set_data:
      change.verb = coordination::ChangeType::set;
      change.null = in.next_is_null();
      change.data = in.text();
      break;
    case ZkOpCode::remove:
      change.verb = coordination::ChangeType::remove;
      break;
    case ZkOpCode::check:
      change.verb = coordination::ChangeType::check;
      break;
    default:
      throw BadZookeeper("this cannot be part of a multi");
  }
  change.version = in.int32();
  if (change.version < -1) throw BadZookeeper("a version cannot be negative");
  return change;
}

void read_multi(JuteReader& in, ZkRequest& into, const ZkLimits& limits) {
  for (;;) {
    const auto code = static_cast<ZkOpCode>(in.int32());
    const bool last = in.boolean();
    in.int32();
    if (last) return;
    if (into.changes.size() == limits.changes) throw BadZookeeper("a multi has too many changes");
    into.codes.push_back(code);
    into.changes.push_back(read_write_operation(in, code));
  }
}

void read_watches(JuteReader& in, ZkRequest& into, const ZkLimits& limits) {
  using coordination::WatchType;
  into.seen = in.int64();
  const auto read = [&](WatchType aspect, bool there) {
    for (std::size_t left = in.read_list_length(limits.watches); left > 0; --left)
      into.watches.push_back({aspect, in.text(), there});
  };
  read(WatchType::data, true);
  read(WatchType::data, false);
  read(WatchType::children, true);
}

std::string encode_change_result(ZkOpCode code, const coordination::ChangeResult& done,
                                 std::int64_t epoch_ms) {
  JuteWriter out;
  const bool with_stat = code == ZkOpCode::create_with_stat || code == ZkOpCode::create_container;
  if (code == ZkOpCode::create || with_stat) out.text(done.path);
  if (with_stat || code == ZkOpCode::set_data) out.stat(done.stat, epoch_ms);
  return out.take();
}

}  // namespace

ZkError error_of(Status status) {
  switch (status) {
    case Status::ok:
      return ZkError::ok;
    case Status::no_node:
      return ZkError::no_node;
    case Status::exists:
      return ZkError::exists;
    case Status::bad_version:
      return ZkError::bad_version;
    case Status::not_empty:
      return ZkError::not_empty;
    case Status::under_ephemeral:
      return ZkError::under_ephemeral;
    case Status::bad_path:
      return ZkError::bad_arguments;
    case Status::expired:
    case Status::denied:
      return ZkError::expired;
    default:
      return ZkError::system;
  }
}

std::size_t zk_frame_length(std::string_view bytes, const ZkLimits& limits) {
  if (bytes.size() < 4) return 0;
  const std::uint64_t length = JuteReader(bytes).read_big_endian(4);
  if (length > limits.message) throw BadZookeeper("the message is too long");
  return bytes.size() < length + 4 ? 0 : static_cast<std::size_t>(length) + 4;
}

ZkConnect read_zk_connect(std::string_view message) {
  JuteReader in(message);
  in.int32();  // The protocol's version, which has always been 0.
  ZkConnect connect;
  connect.seen = in.int64();
  connect.timeout_ms = in.int32();
  connect.session = in.int64();
  connect.password = in.text();
  return connect;  // Newer clients also say whether a read-only server would do.
}

ZkRequest read_zk_request(std::string_view message, const ZkLimits& limits) {
  JuteReader in(message);
  ZkRequest request;
  request.number = in.int32();
  request.code = static_cast<ZkOpCode>(in.int32());
  switch (request.code) {
    case ZkOpCode::create:
    case ZkOpCode::create_container:
    case ZkOpCode::create_with_stat:
    case ZkOpCode::remove:
    case ZkOpCode::set_data:
      request.codes = {request.code};
      request.changes = {read_write_operation(in, request.code)};
      break;
    case ZkOpCode::exists:
    case ZkOpCode::get_data:
    case ZkOpCode::get_children:
    case ZkOpCode::get_children_with_stat:
      request.read.path = in.text();
      request.read.watch = in.boolean();
      request.read.list = request.code == ZkOpCode::get_children ||
                          request.code == ZkOpCode::get_children_with_stat;
      break;
    case ZkOpCode::get_acl:
    case ZkOpCode::sync:
      request.read.path = in.text();
      request.read.sync = request.code == ZkOpCode::sync;
      break;
    case ZkOpCode::multi:
      read_multi(in, request, limits);
      break;
    case ZkOpCode::set_watches:
      read_watches(in, request, limits);
      break;
    default:
      break;  // It has no relevant content, or is unknown.
  }
  return request;
}

std::string encode_connect_response(std::int32_t timeout_ms, std::int64_t session,
                                    const std::string& password) {
  return JuteWriter()
      .int32(0)
      .int32(timeout_ms)
      .int64(session)
      .text(password)
      .boolean(false)
      .framed_message();
}

std::string encode_zk_reply(std::int32_t number, coordination::Index index, ZkError error,
                            const std::string& content) {
  return JuteWriter()
      .int32(number)
      .int64(static_cast<std::int64_t>(index))
      .int32(static_cast<std::int32_t>(error))
      .raw(content)
      .framed_message();
}

std::string encode_watch_event(const coordination::NodeEvent& happened) {
  constexpr std::int32_t kConnected = 3;
  const std::int32_t kinds[] = {1, 2, 3, 4};  // In the order of coordination::Happening.
  const std::string content = JuteWriter()
                                  .int32(kinds[static_cast<std::size_t>(happened.what)])
                                  .int32(kConnected)
                                  .text(happened.path)
                                  .take();
  return JuteWriter().int32(kZkEvent).int64(-1).int32(0).raw(content).framed_message();
}

std::string encode_reply_body(const ZkRequest& request, const coordination::SessionReply& answer,
                              std::int64_t epoch_ms) {
  JuteWriter out;
  const auto found = answer.found.value_or(coordination::ReadResult{});
  switch (request.code) {
    case ZkOpCode::exists:
      return out.stat(found.stat, epoch_ms).take();
    case ZkOpCode::get_data:
      return (found.stat.null ? out.int32(-1) : out.text(found.data))
          .stat(found.stat, epoch_ms)
          .take();
    case ZkOpCode::get_acl:
      return out.int32(1).int32(31).text("world").text("anyone").stat(found.stat, epoch_ms).take();
    case ZkOpCode::sync:
      return out.text(request.read.path).take();
    case ZkOpCode::get_children:
    case ZkOpCode::get_children_with_stat:
      out.int32(static_cast<std::int64_t>(found.children.size()));
      for (const std::string& name : found.children) out.text(name);
      if (request.code == ZkOpCode::get_children_with_stat) out.stat(found.stat, epoch_ms);
      return out.take();
    case ZkOpCode::multi:
      for (std::size_t i = 0; i < answer.done.size() && i < request.codes.size(); ++i)
        out.int32(static_cast<std::int32_t>(request.codes[i]))
            .boolean(false)
            .int32(0)
            .raw(encode_change_result(request.codes[i], answer.done[i], epoch_ms));
      return out.int32(-1).boolean(true).int32(-1).take();
    default:
      return answer.done.empty() || request.codes.empty()
                 ? ""
                 : encode_change_result(request.codes[0], answer.done[0], epoch_ms);
  }
}

std::string encode_multi_errors(const ZkRequest& request,
                                const coordination::SessionReply& answer) {
  JuteWriter out;
  for (std::size_t i = 0; i < request.codes.size(); ++i) {
    ZkError error = ZkError::inconsistent;  // It was not tried.
    if (i < answer.done.size())
      error = answer.done[i].status == Status::rolled_back ? ZkError::ok
                                                           : error_of(answer.done[i].status);
    out.int32(-1)
        .boolean(false)
        .int32(static_cast<std::int32_t>(error))
        .int32(static_cast<std::int32_t>(error));
  }
  return out.int32(-1).boolean(true).int32(-1).take();
}

}  // namespace gateways
