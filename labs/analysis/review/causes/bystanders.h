// The busiest node need not be the cause of anything. The requests that suffer may never come near it.
#pragma once
#include "labs/analysis/review/trials/load.h"

namespace review {

// If the busiest group is such a bystander to those requests: the same load, with the busiest group on their way in its
// place. `endpoint` and `users` are empty for all of them.
std::optional<LoadResult> without_bystander(const LoadResult& load, const std::string& endpoint,
                                            const std::string& users);

}  // namespace review
