#include "labs/engine/world/attacker/attacker.h"

#include "labs/engine/world/world.h"

namespace world {
namespace {

constexpr std::uint64_t kTamperEvery = 5;
constexpr core::Duration kReplayAfter = std::chrono::milliseconds(500);
constexpr std::size_t kMaxForgedCalls = 1024, kMaxShown = 60;

bool is_digit(std::uint8_t c) { return c >= '0' && c <= '9'; }
bool is_printable(std::uint8_t c) { return c >= ' ' && c <= '~'; }

// The codec puts its length before each string, so short ones are easy to spot.
std::vector<core::BytesView> find_strings(core::BytesView bytes) {
  std::vector<core::BytesView> found;
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    const std::size_t length = bytes[i];
    if (length < 2 || length >= 0x80 || i + length >= bytes.size()) continue;
    const core::BytesView text = bytes.subspan(i + 1, length);
    if (!std::all_of(text.begin(), text.end(), is_printable)) continue;
    found.push_back(text);
    i += length;
  }
  return found;
}

std::string byte_count(std::size_t count) { return std::to_string(count) + " bytes"; }

std::string readable_text(core::BytesView bytes) {
  std::string text;
  for (const core::BytesView found : find_strings(bytes))
    text += (text.empty() ? "" : " ") + std::string(found.begin(), found.end());
  return text.empty() ? byte_count(bytes.size()) : text;
}

// Another key, or another amount. False if the message has neither.
bool change_a_digit(core::Bytes& bytes) {
  for (const core::BytesView text : find_strings(bytes)) {
    if (!is_digit(text.back())) continue;
    std::uint8_t& digit = bytes[static_cast<std::size_t>(&text.back() - bytes.data())];
    digit = digit == '9' ? '1' : '9';
    return true;
  }
  return false;
}

// A request's number only tells it from the others on its connection, and the attacker has its own.
void renumber(core::Bytes& request, std::uint64_t number) {
  const core::Bytes old = core::encode(number),
                    fresh = core::encode(number ^ std::uint64_t{1} << 55);
  const auto at = std::search(request.begin(), request.end(), old.begin(), old.end());
  if (at != request.end())
    request.insert(request.erase(at, at + std::ssize(old)), fresh.begin(), fresh.end());
}

Capture capture_of(const core::Effects::Secret& secret) {
  return {.exposure = Exposure::secret, .what = secret.what, .text = secret.value};
}

}  // namespace

Attacker::Attacker(World& world) : world_(world), state_(world.attacker_) {}

void Attacker::on_packet_sent(std::uint32_t index, core::Time arrival) {
  const Packet& packet = world_.packets_[index];
  const LinkAttack attack = world_.link_faults(packet.from, packet.to).attack;
  if (attack == LinkAttack::off || world_.links_.are_colocated(packet.from, packet.to)) return;
  listen(index);
  if (++state_.messages_seen % kTamperEvery != 0) return;
  if (attack == LinkAttack::replay) replay(index, arrival);
  if (attack == LinkAttack::alter) alter(index);
}

void Attacker::listen(std::uint32_t index) {
  const Packet& packet = world_.packets_[index];
  if ((packet.type & World::kEncrypted) != 0)
    return report(packet.from, packet.to,
                  {.exposure = Exposure::unreadable,
                   .what = "encrypted",
                   .text = byte_count(packet.bytes.size() + World::kEncryptionOverhead)});
  const auto secrets = state_.secrets.find_in(packet.bytes);
  if (secrets.empty())
    return report(packet.from, packet.to,
                  {.exposure = Exposure::readable,
                   .what = world_.type_name(packet.type),
                   .text = readable_text(packet.bytes)});
  for (const auto& secret : secrets) report(packet.from, packet.to, capture_of(secret));
  violate(Exposure::secret, packet.from,
          "No secret leaks: the attacker read the " + secrets[0].what + " on its way from " +
              world_.infos_[packet.from - 1].name + " to " + world_.infos_[packet.to - 1].name);
}

void Attacker::replay(std::uint32_t index, core::Time arrival) {
  const std::uint32_t copy = world_.new_packet();
  Packet& packet = world_.packets_[copy] = world_.packets_[index];
  packet.type |= World::kForged;
  // A client library numbers its calls within a session, which outlives connections.
  const auto call = call_ids(packet.from, packet.to, world_.type_name(packet.type), packet.bytes);
  if (call && !call->answer && world_.kind(packet.to).library == nullptr)
    renumber(packet.bytes, call->number);
  world_.links_.queues().enqueue(packet.from, packet.to, packet.bytes.size());
  world_.schedule(arrival + kReplayAfter, World::EntryKind::packet, copy);
}

