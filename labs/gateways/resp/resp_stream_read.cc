// XREAD and XREADGROUP.
#include "labs/gateways/gather.h"
#include "labs/gateways/resp/resp_session.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace gateways {
namespace {

class StreamRead : public std::enable_shared_from_this<StreamRead> {
 public:
  explicit StreamRead(const RespCall& c)
      : streams_(*c.gateway().streams), line_(c.session.reply_channel()), answer_(c.answer) {}

  void start(const RespCall& c) {
    if (const std::string error = parse(c.words, c.command.name == std::string_view("xreadgroup"));
        !error.empty())
      return answer_(error);
    // A blocked client must still be read from, or we would not notice that it has left.
    if (deadline_ == core::Time{}) answer_.pause_until_answered();
    if (!group_) return await_records();
    const auto found = gather_answers<std::string>(cursors_.size(),
                                                   [self = shared_from_this()](const auto& errors) {
                                                     for (const std::string& error : errors)
                                                       if (!error.empty())
                                                         return self->answer_(error);
                                                     self->await_records();
                                                   });
    for (std::size_t i = 0; i < cursors_.size(); ++i)
      streams_.find_group(cursors_[i].stream, *group_,
                          [this, found, i](StreamGroup* group, const std::string& error) {
                            cursors_[i].group = group;
                            found(i, error);
                          });
  }

 private:
  static constexpr std::size_t kMaxStreams = 8;
  struct Cursor {
    std::string stream;
    std::optional<messaging::Offset> from;  // Nullopt: `$` or `>`.
    StreamGroup* group = nullptr;
    bool has_page = false;  // There is something to read, and room is reserved for it.
    // It asks for the consumer's pending entries.
    bool reads_pending() const { return group && from; }
    messaging::Offset& position() { return from ? *from : group->next; }
  };
  // Gets the stream's part of the reply, an error, or nothing. Keeps this object alive.
  using ScanCallback = std::function<void(std::string)>;

  std::string parse(const std::vector<std::string>& arguments, bool grouped) {
    std::size_t i = 1;
    for (; i + 2 < arguments.size() && strings::to_lower(arguments[i]) != "streams"; ++i) {
      const std::string option = strings::to_lower(arguments[i]);
      std::uint32_t number = 0;
      if (option == "group") {
        group_ = arguments[++i];
        consumer_ = std::hash<std::string>()(arguments[++i]);
      } else if (option == "noack") no_ack_ = true;
      else if ((option != "count" && option != "block") || !core::parse(arguments[++i], number))
        return resp_error("ERR syntax error");
      else if (option == "count") count_ = number;
      else
        deadline_ =
            streams_.log.relay.now() + std::chrono::milliseconds(number == 0 ? ~0u : number);
    }
    if (i + 2 >= arguments.size() || (arguments.size() - i) % 2 == 0 ||
        grouped != group_.has_value())
      return resp_error("ERR syntax error");
    const std::size_t count = (arguments.size() - i) / 2;
    if (count > kMaxStreams)
      return resp_error("ERR at most " + std::to_string(kMaxStreams) +
                        " streams can be read at once");
    for (++i; i + count < arguments.size(); ++i) {
      cursors_.push_back({arguments[i], offset_after_id(arguments[i + count])});
      if (!cursors_.back().from && arguments[i + count] != (grouped ? ">" : "$"))
        return kBadStreamId;
    }
    return "";
  }

  // Asks where the partitions end, and reserves room for those that have something to read.
  void await_records() {
    const auto counted = gather_answers<int>(
        cursors_.size(), [self = shared_from_this()](const std::vector<int>& pages) {
          if (std::ranges::count(pages, -1) > 0) return self->answer_(kLogUnavailable);
          const auto count = static_cast<std::size_t>(std::ranges::count(pages, 1));
          if (count == 0) return self->reply_or_block({});
          self->answer_.reserve(0, count * LogClient::kPageBytes, [self] { self->scan_all(); });
        });
    for (std::size_t i = 0; i < cursors_.size(); ++i)
      streams_.log.get_offset_range(
          streams_.partition(cursors_[i].stream),
          [&cursor = cursors_[i], counted, i](const messaging::PollReply* bounds) {
            if (!bounds) return counted(i, -1);
            if (!cursor.from && !cursor.group) cursor.from = bounds->watermark;
            cursor.has_page = cursor.reads_pending() || cursor.position() < bounds->watermark;
            counted(i, cursor.has_page ? 1 : 0);
          });
  }

