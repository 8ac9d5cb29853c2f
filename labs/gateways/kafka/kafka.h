// Kafka's protocol in front of the replicated log. Clients see one broker, the gateway, with one
// topic, `events`; its partition 0 is the log's partition 1. The gateway finds the leaders and
// retries, so a failover only shows as a delay.
#pragma once
#include "labs/gateways/gateways.h"

namespace gateways {

std::unique_ptr<Gateway> open_kafka(const GatewayContext& house, std::uint16_t port,
                                    const Limits& limits);

}  // namespace gateways
