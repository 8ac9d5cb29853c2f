#include "mechanisms/mesh/tls/certificate.h"

#include "mechanisms/core/text.h"

namespace tls {

std::string moment_text(core::Time time) {
  return std::to_string(std::chrono::floor<std::chrono::seconds>(time - core::kStart).count()) +
         " s";
}

std::string find_defect(const Certificate& certificate, const Expectation& expected,
                        const Flaws& flaws) {
  if (certificate.subject.empty()) return "is malformed: it has no subject";
  if (certificate.not_after < certificate.not_before)
    return "is malformed: it ends before it begins";
  if (certificate.issuer != expected.issuer && !flaws.trust_any_issuer)
    return "was issued by `" + certificate.issuer + "`, which is not trusted";
  if (certificate.subject != expected.subject && !flaws.skip_name_check)
    return "was issued to `" + certificate.subject + "`";
  if (expected.now < certificate.not_before)
    return "is not valid before " + moment_text(certificate.not_before);
  if (expected.now > certificate.not_after)
    return "expired at " + moment_text(certificate.not_after);
  return "";
}

}  // namespace tls
