// The answers that a proxy reuses, like nginx's proxy_cache. Nothing invalidates them: they expire, or the oldest makes room.
//
// Guarantee: an answer goes only to callers with the credentials that it was fetched with (RFC 9111, section 3.5), and on a `per-user` route only to the same user.
#pragma once
#include <map>

#include "mechanisms/serving/gateway/route_table.h"

namespace serving {

class ResponseCache {
 public:
  static constexpr std::size_t kMaxEntries = 10'000, kMaxBytes = 16 << 20;
  struct Entry {
    Reply reply;
    std::string audience;  // Whom it was fetched for.
    core::Time stored{};
    std::uint64_t number = 0;
    friend bool operator==(const Entry&, const Entry&) = default;
  };

  // What is asked for, and who may see the answer. Together they are an entry's key.
  static std::string resource_of(const PlannedRoute& route, const Request& request);
  static std::string audience_of(const PlannedRoute& route, const Request& request);

  // Null if there is none that is younger than `max_age`.
  const Entry* find(const std::string& key, core::Time now, core::Duration max_age) const;
  void store(const std::string& key, Entry entry);
  std::size_t size() const { return entries_.size(); }
  friend bool operator==(const ResponseCache&, const ResponseCache&) = default;

 private:
  void erase(const std::string& key);

  std::map<std::string, Entry> entries_;
  std::map<std::uint64_t, std::string> keys_by_number_;  // Oldest first.
  std::uint64_t last_number_ = 0;
  std::size_t bytes_ = 0;
};

}  // namespace serving
