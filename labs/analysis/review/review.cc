#include "labs/analysis/review/review.h"

#include <thread>
#include <utility>

#include "labs/analysis/review/fault_table.h"
#include "labs/analysis/review/fixes.h"
#include "labs/analysis/review/gaps.h"
#include "labs/analysis/review/premises.h"
#include "labs/analysis/review/trials/knee.h"
#include "labs/analysis/review/wording.h"
#include "labs/engine/catalog/labs.h"
#include "labs/text/strings.h"

namespace review {
namespace {

unsigned thread_count(unsigned wanted) {
  return wanted > 0 ? wanted : std::max(1u, std::thread::hardware_concurrency());
}

std::vector<LoadPoint> required_points(Examination& examination) {
  if (&examination.usual() == &examination.peak()) return {examination.usual().point};
  return {examination.usual().point, examination.peak().point};
}

std::string describe_first_to_give_way(const LoadTest& test) {
  if (test.contention) return " Above that, too many " + test.contention->clause() + ".";
  if (!test.full_queue.empty()) return " The " + test.full_queue + " gives way first.";
  return test.saturates.empty() ? "" : " " + wording::group(test.saturates) + " gives way first.";
}

void check_write_share(const Design& design) {
  bool reads = false, writes = false;
  for (const world::Group& users : design.system.groups)
    for (const core::Guarantee& guarantee : users.contract.offer.guarantees) {
      if (!is_users(users)) continue;
      if (guarantee.endpoint == core::kStoreRequests) return;
      (is_writing_endpoint(users, guarantee.endpoint) ? writes : reads) = true;
    }
  const std::optional<double> share = design.requirements.write_share;
  if (share && reads != writes && *share != (writes ? 1 : 0))
    throw BadRequirement("load", std::string("Load: ") + (writes ? "all" : "none") +
                                     " of the users' endpoints write. Write the load without a "
                                     "share of writes, or add an endpoint.");
}

// The load is that of all requests, and `100 checkouts/s` may be only a tenth of those.
void check_counted_endpoints(const Design& design) {
  std::string text = strings::to_lower(read_entries(design.text, kRequirementsBlock)["load"]);
  std::ranges::replace_if(
      text, [](char c) { return c == '/' || c == ',' || c == '`'; }, ' ');
  const std::vector<std::string> words = core::split_words(text);
  std::map<std::string, double> shares;
  const world::System system = system_under_load(design, /*rate=*/1);
  for (const world::Group& users : system.groups)
    for (const auto& [endpoint, rate] : request_rates(users))
      if (is_active(users) && !endpoint.empty() && !outcome::is_store_request(endpoint))
        shares[strings::to_lower(endpoint)] += rate;
  for (const auto& [name, share] : shares)
    for (const std::string& form :
         {name, name + "s", name + "es", name.substr(0, name.size() - 1) + "ies"})
      if (share > 0 && share < 0.999 && std::ranges::count(words, form) > 0 &&
          name != handlers::kRead && name != handlers::kWrite)
        throw BadRequirement("load", "Load: only " + wording::percent(share) +
                                         " of the users' requests are `" + name +
                                         "` requests. Give the rate of all, which would be " +
                                         wording::rate(design.requirements.load / share) + ".");
}

void check_timed_endpoints(const Design& design) {
  if (!design.requirements.latency) return;
  std::vector targets = design.requirements.further_latencies;
  targets.push_back(*design.requirements.latency);
  const std::vector<std::string> words = core::split_words(strings::replace_all(
      strings::to_lower(read_entries(design.text, kRequirementsBlock)["latency"]), "`", " "));
  std::set<std::string> known;
  for (const world::Group& users : design.system.groups) {
    if (!is_users(users)) continue;
    for (const auto& entry : request_rates(users)) {
      const std::string name = *known.insert(strings::to_lower(entry.first)).first;
      const auto times_it = [&](const Requirements::Latency& target) {
        return is_timed(design.system, entry.first, target);
      };
      if (std::ranges::count(words, name) > 0 && std::ranges::none_of(targets, times_it))
        throw BadRequirement("latency",
                             "Latency: `" + name +
                                 "` is an endpoint, but here that word has a meaning of its own. "
                                 "Write it differently, or rename the endpoint.");
    }
  }
  for (const Requirements::Latency& target : targets)
    if (!target.endpoint.empty() && !known.contains(target.endpoint))
      throw BadRequirement("latency",
                           "Latency: the users send no `" + target.endpoint + "` requests. Write " +
                               strings::join_list({known.begin(), known.end()}, "or") + ".");
}

// Fills in a report, with what is quickest and matters most first.
class Reviewer {
 public:
  Reviewer(const Design& design, const Options& options)
      : options_(options),
        runner_{.threads = thread_count(options.threads), .go_on = options.go_on},
        examination_(runner_, design, options.is_thorough),
        report_{.title = design.title,
                .verdicts = pending_verdicts(design),
                .is_thorough = options.is_thorough} {
    runner_.on_tick = [this] {
      if (report_.runs != runner_.runs) publish();
    };
  }

