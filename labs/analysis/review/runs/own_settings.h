// The settings that a design has changed, of its groups and of their connections. Trials are long enough
// for the defaults, so these are what can put an effect beyond their reach.
#pragma once
#include "labs/engine/world/system.h"

namespace review {

inline constexpr char kAttemptsSetting[] = "retry.attempts";  // Of every connection.

struct OwnSetting {
  const world::Group* group = nullptr;
  const world::Group* callee = nullptr;  // If it belongs to a connection.
  const core::SettingInfo* declared = nullptr;
  std::string name{}, value{};

  std::string full_name() const { return group->name + "." + name; }
  // Of the callee's client library. Every connection has the others, such as a timeout.
  bool is_of_protocol() const {
    return callee != nullptr && std::ranges::count(group->kind->connection_settings, declared->name,
                                                   &core::SettingInfo::name) == 0;
  }
  bool turns_on_retries() const { return declared->name == kAttemptsSetting && value != "1"; }
  // Of a range, the upper end. 0 if it is no time.
  core::Duration time() const;
  core::Duration default_time() const;
};

std::vector<OwnSetting> own_settings(const world::System& system);
std::vector<OwnSetting> own_settings(const world::System& system, core::LateEffect effect);

// Whether a remedy of that kind against this weakness would change it.
bool is_cured_by(const OwnSetting& own, const world::Kind& kind, core::Weakness weakness);

// Whether it has one of the values in a descriptor's list, such as `cleanup=compact`.
bool has_any_setting(const world::Group& group, std::string_view list);
// Likewise for its connection to that callee.
bool has_any_setting(const world::Group& caller, const world::Group& callee, std::string_view list);
bool has_all_settings(const world::Group& group, std::string_view list);

}  // namespace review
