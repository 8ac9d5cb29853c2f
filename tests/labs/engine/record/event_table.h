// Lets tests query and change the events of a run file as if they were a plain table, `events`.
#pragma once
#include "labs/engine/record/block_table.h"

namespace record {

inline void unpack_events(Database& db) {
  db.execute(
      "PRAGMA temp_store = MEMORY; PRAGMA synchronous = OFF; BEGIN; CREATE TEMP TABLE events(row "
      "INTEGER PRIMARY KEY, id, t_ns, kind, node, peer, type, ref, stamp, value, body)");
  Statement insert(db, "INSERT INTO events VALUES(?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)");
  BlockTable(db).read(0, BlockTable::kEnd, [&](BlockTable::Events events) {
    for (const auto& [row, e, body] : events) {
      int column = 0;
      const auto bind = [&](auto... numbers) {
        (insert.bind(++column, static_cast<std::int64_t>(numbers)), ...);
      };
      bind(row, e.id, e.at.time_since_epoch().count(), e.kind, e.node, e.peer, e.type, e.ref,
           e.stamp);
      insert.bind(10, e.value).bind(11, body).step();
    }
  });
}

inline std::int64_t query_events(const std::string& path, const std::string& sql) {
  Database db(path, Database::Mode::read);
  unpack_events(db);
  return db.query_integer(sql.c_str());
}

// A value of NULL stands for NaN. Throws StoreError if SQLite refuses the change.
inline void change_events(const std::string& path, const std::string& sql) {
  Database db(path, Database::Mode::write);
  unpack_events(db);
  db.execute(sql.c_str());
  Arena bodies;
  std::vector<StoredEvent> events;
  for (Statement row(db, "SELECT * FROM events ORDER BY row"); row.step();) {
    const Event event{.at = core::Time(core::Duration(row.integer(2))),
                      .id = static_cast<std::uint64_t>(row.integer(1)),
                      .kind = static_cast<EventKind>(row.integer(3)),
                      .node = static_cast<std::uint32_t>(row.integer(4)),
                      .peer = static_cast<std::uint32_t>(row.integer(5)),
                      .type = static_cast<NameId>(row.integer(6)),
                      .ref = static_cast<std::uint64_t>(row.integer(7)),
                      .value = row.is_null(9) ? std::nan("") : row.real(9),
                      .stamp = static_cast<std::uint64_t>(row.integer(8))};
    events.push_back(
        {row.integer(0), event, {bodies.store_copy(row.blob(10)), row.blob(10).size()}});
  }
  db.execute("DELETE FROM blocks");
  BlockTable(db).insert(events);
  db.execute("COMMIT");
}

}  // namespace record
