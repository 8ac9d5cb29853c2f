// When nodes have noticed a failure: the handbook lists the metrics that change then.
#pragma once
#include <optional>
#include <vector>

#include "labs/engine/record/event.h"

namespace review {

class Detections : public record::Listener {
 public:
  void on_name(record::NameId id, std::string_view name) override;
  void on_event(const record::Event& event, core::BytesView body) override;

  // The first one after that time, by any node but these.
  std::optional<core::Time> first_after(core::Time at,
                                        const std::vector<core::NodeId>& except) const;

 private:
  struct Detection {
    core::Time at;
    core::NodeId node;
  };

  std::vector<char> is_detection_;  // By name.
  std::vector<Detection> detections_;
};

}  // namespace review
