// Exposes a view to SQLite as a read-only virtual table (sqlite.org/vtab.html), so that queries
// need no copy of the data.
#pragma once
#include "labs/analysis/sql/views.h"

struct sqlite3;

namespace sql {

// The source that SQLite reads one view from. Must outlive the connection.
struct TableSource {
  const View* view = nullptr;
  RowSource* rows = nullptr;
  bool damaged = false;  // A damaged part of the file was read; SQLite's error has the details.
};

// False: out of memory.
bool register_virtual_table(sqlite3* db, TableSource& shown);

}  // namespace sql
