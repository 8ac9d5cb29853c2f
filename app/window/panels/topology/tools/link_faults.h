// The faults of links, other than cuts, bundled as a person would have given them: a slow network card is one
// fault, however many links it affects. Chips, lines and the status line all read this.
#pragma once
#include <string>
#include <vector>

#include "app/window/panels/topology/cluster_layout.h"
#include "labs/engine/timeline/timeline.h"

namespace window {

struct LinkFault {
  std::string text;  // "+400 ms"
  world::LinkFaults faults;
  core::Time since{};
  Ids near, far;  // It is on the links between these.
  bool is_one_way = false;
  // It is on all links of the near nodes, and not on everyone's. So they are to blame, and not a line.
  bool is_of_nodes = false;

  bool lies_on(const ClusterLayout& places, const FrameLine& line) const;
};

std::vector<LinkFault> find_link_faults(const timeline::ClusterSnapshot& moment,
                                        const ClusterLayout& places);

}  // namespace window
