// How full each node's disk is, as its machine has last reported. That includes logs and snapshots, which no
// count of rows shows.
#pragma once
#include <map>
#include <optional>

#include "labs/engine/record/event.h"
#include "labs/engine/world/machine/machine.h"

namespace review {

using DiskShares = std::map<core::NodeId, double>;  // From 0 to 1.

class DiskSpace final : public record::Listener {
 public:
  const DiskShares& shares() const { return shares_; }

  void on_name(record::NameId id, std::string_view name) override {
    if (name == world::kSpaceUsed.name) gauge_ = id;
  }
  void on_event(const record::Event& event, core::BytesView) override {
    if (event.kind == record::EventKind::metric && event.type == gauge_)
      shares_[event.node] = event.value / 100;
  }

 private:
  std::optional<record::NameId> gauge_;
  DiskShares shares_;
};

}  // namespace review
