#include "labs/analysis/review/trials/interruptions.h"

#include "labs/analysis/review/proofs/order.h"
#include "labs/analysis/review/runs/call_graph.h"
#include "labs/analysis/review/runs/story_run.h"
#include "labs/analysis/review/wording.h"

namespace review {
namespace {

using namespace std::chrono_literals;

enum class Concern : std::uint8_t { answers, writes, timers };

// --- The stories.

bool is_awaited_write(const DataUse& use) {
  return use.timing == DataUse::Timing::awaited && use.writes() && !use.is_volatile();
}

bool causes_background_work(const DataUses& uses, const DataUse& own) {
  return own.timing == DataUse::Timing::message ||
         (is_awaited_write(own) && std::ranges::any_of(uses, [&](const DataUse& other) {
            return other.timing == DataUse::Timing::timer && other.meets(own);
          }));
}

// Such a request may rightly do something else if the work before it is late.
bool depends_on_background_work(const DataUses& uses, std::size_t request) {
  for (const DataUse& read : uses)
    for (const DataUse& write : uses)
      if (read.request == request && read.timing == DataUse::Timing::awaited &&
          (read.depends_on_value() || read.function == core::Function::add) &&
          write.timing != DataUse::Timing::awaited && write.writes() && write.meets(read))
        return true;
  return false;
}

// Two requests need an order only if a store has already given them one. Otherwise either may come last.
std::set<Story> stories_of(const world::System& system, Concern concern) {
  const CallGraph graph = trace_calls(system, Traffic::with_timers);
  const DataUses uses = trace_data(system);
  const auto request_of = [&](const DataUse& use) {
    return StoryRequest{.users = use.origin->name, .endpoint = graph.visits[use.request].request};
  };
  const auto is_sent = [&](const DataUse& use) {
    return is_active(*use.origin) && !outcome::is_store_request(request_of(use).endpoint);
  };
  std::set<Story> stories;
  for (const DataUse& use : uses)
    if (is_sent(use) && causes_background_work(uses, use)) stories.insert({request_of(use)});
  if (concern != Concern::answers) {
    if (stories.empty() && !timers_of(system).empty()) stories.emplace();
    return stories;
  }
  for (const DataUse& first : uses)
    for (const DataUse& second : uses)
      if (is_sent(first) && is_sent(second) && is_awaited_write(first) &&
          is_awaited_write(second) && !first.has_private_key() && can_undo(first, second) &&
          (stories.contains({request_of(first)}) || stories.contains({request_of(second)})) &&
          !depends_on_background_work(uses, second.request))
        stories.insert({request_of(first), request_of(second)});
  return stories;
}

std::vector<Interruption> interruptions_of(const StoryRun& calm, Concern concern) {
  using Type = Interruption::Type;
  std::vector<Interruption> all;
  for (const Access& step : calm.background_steps()) {
    all.push_back({.type = Type::crash, .step = step});
    // Every design must survive a restart, but not every design a cut or a pause.
    if (concern != Concern::answers) continue;
    all.push_back({.type = Type::cut, .step = step});
    if (step.is_read() || core::is_search(step.call.function) || !calm.has_request_after(step))
      continue;
    all.push_back({.type = Type::short_pause, .step = step});
    all.push_back({.type = Type::long_pause, .step = step});
  }
  return all;
}

// --- How they end.

// Only the part that the trial is concerned with is filled.
struct Ending {
  std::map<std::string, std::string> answers{};  // By endpoint.
  std::map<std::string, std::size_t> written_keys{};
  std::vector<Period> finished_timers{};

