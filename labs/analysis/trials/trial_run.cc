#include "labs/analysis/trials/trial_run.h"

#include "labs/engine/world/wiring.h"
#include "labs/text/strings.h"
#include "mechanisms/interfaces/audit.h"

namespace check {
namespace {

using namespace std::chrono_literals;

// Its audit is switched on if it has to be.
void read_audited_key(TrialRun& run, const std::string& key) {
  const std::string store = key.substr(0, key.find('/'));
  const std::string audit = world::connection_prefix(store).append(interfaces::kAuditSetting);
  for (const world::Group& group : run.world().system().groups) {
    if (!can_read_back(group) || std::ranges::count(group.to, store) == 0) continue;
    const std::string reader = std::to_string(nodes_of(run.world().system(), group.name).front());
    const std::string read =
        "send " + reader + " " + std::string(interfaces::kReadBack) + " " + key;
    if (run.give(read) || (run.give("set " + reader + " " + audit + "=on") && run.give(read)))
      return;
  }
}

}  // namespace

void add_contention(world::System& system, std::uint64_t seed) {
  const auto only_reads = [](const world::Group& users) {
    return users.contract.read_share == 1 && number_of(users, controls_of(users).read_share) == 1;
  };
  const bool has_writers = std::ranges::any_of(system.groups, [&](const world::Group& users) {
    return is_active(users) && !only_reads(users);
  });
  for (world::Group& users : system.groups) {
    const core::WorkloadControls& controls = controls_of(users);
    if (!is_active(users) || controls.contention[0].empty()) continue;
    const bool stays_reader = has_writers && only_reads(users);
    change_settings(users, {{std::string(users.kind->descriptor.load.rate), "0"}});
    apply_setting_list(users, controls.own_mix);
    apply_setting_list(
        users, controls.contention[core::derive_seed(seed, "users") % controls.contention.size()]);
    if (stays_reader) change_settings(users, {{std::string(controls.read_share), "1"}});
    for (auto& [setting, weight] : users.settings)
      if (is_weight(users, setting) && weight != "0") weight = "1";
  }
}

void vary_contention(world::System& system, const world::System& drawn, const world::Rule& rule,
                     std::uint64_t seed) {
  const bool is_contended = rule.is_per_key ? seed % 4 == 1 : seed % 4 != 3;
  const bool is_bound =
      rule.type == world::Rule::Type::at_most || rule.type == world::Rule::Type::at_least;
  for (world::Group& users : system.groups) {
    if (!is_contended) apply_setting_list(users, controls_of(users).no_contention);
    const std::string keys(controls_of(users).key_count);
    if (const world::Group* const own = drawn.find(users.name);
        is_bound && own != nullptr && number_of(users, keys) > number_of(*own, keys))
      change_settings(users, {{keys, setting_of(*own, keys)}});
  }
}

bool wait_for_quiet(TrialRun& run) {
  for (int round = 0; round < 30; ++round) {
    run.run_for(4s);
    const core::Time now = run.world().now();
    const auto subscriptions = run.account().subscriptions(now - 3s, now);
    const auto is_idle = [&](const outcome::Subscription& messages) {
      return messages.processed + messages.doubled == 0;
    };
    // One that newer ones have overtaken may only wait for its next attempt.
    const auto is_done = [&](const outcome::Subscription& messages) {
      return messages.waiting + messages.lost == 0 || round > 15;
    };
    if (std::ranges::all_of(subscriptions, is_idle) &&
        std::ranges::all_of(run.account().subscriptions(core::kStart, now), is_done) &&
        run.account().settled_until() >= now)
      return true;
  }
  return false;
}

bool can_read_back(const world::Group& group) {
  return std::ranges::any_of(group.kind->admin_commands, [](const core::AdminCommand& command) {
    return command.form.starts_with(interfaces::kReadBack);
  });
}

void read_final_values(TrialRun& run) {
  for (const auto& check : run.world().effect_checks())
    for (int round = 0; round < 3 && !check->unread_keys().empty(); ++round) {
      for (const std::string& key : check->unread_keys()) {
        read_audited_key(run, key);
        run.run_for(2ms);
      }
      run.run_for(2s);
    }
}

Lags longest_lags(const outcome::Account& account, core::Time from, core::Time until) {
  Lags lags;
  // A reading between two ticks would be their mean.
  const core::Time tick = from - from.time_since_epoch() % outcome::kTick;
  for (const outcome::Subscription& messages : account.subscriptions(from, until)) {
    if (messages.published + messages.waiting == 0) continue;
    core::Duration& longest = lags[strings::to_lower(messages.subscriber)];
    for (const outcome::Backlog& backlog :
         account.backlog_series(messages, tick, outcome::kTick, (until - tick) / outcome::kTick))
      longest = std::max({longest, backlog.oldest_age, backlog.hidden_age});
  }
  return lags;
}

}  // namespace check
