// A service's durable state: its accounts, the steps of open sagas that it has done or undone, and
// the sagas that it leads.
#pragma once
#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "mechanisms/traffic/clients/session_table.h"
#include "mechanisms/transactions/saga/messages.h"

namespace saga {

// A local transaction: the account and the record of the step change together.
// Who has changed an account; 0: nobody.
struct Author {
  SagaId saga{};
  std::uint64_t writer{};  // Its name in the history.
  FIELDS(Author, saga, writer)
};

struct SaveStepDone {
  SagaId id{};
  std::uint32_t place{};
  AccessResult seen;
  std::int64_t change{};
  Author before{};  // The previous saga to change the account.
  FIELDS(SaveStepDone, id, place, seen, change, before)
};
struct SaveStepUndone {
  SagaId id{};
  std::uint32_t place{};
  FIELDS(SaveStepUndone, id, place)
};

enum class CoordinationStage : std::uint8_t {
  leading,  // This service decides what comes next.
  handing,  // The next service has not yet confirmed the handover.
  handed,   // The handover is confirmed.
  ended,    // The client has its reply. Other services may not know yet that it has ended.
};
constexpr auto names(CoordinationStage) {
  return std::array<std::string_view, 4>{"leading", "handing", "handed", "ended"};
}

struct CoordinatedSaga {
  SagaProgress progress;
  CoordinationStage stage{};
  FIELDS(CoordinatedSaga, progress, stage)
};
// This saga has ended, like all before it in its lane: any further message about them is late.
struct SaveSagaEnded {
  SagaId id{};
  LaneTicket ticket;
  FIELDS(SaveSagaEnded, id, ticket)
};
// All services know that this saga has ended.
struct DeleteSaga {
  SagaId id{};
  FIELDS(DeleteSaga, id)
};
struct StoredReply {
  std::uint64_t session{}, serial{};
  bool committed{};
  std::vector<AccessResult> seen;
  std::string why;
  FIELDS(StoredReply, session, serial, committed, seen, why)
};
// Compacted: the answers to all sessions.
struct SaveSessions {
  clients::SessionTable<StoredReply> table;
  clients::SessionTable<bool> ended;
  FIELDS(SaveSessions, table, ended)
};
struct SaveStartCount {
  std::uint64_t life{};
  FIELDS(SaveStartCount, life)
};
struct StoredAccount {
  std::string key;
  std::int64_t change{};  // The change to its balance since the service was created.
  Author by{};            // The last saga to change it.
  FIELDS(StoredAccount, key, change, by)
};

// The record of one step on this service.
struct StepState {
  AccessResult seen;
  std::int64_t change{};
  Author before{};
  bool undone{};  // Possibly before it was done, in which case it must never run.
  FIELDS(StepState, seen, change, before, undone)
};

constexpr std::uint64_t session_of(SagaId id) { return id >> 20; }
constexpr std::uint64_t serial_of(SagaId id) { return id & 0xfffff; }

struct Durable {
  std::uint64_t life = 0;
  std::map<std::string, StoredAccount> accounts;  // Only those that have ever changed.
  std::map<SagaId, std::map<std::uint32_t, StepState>> steps;
  std::map<SagaId, CoordinatedSaga> led;
  // By lane: the number of its last saga that has ended.
  std::map<std::uint64_t, std::uint64_t> over;
  clients::SessionTable<StoredReply> answered;
  // Sagas that ended, whoever led them. It stops a retry that got a new ticket, from another or a
  // wiped first service.
  clients::SessionTable<bool> ended;

  using Writes = core::Types<SaveStepDone, SaveStepUndone, CoordinatedSaga, SaveSagaEnded,
                             DeleteSaga, StoredReply, SaveSessions, SaveStartCount, StoredAccount>;
  void apply(const SaveStepDone& w) {
    steps[w.id][w.place] = {w.seen, w.change, w.before, false};
    if (w.change != 0) change_balance(w.seen.access.key, w.change, {w.id, w.seen.writer});
  }
  void apply(const SaveStepUndone& w) {
    StepState& step = steps[w.id][w.place];
    const std::string& key = step.seen.access.key;
    // Unless another saga has changed it since, restore the previous writer.
    if (step.change != 0 && !step.undone)
      change_balance(key, -step.change,
                     accounts[key].by.saga == w.id ? step.before : accounts[key].by);
    step.undone = true;
  }
  void apply(const CoordinatedSaga& w) { led[w.progress.id] = w; }
  void apply(const SaveSagaEnded& w) {
    over[w.ticket.lane] = std::max(over[w.ticket.lane], w.ticket.number);
    ended.record_reply(session_of(w.id), serial_of(w.id), true);
    const auto gone = [&](const auto& entry) {
      return session_of(entry.first) == session_of(w.id) && entry.first <= w.id;
    };
    std::erase_if(steps, gone);
    std::erase_if(led, [&](const auto& entry) {
      return gone(entry) && entry.second.stage != CoordinationStage::ended;
    });
  }
  void apply(const DeleteSaga& w) { led.erase(w.id); }
  void apply(const StoredReply& w) { answered.record_reply(w.session, w.serial, w); }
  void apply(const SaveSessions& w) {
    answered = w.table;
    ended = w.ended;
  }
  void apply(const SaveStartCount& w) { life = w.life; }
  void apply(const StoredAccount& w) { accounts[w.key] = w; }

  void write_snapshot(core::Step& step) const {
    step.persist(SaveStartCount{life});
    for (const auto& [lane, number] : over)
      step.persist(SaveSagaEnded{.id = 0, .ticket = {lane, number}});
    step.persist(SaveSessions{.table = answered, .ended = ended});
    for (const auto& [id, saga_steps] : steps)
      for (const auto& [place, record] : saga_steps) {
        step.persist(SaveStepDone{.id = id,
                                  .place = place,
                                  .seen = record.seen,
                                  .change = record.change,
                                  .before = record.before});
        if (record.undone) step.persist(SaveStepUndone{.id = id, .place = place});
      }
    for (const auto& [id, record] : led) step.persist(record);
    for (const auto& [key, record] : accounts) step.persist(record);
  }

 private:
  void change_balance(const std::string& key, std::int64_t by, Author whose) {
    StoredAccount& account = accounts[key];
    account.key = key;
    account.by = whose;
    account.change += by;
  }
};

}  // namespace saga
