#include "mechanisms/serving/gateway/response_cache.h"

#include "mechanisms/core/containers/sized_value.h"
#include "mechanisms/serving/gateway/body.h"

namespace serving {
namespace {

// With their lengths, so that no caller can make its parts look like another's.
std::string join_key_parts(std::initializer_list<std::string_view> parts) {
  std::string key;
  for (const std::string_view part : parts)
    key.append(std::to_string(part.size())).append(":").append(part);
  return key;
}

std::size_t entry_bytes(const std::string& key, const ResponseCache::Entry& entry) {
  return 2 * key.size() + entry.audience.size() + core::full_size(entry.reply.value);
}

}  // namespace

std::string ResponseCache::resource_of(const PlannedRoute& route, const Request& request) {
  return join_key_parts({route.name, request.header("host"), request.header("path"),
                         request.header("version"), request_name(request), request.key,
                         body_of(request)});
}

std::string ResponseCache::audience_of(const PlannedRoute& route, const Request& request) {
  return join_key_parts({request.header("authorization"), request.header("cookie"),
                         route.per_user ? std::to_string(request.user) : ""});
}

const ResponseCache::Entry* ResponseCache::find(const std::string& key, core::Time now,
                                                core::Duration max_age) const {
  const auto it = entries_.find(key);
  if (it == entries_.end()) return nullptr;
  const Entry& entry = it->second;
  return entry.stored <= now && now - entry.stored < max_age ? &entry : nullptr;
}

void ResponseCache::store(const std::string& key, Entry entry) {
  erase(key);
  entry.number = ++last_number_;
  bytes_ += entry_bytes(key, entry);
  keys_by_number_[entry.number] = key;
  entries_.emplace(key, std::move(entry));
  while (entries_.size() > kMaxEntries || bytes_ > kMaxBytes)
    erase(keys_by_number_.begin()->second);
}

void ResponseCache::erase(const std::string& key) {
  const auto erased = entries_.extract(key);
  if (!erased) return;
  bytes_ -= entry_bytes(erased.key(), erased.mapped());
  keys_by_number_.erase(erased.mapped().number);
}

}  // namespace serving
