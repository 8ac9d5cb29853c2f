// A gateway's status, for display.
#pragma once
#include <cstdint>
#include <string>
#include <vector>

namespace gateways {

struct GatewayStatus {
  std::string protocol, node;          // "resp", "C1"; no node: it issues no operations.
  std::vector<std::string> addresses;  // "127.0.0.1:6379"
  std::size_t clients = 0;
  std::uint64_t asked = 0, cut_off = 0, refused = 0;
};

}  // namespace gateways