  Report run() {
    try {
      judge_all();
      if (options_.tries_fixes) try_fixes();
      if (options_.is_thorough) explore();
      add_weaknesses(diagnose_dual_writes(examination_.design().system));
      add_weaknesses(diagnose_duplicates(examination_.usual()));
      report_.is_complete = true;
      report_.progress = 1;
    } catch (const Cancelled&) {
      for (Verdict& verdict : report_.verdicts)
        if (verdict.status == Status::pending)
          verdict = {.topic = verdict.topic,
                     .title = verdict.title,
                     .status = Status::not_measured,
                     .sentence = "The review was cancelled."};
    }
    report_.activity.clear();
    report_.runs = runner_.runs;
    return report_;
  }

 private:
  void judge_all() {
    begin("Applying the load", 0.05);
    report_.load.curve = required_points(examination_);
    for (const Topic topic : {Topic::load, Topic::latency, Topic::budget}) judge_if_required(topic);
    begin("Looking for the knee", 0.15);
    show_quoted_figures();
    if (!show_failed_soaks() && options_.is_thorough) add_knee();
    begin("Searching for stale reads", 0.2);
    judge_if_required(Topic::consistency);
    begin("Trying to break the rules", 0.25);
    judge_if_required(Topic::rules);
    begin("Losing what it must survive", 0.35);
    judge_if_required(Topic::survival);
    begin("Drawing random faults", 0.55);
    judge_if_required(Topic::availability);
  }

  void judge_if_required(Topic topic) {
    const auto verdict = std::ranges::find(report_.verdicts, topic, &Verdict::topic);
    if (verdict == report_.verdicts.end() || verdict->status != Status::pending) return;
    const Judgment& judgment = judgments_[topic] = judge(examination_, topic);
    *verdict = judgment.verdict;
    if (verdict->status == Status::missed) add_weaknesses(judgment.causes);
    collect();
  }

  // Where a soak is slower than the shorter run, the table must agree with the verdict on latency.
  void show_quoted_figures() {
    const std::optional<LoadPoint> timed =
        judgments_.contains(Topic::latency) ? judgments_[Topic::latency].timed : std::nullopt;
    for (LoadPoint& row : report_.load.curve) {
      const double rate = row.rate;  // Without rounding errors.
      const bool is_usual = &row == &report_.load.curve.front();
      row = examination_.settled(is_usual ? examination_.usual() : examination_.peak()).point;
      row.rate = rate;
      if (!timed || !row.holds || !timed->holds || std::abs(timed->rate / rate - 1) > 1e-6)
        continue;
      std::tie(row.median_ms, row.tail_ms, row.is_rough, row.tail_error, row.run) = std::tie(
          timed->median_ms, timed->tail_ms, timed->is_rough, timed->tail_error, timed->run);
    }
  }

  // If only a long run fails, the short runs of a curve would all seem to hold. Returns whether one has.
  bool show_failed_soaks() {
    if (!examination_.known_soaks()) return false;
    bool has_failed = false;
    for (std::size_t i = 0; const Soak& soak : *examination_.known_soaks()) {
      LoadPoint& point = report_.load.curve.at(i++);
      if (soak.load.point.holds) continue;
      point = soak.load.point;
      has_failed = true;
    }
    return has_failed;
  }

  void add_knee() {
    if (!examination_.peak().depends_on_rate || !diagnose_data(examination_.design()).empty())
      return;
    LoadTest& test = report_.load;
    Design design = examination_.design();
    if (const auto& soaks = examination_.known_soaks(); soaks && !soaks->empty())
      design.assumptions.warm_up =
          std::max(design.assumptions.warm_up, soaks->front().settles_after);
    find_knee(runner_, design, test);
    Verdict& verdict = report_.verdicts.front();
    const auto knee = std::ranges::find(test.curve, test.knee, &LoadPoint::rate);
    if (knee == test.curve.end()) return;
    const std::string holds = (test.curve.back().holds ? "Holds at least " : "Holds up to about ") +
                              wording::rate(test.knee) + ".";
    // The points of the curve are short runs, which a longer one may have overruled.
    if (verdict.status == Status::missed && test.knee < examination_.design().requirements.peak) {
      verdict.sentence = holds + " " + verdict.sentence;
    } else if (verdict.status == Status::met &&
               test.knee >= examination_.design().requirements.peak) {
      verdict.sentence = holds + describe_first_to_give_way(test) + premises_of_load(examination_);
      verdict.run = knee->load_run;
    }
  }

  void try_fixes() {
    std::vector<Topic> met;
    for (const Verdict& verdict : report_.verdicts)
      if (verdict.status == Status::met) met.push_back(verdict.topic);
    for (Verdict& verdict : report_.verdicts) {
      if (verdict.status == Status::met ||
          verdict.topic != options_.only_fix.value_or(verdict.topic))
        continue;
      const bool is_budget = verdict.topic == Topic::budget;
      if (is_budget ? verdict.status != Status::missed : judgments_[verdict.topic].causes.empty())
        continue;
      begin("Trying fixes: " + verdict.title, 0.8);
      verdict.fix = is_budget ? find_saving(examination_, met)
                              : find_fix(examination_, judgments_[verdict.topic], met);
      // No remedy changes a handler. The verdict of a broken rule says which step to change.
      if (!verdict.fix && verdict.status == Status::missed &&
          (is_budget ||
           judgments_[verdict.topic].causes.front().weakness.type != Weakness::Type::broken_rule))
        verdict.sentence += is_budget ? " No node can go without missing another requirement."
                                      : " The review has found no fix to offer.";
      if (verdict.fix && verdict.topic <= Topic::latency && options_.is_thorough)
        add_curve(*verdict.fix);
    }
  }

