// A folder of tables (RFC 4180) in the long form that statistics programs expect: one observation
// per row, one unit per column. All are written in a single pass over the run, one segment per
// core, because reading a run file takes longer than writing them.
#include "labs/output/exports/span_matcher.h"
#include "labs/output/exports/writers.h"
#include "mechanisms/core/codec.h"
#include "mechanisms/core/operation.h"

namespace exports {
namespace {

using record::Event;
using Kind = record::EventKind;

std::int64_t to_nanos(core::Time time) { return time.time_since_epoch().count(); }

// The run's inputs as name-value rows, repeating the name for multiple values.
void write_run_info(ExportContext& e) {
  const record::RunHeader& h = e.run.header();
  std::string out = "what,value\n";
  const auto row = [&](std::string_view label, std::string_view value) {
    (out += label) += ',';
    put_csv_field(out, value);
    out += '\n';
  };
  row("program", h.program);
  row("lab", h.lab);
  row("world", h.world);
  row("seed", std::to_string(h.seed));
  row("level", core::name_of(h.level));
  for (const auto& setting : h.settings) row("setting", setting);
  e.out.write(out, e.out.begin_file("run.csv"));
  out = "node,kind,group\n";
  for (const auto& node : h.nodes) {
    for (const auto* cell : {&node.name, &node.kind, &node.group}) {
      put_csv_field(out, *cell);
      out += cell == &node.group ? '\n' : ',';
    }
  }
  e.out.write(out, e.out.begin_file("nodes.csv"));
}

struct SendInfo {
  Event event;
  std::string body;  // As a cell.
};
using Messages = SpanMatcher<SendInfo, Event>;

struct InvokeInfo {
  core::Time at;
  std::string cells;  // The cells up to the call time.
};
struct CompletionInfo {
  core::Time at;
  std::string cells;  // The result cells.
};
using Operations = SpanMatcher<InvokeInfo, CompletionInfo>;

// One segment's rows for each table.
struct SegmentOutput {
  std::string events, metrics, commands;
  Messages messages;
  Operations operations;
};

class CsvWriter {
 public:
  explicit CsvWriter(ExportContext& e) : e_(e), named_(e.run, put_csv_field) {}
  void write();

 private:
  void put(SegmentOutput& stretch, const Event& event, core::BytesView body) const;
  // The cell for its body.
  std::string_view put_event(std::string& out, const Event& event, core::BytesView body) const;
  void put_metric(std::string& out, const Event& event) const;
  void put_command(std::string& out, const Event& event, core::BytesView body) const;
  void put_message(std::string& out, std::uint64_t id, const SendInfo* sent,
                   const Event* end) const;
  InvokeInfo invoke_info(const Event& event, core::BytesView body) const;
  static CompletionInfo completion_info(const Event& event, core::BytesView body);
  static void put_operation(std::string& out, std::uint64_t id, const InvokeInfo* called,
                            const CompletionInfo* ended);
  auto message_row_writer() const {
    return [this](std::string& out, std::uint64_t id, const SendInfo* sent, const Event* end) {
      put_message(out, id, sent, end);
    };
  }

