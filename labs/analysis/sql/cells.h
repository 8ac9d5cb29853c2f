// Formats a result cell for people and for other programs.
#pragma once
#include <string>

#include "labs/analysis/sql/views.h"

namespace sql {

// NULL is `-`, bytes are hexadecimal.
std::string cell_text(const Cell& cell);
// NULL is empty; text is quoted where necessary, and escaped so that spreadsheets do not treat it
// as a formula.
void put_csv_cell(std::string& out, const Cell& cell);
// NULL is null; bytes are a hexadecimal string.
void put_json_cell(std::string& out, const Cell& cell);

}  // namespace sql
