#include "mechanisms/security/encryption/key_service.h"

#include "mechanisms/interfaces/token/base64.h"

namespace encryption {

static std::uint64_t newest_number(const KeyRing& keys) {
  return keys.empty() ? 0 : keys.rbegin()->first;
}

void KeyService::start(Step& step) {
  if (masters_.keys.empty()) add_master_key(step);
}

std::string KeyService::on_admin_command(Step& step, std::string_view line) {
  if (line != "rotate") return "expected `rotate`";
  if (masters_.keys.size() >= kMaxKeys)
    return "too many master keys are in use. Let the encrypted stores reach this node first";
  add_master_key(step);
  return "";
}

void KeyService::add_master_key(Step& step) {
  const std::string key = security::random_secret(*step.rng);
  step.report_secret("master key", key);
  masters_.keys.emplace(newest_number(masters_.keys) + 1, key);
  destroy_unused_and_save(step);
}

void KeyService::on_message(Step& step, core::NodeId from, const WrapKeys& m) {
  const auto context = [&](std::uint64_t number) {
    return std::to_string(from) + " " + std::to_string(number);
  };
  KeyRing plain;
  for (const auto& [number, wrapped] : m.wrapped)
    if (const auto key = unseal(*step.crypto, masters_.keys, context(number), wrapped))
      plain[number] = *key;
  if (plain.size() == m.wrapped.size()) note_oldest_needed(step, from, m.wrapped);
  if (m.add) {
    const std::string key = security::random_secret(*step.rng);
    step.report_secret("data key", key);
    plain[newest_number(m.wrapped) + 1] = key;
  }
  WrappedKeys reply{.id = m.id, .master = newest_number(masters_.keys)};
  for (const auto& [number, key] : plain) {
    reply.wrapped[number] = seal(*step.crypto, masters_.keys, context(number), 0, key);
    if (m.unwrap || !m.wrapped.contains(number)) reply.plain[number] = key;
  }
  step.send(from, reply);
  step.gauge(kMasterKeys, static_cast<double>(masters_.keys.size()));
}

// Only a request shows what is on the holder's disk. A reply may be lost, or arrive much later.
void KeyService::note_oldest_needed(Step& step, core::NodeId holder, const KeyRing& wrapped) {
  if (wrapped.empty() && masters_.oldest_needed.contains(holder)) return;
  std::uint64_t oldest = newest_number(masters_.keys);
  for (const auto& [number, key] : wrapped) oldest = std::min(oldest, key_number_of(key));
  if (oldest <= masters_.oldest_needed[holder]) return;
  masters_.oldest_needed[holder] = oldest;
  destroy_unused_and_save(step);
}

void KeyService::destroy_unused_and_save(Step& step) {
  std::uint64_t oldest = newest_number(masters_.keys);
  if (!settings_.flaws.destroy_at_once)
    for (const auto& [holder, needed] : masters_.oldest_needed) oldest = std::min(oldest, needed);
  while (masters_.keys.begin()->first < oldest) {
    step.log("destroys master key " + std::to_string(masters_.keys.begin()->first));
    masters_.keys.erase(masters_.keys.begin());
  }
  step.persist(masters_);
  step.gauge(kMasterKeys, static_cast<double>(masters_.keys.size()));
}

KeyService::Insides KeyService::insides() const {
  if (masters_.keys.empty()) return {};
  return {.oldest = masters_.keys.begin()->first, .newest = newest_number(masters_.keys)};
}

core::Picture picture(const KeyService::Insides& shown) {
  using enum core::FileView::State;
  constexpr std::uint64_t kShown = 4;
  core::FileGroup group{.name = "Master keys"};
  for (std::uint64_t age = std::min(shown.newest, kShown); age-- > 0;) {
    const std::uint64_t number = shown.newest - age;
    const bool is_destroyed = number < shown.oldest;
    group.files.push_back({.name = "master " + std::to_string(number),
                           .contents = is_destroyed ? "destroyed"
                                       : age > 0    ? "still needed"
                                                    : "current",
                           .state = is_destroyed ? damaged : saved});
  }
  return {.keys = core::KeysSummary{.count = shown.newest - shown.oldest + 1}, .files = {group}};
}

}  // namespace encryption
