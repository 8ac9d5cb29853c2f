// Settings and known bugs of services that run sagas.
#pragma once
#include <array>
#include <chrono>
#include <string>

#include "mechanisms/core/settings.h"

namespace saga {

enum class CoordinationStyle : std::uint8_t {
  orchestrated,   // The service that the client contacts directs the others.
  choreographed,  // Each service does its step and hands the saga to the next one.
};
constexpr auto names(CoordinationStyle) {
  return std::array<std::string_view, 2>{"orchestrated", "choreographed"};
}

struct Flaws {
  bool compensate_again{}, late_steps{}, compensate_forward{}, early_unlock{}, unlogged_steps{},
      give_up_compensating{};
  FIELDS(Flaws, compensate_again, late_steps, compensate_forward, early_unlock, unlogged_steps,
         give_up_compensating)
  static constexpr std::array kDeclared{
      core::Setting{"compensate_again", "", "", "",
                    "Undoes a step again when the request is repeated."},
      core::Setting{"late_steps", "", "", "",
                    "Does a step that arrives after the request to undo it."},
      core::Setting{"compensate_forward", "", "", "",
                    "Undoes the steps in the order in which they were done."},
      core::Setting{"early_unlock", "", "", "",
                    "Unlocks an account after each step, not at the end of the saga."},
      core::Setting{"unlogged_steps", "", "", "", "Keeps no record of the steps that it has done."},
      core::Setting{"give_up_compensating", "", "", "",
                    "Skips a compensation that takes too long."}};
};

struct Settings {
  CoordinationStyle style = CoordinationStyle::orchestrated;
  bool semantic_locks = true;
  core::Duration pause = std::chrono::milliseconds(2);
  core::Duration step_timeout = std::chrono::milliseconds(500);
  core::Duration resend = std::chrono::milliseconds(100);
  std::uint32_t accounts = 10;
  std::uint32_t balance = 100;
  Flaws flaws;
  FIELDS(Settings, style, semantic_locks, pause, step_timeout, resend, accounts, balance, flaws)
  static constexpr bool kFlattenSettings = true;  // Also as a replicated shard.
  static constexpr std::array kDeclared{
      core::Setting{
          "style", "", "", "",
          "Who decides the next step: one orchestrating service, or each service in turn."},
      core::Setting{"semantic_locks", "", "", "",
                    "Accounts that a saga has changed are locked until it ends. Other sagas wait, "
                    "so that none uses money that "
                    "may be taken back."},
      core::Setting{"pause", "0", "1m", "", "The time between two steps of a saga."},
      core::Setting{"step_timeout", "1ms", "1h", "",
                    "A step that takes longer is abandoned, and the earlier steps are undone.",
                    "3s"},
      core::Setting{"resend", "1ms", "1h", "",
                    "How long a service waits for an answer before it repeats a message.", "1s"},
      core::Setting{"accounts", "0", "100000", "accounts",
                    "New services have the accounts a1, a2, .. up to this one."},
      core::Setting{"balance", "0", "1000000", "", "The initial balance of each account."}};
};

}  // namespace saga
