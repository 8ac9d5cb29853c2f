#include "labs/engine/outcome/request_query.h"

namespace outcome {
namespace {

using namespace std::chrono_literals;

constexpr core::Duration kRecent = 2s, kLookBack = 15s;
// No request is overdue before leaders can have been elected, nor before it has waited this long.
constexpr core::Duration kStartUp = 2s, kMinOverdue = 250ms;
constexpr std::uint64_t kEnoughFailures = 3;

bool has_several_user_groups(const Members& members) {
  const auto first = std::ranges::find_if(members.nodes, &Members::Node::is_user);
  return std::any_of(first, members.nodes.end(), [&](const Members::Node& node) {
    return node.is_user && node.group != first->group;
  });
}

// Finds the incidents of one endpoint, from its rows in order. An incident lasts from one bad
// interval to the last one that follows without a calm second.
class IncidentFinder {
 public:
  void add_undecided(const RequestRow& row) {
    enter_interval_of(row);
    interval_.is_undecided = true;
  }

  void add(const RequestRow& row, std::uint64_t count, bool is_bad) {
    enter_interval_of(row);
    interval_.requests += count;
    if (!is_bad) {
      longest_answer_ = std::max<core::Duration>(longest_answer_, row.latency);
      return;
    }
    if (interval_.failed == 0) interval_.first_failure = row.began;
    interval_.failed += count;
    interval_.last_failure = row.began + row.spread();
  }

  void finish(const std::string& endpoint, const std::vector<GivenCommand>& commands,
              std::vector<Incident>& incidents) {
    close_interval();
    for (const Outage& outage : outages_)
      if (outage.failed >= kEnoughFailures || !has_answers_)
        incidents.push_back({.affected = endpoint,
                             .from = outage.from,
                             .until = outage.is_over ? std::optional(outage.until) : std::nullopt,
                             .command = command_behind(outage, commands),
                             .failed = outage.failed});
  }

 private:
  struct Interval {
    core::Time start{}, first_failure{}, last_failure{};
    core::Duration spread{};
    std::uint64_t requests = 0, failed = 0;
    bool is_undecided = false;  // Answers come before timeouts, so it looks better than it may be.
  };
  struct Outage {
    core::Time from{}, until{};
    // Its first request may have been made just before the command that made it fail.
    core::Time blamed_until{};
    core::Duration longest_answer{};  // Before it.
    std::uint64_t failed = 0;
    bool is_over = false;  // A good interval has followed.
  };

  // A slow request may still have been under way at the next command.
  static std::string command_behind(const Outage& outage,
                                    const std::vector<GivenCommand>& commands) {
    // The repair of a brief fault comes too late to be its cause.
    if (const auto repair = std::ranges::upper_bound(commands, outage.until, {}, &GivenCommand::at);
        outage.until < outage.blamed_until && repair != commands.begin() &&
        repair[-1].at + kTick > outage.from)
      return repair[-1].text;
    const auto next =
        std::ranges::upper_bound(commands, outage.blamed_until, {}, &GivenCommand::at);
    const bool was_calm =
        next == commands.begin() || next[-1].at + kRecent + outage.longest_answer < outage.from;
    return was_calm && next != commands.end() && next->at < outage.from + outage.longest_answer
               ? next->text
               : last_command(commands, outage.blamed_until);
  }

  void enter_interval_of(const RequestRow& row) {
    if (floor_to(row.began, kTick) != interval_.start) close_interval();
    interval_.start = floor_to(row.began, kTick);
    interval_.spread = row.spread();
  }

  void close_interval() {
    constexpr double kBadShare = 0.05;
    const Interval last = std::exchange(interval_, {});
    if (last.requests == 0) return;
    has_answers_ = has_answers_ || last.failed < last.requests;
    if (static_cast<double>(last.failed) < kBadShare * static_cast<double>(last.requests)) {
      if (!outages_.empty() && !last.is_undecided) outages_.back().is_over = true;
      return;
    }
    if (outages_.empty() || (outages_.back().is_over && last.start - outages_.back().until > 1s))
      outages_.push_back({.from = last.first_failure,
                          .blamed_until = last.first_failure + last.spread + kTick,
                          .longest_answer = longest_answer_});
    outages_.back().until = last.last_failure;
    outages_.back().failed += last.failed;
    outages_.back().is_over = false;
  }

