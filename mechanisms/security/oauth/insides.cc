// What an authorization server shows of itself.
#include "mechanisms/security/oauth/server.h"
#include "mechanisms/traffic/clients/outcomes.h"

namespace oauth {

Insides Server::insides() const {
  constexpr std::size_t kShown = 3;
  Insides shown{.granted = granted_, .refused = refused_};
  for (auto key = disk_.keys.rbegin(); key != disk_.keys.rend() && shown.keys.size() < kShown;
       ++key)
    shown.keys.push_back(key->second.published.id);
  for (auto it = disk_.sessions.rbegin();
       it != disk_.sessions.rend() && shown.grants.size() < kShown; ++it)
    shown.grants.emplace(it->second.subject, it->second.grant);
  for (auto it = disk_.revocations.begin();
       it != disk_.revocations.end() && shown.revoked.size() < kShown; ++it)
    shown.revoked.push_back(it->first);
  return shown;
}

core::Picture picture(const Insides& shown) {
  core::FileGroup keys{.name = "Keys"}, sessions{.name = "Signed in"}, revoked{.name = "Revoked"};
  for (const std::string& id : shown.keys)
    keys.files.push_back({.name = id, .contents = keys.files.empty() ? "signs" : "still valid"});
  for (const auto& [subject, grant] : shown.grants)
    sessions.files.push_back(
        {.name = subject, .contents = grant == 0 ? "code" : "refresh #" + std::to_string(grant)});
  for (const std::string& name : shown.revoked)
    revoked.files.push_back(
        {.name = name, .contents = "older tokens", .state = core::FileView::State::damaged});
  core::Picture result = clients::outcomes_picture(shown.granted, shown.refused);
  result.files = {keys, sessions, revoked};
  return result;
}

}  // namespace oauth
