#include "labs/engine/timeline/peers.h"

#include <map>
#include <stdexcept>

#include "labs/engine/catalog/labs.h"
#include "labs/guide/lab.h"

namespace timeline {
namespace {

std::map<std::string, std::size_t> shard_sizes(const record::RunHeader& header) {
  try {
    guide::Lab lab = guide::read_lab(header.lab, header.lab_text, catalog::kind_resolver());
    guide::apply_settings(lab.system, header.settings);
    std::map<std::string, std::size_t> sizes;
    for (const world::Group& group : lab.system.groups) sizes[group.name] = group.shard_size();
    return sizes;
  } catch (const std::runtime_error&) {
    return {};  // A run from elsewhere may have a lab that cannot be read here.
  }
}

}  // namespace

std::vector<core::NodeId> find_first_peers(const record::RunHeader& header) {
  std::map<std::string, std::size_t> sizes = shard_sizes(header);
  std::map<std::string, std::vector<core::NodeId>> current_shards;
  std::vector<core::NodeId> firsts;
  for (const record::NodeInfo& node : header.nodes) {
    std::vector<core::NodeId>& shard = current_shards[node.group];
    if (shard.size() == sizes[node.group]) shard.clear();
    shard.push_back(node.id);
    firsts.push_back(shard.front());
  }
  return firsts;
}

}  // namespace timeline
