// Fifty closed-loop clients, run against a world's gateway and against a bare server that exchanges
// the same number of bytes. They run on their own thread and use the same socket library.
#pragma once
#include <cstdint>
#include <functional>
#include <string>

namespace world {
class LoopbackWorld;
}

namespace bench {

struct Crowded {
  double rate = 0, p50 = 0, p99 = 0;  // Responses per second; latencies in ms.
};

// Every response must have the given length. Calls `serve` repeatedly on this thread meanwhile.
// Rethrows the clients' errors.
Crowded crowd_at(std::uint16_t port, const std::string& request, std::size_t answer,
                 const std::function<void()>& serve);
// Against a world's gateway, running the world meanwhile; and against the bare server.
Crowded crowd_at_gateway(world::LoopbackWorld& world, std::uint16_t port,
                         const std::string& request, std::size_t answer);
Crowded crowd_beside(const std::string& request, std::size_t answer);

// Of "127.0.0.1:6379".
std::uint16_t port_of(const std::string& address);

}  // namespace bench
