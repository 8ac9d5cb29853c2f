// Section 5: the local persistence engine is pluggable. If the local store has one, that has the only
// durable copy of the keys. Merging and repair work on the copy in memory.
#include "mechanisms/core/key_fact.h"
#include "mechanisms/replication/leaderless/replica.h"

namespace leaderless {
namespace {

storage::Change to_change(const std::string& key, const Versions& versions) {
  const core::Bytes record = core::encode(versions);
  storage::Change change{.key = key,
                         .value = joined_siblings(versions),
                         .origin = storage::Origin::merged,
                         .record = {record.begin(), record.end()}};
  for (const auto& [server, writes] : versions.by_server) change.version.position += writes.count;
  return change;
}

}  // namespace

std::optional<std::string> joined_siblings(const Versions& versions) {
  std::optional<std::string> text;
  for (const auto& [server, writes] : versions.by_server)
    for (const Value& value : writes.values) {
      if (value.gone) continue;
      if (text) text->append(core::kBetweenSiblings).append(value.text);
      else text = value.text;
    }
  return text;
}

void Replica::note_change(Change change) {
  constexpr std::size_t kRemembered = 256;
  ++changes_;
  recent_changes_.push_back(std::move(change));
  if (recent_changes_.size() > kRemembered) recent_changes_.pop_front();
}

void Replica::recover_from_engine(Step& step) {
  if (!storage::is_in_use(step) || step.local_store->recovered == nullptr) return;
  is_in_engine_ = true;
  keys_.clear();
  for (const auto& [key, record] : *step.local_store->recovered)
    keys_[ring_key(key)] = core::decode<Versions>(core::Bytes(record.begin(), record.end()));
  rebuild_rings();
  show_first_keys();
}

// The keys must be on disk before the engine deletes its files.
void Replica::follow_engine(Step& step) {
  if (!std::exchange(is_in_engine_, storage::has_engine(step)) || is_in_engine_) return;
  step.persist(DropAllKeys{});
  for (const auto& [place, versions] : keys_)
    step.persist(SaveKey{.key = place.second, .versions = versions});
}

void Replica::list_rows(storage::Listing& rows) const {
  for (const auto& [place, versions] : keys_) rows.push_back(to_change(place.second, versions));
}

Versions Replica::read_key(Step& step, const std::string& key) {
  storage::look_up(step, key);
  const Versions* const found = find(key);
  return found ? *found : Versions{};
}

void Replica::save_key(Step& step, const std::string& key, const Versions& versions) {
  if (!is_in_engine_) step.persist(SaveKey{.key = key, .versions = versions});
  if (storage::is_in_use(step)) storage::commit(step, to_change(key, versions));
}

void Replica::erase_saved_key(Step& step, const std::string& key) {
  if (!is_in_engine_) step.persist(DropKey{.key = key});
  storage::commit(step, {.key = key, .origin = storage::Origin::dropped});
}

}  // namespace leaderless
