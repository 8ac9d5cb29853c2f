// MQTT 3.1.1 in front of a topic broker. A session that is not clean is a durable subscription.
// Messages are accepted at any QoS, and delivered at QoS 0 or 1.
#pragma once
#include "labs/gateways/gateways.h"

namespace gateways {

std::unique_ptr<Gateway> open_mqtt(const GatewayContext& house, std::uint16_t port,
                                   const Limits& limits);

}  // namespace gateways
