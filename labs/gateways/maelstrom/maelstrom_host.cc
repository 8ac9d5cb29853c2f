#include "labs/gateways/maelstrom/maelstrom_host.h"

#include <algorithm>

#include "labs/text/format.h"

namespace gateways {
namespace {

core::Bytes bytes_of_hex(const std::string& text) {
  const auto digit = [](char c) {
    if (c >= '0' && c <= '9') return c - '0';
    if (c >= 'a' && c <= 'f') return c - 'a' + 10;
    throw core::Malformed("invalid hexadecimal digits");
  };
  if (text.size() % 2 != 0) throw core::Malformed("odd number of hexadecimal digits");
  core::Bytes out;
  out.reserve(text.size() / 2);
  for (std::size_t i = 0; i < text.size(); i += 2)
    out.push_back(static_cast<std::uint8_t>(digit(text[i]) << 4 | digit(text[i + 1])));
  return out;
}

}  // namespace

core::Roster MaelstromHost::roster() const {
  core::Roster roster;
  roster.self = core::NodeId(cluster_.position_of(cluster_.self) + 1);
  for (std::size_t i = 0; i < cluster_.nodes.size(); ++i)
    roster.peers.push_back(core::NodeId(i + 1));
  roster.names = core::NodeNames(cluster_.nodes);
  return roster;
}

// Durable writes are ignored: the node's memory is its only storage.
void MaelstromHost::apply_effects(MaelstromOutput& out) {
  for (const auto& change : step_.timers) {
    const Timer timer{step_.part_name(change.part), change.timer_kind, change.key};
    if (change.set) timers_[timer] = step_.now + change.after;
    else timers_.erase(timer);
  }
  for (const auto& note : step_.notes) out.log.push_back(note.text);
  for (const auto& item : step_.sends)
    send(item.to, step_.part_name(item.message.part), item.message.name, step_.view(item.message),
         out);
}

void MaelstromHost::send(core::NodeId to, std::string_view part, std::string_view type,
                         core::BytesView message, MaelstromOutput& out) const {
  if (to == core::kNobody || to > cluster_.nodes.size())
    return out.log.push_back(std::string(type) + " not sent: there is no node " +
                             std::to_string(to));
  Json body{{"type", kMaelstromPeer}, {"says", type}, {"bytes", strings::format_hex(message)}};
  if (!part.empty()) body["part"] = part;
  out.send(cluster_.nodes[to - 1], std::move(body));
}

MaelstromHost::PeerMessage MaelstromHost::peer_message_from_json(
    const MaelstromMessage& message) const {
  const std::size_t from = cluster_.position_of(message.src);
  const Json &type = required_field(message, "says"), &bytes = required_field(message, "bytes");
  const Json part = message.body.value("part", Json(""));
  if (from == cluster_.nodes.size() || !type.is_string() || !bytes.is_string() || !part.is_string())
    throw MaelstromRefusal(MaelstromError::malformed,
                           "peer messages must come from a node and have `says` and `bytes`");
  try {
    return {core::NodeId(from + 1), part.get<std::string>(), type.get<std::string>(),
            bytes_of_hex(bytes.get<std::string>())};
  } catch (const core::Malformed& bad) {
    throw MaelstromRefusal(MaelstromError::malformed, bad.what());
  }
}

core::Time MaelstromHost::next_deadline() const {
  core::Time next = MaelstromWorkload::kNever;
  for (const auto& [timer, at] : timers_) next = std::min(next, at);
  return next;
}

}  // namespace gateways
