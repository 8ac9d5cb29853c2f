// What a shard of an indexed table keeps on its disk. Its B+ tree is derived from this, and can be
// rebuilt.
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
struct SaveChanges {
  std::map<std::string, Row> rows{};
  std::vector<SetEntry> outbox{};
  // By key: writes that commit once their entries are locked.
  std::map<std::string, Query> prepared{};
  // The serial of each one's last committed write.
  std::map<std::uint64_t, std::uint64_t> sessions{};
  std::uint64_t version{};  // The last one used.
  FIELDS(SaveChanges, rows, outbox, prepared, sessions, version)
};

// Compacted: each session's last committed write. A write has no result.
struct SaveSessions {
  clients::SessionTable<bool> table;
  FIELDS(SaveSessions, table)
};

struct Durable {
  std::map<std::string, Row> rows;
  std::map<Entry, SetEntry> outbox;  // Not acknowledged yet.
  std::map<std::string, Query> prepared;
  clients::SessionTable<bool> sessions;
  std::uint64_t version = 0;
  // Its share of the global index. Absent ones stay, for their versions.
  std::map<Entry, SetEntry> entries;

  using Writes = core::Types<SaveChanges, SetEntry, SetEntryAck, SaveSessions>;
  void apply(const SaveChanges& update) {
    for (const auto& [key, row] : update.rows) {
      rows[key] = row;
      prepared.erase(key);
    }
    for (const SetEntry& set_entry : update.outbox) outbox[set_entry.entry] = set_entry;
    for (const auto& [key, query] : update.prepared) prepared[key] = query;
    for (const auto& [session, serial] : update.sessions)
      sessions.record_reply(session, serial, true);
    version = update.version;
  }
  void apply(const SaveSessions& record) { sessions = record.table; }
  void apply(const SetEntry& set) { entries[set.entry] = set; }
  void apply(const SetEntryAck& acknowledged) { outbox.erase(acknowledged.entry); }
  void write_snapshot(core::Step& step) const {
    SaveChanges record{
        .rows = rows, .outbox = {}, .prepared = prepared, .sessions = {}, .version = version};
    for (const auto& [entry, set] : outbox) record.outbox.push_back(set);
    step.persist(record);
    step.persist(SaveSessions{sessions});
    for (const auto& [entry, set] : entries) step.persist(set);
  }
};

}  // namespace indexes
