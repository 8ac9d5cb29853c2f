// What happened in the runs of an overview, in order: what was done, and what the system did about it.
#include <algorithm>
#include <map>
#include <set>

#include "labs/engine/catalog/kinds.h"
#include "labs/output/overview/parts.h"
#include "labs/text/strings.h"

namespace overview {
namespace {

using namespace std::chrono_literals;

struct Happening {
  core::Time at{};
  std::string text;
  bool was_done = false;  // By a command.
};

class Chronicle {
 public:
  Chronicle(const timeline::Timeline& line, const Overview& overview)
      : line_(line), time_(overview.time), step_(overview.step) {}

  std::vector<Happening> write(const RunLane& lane) {
    for (const charts::Action& action : lane.actions) add(action.at, action.label(), true);
    const outcome::Outcome all = line_.account().between(time_.from, time_.to);
    add_outages(all);
    add_leaders();
    add_breakers_and_overloads();
    if (!all.violations.empty()) add(all.violations.front().at, "A guarantee was broken");
    return std::move(happenings_);
  }

 private:
  // What the system does again and again is told twice.
  void add(core::Time at, const std::string& text, bool was_done = false) {
    if (at >= time_.from && at < time_.to && (was_done || ++times_told_[text] <= 2))
      happenings_.push_back({at, text, was_done});
  }

  void add_outages(const outcome::Outcome& all) {
    for (const outcome::Outage& outage : outcome::outages_of(all, time_.to)) {
      const bool is_everything = !outage.is_backlog && outage.affected.size() > 1 &&
                                 outage.affected.size() == all.endpoints.size();
      const std::string names = strings::join_list(outage.affected);
      const std::string subject =
          outage.is_backlog
              ? "Messages for " + names
              : strings::capitalize(outcome::requests_noun(is_everything ? "" : names));
      add(outage.from, subject + (outage.is_backlog ? " began to pile up" : " began to fail"));
      // The worst moment may be as late as the tick after the last failure.
      if (outage.is_over)
        add(outage.until + outcome::kTick + 1ns,
            subject + (outage.is_backlog ? " were on time again" : " succeeded again"));
    }
  }

  // The leaders with which a group begins are no news. One with shards has several.
  void add_leaders() {
    std::map<core::Time, const record::NodeInfo*> elected;
    for (const record::NodeInfo& node : line_.recording().header().nodes) {
      const world::Kind* const kind = catalog::find_kind(node.kind);
      bool led = false;
      for (const timeline::StateInterval& state : line_.state_intervals(node.id)) {
        const bool leads = kind != nullptr && state.up && state.role != 0 &&
                           line_.recording().name(state.role) == kind->leading_role;
        if (!std::exchange(led, leads) && leads)
          elected[state.since + core::Duration(node.id)] = &node;
      }
    }
    std::map<core::NodeId, core::Time> first_elections;  // By cluster.
    for (const auto& [at, node] : elected)
      if (at > first_elections.try_emplace(line_.first_peer(node->id), at).first->second + 300ms)
        add(at,
            node->name + " became " + std::string(catalog::find_kind(node->kind)->leading_role));
  }

  // An episode ends only after some calm seconds, since a breaker keeps trying.
  void add_breakers_and_overloads() {
    constexpr core::Duration kCalm = 3s;
    const core::Duration step = std::max<core::Duration>(step_, 500ms);
    std::map<std::string, core::Time> last_seen;
    const auto see = [&](core::Time at, const std::string& text) {
      const auto [last, is_first] = last_seen.try_emplace(text, at);
      if (is_first || at - last->second > kCalm + step) add(at, text);
      last->second = at;
    };
    for (core::Time at = time_.from; at + step <= time_.to; at += step) {
      const outcome::Outcome stretch = line_.account().between(at, at + step);
      for (const outcome::Connection& connection : stretch.connections)
        if (connection.is_breaker_open)
          see(at + step / 2,
              "The breaker from " + connection.caller + " to " + connection.callee + " opened");
      for (const outcome::NodeLoad& node : stretch.nodes)
        if (node.is_overloaded()) see(at + step / 2, "Overload began at " + node.group);
    }
  }

  const timeline::Timeline& line_;
  const charts::TimeRange time_;
  const core::Duration step_;
  std::vector<Happening> happenings_;
  std::map<std::string, int> times_told_;
};

// The run in which users fared worst decides when the worst moment was.
std::size_t worst_run(const Overview& overview) {
  const auto failed = std::ranges::find_if(overview.user_figures, [](const FigureRow& row) {
    return row.figure.topic == compare::UserFigure::Topic::failures;
  });
  std::size_t worst = 0;
  const auto harm = [&](std::size_t run) {
    return std::pair(overview.runs[run].summary.health,
                     failed == overview.user_figures.end() ? 0 : failed->values[run]);
  };
  for (std::size_t run = 1; run < overview.runs.size(); ++run)
    if (harm(run) > harm(worst)) worst = run;
  return worst;
}

}  // namespace

void add_moments(const Runs& runs, Overview& overview) {
  constexpr std::size_t kMostMoments = 30;
  constexpr core::Duration kTogether = 300ms, kUntilSeen = 2250ms;
  std::vector<Moment>& moments = overview.moments;
  std::set<core::Time> commands{overview.time.to};
  for (std::size_t run = 0; run < runs.size(); ++run) {
    std::vector<Happening> happenings =
        Chronicle(*runs[run]->line, overview).write(overview.runs[run].lane);
    happenings.resize(std::min(happenings.size(), kMostMoments / runs.size() + 2));
    for (const Happening& happening : happenings) {
      if (happening.was_done) commands.insert(happening.at);
      auto same = std::ranges::find_if(moments, [&](const Moment& moment) {
        return moment.text == happening.text && !moment.in[run] &&
               std::chrono::abs(moment.at - happening.at) <= kTogether;
      });
      if (same == moments.end())
        same = moments.insert(same, {happening.at, happening.text, std::vector<bool>(runs.size())});
      same->in[run] = true;
      // A request that fails may have been made just before the command that made it fail.
      if (const auto next = commands.lower_bound(same->at);
          !happening.was_done && *next - same->at <= kTogether && *next != overview.time.to)
        same->at = *next;
    }
  }
  for (Moment& moment : moments)
    moment.pictured =
        std::min(moment.at + kUntilSeen, *commands.upper_bound(moment.at) - core::Duration(1));
  const core::Time end = overview.time.to - core::Duration(1),
                   worst = std::min(overview.runs[worst_run(overview)].summary.worst, end);
  const std::vector<bool> in_all(runs.size(), true);
  const bool has_worst = std::ranges::any_of(overview.runs, [](const RunCard& run) {
    return run.summary.health != outcome::Health::normal;
  });
  if (!moments.empty())
    if (const core::Time before = std::ranges::min(moments, {}, &Moment::at).at - kTogether;
        before > overview.time.from + 1s)
      moments.push_back({before, "Before anything happened", in_all, before});
  const std::string shown_first = has_worst ? "The worst moment" : "The end";
  std::vector<bool> is_worst;
  for (const RunCard& run : overview.runs)
    is_worst.push_back(std::chrono::abs(std::min(run.summary.worst, end) - worst) <= kTogether);
  if (has_worst) moments.push_back({worst, shown_first, is_worst, worst});
  moments.push_back({end, "The end", in_all, end});
  std::ranges::stable_sort(moments, {}, &Moment::at);
  overview.worst_moment = static_cast<std::size_t>(
      std::ranges::find(moments, shown_first, &Moment::text) - moments.begin());
}

}  // namespace overview
