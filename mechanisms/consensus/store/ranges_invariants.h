// The guarantees that span a store's ranges (ranges.h), checked whenever a range changes.
#pragma once
#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "mechanisms/consensus/store/ranges.h"

namespace consensus {

// No key is in two ranges with the same version, since its owner would be ambiguous.
class RangeOverlapChecker {
 public:
  // Returns a description of the overlap with another range, or an empty string.
  std::string claim(RangeId range, const Shape& shape);

 private:
  std::map<std::uint64_t, std::map<RangeId, partitioning::Range>> by_version_;
};

// No copy is sent to a zone that has one while another zone has none.
std::string check_zone_choice(const ZoneChoice& choice);

template <class Replica>
class RangesInvariants {
 public:
  std::string after(std::span<const Ranges<Replica>* const> nodes, std::size_t stepped) {
    const auto* const server = nodes[stepped];
    last_checked_.resize(nodes.size());
    if (server == nullptr) return "";
    for (const ZoneChoice& choice : server->zone_choices())
      if (std::string broken = check_zone_choice(choice); !broken.empty()) return broken;
    if (std::exchange(last_checked_[stepped], server->shape_change_count()) ==
        server->shape_change_count())
      return "";
    for (const RangeId range : server->range_ids())
      if (std::string broken = claims_.claim(range, server->find(range)->shape()); !broken.empty())
        return broken;
    return "";
  }

 private:
  RangeOverlapChecker claims_;
  std::vector<std::uint64_t> last_checked_;
};

}  // namespace consensus
