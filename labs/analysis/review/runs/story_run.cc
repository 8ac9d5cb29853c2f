#include "labs/analysis/review/runs/story_run.h"

#include <cctype>

#include "labs/analysis/review/incidents/aimed_faults.h"
#include "labs/analysis/review/incidents/background_work.h"
#include "labs/analysis/review/runs/data_uses.h"
#include "labs/analysis/review/wording.h"
#include "labs/analysis/trials/fault_schedule.h"
#include "labs/text/strings.h"

namespace review {
namespace {

using namespace std::chrono_literals;

constexpr std::array<std::string_view, 2> kStoryValues{"first", "second"};

// Keys or transactions that differ only in their numbers come from the same step.
std::string without_numbers(const std::string& text) {
  std::string pattern;
  for (const char c : text)
    if (std::isdigit(static_cast<unsigned char>(c)) == 0 && c != '.') pattern += c;
    else if (!pattern.ends_with('*')) pattern += '*';
  return pattern;
}

std::string text_of_answer(const core::Completion& answer) {
  if (answer.declined) return "no";
  std::vector<std::string> values = answer.siblings;
  values.push_back(answer.value.value_or(""));
  std::ranges::sort(values);
  return strings::join(values, " ");
}

// Its times count from the story's last answer.
check::Episode episode_of(const world::World& world, const Interruption& interruption) {
  constexpr core::Duration kTakeover = 45s;  // With the default timeouts of any broker.
  const Nodes victim{interruption.step.node};
  const std::string name = selector_of(world, victim);
  switch (interruption.type) {
    case Interruption::Type::crash:
      return {0s, 1s, {"crash " + name, "restart " + name}};
    case Interruption::Type::cut:
      return {0s, 1500ms, {check::cut_off_command(world, victim), "heal"}};
    case Interruption::Type::short_pause:
      return {0s, 200ms, {"pause " + name, "resume " + name}};
    case Interruption::Type::long_pause:
      break;
  }
  return {0s,
          std::max(kTakeover, longest_patience(world.system()) * 3 / 2),
          {"pause " + name, "resume " + name}};
}

}  // namespace

core::Time Interruption::moment() const {
  return (type == Type::crash ? step.ended : step.began) - 1us;
}

StoryRun::StoryRun(const Experiment& ready, const Story& story)
    : experiment_(ready),
      ledger_(experiment_),
      story_(story),
      start_(ready.now()),
      turn_(search_length(ready.system())) {}

// --- Playing.

void StoryRun::play_in_turns() { play_until(end_of_turns()); }

void StoryRun::play_at_once() {
  await_answers();
  while (sent_ < story_.size()) {
    send_next();
    await_answers();
  }
}

void StoryRun::play_with(const Interruption& interruption) {
  const check::Episode episode = episode_of(experiment_.world(), interruption);
  play_until(interruption.moment());
  experiment_.give(episode.fault.command);
  play_at_once();
  if (interruption.type == Interruption::Type::long_pause) start_timers();
  experiment_.run_for(episode.ends);
  experiment_.give(episode.fault.undo);
}

// One timer may work on what another has left, so each gets a round.
void StoryRun::settle() {
  for (std::size_t round = 0; round <= timers_of(experiment_.system()).size(); ++round) {
    last_round_ = experiment_.now();
    start_timers();
    experiment_.run_for(turn_ / 2);
    drain_subscriptions(experiment_);
  }
}

void StoryRun::wait_for_leases() {
  experiment_.run_for(1min + longest_patience(experiment_.system()) * 3 / 2);
}

void StoryRun::play_until(core::Time end) {
  for (core::Time turn = start_; turn < end; turn += turn_) {
    experiment_.run_for(turn - experiment_.now());
    if (sent_ < story_.size()) send_next();
    if (turn + turn_ / 2 >= end) break;
    experiment_.run_for(turn_ / 2);
    start_timers();
  }
  experiment_.run_for(end - experiment_.now());
}

// Not for the first key, which handlers often name for a purpose of their own.
void StoryRun::send(const StoryRequest& request, std::string_view value) {
  const world::Group& users = *experiment_.system().find(request.users);
  const std::string key = number_of(users, controls_of(users).key_count) > 1 ? "k1" : "k0";
  const core::NodeId sender = nodes_of(experiment_.system(), users.name).front();
  experiment_.give("send " + selector_of(experiment_.world(), {sender}) + " call " +
                   request.endpoint + " " + key + " " + std::string(value));
}

void StoryRun::send_next() {
  send(story_[sent_], kStoryValues.at(sent_));
  ++sent_;
}

void StoryRun::await_answers() {
  const core::Time end = experiment_.now() + turn_;
  do {
    experiment_.run_for(10ms);
  } while (experiment_.now() < end &&
           std::ranges::contains(ledger_.endpoint_requests(), core::Time::max(), &Access::ended));
}

void StoryRun::start_timers() {
  for (const Period& timer : timers_of(experiment_.system())) experiment_.start_job(timer);
}

core::Time StoryRun::end_of_turns() const {
  return start_ + std::max<std::ptrdiff_t>(std::ssize(story_), 1) * turn_;
}

// --- What has happened.

bool StoryRun::is_acknowledged() const {
  const Accesses requests = ledger_.endpoint_requests();
  return requests.size() >= story_.size() &&
         std::ranges::all_of(std::span(requests).first(story_.size()), &Access::is_ok);
}

bool StoryRun::is_in_background(const Access& call) const {
  const Access* const request = ledger_.request_of(call);
  return !is_users(group_of(experiment_.system(), call.node)) &&
         (request == nullptr || call.last_event > request->last_event);
}

Accesses StoryRun::background_steps() const {
  Accesses steps;
  std::set<std::tuple<std::int64_t, std::string, core::Function, std::string>> known;
  for (const Access& call : ledger_.whole_calls())
    if (is_in_background(call) && call.began > start_ + 1us && call.ended < end_of_turns() &&
        known
            .emplace(turn_at(call.began), group_of(experiment_.system(), call.node).name,
                     call.call.function, without_numbers(call.call.key + " " + call.call.value))
            .second)
      steps.push_back(call);
  return steps;
}

bool StoryRun::has_request_after(const Access& step) const {
  return turn_at(step.began) + 1 < std::ssize(story_);
}

std::map<std::string, std::string> StoryRun::ask_readers() {
  ledger_.empty_caches();
  experiment_.run_for(1s);
  std::map<std::string, std::string> answers;
  for (const world::Group& users : experiment_.system().groups)
    for (const auto& [endpoint, rate] : request_rates(users)) {
      if (!experiment_.sends_load(users) || outcome::is_store_request(endpoint) ||
          is_writing_endpoint(users, endpoint))
        continue;
      const std::size_t earlier = ledger_.endpoint_requests().size();
      send({.users = users.name, .endpoint = endpoint}, kStoryValues.front());
      await_answers();
      if (const Accesses requests = ledger_.endpoint_requests();
          requests.size() > earlier && (requests.back().is_ok() || requests.back().result.declined))
        answers.emplace(endpoint, text_of_answer(requests.back().result));
    }
  return answers;
}

// A write without a known outcome may have happened.
std::map<std::string, std::size_t> StoryRun::written_keys() const {
  std::map<std::string, std::size_t> counts;
  std::set<std::string> counted;
  for (const Access& write : ledger_.accesses()) {
    const bool is_of_story =
        ledger_.request_of(write) != nullptr || mentions(write.call.value, kStoryValues.front());
    const bool stores_something = !write.is_read() && !core::is_search(write.call.function) &&
                                  write.call.function != core::Function::del &&
                                  write.result.outcome != core::Outcome::failed;
    if (is_of_story && stores_something && write.cache.empty() && is_in_background(write) &&
        counted.insert(write.place()).second)
      ++counts[wording::group(without_numbers(write.key)) + " in " + wording::group(write.store)];
  }
  return counts;
}

std::vector<Period> StoryRun::finished_timers() const {
  std::vector<Period> timers = timers_of(experiment_.system());
  std::erase_if(timers,
                [&](const Period& timer) { return !experiment_.has_run_job(timer, last_round_); });
  return timers;
}

}  // namespace review
