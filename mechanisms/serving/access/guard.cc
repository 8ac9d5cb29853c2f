#include "mechanisms/serving/access/guard.h"

#include <algorithm>

#include "mechanisms/interfaces/endpoint/handler.h"
#include "mechanisms/serving/routing.h"

namespace serving {

Guard::Guard(const core::Roster& roster, const AccessSettings& settings)
    : group_(roster.group), library_(roster.identity) {
  set(settings);
}

void Guard::start(Step& step, const interfaces::StartChecking& how) const {
  if (is_on()) step.send(library_, how);
}

void Guard::set(const AccessSettings& settings) {
  policies_.clear();
  for (const auto& [name, text] : settings.allow)
    if (!text.empty()) parse_access_policy(text, policies_[name]);
}

const AccessPolicy* Guard::policy_for(const Request& request) const {
  std::string_view name = request_name(request);
  if (name == core::kStoreRequests)
    name = is_write(request.function) ? handlers::kWrite : handlers::kRead;
  const auto policy = policies_.find(name);
  return policy == policies_.end() ? nullptr : &policy->second;
}

Reply Guard::refusal(Status status, const std::string& why) const {
  return make_reply(status, "`" + group_ + "` denies access: " + why);
}

bool Guard::admit(Step& step, RequestQueue& queue, Ticket ticket) {
  return !is_on() || admit(step, queue, ticket, queue.find(ticket)->request, {});
}

bool Guard::admit(Step& step, RequestQueue& queue, Ticket ticket, const Request& request,
                  std::vector<AccessPolicy> required) {
  if (!is_on()) return true;
  const RequestQueue::OpenRequest& open = *queue.find(ticket);
  if (open.probe || open.from == core::kNobody) return true;
  if (const AccessPolicy* const policy = policy_for(request)) required.push_back(*policy);
  const std::string_view authorization = open.request.header(interfaces::kAuthorization);
  if (authorization.empty()) {
    const bool is_public =
        !required.empty() && std::ranges::all_of(required, &AccessPolicy::is_public);
    if (!is_public)
      queue.answer(step, ticket, refusal(Status::unauthenticated, "the request has no token"));
    return is_public;
  }
  checking_[ticket] = std::move(required);
  step.send(library_,
            interfaces::CheckToken{.id = ticket, .authorization = std::string(authorization)});
  return false;
}

bool Guard::on_checked(Step& step, RequestQueue& queue, core::NodeId from,
                       const interfaces::TokenChecked& m) {
  if (from != library_ || !checking_.contains(m.id)) return false;
  const std::vector<AccessPolicy> required = std::move(checking_.extract(m.id).mapped());
  if (!m.error.empty()) {
    queue.answer(step, m.id,
                 refusal(m.is_undecided ? Status::unavailable : Status::unauthenticated, m.error));
    return false;
  }
  const auto unmet = std::ranges::find_if(required, [&](const AccessPolicy& policy) {
    return !policy.roles.empty() &&
           std::ranges::find_first_of(policy.roles, m.roles) == policy.roles.end();
  });
  if (unmet == required.end()) return true;
  std::string needed;
  for (const std::string& role : unmet->roles) needed += (needed.empty() ? "" : " or ") + role;
  queue.answer(step, m.id, refusal(Status::forbidden, "the request needs the role " + needed));
  return false;
}

void Guard::on_own_token(core::NodeId from, const interfaces::OwnToken& m) {
  if (from == library_) own_token_ = m.authorization;
}

}  // namespace serving
