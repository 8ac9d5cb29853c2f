// Notifies the nodes that cache this node's values when those change. Each notification is sent
// once; a node that misses it keeps its old value until the TTL expires.
#pragma once
#include "mechanisms/caching/tracking_table.h"
#include "mechanisms/serving/messages.h"

namespace serving {

inline constexpr core::Metric kInvalidationsSent{
    "cache_invalidations_sent_total", core::Metric::Kind::counter, "messages",
    "Invalidations sent to clients that had read a key."};
inline constexpr core::Metric kTrackedKeys{"cache_tracked_keys", core::Metric::Kind::gauge, "keys",
                                           "Keys whose readers are being tracked."};
inline constexpr std::array kAnnouncingMetrics{&kInvalidationsSent, &kTrackedKeys};

class InvalidationPublisher {
 public:
  using Settings = caching::TrackingTable::Settings;

  explicit InvalidationPublisher(const Settings& settings) : settings_(settings) {}
  void set(Step& step, const Settings& settings) {
    settings_ = settings;
    if (!settings_.on) tracking_.clear();
    enforce_limit(step);
  }
  // Records that `who` has or will have a value for the key. Call on both request and response: a
  // change between the two makes the response stale, so it needs a notification too.
  void add_reader(Step& step, const std::string& key, core::NodeId who) {
    if (!settings_.on) return;
    tracking_.add_reader(key, who);
    enforce_limit(step);
  }
  // The key has changed, to `version` if known. `but` made the change and is not notified.
  void on_key_changed(Step& step, const std::string& key, std::uint64_t version,
                      core::NodeId but = core::kNobody) {
    send_invalidations(step, key, version, tracking_.take_readers(key), but);
    if (settings_.on) step.gauge(kTrackedKeys, static_cast<double>(tracking_.key_count()));
  }
  friend bool operator==(const InvalidationPublisher&, const InvalidationPublisher&) = default;

 private:
  void enforce_limit(Step& step) {
    while (const auto surplus = tracking_.evict_excess_key(settings_.keys))
      send_invalidations(step, surplus->first, 0, surplus->second, core::kNobody);
    if (settings_.on) step.gauge(kTrackedKeys, static_cast<double>(tracking_.key_count()));
  }
  static void send_invalidations(Step& step, const std::string& key, std::uint64_t version,
                                 const caching::TrackingTable::Nodes& nodes, core::NodeId but) {
    for (const auto node : nodes) {
      if (node == but) continue;
      step.count(kInvalidationsSent);
      step.send(node, Invalidate{.key = key, .version = version});
    }
  }

  Settings settings_;
  caching::TrackingTable tracking_;
};

}  // namespace serving
