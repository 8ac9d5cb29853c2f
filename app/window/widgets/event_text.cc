#include "app/window/widgets/event_text.h"

#include <cstring>

#include "app/window/widgets/charts.h"
#include "app/window/widgets/plot/csv.h"
#include "labs/engine/catalog/body_text.h"
#include "labs/engine/timeline/text_tree.h"
#include "labs/engine/world/disk.h"
#include "labs/engine/world/links.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"
#include "mechanisms/core/codec.h"
#include "mechanisms/core/operation.h"
#include "mechanisms/core/text.h"

namespace window {
namespace {

using record::Event;
using Kind = record::EventKind;

// Longer lines are truncated, since bodies may hold whole logs.
constexpr std::size_t kMaxLine = 110;

std::string one_line_cell(std::string text) {
  for (char& c : text)
    if (c == '\n' || c == '\r' || c == '\0') c = ' ';
  return csv_cell(text);
}

std::string node_kind(const record::Recording& run, core::NodeId id) {
  const auto* node = run.node(id);
  return node != nullptr ? node->kind : "";
}

}  // namespace

std::string node_name(const record::Recording& recording, core::NodeId id) {
  if (id == core::kNobody) return "\u2013";
  const auto* const node = recording.node(id);
  return node != nullptr ? node->name : "node " + std::to_string(id);
}

std::string describe_event(const timeline::Timeline& line, const Event& e) {
  const auto& run = line.recording();
  const std::string node = node_name(run, e.node), peer = node_name(run, e.peer),
                    type = run.name(e.type);
  const auto number = [](double v) { return core::text(v); };
  switch (e.kind) {
    case Kind::command:
      return type.empty() ? "a command" : "a command of " + type;
    case Kind::send:
      return node + " sends " + type + " to " + peer;
    case Kind::deliver:
      return node + " receives " + type + " from " + peer;
    case Kind::drop: {
      const std::size_t send = line.row_of(e.ref);
      if (send == timeline::kNone)
        return "a message between " + node + " and " + peer + " is lost: " + type;
      const Event sent = run.at(send).event;
      return run.name(sent.type) + " from " + node_name(run, sent.node) + " to " +
             node_name(run, sent.peer) + " is lost: " + type;
    }
    case Kind::timer:
      return "timer " + type + " fires at " + node;
    case Kind::persist:
      return node + " writes " + type + " durably";
    case Kind::fact:
    case Kind::child:
      return node + " updates its copy of a key";
    case Kind::topic:
      return node + " uses the topic " + type;
    case Kind::tally:
      return "one second of " + type + " at " + node;
    case Kind::busy:
      return "the " + type + " of " + node + " is busy";
    case Kind::capture:
      return "the attacker gets something from " + node;
    case Kind::note:
      return node + " logs";
    case Kind::refuse:
      return node + " refuses";
    case Kind::metric:
      return type + " of " + node + " is " + number(e.value);
    case Kind::show:
      return node + " is " + (type.empty() ? "there" : type) +
             (e.value > 0 ? ", " + epoch_noun(node_kind(run, e.node)) + " " + number(e.value) : "");
    case Kind::invoke:
      return node + " begins " + type;
    case Kind::complete:
      return "an operation of " + node + " ends: " + type;
    case Kind::crash:
      return node + " crashes";
    case Kind::restart:
      return node + " starts";
    case Kind::pause:
      return node + " pauses";
    case Kind::resume:
      return node + " resumes";
    case Kind::violation:
      return "a guarantee is broken at " + node;
    case Kind::arm:
      return node + " sets timer " + type;
    case Kind::link:
      return "the link " + node + " \u2192 " + peer + " changes";
    case Kind::environment:
      return "the environment of " + node + " changes";
    case Kind::part:
      return type + " of " + node;
    case Kind::setting:
      return "setting " + type + " of " + node + " changes";
  }
  return node;
}

namespace {

std::string format_lamport_time(const Event& event) {
  return "   Lamport " + std::to_string(event.stamp);
}

}  // namespace

std::string event_details(const timeline::Timeline& line, std::size_t row, std::size_t at_most) {
  if (row >= line.rows()) return "";
  const auto at = line.recording().at(row);
  const std::string message_text = sent_message_text(line, at.event, at.body);
  std::string card = strings::truncate(describe_event(line, at.event), kMaxLine) + "\n" +
                     strings::format_exact_time(at.event.at) + "   event " +
                     std::to_string(row + 1) + format_lamport_time(at.event) +
                     wall_time_tooltip(line.recording(), at.event.at);
  const auto tree = timeline::parse_text_tree(message_text);
  if (tree.shape != timeline::TextTree::Shape::structure)
    return message_text.empty() ? card : card + "\n" + strings::truncate(message_text, kMaxLine);
  std::size_t lines = 0;
  for (const auto& part : tree.parts) {
    if (lines++ == at_most)
      return card + "\n\u2026 and " + std::to_string(tree.parts.size() - at_most) + " more";
    card += "\n" + strings::truncate(part.name + "  " + part.value, kMaxLine);
  }
  return card;
}

std::string csv_header() { return "row,time_s,node,kind,type,peer,text\n"; }

std::string csv_line(const timeline::Timeline& line, std::size_t row) {
  const auto& run = line.recording();
  const auto at = run.at(row);
  const Event& e = at.event;
  const std::string time =
      strings::format_fixed(static_cast<double>(e.at.time_since_epoch().count()) / 1e9, 9);
  const auto name = [&](core::NodeId id) {
    return id == core::kNobody ? "" : one_line_cell(node_name(run, id));
  };
  std::string message_text = sent_message_text(line, e, at.body);
  if (message_text.empty() && e.kind == Kind::metric) message_text = core::text(e.value);
  return std::to_string(row + 1) + "," + time + "," + name(e.node) + "," +
         std::string(core::name_of(e.kind)) + "," + one_line_cell(run.name(e.type)) + "," +
         name(e.peer) + "," + one_line_cell(std::move(message_text)) + "\n";
}

}  // namespace window
