#include "mechanisms/caching/paths/read_path.h"

#include "mechanisms/core/containers/sized_value.h"

namespace caching {

ReadPath::LookupResult ReadPath::lookup(const std::string& key, core::Time now, core::Rng& rng) {
  const CachedValue* cached = cache_.get(key, now);
  if (cached != nullptr && now < cached->fresh_until) {
    ++counts_.hits;
    const Lease lease = should_refresh_early(*cached, now, rng) ? acquire_lease(key, now) : 0;
    counts_.refreshes += lease != 0 ? 1 : 0;
    return {lease != 0 ? LookupStatus::refresh : LookupStatus::hit, lease, cached};
  }
  if (cached != nullptr && now < cached->fresh_until + settings_.stale_while_revalidate) {
    ++counts_.hits;
    ++counts_.stale;
    return {LookupStatus::stale, acquire_lease(key, now), cached};
  }
  ++counts_.misses;
  const Lease lease = acquire_lease(key, now);
  counts_.waits += lease == 0 ? 1 : 0;
  return {lease != 0 ? LookupStatus::fetch : LookupStatus::wait, lease, nullptr};
}

// Grants a lease unless another is still valid.
Lease ReadPath::acquire_lease(const std::string& key, core::Time now) {
  if (settings_.lock) {
    ActiveLease& lease = leases_[key];
    if (lease.lease != 0 && now < lease.until) return 0;
    lease = {last_ + 1, now + settings_.lock_timeout};
  }
  ++counts_.fetches;
  return ++last_;
}

bool ReadPath::should_refresh_early(const CachedValue& cached, core::Time now,
                                    core::Rng& rng) const {
  if (settings_.refresh_ahead_percent > 0) {
    const core::Duration whole = cached.fresh_until - cached.filled;
    if (now - cached.filled >= whole / 100 * settings_.refresh_ahead_percent) return true;
  }
  if (settings_.early_beta <= 0) return false;
  // Figure 3 of Vattani et al.: refresh if now - delta * beta * log(uniform) reaches the expiry
  // time. -log(uniform) is exponentially distributed.
  const auto mean = static_cast<double>(cached.took.count()) * settings_.early_beta;
  return now + rng.exponential(core::Duration(static_cast<core::Duration::rep>(mean))) >=
         cached.fresh_until;
}

ReadPath::FillResult ReadPath::fill(const std::string& key, Lease lease, std::string value,
                                    Version version, core::Duration took, core::Time now,
                                    core::Rng& rng, core::Duration age) {
  fail_fetch(key, lease);  // Release the lease, whatever happens to the value.
  if (!settings_.flaws.fill_without_lease && is_stale_fill(key, lease, version)) {
    // The fetcher has seen this version and must not find an older one here later.
    const CachedValue* cached = cache_.peek(key, now);
    if (version > 0 && (cached == nullptr || cached->version > 0)) invalidate(key, version, now);
    ++counts_.late_fills;
    return FillResult::late;
  }
  if (!settings_.flaws.older_overwrites && is_older(key, version, now)) {
    ++counts_.older_fills;
    return FillResult::older;
  }
  // After this copy is evicted, an older version may still arrive, such as a resent write.
  if (const auto buried = tombstones_.find(key); buried != tombstones_.end())
    buried->second.version = std::max(buried->second.version, version);
  return store(key, std::move(value), version, took, now, rng, age);
}

void ReadPath::fail_fetch(const std::string& key, Lease lease) {
  const auto it = leases_.find(key);
  if (it != leases_.end() && it->second.lease == lease) leases_.erase(it);
}

// Whether it was fetched before the key's last known change.
bool ReadPath::is_stale_fill(const std::string& key, Lease lease, Version version) const {
  if (lease <= floor_) return true;  // A dropped tombstone could have had any version.
  const auto buried = tombstones_.find(key);
  if (buried == tombstones_.end()) return false;
  const bool known_to_be_new =
      version > 0 && buried->second.known && version >= buried->second.version;
  return lease < buried->second.since && !known_to_be_new;
}

bool ReadPath::is_older(const std::string& key, Version version, core::Time now) const {
  if (version == 0) return false;
  const auto buried = tombstones_.find(key);
  if (buried != tombstones_.end() && version < buried->second.version) return true;
  const CachedValue* cached = cache_.peek(key, now);
  return cached != nullptr && version < cached->version;
}

ReadPath::FillResult ReadPath::store(const std::string& key, std::string value, Version version,
                                     core::Duration took, core::Time now, core::Rng& rng,
                                     core::Duration age) {
  const core::Duration jitter = settings_.ttl / 100 * settings_.jitter_percent;
  const core::Time fresh_until =
      now + settings_.ttl -
      (jitter > core::Duration{} ? rng.between({}, jitter) : core::Duration{});
  const core::Time expires =
      fresh_until + std::max(settings_.stale_while_revalidate, settings_.stale_if_error);
  const std::uint64_t bytes = key.size() + core::full_size(value);
  return cache_.put(key, {std::move(value), version, now, fresh_until, took, age}, bytes, expires,
                    now, eviction_callback())
             ? FillResult::stored
             : FillResult::too_large;
}

const ReadPath::CachedValue* ReadPath::stale_on_error(const std::string& key,
                                                      core::Time now) const {
  const CachedValue* cached = cache_.peek(key, now);
  return cached != nullptr && now < cached->fresh_until + settings_.stale_if_error ? cached
                                                                                   : nullptr;
}

void ReadPath::invalidate(const std::string& key, Version version, core::Time now) {
  // The invalidation may arrive after the value it announces.
  const CachedValue* cached = cache_.peek(key, now);
  if (cached != nullptr && version > 0 && cached->version >= version) return;
  cache_.erase(key);
  add_tombstone(key, version, now);
}

ReadPath::FillResult ReadPath::write(const std::string& key, std::string value, Version version,
                                     core::Time now, core::Rng& rng) {
  if (!settings_.flaws.older_overwrites && is_older(key, version, now)) {
    ++counts_.older_fills;
    return FillResult::older;
  }
  // An in-flight fetch of the old value must not overwrite this one, even if it is evicted by then.
  add_tombstone(key, version, now);
  return store(key, std::move(value), version, {}, now, rng);
}

void ReadPath::add_tombstone(const std::string& key, Version version, core::Time now) {
  leases_.erase(key);  // The next miss need not wait for a fill that will be rejected.
  Tombstone& tombstone = tombstones_[key];
  if (tombstone.since != 0) burials_.erase(tombstone.since);
  tombstone = {++last_, std::max(version, tombstone.version), tombstone.known && version > 0, now};
  burials_[tombstone.since] = key;
  expire_tombstones(now);
}

void ReadPath::expire_tombstones(core::Time now) {
  while (!burials_.empty()) {
    const auto oldest = burials_.begin();
    const auto buried = tombstones_.find(oldest->second);
    if (tombstones_.size() <= settings_.tombstones && now - buried->second.at < settings_.tombstone)
      return;
    floor_ = oldest->first;
    tombstones_.erase(buried);
    burials_.erase(oldest);
  }
}

void ReadPath::expire(core::Time now) {
  cache_.expire(now);
  std::erase_if(leases_, [now](const auto& entry) { return entry.second.until <= now; });
  expire_tombstones(now);
}

void ReadPath::reconfigure(const Settings& settings, const CacheSettings& cache, core::Time now) {
  settings_ = settings;
  if (!settings.lock) leases_.clear();
  cache_.reconfigure(cache, now, eviction_callback());
}

void ReadPath::clear() {
  std::vector<std::string> keys;
  cache_.for_each([&](const std::string& key, const CachedValue&, std::uint64_t, core::Time) {
    keys.push_back(key);
  });
  for (const auto& key : keys) cache_.erase(key);
}

}  // namespace caching
