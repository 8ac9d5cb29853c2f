// Chrome's JSON trace format, which ui.perfetto.dev, chrome://tracing and speedscope read. A node
// is a process with three tracks: its steps, its role and faults, and its clients' operations. A
// step takes no time, so its slice is one nanosecond long; it exists to be visible and to anchor
// message arrows. Each hop of a
// request is two async spans, as in otlp.cc: the call at the node that asks, and the work at the
// node that is asked.
//
// Readers require: times in microseconds, possibly fractional; both ends of a flow inside a slice
// on their track, with the same name and category; properly nested slices on each track;
// `displayTimeUnit` before the events.
#include <cmath>
#include <map>

#include "labs/analysis/requests/requests.h"
#include "labs/output/exports/writers.h"
#include "mechanisms/core/codec.h"
#include "mechanisms/core/operation.h"
#include "mechanisms/core/text.h"

namespace exports {
namespace {

using namespace std::string_view_literals;  // Avoids strlen: these are appended millions of times.
using record::Event;
using Kind = record::EventKind;

constexpr std::int64_t kMicrosecond = 1000;
constexpr std::size_t kUsual = 256;     // Typical upper bound on an event's size.
constexpr int kSteps = 1, kStates = 2;  // Tracks.

class PerfettoWriter {
 public:
  explicit PerfettoWriter(ExportContext& e) : e_(e), named_(e.run, put_json_string) {}

  void write() {
    std::string head = "{\"displayTimeUnit\":\"ns\",\"otherData\":{\"program\":";
    put_json_string(head, e_.run.header().program);
    put_json_string(head += ",\"lab\":", e_.run.header().lab);
    put_number(head += ",\"seed\":", e_.run.header().seed);
    head += "},\"traceEvents\":[\n";
    put_track_metadata(head);
    e_.out.write(head);
    StateTracks states(*this);
    const auto make = [this](std::size_t from, std::size_t to) {
      SegmentOutput stretch{from, to, {}, {}};
      stretch.text.reserve((to - from) * kUsual);
      e_.run.visit(from, to,
                   [&](const Event& event, core::BytesView body) { put(stretch, event, body); });
      return stretch;
    };
    e_.for_each_segment(make, [&](const SegmentOutput& stretch) {
      e_.out.write(stretch.text);
      std::string text;
      for (const Event& change : stretch.changes) states.put(text, change);
      put_hops(text, stretch);
      e_.out.write(text);
    });
    std::string rest;
    states.end(rest, e_.begin == e_.end ? core::kStart : e_.run.at(e_.end - 1).event.at);
    e_.out.write(rest);
    // Every event is preceded by a comma except the first, which is the world's metadata.
    e_.out.write("\n]}\n");
  }

 private:
  // "pid": nodes have their own numbers, the world has 0.
  static void begin(std::string& out, char phase, const Event& event, int track) {
    (out += ",\n{\"ph\":\""sv) += phase;
    put_number(out += "\",\"pid\":"sv, event.node);
    put_number(out += ",\"tid\":"sv, track);
    put_time(out += ",\"ts\":"sv, event.at, kMicrosecond);
  }
  static void put_string(std::string& out, std::string_view key, std::string_view text) {
    ((out += ",\""sv) += key) += "\":"sv;
    put_json_string(out, text);
  }
  void put_track_metadata(std::string& out) const {
    out += R"({"ph":"M","pid":0,"tid":0,"name":"process_name","args":{"name":"world"}})";
    for (const auto& node : e_.run.header().nodes) {
      const auto meta = [&](int track, std::string_view key, std::string_view name) {
        put_number(out += ",\n{\"ph\":\"M\",\"pid\":", node.id);
        put_number(out += ",\"tid\":", track);
        put_string(out, "name", key);
        put_json_string(out += ",\"args\":{\"name\":", name);
        out += "}}";
      };
      meta(0, "process_name", node.name);
      meta(kSteps, "thread_name", "steps");
      meta(kStates, "thread_name", "state");
      put_number(out += ",\n{\"ph\":\"M\",\"name\":\"process_sort_index\",\"tid\":0,\"pid\":",
                 node.id);
      put_number(out += ",\"args\":{\"sort_index\":", node.id);
      out += "}}";
    }
  }