void Attacker::alter(std::uint32_t index) {
  Packet& packet = world_.packets_[index];
  if ((packet.type & World::kEncrypted) != 0 || change_a_digit(packet.bytes))
    packet.type |= World::kForged;
}

// A record's tag covers its bytes and its sequence number (RFC 8446, 5.2 and 5.3).
bool Attacker::on_forgery_arrival(std::uint32_t index) {
  const Packet& packet = world_.packets_[index];
  if ((packet.type & World::kEncrypted) != 0) {
    report(packet.from, packet.to,
           {.exposure = Exposure::rejected, .what = "forged message", .text = "rejected"});
    return false;
  }
  const auto call = call_ids(packet.from, packet.to, world_.type_name(packet.type), packet.bytes);
  if (!call || call->answer) return true;
  if (state_.forged_calls.size() == kMaxForgedCalls)
    state_.forged_calls.erase(state_.forged_calls.begin());
  state_.forged_calls.emplace(packet.to, packet.from, call->number);
  return true;
}

void Attacker::watch_replies(core::NodeId node, const core::Effects& effects) {
  for (const core::Effects::Send& send : effects.sends) {
    if (send.to > world_.slots_.size()) continue;
    const auto call = call_ids(node, send.to, send.message.name, effects.view(send.message));
    if (!call || !call->answer || state_.forged_calls.erase({node, send.to, call->number}) == 0)
      continue;
    const Exposure result =
        send.traffic == core::TrafficClass::failed ? Exposure::rejected : Exposure::served;
    report(
        send.to, node,
        {.exposure = result, .what = "forged request", .text = std::string(core::name_of(result))});
    if (result == Exposure::served)
      violate(result, node,
              "No forged request is served: " + world_.infos_[node - 1].name +
                  " took the attacker's for one from " + world_.infos_[send.to - 1].name);
  }
}

std::optional<core::CallIds> Attacker::call_ids(core::NodeId from, core::NodeId to,
                                                std::string_view type,
                                                core::BytesView bytes) const {
  return message_reader(world_.kind(from), world_.kind(to), type).decode_call_ids(type, bytes);
}

// What a theft from a node leads to is judged by that node's own invariants.
void Attacker::on_secret(core::NodeId node, const core::Effects::Secret& secret) {
  using Fate = core::Effects::Secret::Fate;
  if (secret.fate == Fate::kept) return state_.secrets.add(secret);
  Capture capture = capture_of(secret);
  if (secret.fate == Fate::served) capture.exposure = Exposure::served;
  if (secret.fate == Fate::rejected) capture.exposure = Exposure::rejected;
  report(node, core::kNobody, capture);
}

void Attacker::steal_disk(core::NodeId node) {
  std::size_t size = 0;
  std::set<std::string> seen;
  for (const core::Bytes& write : world_.disk(node).writes()) {
    size += write.size();
    for (const auto& secret : state_.secrets.find_in(write)) {
      if (!seen.insert(secret.value).second) continue;
      report(node, core::kNobody, capture_of(secret));
      violate(Exposure::secret, node,
              "No secret leaks: the attacker read the " + secret.what + " on the disk of " +
                  world_.infos_[node - 1].name);
    }
  }
  if (seen.empty())
    report(
        node, core::kNobody,
        {.exposure = Exposure::readable, .what = "disk, with no secret", .text = byte_count(size)});
}

void Attacker::report(core::NodeId node, core::NodeId peer, const Capture& capture) {
  Capture shown = capture;
  if (shown.text.size() > kMaxShown) shown.text = shown.text.substr(0, kMaxShown) + "...";
  std::replace_if(
      shown.text.begin(), shown.text.end(),
      [](char c) { return !is_printable(static_cast<std::uint8_t>(c)); }, '?');
  world_.emit_encoded(record::EventKind::capture, node, peer, 0, 0, shown);
  const auto count = [&](const core::Metric& metric, bool applies) {
    world_.record_sample(node, 0, {.metric = &metric, .value = applies ? 1.0 : 0.0}, 0);
  };
  count(kCaptures, capture.exposure <= Exposure::secret);
  count(kSecretsLeaked, capture.exposure == Exposure::secret);
  count(kForgeriesServed, capture.exposure == Exposure::served);
}

void Attacker::violate(Exposure invariant, core::NodeId node, const std::string& text) {
  if (world_.system_.judge && state_.violations.insert(invariant).second)
    world_.report_violation(node, text);
}

}  // namespace world
