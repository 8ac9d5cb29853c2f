// A store can answer every request and still fall behind within, as a replica does that applies writes more
// slowly than they come. Its kind declares the gauges that show this: core::KeyMetric.
#pragma once
#include <map>

#include "labs/engine/record/event.h"
#include "labs/engine/world/system.h"

namespace review {

class StoreGauges final : public record::Listener {
 public:
  struct Gauge {
    std::string group{}, title{};
  };

  explicit StoreGauges(const world::System& system);
  void on_name(record::NameId id, std::string_view name) override;
  void on_event(const record::Event& event, core::BytesView body) override;
  // One that has risen all along, and is beyond its limit.
  std::optional<Gauge> find_rising() const;

 private:
  struct Watched {
    std::string group;
    core::KeyMetric metric;
    core::NodeId node;
    std::map<std::int64_t, double> highest{};  // In each second.
  };
  std::vector<Watched> watched_;
  std::map<std::pair<record::NameId, core::NodeId>, std::size_t> indexes_;
};

}  // namespace review
