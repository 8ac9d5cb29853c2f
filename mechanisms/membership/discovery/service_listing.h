// The insides of a registry. The DNS gateway answers from them.
#pragma once
#include "mechanisms/core/picture.h"

namespace discovery {

struct ServiceListing {
  std::uint64_t listed{};
  std::string service;
  core::Duration ttl{};
  std::vector<core::NodeId> healthy{};
  // Suspected: it fails its checks, or was deregistered. Dead: it is silent.
  std::vector<core::PeerView> unlisted{};
  FIELDS(ServiceListing, listed, service, ttl, healthy, unlisted)
  friend core::Picture picture(const ServiceListing& shown) { return {.members = shown.unlisted}; }
};

}  // namespace discovery
