#include "labs/engine/catalog/body_text.h"

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/record/tally.h"
#include "labs/engine/world/attacker/capture.h"
#include "labs/engine/world/connected_node.h"
#include "labs/engine/world/disk.h"
#include "labs/engine/world/links.h"
#include "mechanisms/core/codec.h"
#include "mechanisms/core/key_fact.h"
#include "mechanisms/core/operation.h"
#include "mechanisms/core/text.h"

namespace catalog {

using Kind = record::EventKind;

namespace {

const world::Kind* kind_of(const record::Recording& recording, core::NodeId id) {
  const auto* node = recording.node(id);
  return node != nullptr ? find_kind(node->kind) : nullptr;
}

// Try the intended receiver's kind first; a message that went to the wrong node may be known to
// another kind.
std::optional<std::string> message_text(const record::Recording& recording,
                                        const record::Event& sent, std::string_view type,
                                        core::BytesView body) {
  const world::Kind* const sender = kind_of(recording, sent.node);
  const world::Kind* const receiver = kind_of(recording, sent.peer);
  if (sender != nullptr && receiver != nullptr) {
    const world::Kind& reader = world::message_reader(*sender, *receiver, type);
    if (auto text = reader.message_text(type, body, recording.node_names())) return text;
  }
  for (const auto* kind : kinds_and_forms())
    if (auto text = kind->message_text(type, body, recording.node_names())) return text;
  return std::nullopt;
}

// A part such as `to db / guest 1` belongs to the client library of the group `db`.
std::optional<std::string> library_part_text(const record::Recording& recording,
                                             std::string_view part, core::BytesView body) {
  part.remove_prefix(world::kConnectionPart.size());
  const auto& nodes = recording.header().nodes;
  const auto server =
      std::ranges::find(nodes, part.substr(0, part.find(' ')), &record::NodeInfo::group);
  const world::Kind* const kind = server == nodes.end() ? nullptr : find_kind(server->kind);
  const std::size_t inside = part.find(core::kInside);
  if (kind == nullptr || kind->library == nullptr || inside == part.npos) return std::nullopt;
  return kind->library->insides_text(part.substr(inside + core::kInside.size()), body,
                                     recording.node_names());
}

std::optional<std::string> decoded_body_text(const record::Recording& recording,
                                             const record::Event& e, core::BytesView body) {
  const std::string type = recording.name(e.type);
  if (e.kind == Kind::send) return message_text(recording, e, type, body);
  const auto* kind = kind_of(recording, e.node);
  if (kind == nullptr) return std::nullopt;
  const std::string part = e.kind == Kind::part ? type.substr(0, type.rfind(core::kInside)) : "";
  if (e.kind == Kind::persist) return kind->disk_write_text(type, body, recording.node_names());
  if (part.starts_with(world::kConnectionPart)) return library_part_text(recording, part, body);
  return kind->insides_text(part, body, recording.node_names());
}

}  // namespace

std::string body_text(const record::Recording& recording, const record::Event& e,
                      core::BytesView body) {
  try {
    if (e.kind == Kind::invoke) return core::text(core::decode<core::Invocation>(body));
    if (e.kind == Kind::complete) return core::text(core::decode<core::Completion>(body));
    if (e.kind == Kind::fact) return core::text(core::decode<core::KeyFact>(body));
    if (e.kind == Kind::topic) return core::text(core::decode<core::TopicFact>(body));
    if (e.kind == Kind::tally)
      return e.peer == core::kNobody ? core::text(core::decode<record::RequestTally>(body))
                                     : core::text(core::decode<record::MessageTally>(body));
    if (e.kind == Kind::metric) return "";
    if (e.kind == Kind::child) return "for " + core::text(core::decode<std::uint64_t>(body));
    if (e.kind == Kind::capture) return core::text(core::decode<world::Capture>(body));
    if (e.kind == Kind::arm) return core::text(core::decode<record::TimerSetting>(body));
    if (e.kind == Kind::link) return core::text(core::decode<world::LinkFaults>(body));
    if (e.kind == Kind::environment) return core::text(core::decode<world::NodeEnvironment>(body));
  } catch (const core::Malformed& bad) {
    return std::string("malformed: ") + bad.what();
  }
  const bool coded = e.kind == Kind::send || e.kind == Kind::persist || e.kind == Kind::show ||
                     e.kind == Kind::part;
  if (!coded) return {body.begin(), body.end()};
  // A recording of a lower level keeps no bodies of messages and writes.
  if (body.empty() &&
      (recording.is_restored() || recording.header().level != record::DetailLevel::bodies))
    return "";
  return decoded_body_text(recording, e, body)
      .value_or(core::text(core::Bytes(body.begin(), body.end())));
}

std::string event_text(const record::Recording& recording, const record::Event& e,
                       core::BytesView body) {
  const std::string text = body_text(recording, e, body);
  return record::format_event_line(recording, e) + (text.empty() ? "" : "  " + text);
}

}  // namespace catalog
