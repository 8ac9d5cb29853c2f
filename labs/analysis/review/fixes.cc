#include "labs/analysis/review/fixes.h"

#include <cmath>

#include "labs/analysis/review/remedies.h"
#include "labs/analysis/review/runs/data_uses.h"
#include "labs/analysis/review/trials/cost.h"
#include "labs/analysis/review/wording.h"
#include "labs/text/format.h"

namespace review {
namespace {

constexpr int kMaxAttempts = 12;
constexpr std::size_t kMaxAlternatives = 5;

using Type = Weakness::Type;
using Changes = std::vector<Change>;

struct Attempt {
  Changes changes;
  std::vector<std::string> titles;
  std::shared_ptr<Examination> examination;
  Judgment judgment;
  bool is_enough() const { return judgment.verdict.status == Status::met; }
};

bool is_closer(const Attempt& one, const Attempt& other) {
  return one.judgment.shortfall < 0.9 * other.judgment.shortfall;
}

bool lacks_capacity(const Attempt& attempt) {
  return std::ranges::any_of(attempt.judgment.causes, [](const Cause& cause) {
    return cause.weakness.type == Type::bottleneck || cause.weakness.type == Type::backlog ||
           cause.weakness.type == Type::no_headroom || cause.weakness.type == Type::full_pool;
  });
}

// Its remedy has worked, and has brought the next weakness to light.
bool has_other_causes(const Attempt& next, const Attempt& before) {
  for (const Cause& now : next.judgment.causes)
    for (const Cause& then : before.judgment.causes)
      if (now.weakness.type == then.weakness.type && now.weakness.group == then.weakness.group)
        return false;
  return !next.judgment.causes.empty() && next.judgment.shortfall < 4 * before.judgment.shortfall;
}

// For each remedy that applies, its changes to all groups that are suspected.
std::vector<Changes> alternatives_for(const Cause& cause, const Design& design) {
  std::set<std::string> groups(cause.suspects.begin(), cause.suspects.end());
  groups.insert(cause.weakness.group);
  std::vector<Changes> alternatives;
  std::vector<const Remedy*> remedies = remedies_for(design.system, cause.weakness.type);
  if (const world::Group* const group = design.system.find(cause.weakness.group);
      cause.needs_workers || (group != nullptr && has_idle_cores(design.system, *group)))
    std::stable_partition(remedies.begin(), remedies.end(), [](const Remedy* remedy) {
      return remedy->action == Remedy::Action::add_workers;
    });
  if (cause.may_be_storm) {
    const std::vector<const Remedy*> calming = remedies_for(design.system, Type::retry_storm);
    remedies.insert(remedies.begin(), calming.begin(), calming.end());
  }
  for (const Remedy* remedy : remedies) {
    Design changed = design;
    Changes changes;
    for (const std::string& group : groups)
      if (const Change change{remedy, group, cause.growth, cause.has_enough_cores};
          !apply_change(change, changed).empty())
        changes.push_back(change);
    if (!changes.empty()) alternatives.push_back(changes);
    if (alternatives.size() == kMaxAlternatives) break;
  }
  return alternatives;
}

auto find_same(Changes& changes, const Change& change) {
  return std::ranges::find_if(changes, [&](const Change& other) {
    return *other.remedy == *change.remedy && other.group == change.group;
  });
}

// The nth step takes the nth alternative for every cause, or its last.
std::vector<Changes> next_steps(const Causes& causes, const Design& design) {
  std::vector<Changes> steps(kMaxAlternatives);
  std::size_t most = 0;
  for (const Cause& cause : causes) {
    const std::vector<Changes> alternatives = alternatives_for(cause, design);
    most = std::max(most, alternatives.size());
    for (std::size_t i = 0; i < steps.size() && !alternatives.empty(); ++i)
      for (const Change& change : alternatives[std::min(i, alternatives.size() - 1)])
        if (find_same(steps[i], change) == steps[i].end()) steps[i].push_back(change);
  }
  steps.resize(most);
  return steps;
}

// Growing a group twice is one change.
Changes followed_by(Changes changes, const Changes& more) {
  for (const Change& change : more) {
    if (const auto same = find_same(changes, change); same != changes.end())
      same->growth *= change.growth;
    else changes.push_back(change);
  }
  return changes;
}

// The same settings for several groups share one title.
std::vector<std::string> merge_titles(const Changes& changes,
                                      const std::vector<std::string>& titles) {
  std::vector<std::string> patterns;
  std::map<std::string, std::vector<std::string>> groups;
  for (std::size_t i = 0; i < changes.size(); ++i) {
    const std::string group = wording::group(changes[i].group);
    const std::string pattern = changes[i].remedy->action == Remedy::Action::none
                                    ? strings::replace_all(titles[i], group, "{}")
                                    : titles[i];
    if (!groups.contains(pattern)) patterns.push_back(pattern);
    groups[pattern].push_back(group);
  }
  for (std::string& pattern : patterns)
    pattern = strings::replace_all(pattern, "{}", strings::join_list(groups[pattern]));
  return patterns;
}

Attempt attempt(Examination& original, const Judgment& before, const Changes& changes) {
  Attempt result;
  Design design = original.written_design();
  for (const Change& change : changes) {
    const std::string title = apply_change(change, design);
    if (title.empty()) continue;
    result.changes.push_back(change);
    result.titles.push_back(title);
  }
  result.titles = merge_titles(result.changes, result.titles);
  result.examination = std::make_shared<Examination>(original.runner(), std::move(design));
  result.judgment = judge(*result.examination, before.verdict.topic, before);
  return result;
}

// A step that seemed to do nothing may have been needed for the next, or not.
Attempt without_needless(Examination& original, Attempt best, const Judgment& before,
                         const Changes& doubtful) {
  for (const Change& change : doubtful) {
    Changes fewer = best.changes;
    const auto same = find_same(fewer, change);
    if (same == fewer.end() || fewer.size() == 1) continue;
    fewer.erase(same);
    if (Attempt smaller = attempt(original, before, fewer);
        smaller.is_enough() || (!best.is_enough() && !is_closer(best, smaller)))
      best = std::move(smaller);
  }
  return best;
}

// Every other requirement that the changed design does not meet.
std::vector<Verdict> other_unmet(const Attempt& fixed) {
  std::vector<Verdict> unmet;
  for (const Verdict& pending : pending_verdicts(fixed.examination->design())) {
    if (pending.topic == fixed.judgment.verdict.topic || pending.status != Status::pending)
      continue;
    if (Verdict verdict = judge(*fixed.examination, pending.topic).verdict;
        verdict.status != Status::met)
      unmet.push_back(std::move(verdict));
  }
  return unmet;
}

// So that a person can make the same change by hand, or in the real system.
std::string describe_new_settings(const world::System& before, const world::System& after) {
  std::string sentences;
  for (world::Group group : after.groups) {
    const world::Group* const old = before.find(group.name);
    if (old == nullptr) continue;
    world::remove_wide_area_defaults(group);
    std::vector<std::string> changed;
    for (const auto& [name, value] : group.settings)
      if (setting_of(*old, name) != value) changed.push_back("`" + name + "=" + value + "`");
    for (const auto& own : group.machine)
      if (std::ranges::count(old->machine, own) == 0)
        changed.push_back("`machine." + own.first + "=" + own.second + "`");
    if (!changed.empty())
      sentences += " In " + wording::group(group.name) + ", the fix sets " +
                   strings::join_list(changed) + ".";
  }
  return sentences;
}

// No requirement may be about that, and yet the users would notice.
std::string describe_split_memory(const world::System& before, const world::System& after) {
  for (const DataUse& use : trace_data(after))
    if (const world::Group* const old = before.find(use.service->name);
        use.store == nullptr && use.writes() && old != nullptr && old->shard_size() == 1 &&
        use.service->shard_size() > 1)
      return " Each node of " + wording::group(old->name) +
             " then has a memory of its own, so a user may not see what they have written.";
  return "";
}

Fix review_fix(Examination& original, const Attempt& best, const std::vector<Topic>& kept) {
  Examination& fixed = *best.examination;
  const Verdict& verdict = best.judgment.verdict;
  const double latency_ms = fixed.usual().point.tail_ms - original.usual().point.tail_ms;
  Fix fix{.changes = best.titles,
          .effect =
              verdict.status == Status::not_measured ? core::text(verdict.status) : verdict.figure,
          .sentence = verdict.sentence,
          .is_enough = best.is_enough(),
          .dollars = fixed.cost().total() - original.cost().total(),
          .latency_ms = std::isfinite(latency_ms) ? latency_ms : 0,
          .system = block_text(fixed.written_design().text, kSystemBlock),
          .run = verdict.run};
  for (const Verdict& other : other_unmet(best)) {
    const std::string title = "\"" + other.title + "\"";
    if (std::ranges::count(kept, other.topic) == 0) {
      fix.sentence +=
          " " + title + " was not met before, and is then " +
          (other.status == Status::missed ? "missed (" + other.figure + ")." : "not measured.");
      continue;
    }
    fix.effect += (std::exchange(fix.breaks_another, true) ? " and " : ", but misses ") + title;
    fix.sentence += " But then " + title + " is not met. " + other.sentence;
    fix.is_enough = false;
  }
  const world::System &before = original.written_design().system,
                      &after = fixed.written_design().system;
  fix.sentence += describe_split_memory(before, after) + describe_new_settings(before, after);
  return fix;
}

struct Thrift {
  std::size_t fewest = 0;  // Nodes in each group or shard.
  bool takes_small_machines = false;
};

// One step smaller, with the factor by which that makes the rest busier. 0: it cannot be.
double shrink_group(const world::System& system, world::Group& group, Thrift thrift) {
  const std::uint32_t usual = machine_to_buy(system.machine).cores;
  if (const std::uint32_t own = system.machine_of(group).cores; own > usual) {
    const std::uint32_t fewer = std::max(usual, own * 3 / 4);
    group.change_machine("cores", std::to_string(fewer));
    return static_cast<double>(own) / fewer;
  }
  const std::uint32_t cores = machine_to_buy(system.machine_of(group)).cores,
                      small = world::MachineSpec::of_size(world::MachineSize::small).cores;
  if (thrift.takes_small_machines && cores > small && group.owner.empty()) {
    group.change_machine("size", "small");
    group.change_machine("cores", std::to_string(small));
    return static_cast<double>(cores) / small;
  }
  const std::size_t before = group.count, size = group.shard_size();
  const bool has_copies = !group.kind->calls_interfaces();
  // Two copies have no majority when one is lost.
  const std::size_t smaller = has_copies && size == 3 ? 1 : size - 1;
  if (smaller >= thrift.fewest) group.count = smaller * group.cluster_count();
  else if (group.shards > 1) group.count = size * --group.shards * group.cells;
  else return 0;
  return static_cast<double>(before) / static_cast<double>(group.count);
}

// Again and again, shrinks the group that is then least busy at the peak.
world::System cheaper_system(Examination& original, Thrift thrift) {
  const Design& design = original.written_design();
  const LoadResult& peak = original.peak();
  world::System system = design.system;
  std::map<std::string, double> busy;
  for (const world::Group& group : system.groups)
    busy[group.name] = busiest_in(peak.outcome, group.name).utilization;
  const auto busy_if_shrunk = [&](world::Group group) {
    const double factor = is_users(group) ? 0 : shrink_group(system, group, thrift);
    return factor == 0 ? 1 : busy[group.name] * factor;
  };
  for (double excess = original.cost().total() - *design.requirements.budget; excess > 0;) {
    world::Group& group = *std::ranges::min_element(system.groups, {}, busy_if_shrunk);
    if (busy_if_shrunk(group) > 0.8) break;
    excess -= price_of_nodes(system, group, design.assumptions);
    busy[group.name] *= shrink_group(system, group, thrift);
    excess += price_of_nodes(system, group, design.assumptions);
  }
  return system;
}

std::vector<std::string> describe_savings(const world::System& before, const world::System& after) {
  std::vector<std::string> titles;
  for (const world::Group& group : after.groups) {
    const world::Group& old = *before.find(group.name);
    const std::string cores =
        " of " + strings::format_integer(after.machine_of(group).cores, "core");
    if (group.count != old.count || group.machine != old.machine)
      titles.push_back("Scale " + wording::group(group.name) + " down to " +
                       strings::format_integer(group.count, "node") +
                       (group.machine != old.machine ? cores : ""));
  }
  return titles;
}

// With ever fewer nodes, until it is enough or breaks another requirement.
std::optional<Fix> scale_down(Examination& original, const std::vector<Topic>& kept,
                              bool takes_small_machines) {
  std::optional<Fix> fix;
  for (std::size_t fewest = 3; fewest >= 1 && !(fix && fix->is_enough); --fewest) try {
      const world::System system = cheaper_system(original, {fewest, takes_small_machines});
      const std::vector<std::string> titles =
          describe_savings(original.written_design().system, system);
      if (titles.empty() || (fix && fix->changes == titles)) continue;
      const auto smaller = std::make_shared<Examination>(
          original.runner(), with_system(original.written_design(), system));
      const Attempt saving{.changes = {},
                           .titles = titles,
                           .examination = smaller,
                           .judgment = judge(*smaller, Topic::budget)};
      const Fix reviewed = review_fix(original, saving, kept);
      if (reviewed.breaks_another) break;
      fix = reviewed;
    } catch (const guide::BadLab&) {
      break;  // A group is too small for its settings.
    }
  return fix;
}

}  // namespace

std::optional<Fix> find_fix(Examination& original, const Judgment& missed,
                            const std::vector<Topic>& kept) {
  Attempt current{.changes = {}, .titles = {}, .examination = nullptr, .judgment = missed};
  Attempt closest = current;
  std::optional<Fix> trade;  // It is enough, but breaks another requirement.
  Changes doubtful;
  for (int attempts = 0; attempts < kMaxAttempts;) {
    std::optional<std::pair<Attempt, Changes>> best;
    const Design& design = (current.examination ? *current.examination : original).written_design();
    for (const Changes& step : next_steps(current.judgment.causes, design)) {
      ++attempts;
      Attempt next = attempt(original, current.judgment, followed_by(current.changes, step));
      if (next.is_enough()) {
        next = without_needless(original, std::move(next), current.judgment, doubtful);
        const Fix reviewed = review_fix(original, next, kept);
        if (!reviewed.breaks_another) return reviewed;
        if (!trade) trade = reviewed;
        continue;
      }
      // More capacity may only move the bottleneck, or be too little to show.
      const bool goes_on = is_closer(next, current) || has_other_causes(next, current) ||
                           (lacks_capacity(current) && lacks_capacity(next));
      if (!best || goes_on || is_closer(next, best->first)) best.emplace(std::move(next), step);
      if (goes_on) break;
    }
    if (!best || trade) break;
    if (!is_closer(best->first, current)) doubtful = followed_by(doubtful, best->second);
    current = std::move(best->first);
    if (is_closer(current, closest)) closest = current;
  }
  if (trade || !closest.examination) return trade;
  const Fix reviewed =
      review_fix(original, without_needless(original, closest, missed, doubtful), kept);
  return reviewed.breaks_another ? std::nullopt : std::optional(reviewed);
}

std::optional<Fix> find_saving(Examination& original, const std::vector<Topic>& kept) {
  const std::optional<Fix> fewer = scale_down(original, kept, /*takes_small_machines=*/false);
  if (fewer && fewer->is_enough) return fewer;
  const std::optional<Fix> smaller = scale_down(original, kept, /*takes_small_machines=*/true);
  return smaller && (!fewer || smaller->dollars < fewer->dollars) ? smaller : fewer;
}

}  // namespace review
