// What an authorization server keeps on its disk. Access tokens are not among it.
#pragma once
#include <algorithm>
#include <map>

#include "mechanisms/core/step.h"
#include "mechanisms/interfaces/token/jwt.h"

namespace oauth {

struct SigningKey {
  std::uint64_t number{};
  security::VerificationKey published{};
  std::string secret{};                         // For RS256, the seed of the private key.
  core::Time needed_until = core::Time::min();  // No token that it has signed expires later.
  FIELDS(SigningKey, number, published, secret, needed_until)
};
struct WithdrawKey {
  std::uint64_t number{};
  FIELDS(WithdrawKey, number)
};

// One sign-in of a user. Its grants are numbered: 0 is the authorization code, and the others are refresh tokens.
struct Session {
  std::uint64_t number{};
  std::string subject{}, client{}, audience{}, redirect_uri{}, challenge{};
  std::string secret{};     // Authenticates its grants, so that it can recognize all earlier ones.
  std::uint64_t grant{};    // The one that can be redeemed now,
  std::uint64_t request{};  // the request that got it,
  core::Time expires{};     // and its end.
  FIELDS(Session, number, subject, client, audience, redirect_uri, challenge, secret, grant,
         request, expires)
};
struct EndSession {
  std::uint64_t number{};
  FIELDS(EndSession, number)
};

// Ends the sessions of a subject or a group, up to this number, and their access tokens.
struct Revocation {
  std::string name{};
  std::uint64_t session{};
  core::Time needed_until{};
  FIELDS(Revocation, name, session, needed_until)
};
struct ForgetRevocation {
  std::string name{};
  FIELDS(ForgetRevocation, name)
};

struct LastNumber {
  std::uint64_t number{};
  FIELDS(LastNumber, number)
};

struct Durable {
  using Writes = core::Types<SigningKey, WithdrawKey, Session, EndSession, Revocation,
                             ForgetRevocation, LastNumber>;
  std::map<std::uint64_t, SigningKey> keys;  // The last one signs.
  std::map<std::uint64_t, Session> sessions;
  std::map<std::string, Revocation> revocations;
  // Of any key, session or revocation, so that a replica that takes over goes on from there.
  std::uint64_t last_number = 0;

  void apply(const SigningKey& key) {
    keys[key.number] = key;
    apply(LastNumber{key.number});
  }
  void apply(const WithdrawKey& key) { keys.erase(key.number); }
  void apply(const Session& session) {
    sessions[session.number] = session;
    apply(LastNumber{session.number});
  }
  void apply(const EndSession& session) { sessions.erase(session.number); }
  void apply(const Revocation& revocation);
  void apply(const ForgetRevocation& revocation) { revocations.erase(revocation.name); }
  void apply(const LastNumber& last) { last_number = std::max(last_number, last.number); }
  // The node's own counter outlasts the loss of its disk.
  std::uint64_t new_number(core::Step& step) const {
    return std::max(last_number + 1, step.numbers->take());
  }
  void save(core::Step& step, const auto& write) {
    step.persist(write);
    apply(write);
  }
  void write_snapshot(core::Step& step) const;
  friend bool operator==(const Durable&, const Durable&) = default;
};

}  // namespace oauth
