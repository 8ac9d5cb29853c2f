// Signatures: proof of who said something, which can be shown to others. A node can sign only in
// its own name.
//
// There is no real cryptography here, but the properties that the protocol needs still hold: a
// Signer exists only in the node whose id it carries, and a modified message no longer matches its
// signature. No code in this program forges another node's.
#pragma once
#include <string_view>

#include "mechanisms/core/codec.h"
#include "mechanisms/core/fingerprint.h"
#include "mechanisms/core/types.h"

namespace pbft {

struct Signature {
  core::NodeId signer{};
  std::uint64_t mark{};
  FIELDS(Signature, signer, mark)
};

namespace detail {

template <core::Described T>
std::uint64_t compute_signature(core::NodeId signer, const T& message) {
  const core::Bytes bytes = core::encode(message);
  const std::uint64_t secret = core::fingerprint(signer, "the signer's secret");
  return core::fingerprint(
      secret ^ core::type_id<T>,
      std::string_view(reinterpret_cast<const char*>(bytes.data()), bytes.size()));
}

}  // namespace detail

class Signer {
 public:
  explicit Signer(core::NodeId self) : self_(self) {}
  template <core::Described T>
  Signature sign(const T& message) const {
    return {self_, detail::compute_signature(self_, message)};
  }
  friend bool operator==(const Signer&, const Signer&) = default;

 private:
  core::NodeId self_;
};

template <core::Described T>
bool verify_signature(const Signature& signature, const T& message) {
  return signature.mark == detail::compute_signature(signature.signer, message);
}

}  // namespace pbft
