// What a shard of an indexed table keeps on its disk. Its B+ tree is derived from this, and can be rebuilt.
#pragma once
#include <map>

#include "mechanisms/traffic/clients/session_table.h"
#include "mechanisms/transactions/index/messages.h"

namespace indexes {

struct Row {
  std::string value;
  bool published{};  // The global index has it, or will.
  FIELDS(Row, value, published)
};

// One record, so that a torn write cannot separate rows from their index updates.
struct Update {
  std::map<std::string, Row> rows{};
  std::vector<SetEntry> outbox{};
  std::map<std::string, Query> prepared{};            // By key: writes that commit once their entries are locked.
  std::map<std::uint64_t, std::uint64_t> sessions{};  // The serial of each one's last committed write.
  std::uint64_t version{};                            // The last one used.
  FIELDS(Update, rows, outbox, prepared, sessions, version)
};

// Compacted: each session's last committed write. A write has no result.
struct Sessions {
  clients::SessionTable<bool> table;
  FIELDS(Sessions, table)
};

struct Durable {
  std::map<std::string, Row> rows;
  std::map<Entry, SetEntry> outbox;  // Not acknowledged yet.
  std::map<std::string, Query> prepared;
  clients::SessionTable<bool> sessions;
  std::uint64_t version = 0;
  std::map<Entry, SetEntry> entries;  // Its share of the global index. Absent ones stay, for their versions.

  using Writes = core::Types<Update, SetEntry, EntrySet, Sessions>;
  void apply(const Update& update) {
    for (const auto& [key, row] : update.rows) rows[key] = row, prepared.erase(key);
    for (const SetEntry& one : update.outbox) outbox[one.entry] = one;
    for (const auto& [key, query] : update.prepared) prepared[key] = query;
    for (const auto& [session, serial] : update.sessions) sessions.remember(session, serial, true);
    version = update.version;
  }
  void apply(const Sessions& all) { sessions = all.table; }
  void apply(const SetEntry& set) { entries[set.entry] = set; }
  void apply(const EntrySet& acknowledged) { outbox.erase(acknowledged.entry); }
  void image(core::Step& step) const {
    Update all{rows, {}, prepared, {}, version};
    for (const auto& [entry, set] : outbox) all.outbox.push_back(set);
    step.persist(all);
    step.persist(Sessions{sessions});
    for (const auto& [entry, set] : entries) step.persist(set);
  }
};

}  // namespace indexes
