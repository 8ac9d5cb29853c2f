// The settings, known bugs and metrics of single-decree Paxos.
#pragma once
#include "mechanisms/core/metric.h"
#include "mechanisms/core/settings.h"

namespace synod {

struct Flaws {
  bool ignore_accepted{}, separate_quorums{}, forget_promise{};
  FIELDS(Flaws, ignore_accepted, separate_quorums, forget_promise)
  static constexpr std::array kDeclared{
      core::Setting{"ignore_accepted", "", "", "",
                    "Proposes its own value, whatever the promises report."},
      core::Setting{"separate_quorums", "", "", "",
                    "Proceeds with one promise too few, so quorums may not overlap."},
      core::Setting{"forget_promise", "", "", "",
                    "Accepts a ballot lower than the one it promised."}};
};
struct Settings {
  core::Span retry{std::chrono::milliseconds(150), std::chrono::milliseconds(300)};
  core::Duration decree_every{};
  Flaws flaws;
  FIELDS(Settings, retry, decree_every, flaws)
  static constexpr std::array kDeclared{
      core::Setting{"retry", "1ms", "1h", "",
                    "How long the proposer waits before it retries with a higher ballot; "
                    "randomized each time.",
                    "1s..2s"},
      core::Setting{
          "decree_every", "0", "1h", "",
          "How often the proposer proposes its own name for the next decree; 0: only on command."}};
};

inline constexpr core::Metric kBallots{"synod_ballots_total", core::Metric::Kind::counter,
                                       "ballots", "Ballots that were started.",
                                       core::BetterDirection::lower};
inline constexpr core::Metric kRejections{
    "synod_rejections_total", core::Metric::Kind::counter, "",
    "Requests that an acceptor rejected because it had promised a higher ballot.",
    core::BetterDirection::lower};
inline constexpr core::Metric kLearned{"synod_learned_total", core::Metric::Kind::counter,
                                       "decrees", "Decrees whose value was learned.",
                                       core::BetterDirection::higher};

}  // namespace synod
