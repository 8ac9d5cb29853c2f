#include "labs/analysis/sql/views.h"

#include <algorithm>
#include <unordered_map>

#include "labs/analysis/sql/plain_views.h"
#include "labs/engine/catalog/body_text.h"
#include "labs/engine/record/run_file.h"
#include "mechanisms/core/codec.h"
#include "mechanisms/core/operation.h"
#include "mechanisms/core/text.h"

namespace sql {
namespace {

using record::Event;
using record::EventKind;
using record::Recording;

constexpr std::size_t kNone = static_cast<std::size_t>(-1);

std::int64_t to_nanos(core::Time time) { return time.time_since_epoch().count(); }
Cell integer_cell(std::uint64_t number) { return static_cast<std::int64_t>(number); }
Cell text_cell(core::BytesView bytes) { return std::string(bytes.begin(), bytes.end()); }

// Reads a recording's events in sequence, without a lookup for each.
class EventReader {
 public:
  explicit EventReader(const Recording& recording) : recording_(recording) {}
  const Recording& recording() const { return recording_; }
  Event event(std::size_t row) { return find(row).event(row - chunk_->first_row); }
  core::BytesView body(std::size_t row) { return find(row).body_of(row - chunk_->first_row); }
  Cell node_name_cell(core::NodeId id) const {
    const auto* info = recording_.node(id);
    return info != nullptr ? Cell(info->name) : Cell();
  }
  Cell name_cell(record::NameId id) const { return recording_.name(id); }
  std::string text(std::size_t row) {
    return catalog::body_text(recording_, event(row), body(row));
  }

 private:
  const record::Chunk& find(std::size_t row) {
    if (!chunk_ || row < chunk_->first_row || row >= chunk_->first_row + record::kChunkRows)
      chunk_ = recording_.chunk_of(row);
    return *chunk_;
  }
  const Recording& recording_;
  std::shared_ptr<const record::Chunk> chunk_;
};

// A message from its send to its end: its first delivery, or else its first drop (as in
// timeline::Flights).
struct Message {
  std::size_t row;
  std::size_t ended = kNone;
  bool lost = false;
};
struct Operation {
  std::size_t row;
  std::size_t ended = kNone;
};

// The recording's rows by category, found in one pass.
struct RowIndex {
  std::vector<Message> messages;
  std::vector<Operation> operations;
  std::vector<std::size_t> metrics, commands, notes;

  explicit RowIndex(const Recording& recording) {
    std::vector<std::uint64_t> sends;                     // The messages' event ids, ascending.
    std::unordered_map<std::uint64_t, std::size_t> open;  // Operations by their number.
    std::size_t row = 0;
    recording.visit(0, recording.size(), [&](const Event& event, core::BytesView) {
      switch (event.kind) {
        case EventKind::send:
          messages.push_back({row});
          sends.push_back(event.id);
          break;
        case EventKind::deliver:
          record_delivery_or_drop(sends, event.ref, row, false);
          break;
        case EventKind::drop:
          record_delivery_or_drop(sends, event.ref, row, true);
          break;
        case EventKind::invoke:
          open[event.ref] = operations.size();
          operations.push_back({row});
          break;
        case EventKind::complete:
          if (const auto found = open.find(event.ref); found != open.end()) {
            operations[found->second].ended = row;
            open.erase(found);
          }
          break;
        case EventKind::metric:
          metrics.push_back(row);
          break;
        case EventKind::command:
          commands.push_back(row);
          break;
        case EventKind::note:
        case EventKind::refuse:
        case EventKind::crash:
        case EventKind::violation:
          notes.push_back(row);
          break;
        default:
          break;
      }
      ++row;
    });
  }

 private:
  void record_delivery_or_drop(const std::vector<std::uint64_t>& sends, std::uint64_t send,
                               std::size_t row, bool dropped) {
    const auto at = std::lower_bound(sends.begin(), sends.end(), send);
    if (at == sends.end() || *at != send) return;
    Message& message = messages[static_cast<std::size_t>(at - sends.begin())];
    if (message.ended != kNone && (dropped || !message.lost)) return;
    message.ended = row;
    message.lost = dropped;
  }
};

// Computed on first use, and shared.
class LazyRowIndex {
 public:
  explicit LazyRowIndex(const Recording& recording) : recording_(recording) {}
  const RowIndex& get() {
    if (!found_) found_ = std::make_unique<RowIndex>(recording_);
    return *found_;
  }

