#include "labs/gateways/key_batcher.h"

#include <algorithm>
#include <utility>

namespace gateways {
namespace {

using core::Function;
using core::Outcome;
using Kind = KeyCommand::Kind;

constexpr int kMaxTries = 100;  // For a compare-and-swap on a heavily contended value.
constexpr auto kMaxCompany = std::chrono::milliseconds(4);
// Per group: the nodes must wait until all are answered.
constexpr std::size_t kMaxCommands = 1000;
// Bytes of its replies: many clients may read one large value.
constexpr std::size_t kMaxReplies = 4u << 20;

// How many of the waiting commands one operation can serve.
std::size_t batchable_count(const std::deque<KeyCommand>& waiting) {
  const Kind first = waiting.front().kind;
  const auto most =
      waiting.begin() + static_cast<std::ptrdiff_t>(std::min(waiting.size(), kMaxCommands));
  const auto end = std::find_if(waiting.begin() + 1, most, [&](const KeyCommand& key_command) {
    // After an overwrite the value is known, so a group that starts with one needs neither a read
    // nor a swap.
    return first == Kind::erase || key_command.kind == Kind::erase
               ? key_command.kind != first
               : key_command.kind == Kind::overwrite && first != Kind::overwrite;
  });
  return static_cast<std::size_t>(end - waiting.begin());
}

}  // namespace

void KeyBatcher::submit(const std::string& key, KeyCommand command) {
  const auto [it, idle] = keys_.try_emplace(key);
  it->second.waiting.push_back(std::move(command));
  if (idle) begin(*it);
}

void KeyBatcher::begin(KeyEntry& place) {
  KeyState& key = place.second;
  const auto end = key.waiting.begin() + static_cast<std::ptrdiff_t>(batchable_count(key.waiting));
  key.group.assign(std::make_move_iterator(key.waiting.begin()), std::make_move_iterator(end));
  key.waiting.erase(key.waiting.begin(), end);
  key.tries = 0;
  key.began = Clock::now();
  const Kind kind = key.group.front().kind;
  if (kind == Kind::overwrite) {
    apply_batch(place, {}, true);
    return;
  }
  // The last group's value is still current unless another client wrote. Reads must not rely on
  // that, but a swap may.
  const bool alters =
      std::any_of(key.group.begin(), key.group.end(),
                  [](const KeyCommand& key_command) { return key_command.kind == Kind::alter; });
  const auto left = std::exchange(key.known, {});
  if (!swaps_ || !alters || !left || !apply_batch(place, *left, false)) read_current(place);
}

void KeyBatcher::read_current(KeyEntry& place) {
  cluster_.submit(place.second.group.front().turn, {Function::get, place.first, "", ""},
                  [this, &place](const OperationResult& got) {
                    if (got.outcome != Outcome::ok) return end(place, got, false, {});
                    apply_batch(place, got, true);
                  });
}

// The rest go first in the next group.
void KeyBatcher::truncate_batch(KeyState& key, std::size_t size) {
  const auto end = key.group.begin() + static_cast<std::ptrdiff_t>(size);
  key.waiting.insert(key.waiting.begin(), std::make_move_iterator(end),
                     std::make_move_iterator(key.group.end()));
  key.group.erase(end, key.group.end());
}

// Applies the group's commands to the value that was found. Unless `surely`, the value may be
// stale. A swap would detect that; if there is nothing to write, this does nothing and returns
// false.
bool KeyBatcher::apply_batch(KeyEntry& place, const OperationResult& found, bool surely) {
  KeyState& key = place.second;
  OperationResult now = found;
  bool changed = false;
  key.replies.clear();
  std::size_t bytes = 0;
  for (std::size_t i = 0; i < key.group.size(); ++i) {
    KeyChange change = key.group[i].change(now);
    bytes += change.reply.size();
    key.replies.push_back(std::move(change.reply));
    if (bytes > kMaxReplies) truncate_batch(key, i + 1);
    if (change.what == KeyChange::Action::keep) continue;
    changed = true;
    now = OperationResult{};
    if (change.what == KeyChange::Action::write) now.value = std::move(change.value);
  }
  if (!changed && !surely) return false;
  if (!changed) {
    end(place, found, false, found);
    return true;
  }
  const Kind kind = key.group.front().kind;
  if (swaps_ && kind != Kind::overwrite && now.value) {
    compare_and_swap(place, found, now);
    return true;
  }
  const Function how = now.value ? Function::put : Function::del;
  cluster_.submit(key.group.front().turn, {how, place.first, now.value.value_or(""), ""},
                  [this, &place, kind, now](const OperationResult& did) {
                    const bool gone = !now.value && kind != Kind::erase && key_was_absent(did);
                    end(place, gone ? OperationResult{} : did, true, now);
                  });
  return true;
}

void KeyBatcher::compare_and_swap(KeyEntry& place, const OperationResult& found,
                                  const OperationResult& next) {
  const Function how = found.value ? Function::cas : Function::create;
  cluster_.submit(
      place.second.group.front().turn, {how, place.first, *next.value, found.value.value_or("")},
      [this, &place, next](const OperationResult& did) {
        if (did.outcome != Outcome::failed || !did.why.empty()) return end(place, did, true, next);
        ++again_;
        KeyState& key = place.second;
        if (++key.tries == kMaxTries)
          return end(place, {Outcome::failed, {}, {}, "too many concurrent changes to this key"},
                     true, {});
        cluster_.after(backoff(key.tries), [this, &place] { read_current(place); });
      });
}

void KeyBatcher::end(KeyEntry& place, const OperationResult& done, bool wrote,
                     std::optional<OperationResult> left) {
  KeyState& key = place.second;
  if (wrote && done.outcome != Outcome::failed) record_write(place.first);
  auto group = std::exchange(key.group, {});
  auto replies = std::exchange(key.replies, {});
  replies.resize(group.size());
  // A callback may give the next command immediately; it waits with the others.
  for (std::size_t i = 0; i < group.size(); ++i) group[i].then(done, wrote, std::move(replies[i]));
  if (done.outcome == Outcome::ok) key.known = std::move(left);
  else key.known.reset();
  if (group.size() == 1) return start_next_batch(place);
  // This key is busy, and the clients that were just answered will send again shortly. The first
  // would go alone and delay the rest, so a short wait doubles the throughput (like PostgreSQL's
  // commit_delay).
  cluster_.after(std::min<core::Duration>((Clock::now() - key.began) / 8, kMaxCompany),
                 [this, &place] { start_next_batch(place); });
}

void KeyBatcher::start_next_batch(KeyEntry& place) {
  if (place.second.waiting.empty()) keys_.erase(keys_.find(place.first));
  else begin(place);
}

std::shared_ptr<const std::uint64_t> KeyBatcher::track_write_count(const std::string& key) {
  if (write_counts_.size() > purge_at_) {
    std::erase_if(write_counts_, [](const auto& entry) { return entry.second.expired(); });
    purge_at_ = 2 * write_counts_.size();
  }
  auto count = write_counts_[key].lock();
  if (!count) write_counts_[key] = count = std::make_shared<std::uint64_t>(0);
  return count;
}

void KeyBatcher::record_write(const std::string& key) {
  if (const auto it = write_counts_.find(key); it != write_counts_.end())
    if (const auto count = it->second.lock()) ++*count;
}

}  // namespace gateways