  // One segment's output (slices, flows and counters), and its events that change a node's state.
  struct SegmentOutput {
    std::size_t from = 0, to = 0;
    std::string text;
    std::vector<Event> changes;
    bool has_requests = false;
  };
  // Each node's role and whether it is up, as consecutive slices from one change to the next.
  class StateTracks {
   public:
    explicit StateTracks(const PerfettoWriter& writer) : run_(writer.e_.run) {}
    void put(std::string& out, const Event& change) {
      const std::string role = change.kind == Kind::crash    ? "down"
                               : change.kind == Kind::pause  ? "paused"
                               : change.kind == Kind::resume ? "resumed"
                                                             : run_.name(change.type);
      const auto it = open_.find(change.node);
      if (change.kind == Kind::show && it != open_.end() && it->second.role == role &&
          it->second.since.value == change.value)
        return;  // Only other displayed state has changed.
      if (it != open_.end()) put_slice(out, it->second, change.at);
      open_[change.node] = {change, role};
    }
    void end(std::string& out, core::Time at) const {
      for (const auto& [node, state] : open_) put_slice(out, state, at);
    }

   private:
    struct State {
      Event since;
      std::string role;
    };
    static void put_slice(std::string& out, const State& state, core::Time until) {
      begin(out, 'X', state.since, kStates);
      put_time(out += ",\"dur\":", core::Time(until - state.since.at), kMicrosecond);
      put_string(out, "name", state.role);
      put_string(out, "cat", "state");
      put_json_real(out += ",\"args\":{\"epoch\":", state.since.value);
      out += "}}";
    }
    const record::Recording& run_;
    std::map<core::NodeId, State> open_;
  };