  void scan_all() {
    const auto found = gather_answers<std::string>(
        cursors_.size(),
        [self = shared_from_this()](const auto& results) { self->reply_or_block(results); });
    for (std::size_t i = 0; i < cursors_.size(); ++i)
      read_stream(cursors_[i], [found, i](std::string part) { found(i, std::move(part)); });
  }

  // Reads page after page until one has entries of this stream.
  void read_stream(Cursor& cursor, const ScanCallback& found) {
    const auto partition = streams_.partition(cursor.stream);
    if (!cursor.has_page) return found("");
    if (!cursor.from && cursor.group->pending.size() >= RespStreams::kMaxPending)
      return found(resp_error("ERR the group has too many pending entries: XACK some first"));
    const messaging::Offset asked = cursor.position();
    streams_.log.read(
        partition, asked, [this, &cursor, found, asked](const messaging::PollReply* page) {
          if (!page) return found(kLogUnavailable);
          if (deadline_ != core::Time{} && line_->closing()) return found("");
          const std::vector<std::string> entries = collect_entries(cursor, *page);
          if (entries.empty() && cursor.position() > asked && cursor.position() < page->watermark)
            return read_stream(cursor, found);
          if (cursor.group && no_ack_ && !entries.empty())
            streams_.commit(cursor.stream, *group_, *cursor.group, [](bool) {});
          found(entries.empty() && !cursor.reads_pending()
                    ? ""
                    : resp_array({resp_bulk(cursor.stream), resp_array(entries)}));
        });
  }

  std::vector<std::string> collect_entries(Cursor& cursor, const messaging::PollReply& page) {
    std::vector<std::string> entries;
    // Another consumer of the group may have moved it meanwhile.
    messaging::Offset& position = cursor.position();
    for (const auto& record : page.records) {
      if (record.offset < position || record.key != cursor.stream) continue;
      position = record.offset + 1;
      if (cursor.reads_pending()) {
        const auto it = cursor.group->pending.find(record.offset);
        if (it == cursor.group->pending.end() || it->second != consumer_) continue;
      } else if (cursor.group && !no_ack_) {
        cursor.group->pending[record.offset] = consumer_;
      }
      entries.push_back(encode_stream_entry(record));
      if (entries.size() == count_) return entries;
    }
    position = std::max({position, page.next, page.start});
    return entries;
  }

  void reply_or_block(std::vector<std::string> parts) {
    std::string error;
    for (std::string& part : parts)
      if (part.starts_with('-')) error = std::exchange(part, "");
    std::erase(parts, "");
    if (!parts.empty()) return answer_(resp_array(parts));
    if (!error.empty()) return answer_(error);
    if (streams_.log.relay.now() >= deadline_ || line_->closing()) return answer_("*-1\r\n");
    answer_.release();
    LogClient::Offsets from;
    for (Cursor& cursor : cursors_)
      from.emplace_back(streams_.partition(cursor.stream), cursor.position());
    streams_.log.wait_for_records(std::move(from), deadline_, line_,
                                  [self = shared_from_this()] { self->await_records(); });
  }

  RespStreams& streams_;
  std::shared_ptr<ReplyChannel> line_;
  Reply answer_;
  std::vector<Cursor> cursors_;
  std::optional<std::string> group_;
  std::size_t consumer_ = 0;
  std::size_t count_ = 0;  // 0: as many as a page has.
  bool no_ack_ = false;
  core::Time deadline_{};  // Of BLOCK.
};

}  // namespace

void resp::xread(const RespCall& c) { std::make_shared<StreamRead>(c)->start(c); }

}  // namespace gateways
