#include "labs/analysis/review/premises.h"

#include "labs/analysis/review/proofs/atomic_steps.h"
#include "labs/analysis/review/runs/call_graph.h"
#include "labs/analysis/review/runs/data_uses.h"
#include "labs/analysis/review/runs/inflows.h"
#include "labs/analysis/review/wording.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"
#include "mechanisms/interfaces/store/scan.h"

namespace review {
namespace {

std::string premise_of_answers(const outcome::Outcome& outcome) {
  for (const auto& [endpoint, requests] : outcome.endpoints)
    if (requests.declined > requests.served)
      return " The application declines " +
             wording::percent(static_cast<double>(requests.declined) /
                              static_cast<double>(requests.ended())) +
             " of the " + class_name(endpoint) + ", which is no failure.";
  return "";
}

std::string premise_of_keys(const Design& design) {
  if (cache_lifetimes(design.system).empty()) return "";
  std::vector<std::string> stores;
  std::uint64_t keys = 0;
  const world::System filled = system_with_data(design);
  const DataUses uses = trace_data(filled);
  for (const world::Group& store : filled.groups) {
    const auto reads_it = [&](const DataUse& use) {
      return use.store == &store && use.reads() &&
             (use.searches() || can_be_same_key(use.key, "{key}"));
    };
    if (store.preload <= design.system.find(store.name)->preload ||
        std::ranges::none_of(uses, reads_it))
      continue;
    stores.push_back(wording::group(store.name));
    keys = store.preload;
  }
  if (stores.empty()) return "";
  return " This assumes that the users' " + strings::format_integer(keys, "key") +
         " already exist in " + strings::join_list(stores) + ".";
}

std::string premise_of_peak(const Design& design) {
  const auto adds_data = [](const DataUse& use) {
    return use.extends() || (use.writes() && use.has_new_keys());
  };
  return design.requirements.peak > design.requirements.load &&
                 std::ranges::any_of(trace_data(design.system), adds_data)
             ? " There is room for a week of new rows." +
                   premise_of_peak_length(design.requirements)
             : "";
}

// A lock can be nearly always taken while no node is busy.
std::string premise_of_locks(const LoadResult& load) {
  for (const outcome::Connection& calls : load.outcome.connections)
    if (load.system.find(calls.callee)->contract.offer.is_lock() &&
        calls.answer_ms > load.outcome.all.waited_ms / 3 &&
        groups_that_users_wait_for(load.system).contains(calls.caller))
      return " " + load.occasion + ", requests spend much of their time waiting for a lock at " +
             wording::group(calls.callee) +
             (load.lock.group == calls.callee
                  ? ", which is taken about " + wording::percent(load.lock.utilization) +
                        " of the time."
                  : ", which may be nearer to its limit than any node.");
  return "";
}

}  // namespace

std::string premise_of_job(const LoadResult& load) {
  if (load.outcome.from != load.worst_job.from || load.periodic_failures.empty()) return "";
  double share = 0;
  for (const auto& [period, failed] : load.periodic_failures) share += failed;
  if (share > 0.8 * load.failures.requests.failed_share()) return "";
  return " That share is of the " + wording::time(load.outcome.until - load.outcome.from) +
         " in which it runs. In the long run, it is at least " + wording::percent(share) + ".";
}

std::string premise_of_peak_length(const Requirements& required) {
  return " The peaks of a week are taken to add up to " +
         wording::time(from_seconds(required.peak_seconds)) + ".";
}

std::string premise_of_bound(const world::System& system, const world::Rule& rule) {
  const auto has_many_keys = [&](const DataUse& use) {
    return use.writes() && mentions(use.key, "{") && may_cover(rule, use.key);
  };
  return rule.type == world::Rule::Type::at_most &&
                 std::ranges::any_of(trace_data(system), has_many_keys)
             ? " That is for each key by itself, and not for their sum."
             : "";
}

std::string premise_of_scans(const world::System& system) {
  const DataUses uses = trace_data(system);
  for (const DataUse& scan : uses)
    for (const DataUse& write : uses)
      if (scan.is_answer && scan.function == core::Function::scan && write.writes() &&
          write.meets(scan) && is_cut_short(scan, variants_of(write.key, *write.origin)))
        return " A scan of " + wording::group(scan.key) + " answers with only its first " +
               strings::format_integer(clients::kMaxScanRows, "key") +
               ", so users do not see later ones.";
  return "";
}

std::string premises_of_load(Examination& examination) {
  const Design& design = examination.design();
  return premise_of_locks(examination.peak()) + premise_of_answers(examination.peak().outcome) +
         premise_of_keys(design) + premise_of_peak(design);
}

}  // namespace review
