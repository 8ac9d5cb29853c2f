// Decides whether a proxy or a service may serve a request. The identity provider's library says
// whether its token is valid (authentication), and the policy whether that is enough
// (authorization). A bad token is refused even where none is needed. A node that is connected to no
// identity provider serves everybody.
#pragma once
#include <map>
#include <optional>

#include "mechanisms/interfaces/identity.h"
#include "mechanisms/serving/access/policy.h"
#include "mechanisms/serving/request_queue.h"

namespace serving {

class Guard {
 public:
  Guard(const core::Roster& roster, const AccessSettings& settings);
  void start(Step& step, const interfaces::StartChecking& how) const;
  void set(const AccessSettings& settings);

  // Both return whether the request may go on now. Otherwise the guard has refused it, or a TokenChecked with its ticket will follow.
  bool admit(Step& step, RequestQueue& queue, Ticket ticket);
  bool on_checked(Step& step, RequestQueue& queue, core::NodeId from,
                  const interfaces::TokenChecked& m);
  // For a request as its route sends it on. It must meet all of `required`, and its policy in the settings. Without any, it needs a token.
  bool admit(Step& step, RequestQueue& queue, Ticket ticket, const Request& request,
             std::vector<AccessPolicy> required);

  void on_own_token(core::NodeId from, const interfaces::OwnToken& m);
  bool is_on() const { return library_ != core::kNobody; }
  // For calls that are made on no user's behalf. Empty: it has none.
  const std::string& own_token() const { return own_token_; }
  friend bool operator==(const Guard&, const Guard&) = default;

 private:
  const AccessPolicy* policy_for(const Request& request) const;  // Null if none is set.
  Reply refusal(Status status, const std::string& why) const;

  std::string group_;
  core::NodeId library_;
  std::map<std::string, AccessPolicy, std::less<>> policies_;
  std::map<Ticket, std::vector<AccessPolicy>> checking_;
  std::string own_token_;
};

}  // namespace serving
