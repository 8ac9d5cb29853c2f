#include <cstring>

#include "labs/engine/world/attacker/attacker.h"

namespace world {
namespace {

constexpr std::size_t kMaxSecrets = 8192;
constexpr std::size_t kEnding = sizeof(std::uint64_t);

std::uint64_t ending_of(std::string_view text) {
  std::uint64_t ending = 0;
  std::memcpy(&ending, text.data() + text.size() - kEnding, kEnding);
  return ending;
}

}  // namespace

void SecretIndex::add(const Secret& secret) {
  if (secret.value.size() < kEnding) return;  // It would be found by chance.
  const std::uint64_t ending = ending_of(secret.value);
  for (auto [known, end] = by_ending_.equal_range(ending); known != end; ++known)
    if (known->second.value == secret.value) return;
  by_ending_.emplace(ending, secret);
  oldest_first_.push_back(ending);
  if (oldest_first_.size() <= kMaxSecrets) return;
  by_ending_.erase(by_ending_.lower_bound(oldest_first_.front()));
  oldest_first_.pop_front();
}

std::vector<SecretIndex::Secret> SecretIndex::find_in(core::BytesView bytes) const {
  std::vector<Secret> found;
  for (std::size_t length = kEnding; length <= bytes.size() && !by_ending_.empty(); ++length) {
    const std::string_view text(reinterpret_cast<const char*>(bytes.data()), length);
    for (auto [known, end] = by_ending_.equal_range(ending_of(text)); known != end; ++known)
      if (text.ends_with(known->second.value)) found.push_back(known->second);
  }
  return found;
}

}  // namespace world
