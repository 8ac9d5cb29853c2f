// The part of the client library that checks tokens.
#include <algorithm>

#include "mechanisms/security/oauth/library.h"

namespace oauth {

using Verdict = security::Verifier::Verdict;

void Library::on_message(Step& step, core::NodeId, const interfaces::StartChecking& m) {
  is_checking_ = true;
  fetch_keys(step);
  if (m.needs_own_token) renew_own_token(step);
}

void Library::on_message(Step& step, core::NodeId, const interfaces::CheckToken& m) {
  const Verdict verdict = check(step, m.authorization);
  if (!verdict.is_key_unknown || is_server_silent_) return answer_check(step, m.id, verdict);
  awaiting_next_fetch_.push_back(m);
  if (!fetch_) fetch_keys(step);  // One at a time, however many keys an attacker makes up.
}

Verdict Library::check(const Step& step, std::string_view authorization) {
  const auto lower = [](char c) { return c >= 'A' && c <= 'Z' ? c - 'A' + 'a' : c; };
  if (!std::ranges::equal(authorization.substr(0, kBearer.size()), kBearer, {}, lower, lower))
    return {.error = "the authorization is not of the form `Bearer TOKEN`"};
  return verifier_.check(*step.crypto, authorization.substr(kBearer.size()), step.now);
}

void Library::answer_check(Step& step, std::uint64_t id, const Verdict& verdict) const {
  interfaces::TokenChecked answer{.id = id,
                                  .error = verdict.error,
                                  .is_undecided = verdict.is_key_unknown && is_server_silent_};
  if (answer.is_undecided) answer.error += ", and " + silence();
  else if (verdict.claims == nullptr) step.count(kInvalid);
  else answer.roles = verdict.claims->roles;
  step.send(self_, answer);
}

void Library::fetch_keys(Step& step) {
  awaiting_this_fetch_.insert(awaiting_this_fetch_.end(), awaiting_next_fetch_.begin(),
                              awaiting_next_fetch_.end());
  awaiting_next_fetch_.clear();
  fetch_ = step.rng->next();
  fetches_from_ = server_;
  step.send(server_, FetchKeys{.id = *fetch_});
  step.set_timer(LibraryTimer::fetch_keys, settings_.attempt_timeout);
}

void Library::on_message(Step& step, core::NodeId from, const KeySet& m) {
  if (fetch_ != m.id) return;  // An old reply would undo revocations.
  server_ = from;
  verifier_.update(m.issuer);
  is_server_silent_ = false;
  finish_fetch(step);
}

// Without the server it goes on with the keys that it has, and misses new revocations.
void Library::on_fetch_timer(Step& step) {
  if (!fetch_) return fetch_keys(step);
  is_server_silent_ = true;
  try_next_server(fetches_from_);
  finish_fetch(step);
}

void Library::finish_fetch(Step& step) {
  fetch_.reset();
  for (const interfaces::CheckToken& waiting : std::exchange(awaiting_this_fetch_, {}))
    answer_check(step, waiting.id, check(step, waiting.authorization));
  if (is_server_silent_ || !awaiting_next_fetch_.empty()) return fetch_keys(step);
  step.set_timer(LibraryTimer::fetch_keys, settings_.fetch_every);
}

}  // namespace oauth
