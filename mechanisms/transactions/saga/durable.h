// A service's durable state: its accounts, the steps of open sagas that it has done or undone, and the sagas that it leads.
#pragma once
#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "mechanisms/traffic/clients/session_table.h"
#include "mechanisms/transactions/saga/messages.h"

namespace saga {

// A local transaction: the account and the record of the step change together.
struct StepDone {
  Id id{};
  std::uint32_t place{};
  Seen seen;
  std::int64_t change{};
  Id before{};  // The previous saga to change the account; 0: none.
  FIELDS(StepDone, id, place, seen, change, before)
};
struct StepUndone {
  Id id{};
  std::uint32_t place{};
  FIELDS(StepUndone, id, place)
};

enum class Stage : std::uint8_t {
  leading,  // This service decides what comes next.
  handing,  // The next service has not yet confirmed the handover.
  handed,   // The handover is confirmed.
  ended,    // The client has its reply. Other services may not know yet that it has ended.
};
constexpr auto names(Stage) { return std::array<std::string_view, 4>{"leading", "handing", "handed", "ended"}; }

struct Led {
  Progress progress;
  Stage stage{};
  FIELDS(Led, progress, stage)
};
// This saga has ended, like all before it in its lane: any further message about them is late.
struct Over {
  Id id{};
  Ticket ticket;
  FIELDS(Over, id, ticket)
};
// All services know that this saga has ended.
struct Forgotten {
  Id id{};
  FIELDS(Forgotten, id)
};
struct Answered {
  std::uint64_t session{}, serial{};
  bool committed{};
  std::vector<Seen> seen;
  std::string why;
  FIELDS(Answered, session, serial, committed, seen, why)
};
// Compacted: the answers to all sessions.
struct Sessions {
  clients::SessionTable<Answered> table;
  clients::SessionTable<bool> ended;
  FIELDS(Sessions, table, ended)
};
struct Started {
  std::uint64_t life{};
  FIELDS(Started, life)
};
struct Changed {
  std::string key;
  std::int64_t change{};  // The change to its balance since the service was created.
  Id by{};                // The last saga to change it.
  FIELDS(Changed, key, change, by)
};

// The record of one step on this service.
struct StepState {
  Seen seen;
  std::int64_t change{};
  Id before{};
  bool undone{};  // Possibly before it was done, in which case it must never run.
  FIELDS(StepState, seen, change, before, undone)
};

constexpr std::uint64_t session_of(Id id) { return id >> 20; }
constexpr std::uint64_t serial_of(Id id) { return id & 0xfffff; }

struct Durable {
  std::uint64_t life = 0;
  std::map<std::string, Changed> accounts;  // Only those that have ever changed.
  std::map<Id, std::map<std::uint32_t, StepState>> steps;
  std::map<Id, Led> led;
  std::map<std::uint64_t, std::uint64_t> over;  // By lane: the number of its last saga that has ended.
  clients::SessionTable<Answered> answered;
  // Sagas that ended, whoever led them. It stops a retry that got a new ticket, from another or a wiped first service.
  clients::SessionTable<bool> ended;

  using Writes = core::Types<StepDone, StepUndone, Led, Over, Forgotten, Answered, Sessions, Started, Changed>;
  void apply(const StepDone& w) {
    steps[w.id][w.place] = {w.seen, w.change, w.before, false};
    if (w.change != 0) change(w.seen.access.key, w.change, w.id);
  }
  void apply(const StepUndone& w) {
    StepState& step = steps[w.id][w.place];
    const std::string& key = step.seen.access.key;
    // Unless another saga has changed it since, restore the previous writer.
    if (step.change != 0 && !step.undone) change(key, -step.change, accounts[key].by == w.id ? step.before : accounts[key].by);
    step.undone = true;
  }
  void apply(const Led& w) { led[w.progress.id] = w; }
  void apply(const Over& w) {
    over[w.ticket.lane] = std::max(over[w.ticket.lane], w.ticket.number);
    ended.remember(session_of(w.id), serial_of(w.id), true);
    const auto gone = [&](const auto& one) { return session_of(one.first) == session_of(w.id) && one.first <= w.id; };
    std::erase_if(steps, gone);
    std::erase_if(led, [&](const auto& one) { return gone(one) && one.second.stage != Stage::ended; });
  }
  void apply(const Forgotten& w) { led.erase(w.id); }
  void apply(const Answered& w) { answered.remember(w.session, w.serial, w); }
  void apply(const Sessions& w) {
    answered = w.table;
    ended = w.ended;
  }
  void apply(const Started& w) { life = w.life; }
  void apply(const Changed& w) { accounts[w.key] = w; }

  void image(core::Step& step) const {
    step.persist(Started{life});
    for (const auto& [lane, number] : over) step.persist(Over{0, {lane, number}});
    step.persist(Sessions{answered, ended});
    for (const auto& [id, all] : steps)
      for (const auto& [place, one] : all) {
        step.persist(StepDone{id, place, one.seen, one.change, one.before});
        if (one.undone) step.persist(StepUndone{id, place});
      }
    for (const auto& [id, one] : led) step.persist(one);
    for (const auto& [key, one] : accounts) step.persist(one);
  }

 private:
  void change(const std::string& key, std::int64_t by, Id whose) {
    Changed& account = accounts[key];
    account.key = key, account.by = whose;
    account.change += by;
  }
};

}  // namespace saga