  Interval interval_;
  std::vector<Outage> outages_;
  core::Duration longest_answer_{};
  bool has_answers_ = false;
};

}  // namespace

std::string last_command(const std::vector<GivenCommand>& commands, core::Time at) {
  const auto next = std::ranges::upper_bound(commands, at, {}, &GivenCommand::at);
  return next == commands.begin() ? "" : next[-1].text;
}

bool RequestQuery::has_ended(const RequestRow& row) const {
  return row.status != RequestStatus::open && row.began + row.latency < rules_.known;
}

RequestQuery::Verdict RequestQuery::judge(const RequestRow& row) {
  // The rounded latency of a merged row may reach beyond the present.
  const bool is_closed = row.ticks > 0 ? row.status != RequestStatus::open : has_ended(row);
  Verdict verdict{.status = is_closed ? row.status : RequestStatus::open,
                  .waited = is_closed ? row.latency : rules_.now - row.began};
  if (verdict.waited > rules_.max_latency && !verdict.has_failed())
    verdict.status = RequestStatus::unknown;
  verdict.is_overdue = rules_.finds_overdue && verdict.status == RequestStatus::open &&
                       rules_.now > core::kStart + kStartUp &&
                       verdict.waited > kMinOverdue + row.spread() &&
                       verdict.waited > 2 * usual_wait(row.endpoint);
  return verdict;
}

// The longest that any of the endpoint's last answers has taken.
core::Duration RequestQuery::usual_wait(WordTable::Id endpoint) {
  constexpr std::uint32_t kAnswers = 64;
  constexpr core::Duration kWithoutAnswers = 1s;
  if (!usual_waits_.empty()) return usual_waits_[endpoint];
  usual_waits_.assign(log_.endpoints().size(), kWithoutAnswers);
  std::vector<std::uint32_t> answers(usual_waits_.size());
  const std::span<const RequestRow> rows = log_.rows(rules_.now - kLookBack, rules_.now);
  for (auto newest = rows.rbegin(); newest != rows.rend(); ++newest) {
    const RequestRow& row = *newest;
    if (!row.is_answered() || !has_ended(row) || answers[row.endpoint] == kAnswers) continue;
    core::Duration& usual = usual_waits_[row.endpoint];
    usual = answers[row.endpoint]++ == 0 ? row.latency : std::max(usual, row.latency);
  }
  return usual_waits_[endpoint];
}

void RequestQuery::Tally::add(const RequestRow& row, const Verdict& verdict, std::uint64_t count) {
  if (verdict.status == RequestStatus::open) {
    requests.open += count;
    if (verdict.is_overdue) requests.overdue += count;
    return;
  }
  requests.waited_ms += core::to_ms(verdict.waited) * static_cast<double>(count);
  if (verdict.has_failed()) {
    requests.failed += count;
    if (verdict.status == RequestStatus::unknown) requests.unknown += count;
    if (row.reason != 0) reasons[row.reason] += count;
    requests.last_failure = row.began;
    return;
  }
  (verdict.status == RequestStatus::served ? requests.served : requests.declined) += count;
  requests.latencies.push_back({.length = verdict.waited, .count = count});
  const core::Time answered = row.began + verdict.waited;
  requests.first_answer = std::min(answered, requests.first_answer.value_or(answered));
}

Requests RequestQuery::finish(Tally& tally) const {
  std::ranges::sort(tally.requests.latencies, {}, &Requests::Latency::length);
  const auto most =
      std::ranges::max_element(tally.reasons, {}, [](const auto& entry) { return entry.second; });
  if (most != tally.reasons.end()) tally.requests.reason = log_.reasons()[most->first];
  return std::move(tally.requests);
}

Requests RequestQuery::sum(core::Time from, core::Time until, const RequestFilter& filter) {
  std::vector<char> is_wanted(log_.endpoints().size(), filter.endpoints.empty());
  for (WordTable::Id id = 0; id < is_wanted.size() && !filter.endpoints.empty(); ++id)
    is_wanted[id] = std::ranges::count(filter.endpoints, log_.endpoints()[id]) > 0;
  Tally tally;
  log_.visit(filter.by_end ? core::kStart : from, until, [&](const RequestRow& row, auto count) {
    if (!is_wanted[row.endpoint]) return;
    if (!filter.group.empty() && members_.group_name(row.group) != filter.group) return;
    if (filter.region != core::Region::none && row.region != filter.region) return;
    const Verdict verdict = judge(row);
    const core::Time ended = row.began + verdict.waited;
    if (filter.by_end && (verdict.status == RequestStatus::open || ended < from || ended >= until))
      return;
    tally.add(row, verdict, count);
  });
  return finish(tally);
}

void RequestQuery::fill(Outcome& outcome) {
  Tally all;
  std::map<WordTable::Id, Tally> endpoints;
  std::map<GroupId, Tally> groups;
  std::map<std::pair<GroupId, core::Region>, Tally> localities;
  std::map<WordTable::Id, std::map<GroupId, Tally>> callers;  // By endpoint.
  const bool has_several_groups = has_several_user_groups(members_);
  log_.visit(outcome.from, outcome.until, [&](const RequestRow& row, std::uint64_t count) {
    const Verdict verdict = judge(row);
    for (Tally* tally : {&all, &endpoints[row.endpoint], &groups[row.group]})
      tally->add(row, verdict, count);
    if (has_several_groups) callers[row.endpoint][row.group].add(row, verdict, count);
    if (row.region != core::Region::none)
      localities[{row.group, row.region}].add(row, verdict, count);
  });
  outcome.all = finish(all);
  for (auto& [id, tally] : endpoints)
    outcome.endpoints.push_back({.name = log_.endpoints()[id], .requests = finish(tally)});
  std::ranges::sort(outcome.endpoints, {}, &Endpoint::name);
  for (auto& [id, tally] : groups)
    outcome.user_groups.push_back({.name = members_.group_name(id), .requests = finish(tally)});
  for (auto& [endpoint, by_group] : callers)
    for (auto& [group, tally] : by_group)
      if (by_group.size() > 1)
        outcome.shared_endpoints.push_back(
            {members_.group_name(group), log_.endpoints()[endpoint], finish(tally)});
  for (auto& [key, tally] : localities)
    outcome.localities.push_back({members_.group_name(key.first), key.second, finish(tally)});
}

std::vector<Cohort> RequestQuery::cohorts(core::Time from, core::Time until) {
  std::map<std::tuple<WordTable::Id, GroupId, core::Region>, Tally> tallies;
  log_.visit(from, until, [&](const RequestRow& row, std::uint64_t count) {
    tallies[{row.endpoint, row.group, row.region}].add(row, judge(row), count);
  });
  std::vector<Cohort> all;
  for (auto& [key, tally] : tallies) {
    const auto [endpoint, group, region] = key;
    all.push_back({log_.endpoints()[endpoint], members_.group_name(group), region, finish(tally)});
  }
  return all;
}

std::vector<Incident> RequestQuery::incidents(core::Time from, core::Time until,
                                              const std::vector<GivenCommand>& commands) {
  std::map<WordTable::Id, IncidentFinder> finders;
  log_.visit(from, until, [&](const RequestRow& row, std::uint64_t count) {
    const Verdict verdict = judge(row);
    const bool is_bad = verdict.has_failed() || verdict.is_overdue;
    if (is_bad || verdict.is_answered()) finders[row.endpoint].add(row, count, is_bad);
    else if (verdict.status == RequestStatus::open) finders[row.endpoint].add_undecided(row);
  });
  std::vector<Incident> found;
  for (auto& [id, finder] : finders) finder.finish(log_.endpoints()[id], commands, found);
  return found;
}

core::Time RequestQuery::recent_start(core::Time until) {
  struct EndpointPast {
    bool has_answers = false;
    std::uint64_t failures = 0;
    core::Time since{};  // Its last few failures are of requests from this time on.
  };
  std::vector<EndpointPast> endpoints(log_.endpoints().size());
  std::vector<char> has_request(members_.groups.size());
  bool is_last = true;
  core::Time from = until - kRecent;
  const std::span<const RequestRow> rows = log_.rows(until - kLookBack, until);
  for (auto newest = rows.rbegin(); newest != rows.rend(); ++newest) {
    const RequestRow& row = *newest;
    const Verdict verdict = judge(row);
    const bool is_last_of_group = !std::exchange(has_request[row.group], true);
    const bool hangs = verdict.status == RequestStatus::open || row.began + verdict.waited >= until;
    if (std::exchange(is_last, false) || (is_last_of_group && hangs))
      from = std::min(from, row.began);
    EndpointPast& past = endpoints[row.endpoint];
    past.has_answers = past.has_answers || verdict.is_answered();
    if (verdict.has_failed() && past.failures++ < kEnoughFailures) past.since = row.began;
  }
  for (const EndpointPast& past : endpoints)
    if (past.failures > 0 && !past.has_answers) from = std::min(from, past.since);
  return floor_to(std::max({from, until - kLookBack, core::kStart}), kTick);
}

}  // namespace outcome
