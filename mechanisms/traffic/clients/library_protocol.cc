#include "mechanisms/traffic/clients/library_protocol.h"

namespace clients {

std::vector<core::IgnoredSettings> ignored_unless_server(std::string_view setting,
                                                         std::uint32_t number,
                                                         const core::Connection& connection) {
  const std::vector<core::NodeId>& servers = connection.nodes;
  if (number == 0 || std::ranges::count(servers, core::NodeId(number)) > 0) return {};
  std::string reason = "node " + std::to_string(number) + " is not in `" + connection.group + "`";
  if (servers.size() == 1) reason += ", whose node has the number " + std::to_string(servers[0]);
  if (servers.size() > 1)
    reason += ", whose nodes have the numbers " + std::to_string(servers.front()) + " to " +
              std::to_string(servers.back());
  return {{.names = {setting}, .reason = std::move(reason)}};
}

}  // namespace clients