  // "name":"deliver RequestVote". Both words are plain: kinds are ours, types are escaped already.
  void put_event_name(std::string& out, std::string_view verb, const Event& event) const {
    (out += ",\"name\":\""sv) += verb;
    if (event.type != 0) out += ' ';
    out.append(named_.name(event.type), 1);
  }
  void put_slice(std::string& out, std::string_view verb, const Event& event,
                 core::BytesView body) const {
    begin(out, 'X', event, kSteps);
    out += ",\"dur\":0.001"sv;
    put_event_name(out, verb, event);
    ((out += ",\"cat\":\""sv) += core::name_of(event.kind)) += '"';
    put_number(out += ",\"args\":{\"event\":"sv, event.id);
    if (event.ref != 0) put_number(out += ",\"cause\":"sv, event.ref);
    if (event.stamp != 0) put_number(out += ",\"lamport\":"sv, event.stamp);
    if (!body.empty()) put_string(out, "body", e_.format_body(event, body));
    out += "}}"sv;
  }
  void put_flow(std::string& out, char phase, const Event& event, std::uint64_t message) const {
    begin(out, phase, event, kSteps);
    put_number(out += R"(,"cat":"message","name":"message","id":)"sv, message);
    if (phase == 'f') out += R"(,"bp":"e")"sv;
    out += '}';
  }
  void put_instant(std::string& out, std::string_view verb, const Event& event,
                   core::BytesView body) const {
    begin(out, 'i', event, kStates);
    out += event.node == core::kNobody ? ",\"s\":\"g\"" : ",\"s\":\"t\"";
    put_event_name(out, verb, event);
    put_number(out += ",\"args\":{\"event\":"sv, event.id);
    if (!body.empty()) put_string(out, "body", e_.format_body(event, body));
    out += "}}"sv;
  }
  void put_operation(std::string& out, char phase, const Event& event, core::BytesView body) const {
    begin(out, phase, event, kStates);
    put_number(out += R"(,"cat":"operation","name":"operation","id":)"sv, event.ref);
    put_json_string(out += ",\"args\":{\"what\":"sv, e_.format_body(event, body));
    out += "}}"sv;
  }
  // Of the requests that end in this stretch. A run without requests is not indexed.
  void put_hops(std::string& out, const SegmentOutput& stretch) {
    if (!follower_ && !stretch.has_requests) return;
    if (!follower_) {
      line_ = e_.build_timeline();
      follower_.emplace(*line_);
    }
    std::size_t row = stretch.from;
    e_.run.visit(stretch.from, stretch.to, [&](const Event& event, core::BytesView body) {
      if (const auto trace = follower_->process_event(row++, event, body))
        for (const requests::Hop& hop : trace->hops) put_hop(out, *trace, hop);
    });
  }
  void put_hop(std::string& out, const requests::Trace& trace, const requests::Hop& hop) const {
    constexpr std::string_view kEnds[] = {
        "answered",  "refused",   "no answer", "lost in the network",
        "overtaken", "delivered", "processed", "failed"};
    const auto span = [&](std::string_view category, const std::string& name, core::NodeId node,
                          core::Time from, core::Time to) {
      for (const char phase : {'b', 'e'}) {
        begin(out, phase, {.at = phase == 'b' ? from : std::max(from, to), .node = node}, kStates);
        put_string(out, "cat", category);
        put_string(out, "name", name);
        // A relay may serve several requests, and each needs a span of its own.
        if (hop.message.empty()) put_number(out += ",\"id\":"sv, hop.row);
        else put_string(out, "id", std::to_string(hop.row) + "/" + std::to_string(trace.asked.id));
        if (phase == 'b') {
          put_number(out += R"(,"args":{"operation":)"sv, trace.asked.id);
          put_number(out += R"(,"attempt":)"sv, hop.attempt);
          put_string(out, "end", kEnds[static_cast<std::size_t>(hop.end)]);
          if (!hop.note.empty()) put_string(out, "note", hop.note);
          out += '}';
        }
        out += '}';
      }
    };
    const bool call = hop.message.empty();
    if (hop.held > core::Duration{})
      span("wait", call ? "back-off" : "stored", hop.from, hop.asked - hop.held, hop.asked);
    span("call", (call ? "ask " : hop.message + " to ") + e_.run.node_names().of(hop.to), hop.from,
         hop.asked, hop.ended);
    if (hop.arrived != requests::kNever)
      span("work", call ? "serve " + core::text(trace.asked.function) : hop.message, hop.to,
           hop.arrived, hop.replied == requests::kNever ? hop.ended : hop.replied);
  }
  void put(SegmentOutput& stretch, const Event& event, core::BytesView body) const {
    std::string& out = stretch.text;
    switch (event.kind) {
      case Kind::send:
        put_slice(out, "send", event, body);
        put_flow(out, 's', event, event.id);
        break;
      case Kind::deliver:
        put_slice(out, "receive", event, body);
        put_flow(out, 'f', event, event.ref);
        break;
      case Kind::timer:
        put_slice(out, "timer", event, body);
        break;
      case Kind::persist:
        put_slice(out, "write", event, body);
        break;
      case Kind::restart:
        put_slice(out, "start", event, body);
        break;
      case Kind::drop:
        put_instant(out, "drop", event, body);
        break;
      case Kind::note:
        put_instant(out, "note", event, body);
        break;
      case Kind::refuse:
        put_instant(out, "refuse", event, body);
        break;
      case Kind::command:
        put_instant(out, "command", event, body);
        break;
      case Kind::crash:
        put_instant(out, "crash", event, body);
        stretch.changes.push_back(event);
        break;
      case Kind::violation:
        put_instant(out, "broken guarantee", event, body);
        break;
      case Kind::link:
        put_instant(out, "link", event, body);
        break;
      case Kind::environment:
        put_instant(out, "environment", event, body);
        break;
      case Kind::invoke:
        put_operation(out, 'b', event, body);
        stretch.has_requests = true;
        break;
      case Kind::complete:
        put_operation(out, 'e', event, body);
        break;
      case Kind::metric:
        put_counter(out, event);
        break;
      case Kind::show:
      case Kind::pause:
      case Kind::resume:
        stretch.changes.push_back(event);
        break;
      case Kind::fact:
      case Kind::child:
      case Kind::capture:
      case Kind::topic:
      case Kind::tally:
      case Kind::busy:
      case Kind::setting:
      case Kind::part:
        break;
      case Kind::arm:
        break;  // It rings.
    }
  }
  void put_counter(std::string& out, const Event& event) const {
    if (!std::isfinite(event.value)) return;
    begin(out, 'C', event, kStates);
    (out += ",\"name\":"sv) += named_.name(event.type);
    put_real(out += ",\"args\":{\"value\":"sv, event.value);
    out += "}}"sv;
  }

  ExportContext& e_;
  const EscapedNames named_;
  std::unique_ptr<timeline::Timeline> line_;
  std::optional<requests::RequestTracer> follower_;
};

}  // namespace

void write_perfetto(ExportContext& e) { PerfettoWriter(e).write(); }

}  // namespace exports