 private:
  const Recording& recording_;
  std::unique_ptr<RowIndex> found_;
};

class EventRows : public RowSource {
 public:
  explicit EventRows(const Recording& recording) : reader_(recording) {}
  std::size_t count() override { return reader_.recording().size(); }
  bool is_sorted_by(int column) const override { return column <= 2; }
  Cell cell(std::size_t row, int column) override {
    const Event e = reader_.event(row);
    switch (column) {
      case 0:
        return integer_cell(row);
      case 1:
        return integer_cell(e.id);
      case 2:
        return to_nanos(e.at);
      case 3:
        return std::string(core::name_of(e.kind));
      case 4:
        return reader_.node_name_cell(e.node);
      case 5:
        return reader_.node_name_cell(e.peer);
      case 6:
        return e.type == 0 ? Cell() : reader_.name_cell(e.type);
      case 7:
        return e.ref == 0 ? Cell() : integer_cell(e.ref);
      case 8:
        return e.value;
      case 9:
        return reader_.text(row);
      case 10:
        return core::Bytes(reader_.body(row).begin(), reader_.body(row).end());
      default:
        return integer_cell(e.stamp);
    }
  }

 private:
  EventReader reader_;
};

class MessageRows : public RowSource {
 public:
  MessageRows(const Recording& recording, std::shared_ptr<LazyRowIndex> lists)
      : reader_(recording), ends_(recording), lists_(std::move(lists)) {}
  std::size_t count() override { return lists_->get().messages.size(); }
  bool is_sorted_by(int column) const override { return column == 0 || column == 4; }
  Cell cell(std::size_t row, int column) override {
    const Message& message = lists_->get().messages[row];
    const bool ended = message.ended != kNone;
    const Event sent = reader_.event(message.row);
    switch (column) {
      case 0:
        return integer_cell(sent.id);
      case 1:
        return reader_.name_cell(sent.type);
      case 2:
        return reader_.node_name_cell(sent.node);
      case 3:
        return reader_.node_name_cell(sent.peer);
      case 4:
        return to_nanos(sent.at);
      case 5:
        return std::string(!ended ? "under way" : message.lost ? "lost" : "delivered");
      case 6:
        return ended ? Cell(to_nanos(ends_.event(message.ended).at)) : Cell();
      case 7:
        return ended && !message.lost
                   ? Cell(to_nanos(ends_.event(message.ended).at) - to_nanos(sent.at))
                   : Cell();
      case 8:
        return ended && message.lost ? ends_.name_cell(ends_.event(message.ended).type) : Cell();
      default:
        return reader_.text(message.row);
    }
  }

 private:
  EventReader reader_, ends_;  // A message's end is far from its send.
  std::shared_ptr<LazyRowIndex> lists_;
};

class OperationRows : public RowSource {
 public:
  OperationRows(const Recording& recording, std::shared_ptr<LazyRowIndex> lists)
      : reader_(recording), ends_(recording), lists_(std::move(lists)) {}
  std::size_t count() override { return lists_->get().operations.size(); }
  bool is_sorted_by(int column) const override { return column == 7; }
  Cell cell(std::size_t row, int column) override {
    const Operation& operation = lists_->get().operations[row];
    const bool ended = operation.ended != kNone;
    switch (column) {
      case 0:
        return integer_cell(reader_.event(operation.row).ref);
      case 1:
        return integer_cell(invocation_at(row).process);
      case 2:
        return reader_.node_name_cell(reader_.event(operation.row).node);
      case 3:
        return core::text(invocation_at(row).function);
      case 4:
        return invocation_at(row).key;
      case 5:
        return invocation_at(row).value;
      case 6:
        return invocation_at(row).expected;
      case 7:
        return to_nanos(reader_.event(operation.row).at);
      case 8:
        return ended ? Cell(to_nanos(ends_.event(operation.ended).at)) : Cell();
      case 9:
        return ended ? Cell(to_nanos(ends_.event(operation.ended).at) -
                            to_nanos(reader_.event(operation.row).at))
                     : Cell();
      case 10:
        return ended ? ends_.name_cell(ends_.event(operation.ended).type) : Cell();
      default:
        return ended ? result(operation) : Cell();
    }
  }

