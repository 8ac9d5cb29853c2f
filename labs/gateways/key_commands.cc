#include "labs/gateways/key_commands.h"

#include <algorithm>
#include <utility>

namespace gateways {
namespace {

using core::Function;
using core::Outcome;
using Kind = KeyCommand::Kind;

constexpr int kMostTries = 100;  // For a compare-and-swap on a heavily contended value.
constexpr auto kMostCompany = std::chrono::milliseconds(4);
constexpr std::size_t kMostCommands = 1000;     // Per group: the nodes must wait until all are answered.
constexpr std::size_t kMostReplies = 4u << 20;  // Bytes of its replies: many clients may read one large value.

// How many of the waiting commands one operation can serve.
std::size_t group_size(const std::deque<KeyCommand>& waiting) {
  const Kind first = waiting.front().kind;
  const auto most = waiting.begin() + static_cast<std::ptrdiff_t>(std::min(waiting.size(), kMostCommands));
  const auto end = std::find_if(waiting.begin() + 1, most, [&](const KeyCommand& one) {
    // After an overwrite the value is known, so a group that starts with one needs neither a read nor a swap.
    return first == Kind::erase || one.kind == Kind::erase ? one.kind != first
                                                           : one.kind == Kind::overwrite && first != Kind::overwrite;
  });
  return static_cast<std::size_t>(end - waiting.begin());
}

}  // namespace

void KeyCommands::give(const std::string& key, KeyCommand command) {
  const auto [it, idle] = keys_.try_emplace(key);
  it->second.waiting.push_back(std::move(command));
  if (idle) begin(*it);
}

void KeyCommands::begin(Place& place) {
  Key& key = place.second;
  const auto end = key.waiting.begin() + static_cast<std::ptrdiff_t>(group_size(key.waiting));
  key.group.assign(std::make_move_iterator(key.waiting.begin()), std::make_move_iterator(end));
  key.waiting.erase(key.waiting.begin(), end);
  key.tries = 0;
  key.began = Clock::now();
  const Kind kind = key.group.front().kind;
  if (kind == Kind::overwrite) {
    settle(place, {}, true);
    return;
  }
  // The last group's value is still current unless another client wrote. Reads must not rely on that, but a swap may.
  const bool alters =
      std::any_of(key.group.begin(), key.group.end(), [](const KeyCommand& one) { return one.kind == Kind::alter; });
  const auto left = std::exchange(key.known, {});
  if (!swaps_ || !alters || !left || !settle(place, *left, false)) look(place);
}

void KeyCommands::look(Place& place) {
  cluster_.ask(place.second.group.front().turn, {Function::get, place.first, "", ""}, [this, &place](const Answer& got) {
    if (got.outcome != Outcome::ok) return end(place, got, false, {});
    settle(place, got, true);
  });
}

// The rest go first in the next group.
void KeyCommands::shorten(Key& key, std::size_t size) {
  const auto end = key.group.begin() + static_cast<std::ptrdiff_t>(size);
  key.waiting.insert(key.waiting.begin(), std::make_move_iterator(end), std::make_move_iterator(key.group.end()));
  key.group.erase(end, key.group.end());
}

// Applies the group's commands to the value that was found. Unless `surely`, the value may be stale. A swap would detect that; if
// there is nothing to write, this does nothing and returns false.
bool KeyCommands::settle(Place& place, const Answer& found, bool surely) {
  Key& key = place.second;
  Answer now = found;
  bool changed = false;
  key.replies.clear();
  std::size_t bytes = 0;
  for (std::size_t i = 0; i < key.group.size(); ++i) {
    KeyChange change = key.group[i].change(now);
    bytes += change.reply.size();
    key.replies.push_back(std::move(change.reply));
    if (bytes > kMostReplies) shorten(key, i + 1);
    if (change.what == KeyChange::Do::keep) continue;
    changed = true;
    now = Answer{};
    if (change.what == KeyChange::Do::write) now.value = std::move(change.value);
  }
  if (!changed && !surely) return false;
  if (!changed) return end(place, found, false, found), true;
  const Kind kind = key.group.front().kind;
  if (swaps_ && kind != Kind::overwrite && now.value) return swap(place, found, now), true;
  const Function how = now.value ? Function::put : Function::del;
  cluster_.ask(key.group.front().turn, {how, place.first, now.value.value_or(""), ""},
               [this, &place, kind, now](const Answer& did) {
                 const bool gone = !now.value && kind != Kind::erase && found_nothing(did);
                 end(place, gone ? Answer{} : did, true, now);
               });
  return true;
}

void KeyCommands::swap(Place& place, const Answer& found, const Answer& next) {
  const Function how = found.value ? Function::cas : Function::create;
  cluster_.ask(place.second.group.front().turn, {how, place.first, *next.value, found.value.value_or("")},
               [this, &place, next](const Answer& did) {
                 if (did.outcome != Outcome::failed || !did.why.empty()) return end(place, did, true, next);
                 ++again_;
                 Key& key = place.second;
                 if (++key.tries == kMostTries)
                   return end(place, {Outcome::failed, {}, {}, "too many concurrent changes to this key"}, true, {});
                 cluster_.after(backoff(key.tries), [this, &place] { look(place); });
               });
}

void KeyCommands::end(Place& place, const Answer& done, bool wrote, std::optional<Answer> left) {
  Key& key = place.second;
  if (wrote && done.outcome != Outcome::failed) note_write(place.first);
  auto group = std::exchange(key.group, {});
  auto replies = std::exchange(key.replies, {});
  replies.resize(group.size());
  // A callback may give the next command immediately; it waits with the others.
  for (std::size_t i = 0; i < group.size(); ++i) group[i].then(done, wrote, std::move(replies[i]));
  if (done.outcome == Outcome::ok) key.known = std::move(left);
  else key.known.reset();
  if (group.size() == 1) return go_on(place);
  // This key is busy, and the clients that were just answered will send again shortly. The first would go alone and delay the
  // rest, so a short wait doubles the throughput (like PostgreSQL's commit_delay).
  cluster_.after(std::min<core::Duration>((Clock::now() - key.began) / 8, kMostCompany), [this, &place] { go_on(place); });
}

void KeyCommands::go_on(Place& place) {
  if (place.second.waiting.empty()) keys_.erase(keys_.find(place.first));
  else begin(place);
}

std::shared_ptr<const std::uint64_t> KeyCommands::count_writes(const std::string& key) {
  if (write_counts_.size() > purge_at_) {
    std::erase_if(write_counts_, [](const auto& one) { return one.second.expired(); });
    purge_at_ = 2 * write_counts_.size();
  }
  auto count = write_counts_[key].lock();
  if (!count) write_counts_[key] = count = std::make_shared<std::uint64_t>(0);
  return count;
}

void KeyCommands::note_write(const std::string& key) {
  if (const auto it = write_counts_.find(key); it != write_counts_.end())
    if (const auto count = it->second.lock()) ++*count;
}

}  // namespace gateways
