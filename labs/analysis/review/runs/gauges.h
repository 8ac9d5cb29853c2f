// A node can answer every request and still fall behind within, as a replica does that applies writes more
// slowly than they come. That shows in the gauges which its kind declares to be better when low.
#pragma once
#include <map>
#include <set>

#include "labs/engine/record/event.h"
#include "labs/engine/world/system.h"

namespace review {

class Gauges final : public record::Listener {
 public:
  struct Gauge {
    std::string group{}, name{};
  };

  explicit Gauges(const world::System& system);  // Which must outlive it.
  void on_name(record::NameId id, std::string_view name) override;
  void on_event(const record::Event& event, core::BytesView body) override;
  std::vector<Gauge> rising() const;  // Those that have risen all along.
  // Only a key metric of a store that is also beyond its limit, by the title of its plot.
  std::optional<Gauge> find_lagging_store() const;

 private:
  using Series = std::map<std::int64_t, double>;  // The lowest value in each slice of time.

  const world::System& system_;
  std::set<std::string_view> harmful_;
  std::vector<std::string_view> names_;  // By ID. Empty unless it is among those.
  std::map<std::pair<record::NameId, core::NodeId>, Series> series_;
};

}  // namespace review
