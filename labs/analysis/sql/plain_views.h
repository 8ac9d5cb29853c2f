// The plain tables of a run file as views, so that a query works alike here and in `sqlite3`. They are computed
// from the events again: a run need not have a file, and no table of an untrusted one is exposed.
#pragma once
#include "labs/analysis/sql/views.h"

namespace sql {

std::vector<View> with_plain_views(std::vector<View> views);
void add_plain_row_sources(const record::Recording& recording,
                           std::vector<std::unique_ptr<RowSource>>& sources);

}  // namespace sql
