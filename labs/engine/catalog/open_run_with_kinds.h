// Run files, with the kinds that are needed to read them.
#pragma once
#include <string>
#include <vector>

#include "labs/engine/record/open_run.h"

namespace catalog {

// The kind of each node.
std::vector<std::string> kind_names(const record::RunHeader& header);
// Like record::open_run, and loads the families of the run's nodes. Also throws NotReady.
std::shared_ptr<const record::Recording> open_run(const std::string& path,
                                                  const std::atomic<bool>* cancelled = nullptr);

}  // namespace catalog
