// Producers that each send a batch of 100-byte messages, wait until all are acknowledged, and send
// the next. The same code talks to Faultline's gateways, to redis-server, to mosquitto, and to a
// bare server.
#pragma once
#include <chrono>

#include "tests/bench/crowd.h"

namespace bench {

struct Producers {
  bool mqtt = false;  // PUBLISH at QoS 1; otherwise XADD.
  std::size_t count = 1, batch = 1;
  std::chrono::milliseconds time{500};
  std::size_t messages = ~std::size_t{0};  // Stop after this many, unless time runs out first.
};

// Returns messages per second and batch latency. The producers share one thread while the caller's
// thread keeps calling `serve`.
Crowded produce_at(std::uint16_t port, const Producers& producers,
                   const std::function<void()>& serve);
// Against an Asio server that acknowledges every XADD without parsing it.
Crowded produce_at_bare_server(const Producers& producers);

}  // namespace bench
