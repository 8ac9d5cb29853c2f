#include "mechanisms/consensus/paxos/invariants.h"

#include "mechanisms/core/codec.h"
#include "mechanisms/core/fingerprint.h"

namespace paxos {
namespace {

std::uint64_t command_fingerprint(const core::Packed* command) {
  if (command == nullptr) return 0;
  const auto bytes = command->bytes();
  return core::fingerprint(
      command->type(), std::string_view(reinterpret_cast<const char*>(bytes.data()), bytes.size()));
}

}  // namespace

std::string Invariants::after(std::span<const Server* const> servers, std::size_t stepped) {
  last_checked_.resize(servers.size());
  const Server* const server = servers[stepped];
  if (server == nullptr) {
    last_checked_[stepped] = 0;
    return "";
  }
  // Slots compacted in the same step can no longer be inspected.
  for (Index i = std::max(last_checked_[stepped], server->compacted()) + 1; i <= server->applied();
       ++i) {
    const auto [it, fresh] = chosen_.emplace(i, command_fingerprint(server->command(i)));
    if (it->second != command_fingerprint(server->command(i)))
      return "One command a slot: server " + server->name_of(server->id()) +
             " has a different command in slot " + std::to_string(i) +
             " than the one already chosen";
  }
  last_checked_[stepped] = server->applied();
  const Configuration& configuration = server->configuration();
  if (!configuration.members.empty() &&
      configurations_.try_emplace(configuration.generation, configuration).first->second !=
          configuration)
    return "One configuration a generation: server " + server->name_of(server->id()) +
           " has different members or quorums in generation " +
           std::to_string(configuration.generation) + " than another server";
  return "";
}

}  // namespace paxos
