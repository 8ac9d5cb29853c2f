// The guarantees of the replicated store (server.h), checked after every step of any server.
#pragma once
#include <algorithm>
#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "mechanisms/consensus/store/server.h"

namespace consensus {

struct StoreHistory {
  std::map<Index, std::uint64_t> stores;  // Fingerprint of the store after an index was applied.
  // By index, the number of distinct commands decided up to it,
  std::vector<std::uint64_t> commands{0};
  // and each session's last serial number among them.
  std::map<std::uint64_t, std::uint64_t> serials;

  // Records what the server has decided since the last check.
  template <class Server>
  void count_commands(const Server& server, std::uint64_t done) {
    const Index applied = server.applied();
    // A lone server has compacted entries that were never observed. Trust its state.
    if (server.compacted() >= commands.size() && applied >= commands.size())
      commands.resize(applied + 1, done);
    while (commands.size() <= applied)
      commands.push_back(commands.back() + is_new(server.command(commands.size())));
  }
  // Whether this is a command that has not been decided before, as opposed to a retry.
  bool is_new(const core::Packed* packed) {
    const auto command = packed ? unpack_command(*packed) : std::nullopt;
    if (!command) return false;
    std::uint64_t& last = serials[command->session];
    if (command->serial <= last) return false;
    last = command->serial;
    return true;
  }
};

template <class Server>
class StoreInvariants {
 public:
  // `all` is in cluster order, with null for a server that is down. Returns a description of the
  // invariant that the step of `all[stepped]` violated, or an empty string.
  std::string after(std::span<const StoreServer<Server>* const> nodes, std::size_t stepped) {
    last_digests_.resize(nodes.size());
    const auto* const server = nodes[stepped];
    if (server == nullptr ||
        std::exchange(last_digests_[stepped], server->store().digest()) == server->store().digest())
      return {};
    const Index applied = server->server().applied();
    const auto name = [&] { return "server " + server->server().name_of(server->server().id()); };
    if (const auto [it, fresh] = facts_.stores.try_emplace(applied, server->store().digest());
        it->second != server->store().digest())
      return "State Machine Safety: the store of " + name() + " after entry " +
             std::to_string(applied) + " differs from another server's";
    forget_compacted(nodes);
    // From a forged snapshot: too many entries to count.
    if (applied > facts_.commands.size() + 1'000'000) return {};
    facts_.count_commands(server->server(), server->store().applied_count());
    const std::uint64_t different = facts_.commands[applied];
    if (server->store().applied_count() <= different) return {};
    return "No write is applied twice: " + name() + " has applied " +
           std::to_string(server->store().applied_count()) + " commands up to entry " +
           std::to_string(applied) + ", but there are " + std::to_string(different);
  }

  const StoreHistory& cluster_history() const { return facts_; }

 private:
  // No server applies an entry again that all have compacted.
  void forget_compacted(std::span<const StoreServer<Server>* const> nodes) {
    compacted_.resize(nodes.size(), ~Index{0});
    for (std::size_t i = 0; i < nodes.size(); ++i)
      if (nodes[i] != nullptr) compacted_[i] = nodes[i]->server().compacted();
    const Index oldest = *std::min_element(compacted_.begin(), compacted_.end());
    while (facts_.stores.size() > 1 && facts_.stores.begin()->first < oldest)
      facts_.stores.erase(facts_.stores.begin());
  }

  std::vector<Index> compacted_;  // By each server, when it was last up.
  StoreHistory facts_;
  std::vector<std::uint64_t> last_digests_;  // Each server's store fingerprint at its last check.
};

}  // namespace consensus
