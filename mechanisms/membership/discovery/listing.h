// The insides of a registry. The DNS gateway answers from them.
#pragma once
#include "mechanisms/core/picture.h"

namespace discovery {

struct Listing {
  std::uint64_t listed{};
  std::string service;
  core::Duration ttl{};
  std::vector<core::NodeId> healthy{};
  std::vector<core::PeerView> unlisted{};  // Suspected: it fails its checks, or was deregistered. Dead: it is silent.
  FIELDS(Listing, listed, service, ttl, healthy, unlisted)
  friend core::Picture picture(const Listing& shown) { return {.members = shown.unlisted}; }
};

}  // namespace discovery
