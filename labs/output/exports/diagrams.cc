// Diagrams in text form for other tools to draw: a communication graph (Graphviz), and a time range
// as a sequence diagram (Mermaid).
#include <map>
#include <set>

#include "labs/output/exports/writers.h"

namespace exports {
namespace {

using record::Event;
using Kind = record::EventKind;

std::string text_of(core::BytesView body) { return {body.begin(), body.end()}; }

// A quoted Graphviz id: only `"` and `\` need escaping.
void put_dot_id(std::string& out, std::string_view text) {
  out += '"';
  for (const char c : text) {
    if (c == '"' || c == '\\') out += '\\';
    out += static_cast<unsigned char>(c) < ' ' ? ' ' : c;
  }
  out += '"';
}

// Mermaid ends a message at `;` and treats `#` as the start of an entity code, so both are escaped.
void put_mermaid_text(std::string& out, std::string_view text) {
  for (const char c : text) switch (c) {
      case ';':
        out += "#59;";
        break;
      case '#':
        out += "#35;";
        break;
      case '<':
        out += "#lt;";
        break;
      case '>':
        out += "#gt;";
        break;
      case ':':
        out += "#58;";
        break;
      case '%':
        out += "#37;";
        break;
      case '{':
        out += "#123;";
        break;
      case '}':
        out += "#125;";
        break;
      default:
        out += static_cast<unsigned char>(c) < ' ' ? ' ' : c;
    }
}

struct Link {
  std::map<std::string, std::size_t> sent;  // By the message's name.
  std::size_t arrived = 0, dropped = 0;
};

}  // namespace

void write_dot(ExportContext& e) {
  std::map<std::pair<core::NodeId, core::NodeId>, Link> links;
  std::map<core::NodeId, std::string> roles;
  InFlightMessages underway;
  e.for_each_event([&](std::string&, const Event& event, core::BytesView) {
    const auto sent = underway.match_send(event);
    if (event.kind == Kind::send) ++links[{event.node, event.peer}].sent[e.run.name(event.type)];
    if (event.kind == Kind::deliver) ++links[{event.peer, event.node}].arrived;
    if (event.kind == Kind::drop && sent) ++links[{sent->node, sent->peer}].dropped;
    if (event.kind == Kind::show) roles[event.node] = e.run.name(event.type);
    if (event.kind == Kind::crash) roles[event.node] = "down";
  });
  std::string out = "digraph ";
  put_dot_id(out, e.run.header().lab.empty() ? "run" : e.run.header().lab);
  out +=
      " {\n  node [shape=box, style=rounded, fontname=\"sans-serif\"];\n  edge "
      "[fontname=\"sans-serif\", fontsize=10];\n";
  for (const auto& node : e.run.header().nodes) {
    put_number(out += "  n", node.id);
    put_dot_id(out += " [label=",
               roles.count(node.id) != 0 ? node.name + ": " + roles[node.id] : node.name);
    out += "];\n";
  }
  for (const auto& [ends, link] : links) {
    std::string label;
    for (const auto& [type, count] : link.sent)
      (label += label.empty() ? "" : ", ") += std::to_string(count) + " " + type;
    if (link.dropped > 0)
      label += (label.empty() ? "" : ", ") + std::to_string(link.dropped) + " lost";
    put_number(out += "  n", ends.first);
    put_number(out += " -> n", ends.second);
    put_dot_id(out += " [label=", label);
    if (link.arrived == 0) out += ", style=dashed";  // Nothing came through.
    out += "];\n";
  }
  e.out.write(out + "}\n");
}

// A message is written once its fate is known, so its position shows when it arrived. Messages
// still in flight are omitted.
void write_mermaid(ExportContext& e) {
  constexpr std::size_t kMaxLines = 500,
                        kMaxLetters = 50'000;  // Mermaid's default limits.
  std::map<core::NodeId, std::string> roles;
  std::size_t lines = 0, letters = 0;
  std::string head = "sequenceDiagram\n";
  for (const auto& node : e.run.header().nodes) {
    put_number(head += "  participant n", node.id);
    put_mermaid_text(head += " as ", node.name.empty() ? "node" : node.name);
    head += '\n';
  }
  e.out.write(head);
  const auto& nodes = e.run.header().nodes;
  if (nodes.empty()) return;
  const auto arrow = [&](std::string& out, core::NodeId from, std::string_view how, core::NodeId to,
                         std::string_view text) {
    if (e.run.node(from) == nullptr || e.run.node(to) == nullptr) return;
    put_number(out += "  n", from);
    put_number((out += how) += 'n', to);
    put_mermaid_text(out += ": ", text.empty() ? "message" : text);
    out += '\n';
    ++lines;
  };
  const auto note = [&](std::string& out, core::NodeId node, std::string_view text) {
    if (node == core::kNobody) {
      put_number(out += "  Note over n", nodes.front().id);
      if (nodes.size() > 1) put_number(out += ",n", nodes.back().id);
    } else {
      if (e.run.node(node) == nullptr) return;
      put_number(out += "  Note over n", node);
    }
    put_mermaid_text(out += ": ", text);
    out += '\n';
    ++lines;
  };
  InFlightMessages underway;
  e.for_each_event([&](std::string& out, const Event& event, core::BytesView body) {
    const std::size_t before = out.size();
    const auto sent = underway.match_send(event);
    switch (event.kind) {
      case Kind::deliver:
        arrow(out, event.peer, "->>", event.node, e.run.name(event.type));
        break;
      case Kind::drop:
        if (sent)
          arrow(out, sent->node, "--x", sent->peer,
                e.run.name(sent->type) + " (" + e.run.name(event.type) + ")");
        break;
      case Kind::command:
        note(out, core::kNobody, text_of(body));
        break;
      case Kind::show:
        if (std::string& role = roles[event.node]; role != e.run.name(event.type))
          note(out, event.node, role = e.run.name(event.type));
        break;
      case Kind::crash:
        note(out, event.node, "crashes");
        break;
      case Kind::restart:
        note(out, event.node, "starts");
        break;
      case Kind::violation:
        note(out, event.node, "broken guarantee: " + text_of(body));
        break;
      default:
        break;
    }
    letters += out.size() - before;
  });
  if (lines > kMaxLines || letters > kMaxLetters)
    e.warning =
        "by default, Mermaid draws at most 500 lines and 50,000 characters, but this diagram has " +
        std::to_string(lines) + " and " + std::to_string(letters) +
        ": use --from and --to to select a time range";
}

}  // namespace exports
