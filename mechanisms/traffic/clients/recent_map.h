// A bounded map that forgets the entries that have not been used for longest, a generation at a time.
#pragma once
#include <map>
#include <utility>

namespace clients {

template <class Key, class Value>
class RecentMap {
 public:
  // A new entry if there is none, or if it was forgotten. It stays valid until the next call.
  Value& operator[](const Key& key) {
    if (const auto it = recent_.find(key); it != recent_.end()) return it->second;
    auto earlier = earlier_.extract(key);
    if (recent_.size() >= kGeneration) earlier_ = std::exchange(recent_, {});
    return recent_[key] = earlier ? std::move(earlier.mapped()) : Value{};
  }
  bool empty() const { return recent_.empty(); }
  friend bool operator==(const RecentMap&, const RecentMap&) = default;

 private:
  static constexpr std::size_t kGeneration = 10000;
  std::map<Key, Value> recent_, earlier_;
};

}  // namespace clients
