#include "mechanisms/transactions/mvcc/version_store.h"

#include <algorithm>

#include "mechanisms/core/abbreviate.h"

namespace transactions {
namespace {

// The position just after the newest version at or before this timestamp.
auto first_version_after(const std::vector<Version>& versions, Timestamp at) {
  return std::upper_bound(versions.begin(), versions.end(), at,
                          [](Timestamp t, const Version& v) { return t < v.at; });
}

}  // namespace

const Version* VersionStore::read(const std::string& key, Timestamp at) const {
  if (const auto it = keys_.find(key); it != keys_.end())
    if (const auto next = first_version_after(it->second, at); next != it->second.begin())
      return &*(next - 1);
  return initial_data_.contains(key) ? &initial_version_ : nullptr;
}

void VersionStore::set_initial_data(const storage::InitialData& initial) {
  initial_data_ = initial;
  initial_version_.value = initial.value;
}

void VersionStore::write(const std::string& key, Version version) {
  std::vector<Version>& versions = keys_[key];
  versions.push_back(std::move(version));
  if (versions.size() == 2) overwritten_.insert(key);
  ++versions_;
}

void IndexedVersionStore::write(const std::string& key, Version version) {
  const std::size_t known = keys().size();
  VersionStore::write(key, std::move(version));
  if (keys().size() > known) index_.insert(key);
  constexpr std::size_t kRecent = 6;
  if (std::ranges::contains(recent_, key)) return;
  if (recent_.size() == kRecent) recent_.erase(recent_.begin());
  recent_.push_back(key);
}

std::vector<core::KeyState> IndexedVersionStore::version_chains() const {
  constexpr std::size_t kShown = 3, kLetters = 8;
  std::vector<core::KeyState> chains;
  for (const std::string& key : recent_) {
    const std::vector<Version>& versions = keys().at(key);
    std::string chain;
    const std::size_t shown = versions.size() > kShown ? kShown - 1 : versions.size();
    for (std::size_t i = 0; i < shown; ++i)
      chain += (i == 0 ? "" : " \u2190 ") +
               core::abbreviate(versions[versions.size() - 1 - i].value, kLetters);
    if (shown < versions.size())
      chain += " \u2190 " + std::to_string(versions.size() - shown) + " more";
    chains.push_back({key, 0, {{chain, core::kNobody, versions.back().at}}});
  }
  return chains;
}

void VersionStore::collect_garbage(Timestamp oldest) {
  std::erase_if(overwritten_, [&](const std::string& key) {
    std::vector<Version>& versions = keys_.at(key);
    const auto next = first_version_after(versions, oldest);
    if (next - versions.begin() < 2) return false;
    versions_ -= static_cast<std::size_t>(next - 1 - versions.begin());
    versions.erase(versions.begin(), next - 1);
    return versions.size() == 1;
  });
}

}  // namespace transactions