 private:
  const core::Invocation& invocation_at(std::size_t row) {
    if (decoded_ != row) {
      called_ = decode<core::Invocation>(reader_, lists_->get().operations[row].row);
      decoded_ = row;
    }
    return called_;
  }
  Cell result(const Operation& operation) {
    const auto completion = decode<core::Completion>(ends_, operation.ended);
    return completion.value ? Cell(*completion.value) : Cell();
  }
  template <class Body>
  static Body decode(EventReader& reader, std::size_t row) {
    try {
      return core::decode<Body>(reader.body(row));
    } catch (const core::Malformed& bad) {
      throw record::BadRun("event " + std::to_string(row) + " is damaged: " + bad.what());
    }
  }

  EventReader reader_, ends_;
  std::shared_ptr<LazyRowIndex> lists_;
  core::Invocation called_;
  std::size_t decoded_ = kNone;  // The row that `called_` belongs to.
};

// Rows of one kind of event; the first two columns are the row and the time.
class EventKindRows : public RowSource {
 public:
  using RowListMember = std::vector<std::size_t> RowIndex::*;
  using CellGetter = Cell (*)(EventReader&, std::size_t row, int column);
  EventKindRows(const Recording& recording, std::shared_ptr<LazyRowIndex> lists, RowListMember list,
                CellGetter rest)
      : reader_(recording), lists_(std::move(lists)), list_(list), rest_(rest) {}
  std::size_t count() override { return (lists_->get().*list_).size(); }
  bool is_sorted_by(int column) const override { return column <= 1; }
  Cell cell(std::size_t row, int column) override {
    const std::size_t at = (lists_->get().*list_)[row];
    if (column == 0) return integer_cell(at);
    return column == 1 ? Cell(to_nanos(reader_.event(at).at)) : rest_(reader_, at, column);
  }

 private:
  EventReader reader_;
  std::shared_ptr<LazyRowIndex> lists_;
  RowListMember list_;
  CellGetter rest_;
};

Cell metric_cell(EventReader& reader, std::size_t row, int column) {
  const Event e = reader.event(row);
  if (column == 2) return reader.node_name_cell(e.node);
  return column == 3 ? reader.name_cell(e.type) : Cell(e.value);
}
Cell command_cell(EventReader& reader, std::size_t row, int column) {
  const Event e = reader.event(row);
  if (column == 2) return text_cell(reader.body(row));
  if (column == 4) return static_cast<double>(to_nanos(e.at)) / 1e9;
  return e.type == 0 ? Cell() : reader.name_cell(e.type);
}
Cell note_cell(EventReader& reader, std::size_t row, int column) {
  const Event e = reader.event(row);
  if (column == 2) return reader.node_name_cell(e.node);
  return column == 3 ? Cell(std::string(core::name_of(e.kind))) : text_cell(reader.body(row));
}

class NodeRows : public RowSource {
 public:
  explicit NodeRows(const Recording& recording) : recording_(recording) {}
  std::size_t count() override { return recording_.header().nodes.size(); }
  bool is_sorted_by(int column) const override { return column == 0; }
  Cell cell(std::size_t row, int column) override {
    const auto& node = recording_.header().nodes[row];
    if (column == 0) return integer_cell(node.id);
    return column == 1 ? node.name : column == 2 ? node.kind : node.group;
  }

