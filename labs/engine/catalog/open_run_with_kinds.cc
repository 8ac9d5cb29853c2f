#include "labs/engine/catalog/open_run_with_kinds.h"

#include "labs/engine/catalog/kinds.h"

namespace catalog {

std::vector<std::string> kind_names(const record::RunHeader& header) {
  std::vector<std::string> names;
  for (const record::NodeInfo& node : header.nodes) names.push_back(node.kind);
  return names;
}

std::shared_ptr<const record::Recording> open_run(const std::string& path,
                                                  const std::atomic<bool>* cancelled) {
  auto run = record::open_run(path, cancelled);
  for (const std::string& name : kind_names(run->header())) require_kind(name);
  return run;
}

}  // namespace catalog
