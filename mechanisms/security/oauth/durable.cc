#include "mechanisms/security/oauth/durable.h"

#include "mechanisms/security/jwt/verifier.h"

namespace oauth {

void Durable::apply(const Revocation& revocation) {
  revocations[revocation.name] = revocation;
  apply(LastNumber{revocation.session});
  std::erase_if(sessions, [&](const auto& entry) {
    const std::string& subject = entry.second.subject;
    return entry.first <= revocation.session &&
           (subject == revocation.name || security::group_of(subject) == revocation.name);
  });
}

void Durable::write_snapshot(core::Step& step) const {
  step.persist(LastNumber{last_number});
  for (const auto& [number, key] : keys) step.persist(key);
  for (const auto& [name, revocation] : revocations) step.persist(revocation);
  for (const auto& [number, session] : sessions) step.persist(session);
}

}  // namespace oauth
