// What a certificate says, and the checks of RFC 5280, 6.1.3. It is a model: it has no key and no
// signature, and nobody lies about its issuer.
#pragma once
#include <string>

#include "mechanisms/mesh/tls/policy.h"

namespace tls {

struct Certificate {
  std::string subject{};  // A node's name.
  std::string issuer{};
  core::Time not_before{}, not_after{};
  FIELDS(Certificate, subject, issuer, not_before, not_after)
};

// What the verifier expects.
struct Expectation {
  std::string subject{}, issuer{};
  core::Time now{};  // By its own clock.
};

// Why it must be refused, as in "expired at 12s"; empty if it is good.
std::string find_defect(const Certificate& certificate, const Expectation& expected,
                        const Flaws& flaws = {});

std::string moment_text(core::Time time);

}  // namespace tls
