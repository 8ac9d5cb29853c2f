// What a server remembers of its clients' sessions, so that a retried request takes effect only
// once (Ongaro, Consensus: Bridging Theory and Practice, 2014, section 6.3). The table is bounded:
// the sessions that were idle longest are forgotten, and from then on their requests must be
// refused, because they may be retries. It uses no clock, so replicas that make the same calls
// forget the same sessions.
#pragma once
#include <algorithm>
#include <map>
#include <vector>

#include "mechanisms/core/fields.h"
#include "mechanisms/traffic/clients/operation_number.h"

namespace clients {

inline constexpr std::uint32_t kMaxSessions = 1024;

// A session has one request open at a time, each with a higher serial number, so only the last
// reply is kept.
template <class Reply>
class SessionTable {
 public:
  struct Session {
    std::uint64_t serial{};  // Of the last request,
    Reply reply{};           // and what became of it.
    std::uint64_t used{};    // Orders the sessions by their last use.
    FIELDS(Session, serial, reply, used)
  };

  // Null if the session is new or forgotten.
  const Session* find(std::uint64_t session) const {
    const auto it = sessions_.find(session);
    return it == sessions_.end() ? nullptr : &it->second;
  }
  // A client numbers its sessions in order, so one number for each client covers all that were
  // forgotten.
  bool may_be_evicted(std::uint64_t session) const {
    const auto it = forgotten_.find(client_of(session));
    return it != forgotten_.end() && session <= it->second && !sessions_.contains(session);
  }
  // The serial number of the session's last request; 0: none is known.
  std::uint64_t last_serial(std::uint64_t session) const {
    const Session* const known = find(session);
    return known != nullptr ? known->serial : 0;
  }
  std::size_t size() const { return sessions_.size(); }

  // Does nothing if a later request of the session is known.
  void record_reply(std::uint64_t session, std::uint64_t serial, Reply reply) {
    Session& known = sessions_[session];
    if (serial >= known.serial) known = {serial, std::move(reply), ++uses_};
    evict_idle();
  }
  void touch(std::uint64_t session) { sessions_.at(session).used = ++uses_; }
  void set_capacity(std::uint32_t most) {
    capacity_ = most;
    evict_idle();
  }

  // For a server that takes over another's keys. If either has forgotten a session, the other's
  // entry may not be its last.
  void merge(const SessionTable& other) {
    std::erase_if(sessions_, [&](const auto& entry) { return other.may_be_evicted(entry.first); });
    for (const auto& [session, theirs] : other.sessions_)
      if (!may_be_evicted(session) && last_serial(session) < theirs.serial)
        sessions_[session] = {theirs.serial, theirs.reply, ++uses_};
    for (const auto& [client, session] : other.forgotten_) note_evicted(session);
    evict_idle();
  }

  FIELDS(SessionTable, sessions_, forgotten_, uses_, capacity_)

 private:
  // Forgets an eighth of the sessions at a time, so that the search for them is rare.
  void evict_idle() {
    if (sessions_.size() <= capacity_) return;
    std::vector<std::pair<std::uint64_t, std::uint64_t>> by_use;
    for (const auto& [session, known] : sessions_) by_use.emplace_back(known.used, session);
    std::sort(by_use.begin(), by_use.end());
    by_use.resize(sessions_.size() - (capacity_ - capacity_ / 8));
    for (const auto& [used, session] : by_use) {
      note_evicted(session);
      sessions_.erase(session);
    }
  }
  void note_evicted(std::uint64_t session) {
    std::uint64_t& latest = forgotten_[client_of(session)];
    latest = std::max(latest, session);
  }

  std::map<std::uint64_t, Session> sessions_;
  std::map<std::uint64_t, std::uint64_t> forgotten_;  // By client: its latest forgotten session.
  std::uint64_t uses_ = 0;
  std::uint32_t capacity_ = kMaxSessions;
};

}  // namespace clients