 private:
  const Recording& recording_;
};

}  // namespace

const std::vector<View>& views() {
  static const std::vector<View> table = with_plain_views({
      {"events",
       "everything that happened",
       {{"row", "INTEGER", "numbered from 0, without gaps"},
        {"id", "INTEGER", "the event's id, which other events refer to"},
        {"t_ns", "INTEGER", "time in nanoseconds since the start"},
        {"kind", "TEXT",
         "send, deliver, drop, timer, persist, note, metric, show, fact, invoke, complete, crash, "
         ".."},
        {"node", "TEXT", "where it happened; NULL: not at a node"},
        {"peer", "TEXT", "the other end of a message or link"},
        {"type", "TEXT", "name of the message, timer or metric; for show, the role"},
        {"ref", "INTEGER", "id of the event that caused it, or of the operation"},
        {"value", "REAL", "a metric's value; for show, the epoch (Raft: the term)"},
        {"text", "TEXT", "the body as text"},
        {"body", "BLOB", "the body as bytes"},
        {"stamp", "INTEGER", "Lamport timestamp: greater than those of all its causes"}}},
      {"messages",
       "each message, from send to delivery or loss",
       {{"id", "INTEGER", "the id of the send event"},
        {"type", "TEXT", "its name"},
        {"sender", "TEXT", "a node"},
        {"receiver", "TEXT", "a node"},
        {"sent_ns", "INTEGER", "when it was sent"},
        {"fate", "TEXT", "delivered, lost, or under way"},
        {"fate_ns", "INTEGER", "when it was delivered or lost"},
        {"latency_ns", "INTEGER", "from sending to delivery"},
        {"why", "TEXT", "why it was lost: loss, partition, down, .."},
        {"text", "TEXT", "the message as text"}}},
      {"operations",
       "client operations and their results",
       {{"id", "INTEGER", "the operation's number"},
        {"process", "INTEGER", "the logical client"},
        {"node", "TEXT", "the client's node"},
        {"function", "TEXT", "get, put, cas, .."},
        {"key", "TEXT", "of what"},
        {"value", "TEXT", "the value written"},
        {"expected", "TEXT", "what a cas compares with"},
        {"called_ns", "INTEGER", "when it began"},
        {"ended_ns", "INTEGER", "when it ended; NULL: still pending"},
        {"latency_ns", "INTEGER", "how long it took"},
        {"outcome", "TEXT", "ok, failed, unknown; NULL: none yet"},
        {"result", "TEXT", "what it returned; NULL: nothing"}}},
      {"metrics",
       "what nodes measured",
       {{"row", "INTEGER", "row in events"},
        {"t_ns", "INTEGER", "when"},
        {"node", "TEXT", "who"},
        {"metric", "TEXT", "its name, as raft_term"},
        {"value", "REAL", "a counter's total, a gauge's value, or one timing"}}},
      {"commands",
       "commands given during the run",
       {{"row", "INTEGER", "row in events"},
        {"t_ns", "INTEGER", "when"},
        {"command", "TEXT", "as it was given"},
        {"because", "TEXT", "the command that triggered it: flap, stop, ..; NULL: given directly"},
        {"t", "REAL", "when, in seconds"}}},
      {"notes",
       "log messages, crashes, broken guarantees",
       {{"row", "INTEGER", "row in events"},
        {"t_ns", "INTEGER", "when"},
        {"node", "TEXT", "who"},
        {"kind", "TEXT", "note, refuse, crash, violation"},
        {"note", "TEXT", "in words"}}},
      {"nodes",
       "the nodes of the run",
       {{"id", "INTEGER", "numbered from 1"},
        {"name", "TEXT", "S1"},
        {"kind", "TEXT", "raft"},
        {"family", "TEXT", "its group in the lab file"}}},
  });
  return table;
}

std::vector<std::unique_ptr<RowSource>> make_row_sources(const Recording& recording) {
  auto lists = std::make_shared<LazyRowIndex>(recording);
  std::vector<std::unique_ptr<RowSource>> sources;
  sources.push_back(std::make_unique<EventRows>(recording));
  sources.push_back(std::make_unique<MessageRows>(recording, lists));
  sources.push_back(std::make_unique<OperationRows>(recording, lists));
  sources.push_back(
      std::make_unique<EventKindRows>(recording, lists, &RowIndex::metrics, metric_cell));
  sources.push_back(
      std::make_unique<EventKindRows>(recording, lists, &RowIndex::commands, command_cell));
  sources.push_back(std::make_unique<EventKindRows>(recording, lists, &RowIndex::notes, note_cell));
  sources.push_back(std::make_unique<NodeRows>(recording));
  add_plain_row_sources(recording, sources);
  return sources;
}

}  // namespace sql