  void add_curve(Fix& fix) {
    const std::optional<Fix>& for_load = report_.verdicts.front().fix;
    if (for_load && for_load->system == fix.system) fix.curve = for_load->curve;
    if (!fix.curve.empty()) return;
    const Design& design = examination_.design();
    const double peak = design.requirements.peak;
    fix.curve = measure_curve(
        runner_,
        with_system(design, guide::parse_system_toml(fix.system, catalog::kind_resolver())),
        {0.2 * peak, 0.6 * peak, peak, 1.3 * peak});
  }

  // What no requirement has asked for.
  void explore() {
    begin("Searching for doubled and lost updates", 0.81);
    for (const core::Weakness hazard : hazards_of(examination_.design().system))
      add_weaknesses(examination_.wrong_effects(hazard));
    if (!examination_.usual().point.holds) return;
    begin("Trying ten times the load", 0.82);
    const Spike spike = try_spike(examination_.baseline());
    report_.load.tenfold = describe_spike(spike);
    report_.load.tenfold_run = spike.after.run;
    if (const auto storm = diagnose_retries(spike)) add_weaknesses({*storm});
    for (const FaultType type : {FaultType::node_dies, FaultType::slow, FaultType::cut_off,
                                 FaultType::zone_lost, FaultType::region_lost}) {
      begin("Breaking each part", 0.97);
      for (const Trial& trial : examination_.trials(type)) add_weaknesses(weaknesses_in(trial));
      collect();
    }
    begin("Drawing random faults", 1);
    examination_.availability();
    collect();
  }

  // Nobody expects a system to outlive the only zone or region that it is in, unless they say so.
  Causes weaknesses_in(const Trial& trial) {
    const Baseline& baseline = examination_.baseline();
    const FaultType type = trial.fault.type;
    if (type == FaultType::slow || type == FaultType::cut_off)
      return diagnose_side_effects(baseline, trial);
    Causes causes;
    if (trial.impact.is_lasting() &&
        (type == FaultType::node_dies || examination_.trials(type).size() > 1))
      causes.push_back(diagnose_outage(baseline, trial));
    const auto& survival = examination_.design().requirements.survival;
    if (trial.loss && trial.loss->lost > 0 && !(survival && survival->may_lose_writes))
      causes.push_back(diagnose_loss(examination_.design().system, trial));
    return causes;
  }

  void add_weaknesses(const Causes& causes) {
    for (const Cause& cause : causes) {
      const auto is_same = [&](const Weakness& known) {
        return known.type == cause.weakness.type && known.group == cause.weakness.group;
      };
      if (std::ranges::none_of(report_.weaknesses, is_same))
        report_.weaknesses.push_back(cause.weakness);
    }
  }

  void collect() {
    report_.cost = examination_.cost();
    report_.faults = fault_table(examination_);
    if (examination_.known_availability())
      report_.availability = examination_.known_availability()->figures;
  }

  void begin(std::string activity, double progress_at_end) {
    if (progress_at_end > stage_end_) report_.progress = std::exchange(stage_end_, progress_at_end);
    report_.activity = std::move(activity);
    publish();
  }

  // How many runs a stage needs is not known, so each takes a share of the way that is left.
  void publish() {
    report_.progress += (stage_end_ - report_.progress) / 20;
    report_.runs = runner_.runs;
    options_.on_progress(report_);
  }

  const Options& options_;
  Runner runner_;
  Examination examination_;
  Report report_;
  std::map<Topic, Judgment> judgments_;
  double stage_end_ = 0;
};

}  // namespace

Report run_review(const Design& design, const Options& options) {
  check_write_share(design);
  check_counted_endpoints(design);
  check_timed_endpoints(design);
  return Reviewer(design, options).run();
}

ShortRun run_briefly(const Design& design, const std::function<bool()>& go_on) try {
  Runner runner{.go_on = go_on};
  const LoadResult load = measure_briefly(runner, design, design.requirements.peak);
  Causes causes = diagnose_data(design);
  if (!load.point.holds) causes.push_back(diagnose_overload(load));
  return {.rate = load.point.rate,
          .outcome = load.outcome,
          .problem = causes.empty() ? "" : causes.front().weakness.sentence};
} catch (const Cancelled&) {
  return {};
}

LoadTest run_load_test(const Design& design) {
  Runner runner{.threads = thread_count(0), .go_on = [] { return true; }};
  Examination examination(runner, design);
  LoadTest test{.curve = required_points(examination)};
  find_knee(runner, design, test);
  return test;
}

}  // namespace review
