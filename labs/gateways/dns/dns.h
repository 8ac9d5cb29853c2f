// DNS (RFC 1035) over UDP and TCP, for dig and other resolvers, answered from the registries of a
// lab. The instances of a group `servers` are at `servers.faultline`: as A records 127.1.0.N, where
// N is the node's number, and as TXT records with their names. These addresses only identify the
// nodes; nothing listens there.
#pragma once
#include "labs/gateways/gateways.h"
#include "mechanisms/membership/discovery/service_listing.h"

namespace gateways {

struct DnsZone {
  std::vector<discovery::ServiceListing> listings;  // From the registries that are up.
  bool complete = true;                             // All registries are up.
  core::NodeNames names{};
};

// At most `limit` bytes. Empty: this was not a query, and gets no response.
std::string answer_dns(std::string_view query, const DnsZone& zone, std::size_t limit);

std::unique_ptr<Gateway> open_dns(const GatewayContext& house, std::uint16_t port,
                                  const Limits& limits);

}  // namespace gateways