  ExportContext& e_;
  const EscapedNames named_;
};

std::string_view CsvWriter::put_event(std::string& out, const Event& event,
                                      core::BytesView body) const {
  put_number(out, to_nanos(event.at));
  put_number(out += ',', event.id);
  (out += ',') += core::name_of(event.kind);
  (out += ',') += named_.node(event.node);
  (out += ',') += named_.node(event.peer);
  (out += ',') += named_.name(event.type);
  put_number(out += ',', event.ref);
  put_real(out += ',', event.value);
  put_number(out += ',', event.stamp);
  const std::size_t cell = (out += ',').size();
  put_csv_field(out, e_.format_body(event, body));
  out += '\n';
  return std::string_view(out).substr(cell, out.size() - cell - 1);
}

// One row per message, once its fate is known: delivered, dropped (with the reason), or still in
// flight. The send time is omitted for a duplicate that arrives after the first copy, and for a
// message sent before the range.
void CsvWriter::put_message(std::string& out, std::uint64_t id, const SendInfo* sent,
                            const Event* end) const {
  const bool arrived = end != nullptr && end->kind == Kind::deliver;
  Event message = sent != nullptr ? sent->event : *end;
  if (sent == nullptr && arrived) std::swap(message.node, message.peer);
  if (sent == nullptr && !arrived) message.type = 0;  // It says why.
  put_number(out, id);
  out += ',';
  if (sent != nullptr) put_number(out, to_nanos(sent->event.at));
  (out += ',') += named_.node(message.node);
  (out += ',') += named_.node(message.peer);
  (out += ',') += named_.name(message.type);
  ((out += ',') += end == nullptr ? "on its way"
                   : arrived      ? "delivered"
                                  : named_.name(end->type)) += ',';
  if (end != nullptr) put_number(out, to_nanos(end->at));
  out += ',';
  if (sent != nullptr && arrived) put_number(out, (end->at - sent->event.at).count());
  out += ',';
  if (sent != nullptr) out += sent->body;
  out += '\n';
}

void CsvWriter::put_metric(std::string& out, const Event& event) const {
  put_number(out, to_nanos(event.at));
  (out += ',') += named_.node(event.node);
  (out += ',') += named_.name(event.type);
  put_real(out += ',', event.value);
  out += '\n';
}

// One row per operation, when it ends; those that never end come last. Nothing is known about one
// that began before the range.
void CsvWriter::put_operation(std::string& out, std::uint64_t, const InvokeInfo* called,
                              const CompletionInfo* ended) {
  if (called == nullptr) return;
  out += called->cells;
  put_number(out, to_nanos(called->at));
  out += ',';
  if (ended != nullptr) put_number(out, to_nanos(ended->at));
  (out += ',') += ended != nullptr ? std::string_view(ended->cells) : "unknown,";
  out += '\n';
}

InvokeInfo CsvWriter::invoke_info(const Event& event, core::BytesView body) const {
  const auto asked = core::decode<core::Invocation>(body);
  std::string cells;
  put_number(cells, asked.id);
  put_number(cells += ',', asked.process);
  (cells += ',') += named_.node(event.node);
  (cells += ',') += core::name_of(asked.function);
  for (const auto* cell : {&asked.key, &asked.value, &asked.expected})
    put_csv_field(cells += ',', *cell);
  return {event.at, cells += ','};
}

CompletionInfo CsvWriter::completion_info(const Event& event, core::BytesView body) {
  const auto completion = core::decode<core::Completion>(body);
  std::string cells(core::name_of(completion.outcome));
  cells += ',';
  if (completion.value) put_csv_field(cells, *completion.value);
  return {event.at, cells};
}

void CsvWriter::put_command(std::string& out, const Event& event, core::BytesView body) const {
  put_number(out, to_nanos(event.at));
  put_csv_field(out += ',', {reinterpret_cast<const char*>(body.data()), body.size()});
  (out += ',') += named_.name(event.type);
  out += '\n';
}

void CsvWriter::put(SegmentOutput& stretch, const Event& event, core::BytesView body) const {
  const std::string_view description = put_event(stretch.events, event, body);
  switch (event.kind) {
    case Kind::send:
      return stretch.messages.begin(event.id, {event, std::string(description)});
    case Kind::deliver:
    case Kind::drop:
      return stretch.messages.end(event.ref, event, message_row_writer());
    case Kind::metric:
      return put_metric(stretch.metrics, event);
    case Kind::invoke:
      return stretch.operations.begin(event.ref, invoke_info(event, body));
    case Kind::complete:
      return stretch.operations.end(event.ref, completion_info(event, body), put_operation);
    case Kind::command:
      return put_command(stretch.commands, event, body);
    default:
      return;
  }
}

void CsvWriter::write() {
  const auto table = [this](const char* file, std::string_view columns) {
    const std::size_t which = e_.out.begin_file(file);
    e_.out.write(columns, which);
    return which;
  };
  const auto events = table("events.csv", "t_ns,id,kind,node,peer,type,ref,value,stamp,body\n");
  const auto messages =
      table("messages.csv", "id,sent_ns,from,to,type,fate,fate_ns,latency_ns,body\n");
  const auto metrics = table("metrics.csv", "t_ns,node,metric,value\n");
  const auto operations =
      table("operations.csv",
            "id,process,node,function,key,value,expected,called_ns,ended_ns,outcome,result\n");
  const auto commands = table("commands.csv", "t_ns,command,given_by\n");
  Messages sent;
  Operations open;
  const auto make = [this](std::size_t from, std::size_t to) {
    SegmentOutput stretch;
    stretch.events.reserve((to - from) * 128);
    e_.run.visit(from, to,
                 [&](const Event& event, core::BytesView body) { put(stretch, event, body); });
    return stretch;
  };
  e_.for_each_segment(make, [&](SegmentOutput next) {
    std::string arrived, done;
    sent.merge_next_segment(std::move(next.messages), arrived, message_row_writer());
    open.merge_next_segment(std::move(next.operations), done, put_operation);
    e_.out.write(next.events, events);
    e_.out.write(arrived, messages);
    e_.out.write(next.metrics, metrics);
    e_.out.write(done, operations);
    e_.out.write(next.commands, commands);
  });
  std::string under_way, not_done;
  sent.flush_open(under_way, message_row_writer());
  open.flush_open(not_done, put_operation);
  e_.out.write(under_way, messages);
  e_.out.write(not_done, operations);
}

}  // namespace

void write_csv(ExportContext& e) {
  write_run_info(e);
  CsvWriter(e).write();
}

}  // namespace exports
