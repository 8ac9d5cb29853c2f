#include "mechanisms/serving/access/policy.h"

#include <algorithm>

#include "mechanisms/interfaces/endpoint/handler.h"
#include "mechanisms/serving/routing.h"

namespace serving {
namespace {

bool is_role_name(const std::string& name) {
  return !name.empty() && std::ranges::all_of(name, [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' ||
           c == '_';
  });
}

std::vector<std::string> guarded_requests(const core::Offer& offer) {
  std::vector<std::string> names = request_names(offer);
  if (std::erase(names, core::kStoreRequests) > 0)
    for (const std::string_view name : {handlers::kRead, handlers::kWrite})
      names.emplace_back(name);
  return names;
}

std::string unknown_request_error(const std::string& name, const std::vector<std::string>& served) {
  if (std::ranges::count(served, name) > 0) return "";
  std::string error = "it serves no such request, only";
  for (const std::string& other : served)
    error += (other == served.front() ? " `" : ", `") + other + "`";
  return error;
}

}  // namespace

std::string parse_access_policy(std::string_view text, AccessPolicy& policy) {
  const std::vector<std::string> words = core::split_words(text);
  policy = {.is_public = words.size() == 1 && words[0] == "public"};
  if (words.empty() || policy.is_public || (words.size() == 1 && words[0] == "token")) return "";
  if (words.size() < 2 || words[0] != "role")
    return "expected `public`, `token`, or `role` and a list of roles, such as `role admin staff`";
  policy.roles.assign(words.begin() + 1, words.end());
  return std::ranges::all_of(policy.roles, is_role_name)
             ? ""
             : "a role has only letters, digits, - and _. Put spaces between roles";
}

void AccessSettings::add_to_contract(core::Contract& contract,
                                     const core::GroupContext& group) const {
  allow_one_identity_provider(contract, group);
  const bool is_guarded = !group.identity_providers.empty();
  const std::vector<std::string> served = guarded_requests(contract.offer);
  if (is_guarded)
    for (const std::string& name : served)
      contract.default_entries.emplace_back("allow." + name, "token");
  // A cache would answer those who are not allowed to ask.
  if (is_guarded)
    std::erase_if(contract.offer.cacheable_endpoints, [&](const std::string& name) {
      return !allow.contains(name) || allow.at(name) != "public";
    });
  for (const auto& [name, text] : allow) {
    AccessPolicy policy;
    std::string error = parse_access_policy(text, policy);
    if (error.empty()) error = unknown_request_error(name, served);
    if (error.empty() && !is_guarded)
      error = "it cannot check tokens. Connect it to an authorization server";
    if (contract.error.empty() && !error.empty()) contract.error = "allow." + name + ": " + error;
  }
}

void allow_one_identity_provider(core::Contract& contract, const core::GroupContext& group) {
  if (group.identity_providers.size() > 1)
    contract.error = "it can use only one authorization server. Remove the other connections";
}

}  // namespace serving