  bool empty() const { return answers.empty() && written_keys.empty() && finished_timers.empty(); }
};

Ending ending_of(StoryRun& run, Concern concern) {
  run.settle();
  if (concern == Concern::answers) return {.answers = run.ask_readers()};
  if (concern == Concern::timers) return {.finished_timers = run.finished_timers()};
  return {.written_keys = run.written_keys()};
}

// Whatever depends on the time, or on how often a timer has run, is no use as a measure. So the story is also
// played later, as one batch for the timers, and with more of their runs. Only what is the same both times counts.
Ending expected_ending(const Experiment& ready, StoryRun& calm, const Story& story,
                       Concern concern) {
  Ending expected = ending_of(calm, concern);
  Experiment later = ready;
  later.run_for(7300ms);
  StoryRun again(later, story);
  if (timers_of(ready.system()).empty()) again.play_in_turns();
  else again.play_at_once();
  again.settle();
  const Ending other = ending_of(again, concern);
  const auto keep_common = [](auto& own, const auto& others) {
    std::erase_if(own, [&](const auto& entry) { return !std::ranges::contains(others, entry); });
  };
  keep_common(expected.answers, other.answers);
  keep_common(expected.written_keys, other.written_keys);
  keep_common(expected.finished_timers, other.finished_timers);
  return expected;
}

std::string quote_answer(const std::string& answer) {
  return answer.empty() ? "nothing" : wording::group(core::abbreviate(answer, 40));
}

// The end of a sentence. Empty if the run has ended as it should.
std::string describe_difference(const Ending& expected, Ending actual) {
  for (const auto& [endpoint, answer] : expected.answers)
    if (actual.answers.contains(endpoint) && actual.answers[endpoint] != answer)
      return wording::group(endpoint) + " answers " + quote_answer(actual.answers[endpoint]) +
             " for good. Without a fault, it answers " + quote_answer(answer) + ".";
  for (const auto& [keys, count] : expected.written_keys)
    if (actual.written_keys[keys] < count) return "a write of " + keys + " is never made.";
  for (const Period& timer : expected.finished_timers)
    if (!std::ranges::contains(actual.finished_timers, timer))
      return wording::group(timer.group + "." + timer.setting) + " never finishes again.";
  return "";
}

std::string describe_story(const Story& story) {
  if (story.empty()) return "Even without requests, ";
  if (story.size() == 1) return "After one " + wording::group(story[0].endpoint) + " request, ";
  if (story[0].endpoint == story[1].endpoint)
    return "After two " + wording::group(story[0].endpoint) + " requests for one key, ";
  return "After " + wording::group(story[0].endpoint) + " and then " +
         wording::group(story[1].endpoint) + " for one key, ";
}

std::string describe_interruption(const world::System& system, const Interruption& interruption) {
  constexpr std::array kFaults{" crashed just after ", " was cut off just before ",
                               " paused briefly just before ",
                               " paused for a long time just before "};
  const Access& step = interruption.step;
  const std::string call =
      step.call.function == core::Function::txn
          ? "its transaction"
          : "its " + wording::group(core::text(step.call.function) + " " + step.key);
  return "a node of " + wording::group(group_of(system, step.node).name) +
         kFaults[static_cast<std::size_t>(interruption.type)] + call + " in " +
         wording::group(step.cache.empty() ? step.store : step.cache);
}

// --- The search.

Finding try_interruption(const Experiment& ready, const Story& story,
                         const Interruption& interruption, const Ending& expected,
                         Concern concern) {
  StoryRun run(ready, story);
  run.play_with(interruption);
  if (!run.is_acknowledged() || describe_difference(expected, ending_of(run, concern)).empty())
    return {};
  run.wait_for_leases();
  const std::string harm = describe_difference(expected, ending_of(run, concern));
  if (harm.empty()) return {};
  return {.is_broken = true,
          .sentence = describe_story(story) + harm + " In that run, " +
                      describe_interruption(ready.system(), interruption) + ".",
          .store = interruption.step.store,
          .run = run.experiment().evidence("A step is interrupted", interruption.moment())};
}

// The requests of a story come from one user, whatever `{user}` is used for.
world::System system_for_stories(const Design& design) {
  world::System system = with_visible_accesses(design, 1);
  for (world::Group& users : system.groups)
    if (is_users(users))
      change_settings(users, {{std::string(controls_of(users).user_count), "1"}});
  return system;
}

Finding search_interruptions(Runner& runner, const Design& design, Concern concern) {
  const std::set<Story> stories = stories_of(design.system, concern);
  if (stories.empty() || !has_named_endpoints(design.system)) return {};
  const Experiment ready(runner, system_for_stories(design), design.assumptions.seed);
  for (const Story& story : stories) {
    StoryRun calm(ready, story);
    calm.play_in_turns();
    const std::vector<Interruption> interruptions = interruptions_of(calm, concern);
    if (interruptions.empty() || !calm.is_acknowledged()) continue;
    const Ending expected = expected_ending(ready, calm, story, concern);
    if (expected.empty()) continue;
    for (const Finding& found : runner.map(interruptions, [&](const Interruption& one) {
           return try_interruption(ready, story, one, expected, concern);
         }))
      if (found.is_broken) return found;
  }
  return {};
}

}  // namespace

Finding search_wrong_answers(Runner& runner, const Design& design) {
  return search_interruptions(runner, design, Concern::answers);
}

Finding search_lost_writes(Runner& runner, const Design& design) {
  return search_interruptions(runner, design, Concern::writes);
}

Finding search_stopped_timers(Runner& runner, const Design& design) {
  if (timers_of(design.system).empty()) return {};
  return search_interruptions(runner, design, Concern::timers);
}

}  // namespace review
