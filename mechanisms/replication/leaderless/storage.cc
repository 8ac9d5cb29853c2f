// Section 5: the local persistence engine is pluggable. If one is chosen, it has the only durable
// copy of the keys, and serves the reads. Merging and repair still work on the copy in memory.
#include "mechanisms/replication/leaderless/replica.h"

namespace leaderless {
namespace {

std::string to_engine_value(const Versions& versions) {
  const core::Bytes bytes = core::encode(versions);
  return {bytes.begin(), bytes.end()};
}

Versions from_engine_value(const std::string& value) {
  return core::decode<Versions>(core::Bytes(value.begin(), value.end()));
}

}  // namespace

void Replica::note_change(Change change) {
  constexpr std::size_t kRemembered = 256;
  ++changes_;
  recent_changes_.push_back(std::move(change));
  if (recent_changes_.size() > kRemembered) recent_changes_.pop_front();
}

void Replica::load_from_engine() {
  keys_.clear();
  for (const auto& [key, value] : engine_.scan()) keys_[ring_key(key)] = from_engine_value(value);
}

storage::KeyValues Replica::encoded_keys() const {
  storage::KeyValues data;
  for (const auto& [place, versions] : keys_) data[place.second] = to_engine_value(versions);
  return data;
}

void Replica::configure_engine(Step& step) {
  // The keys must be on disk before the engine deletes its files.
  if (engine_.is_on() && settings_.storage.engine == storage::EngineType::map)
    for (const auto& [place, versions] : keys_)
      step.persist(SaveKey{.key = place.second, .versions = versions});
  const auto data = [this] { return encoded_keys(); };
  engine_.configure(step, settings_.storage, data, settings_.flaws.engine);
}

Versions Replica::read_key(Step& step, const std::string& key) {
  if (engine_.is_on()) {
    const storage::Value value = engine_.get(step, key);
    return value ? from_engine_value(*value) : Versions{};
  }
  const Versions* const found = find(key);
  return found ? *found : Versions{};
}

void Replica::save_key(Step& step, const std::string& key, const Versions& versions) {
  if (engine_.is_on()) engine_.write(step, {.key = key, .value = to_engine_value(versions)});
  else step.persist(SaveKey{.key = key, .versions = versions});
}

void Replica::erase_saved_key(Step& step, const std::string& key) {
  if (engine_.is_on()) engine_.write(step, {.key = key});
  else step.persist(DropKey{.key = key});
}

}  // namespace leaderless
