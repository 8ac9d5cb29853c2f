#include "labs/engine/record/plain_tables.h"

#include <optional>

namespace record {
namespace {

std::string table_name(PlainTable table) { return std::string(core::name_of(table)); }

std::string insert_statement(const PlainRow& row) {
  std::string sql = "INSERT OR REPLACE INTO " + table_name(row.table) + " VALUES(?";
  for (std::size_t i = 1; i < row.cells.size(); ++i) sql += ", ?";
  return sql + ")";
}

}  // namespace

// The keys begin with the time, so that new rows are appended.
const char* const kPlainSchema = R"sql(
CREATE TABLE commands(row INTEGER PRIMARY KEY, t_ns INTEGER, command TEXT, because TEXT, t REAL);
CREATE TABLE roles(row INTEGER PRIMARY KEY, t REAL, node TEXT, part TEXT, change TEXT, role TEXT, epoch REAL);
CREATE TABLE violations(row INTEGER PRIMARY KEY, t REAL, node TEXT, kind TEXT, reason TEXT);
CREATE TABLE measures(id INTEGER PRIMARY KEY, node TEXT, part TEXT, peer TEXT, metric TEXT, kind TEXT, unit TEXT);
CREATE TABLE samples(t REAL, measure INTEGER, value REAL, count INTEGER, low REAL, high REAL, p99 REAL, state TEXT, PRIMARY KEY(t, measure)) WITHOUT ROWID;
CREATE TABLE outcomes(t REAL, endpoint TEXT, users TEXT, region TEXT, served INTEGER, declined INTEGER, failed INTEGER, unanswered INTEGER, open INTEGER, p50_ms REAL, p90_ms REAL, p99_ms REAL, max_ms REAL, reason TEXT, PRIMARY KEY(t, endpoint, users, region)) WITHOUT ROWID;
CREATE TABLE subscriptions(t REAL, broker TEXT, topic TEXT, subscriber TEXT, published INTEGER, processed INTEGER, failed INTEGER, doubled INTEGER, lost INTEGER, waiting INTEGER, oldest_ms REAL, PRIMARY KEY(t, broker, topic, subscriber)) WITHOUT ROWID;
CREATE VIEW series AS SELECT t, node, metric, unit, value, count, ifnull(low, value) AS low, ifnull(high, value) AS high, p99, state FROM samples JOIN measures ON id = measure WHERE part IS NULL;
CREATE VIEW part_series AS SELECT t, node, part, metric, unit, value, count, ifnull(low, value) AS low, ifnull(high, value) AS high, p99, state FROM samples JOIN measures ON id = measure WHERE part IS NOT NULL;
)sql";

void put_plain_rows(Database& db, const std::vector<PlainRow>& rows) {
  std::array<std::optional<Statement>, names(PlainTable{}).size()> inserts;
  for (const PlainRow& row : rows) {
    std::optional<Statement>& insert = inserts[static_cast<std::size_t>(row.table)];
    if (!insert) insert.emplace(db, insert_statement(row).c_str());
    int column = 0;
    for (const PlainRow::Cell& cell : row.cells)
      std::visit([&](const auto& value) { insert->bind(++column, value); }, cell);
    insert->step();
  }
}

void limit_plain_tables(Database& db, std::uint64_t bytes) {
  // Half of the room is for the samples, whose rows are the shortest.
  constexpr std::array<std::pair<PlainTable, std::uint64_t>, 4> kBytesOfRoomPerRow{
      {{PlainTable::samples, 2 * 40},
       {PlainTable::roles, 6 * 60},
       {PlainTable::outcomes, 6 * 100},
       {PlainTable::subscriptions, 6 * 80}}};
  for (const auto& [table, room_per_row] : kBytesOfRoomPerRow) {
    const std::string name = table_name(table), key = table == PlainTable::roles ? "row" : "t";
    db.execute(("DELETE FROM " + name + " WHERE " + key + " <= (SELECT " + key + " FROM " + name +
                " ORDER BY " + key + " DESC LIMIT 1 OFFSET " +
                std::to_string(bytes / room_per_row) + ")")
                   .c_str());
  }
}

}  // namespace record
