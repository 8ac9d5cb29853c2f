// Checker throughput on generated histories, for each promise and for linearizability in the same
// run.
#include <chrono>
#include <numeric>

#include "labs/analysis/check/reference_stores.h"
#include "mechanisms/core/text.h"
#include "tests/bench/bench.h"

namespace bench {
namespace {

Figure judged(const std::string& name, const check::History& history, check::Promise promise) {
  const auto began = std::chrono::steady_clock::now();
  check::SearchLimits limits;
  limits.smallest = false;  // Measure the verdict, not the search for a minimal witness.
  const auto verdict = check::check_promise(history, promise, check::Model::kv, limits);
  const double seconds =
      std::chrono::duration<double>(std::chrono::steady_clock::now() - began).count();
  const bool unknown = verdict.answer == check::Verdict::Answer::unknown;
  return {name + ": " +
              (unknown ? core::text(promise) + " unknown"
                       : check::format_answer(promise, verdict.answer)),
          static_cast<double>(history.operations().size()) / seconds, "operations/s", ""};
}

// A serializable history of ten clients. Each transaction makes three accesses to ten lists, and a
// list is replaced when it reaches 50 elements.
check::History transactions(std::size_t count) {
  constexpr std::size_t kClients = 10, kKeys = 10, kMax = 50;
  core::Rng rng(1);
  check::History history;
  std::vector<std::vector<std::string>> lists(kKeys);
  std::vector<std::size_t> names(kKeys);
  std::vector<std::string> answers(kClients);
  std::size_t value = 0, name = kKeys;
  std::iota(names.begin(), names.end(), std::size_t{0});
  for (std::size_t i = 0; i < count; ++i) {
    const std::size_t client = i % kClients;
    if (i >= kClients) history.end({i - kClients + 1, core::Outcome::ok, answers[client], {}, ""});
    std::string asked = "[", answer = "[";
    for (int step = 0; step < 3; ++step) {
      const std::size_t key = rng.below(kKeys);
      if (lists[key].size() == kMax) {
        lists[key].clear();
        names[key] = name++;
      }
      const std::string word = std::to_string(names[key]);
      if (rng.chance(0.5)) {
        lists[key].push_back(std::to_string(++value));
        asked += "[:append " + word + " " + lists[key].back() + "]";
        answer += "[:append " + word + " " + lists[key].back() + "]";
        continue;
      }
      asked += "[:r " + word + " nil]";
      answer += "[:r " + word + " [";
      for (const auto& element : lists[key]) answer += element + " ";
      answer += "]]";
    }
    answers[client] = answer + "]";
    history.begin({i + 1, client, core::Function::txn, "", asked + "]", ""});
  }
  return history;
}

}  // namespace

void checker_bench(Report& report) {
  const std::pair<const char*, check::WorkloadShape> shapes[] = {
      {"kv, 10 clients x 10,000, 20 keys", {10, scaled(10'000u), 20, 0}},
      {"kv, 10 clients x 10,000, 20 keys, 0.1 % unknown", {10, scaled(10'000u), 20, 0.001}},
      {"kv, 10 clients x 10,000, 1 key", {10, scaled(10'000u), 1, 0}}};
  for (const auto& [name, shape] : shapes) {
    core::Rng rng(1);
    const check::History good = check::generate_history(check::Model::kv, shape, rng),
                         bad = check::corrupt_one_read(good, rng);
    for (const auto* history : {&good, &bad})
      report.add(judged(name, *history, check::Promise::linearizable));
  }
  // Use stores that are no stronger than their names, so that no promise holds merely because the
  // history is linearizable.
  for (const check::StoreConsistency store :
       {check::StoreConsistency::sequential, check::StoreConsistency::causal,
        check::StoreConsistency::eventual}) {
    core::Rng rng(1);
    const check::History history = check::generate_history(store, {10, scaled(1'000u), 20, 0}, rng);
    for (const check::Promise promise : check::promises_kept_by("all"))
      report.add(
          judged(core::text(store) + " store, 10 clients x 1,000, 20 keys", history, promise));
  }
  const check::History history = transactions(scaled(100'000));
  const Figure rate = judged("100,000 transactions", history, check::Promise::strict_serializable);
  report.add({rate.measure, rate.value, "transactions/s", ">= 10000"});
}

}  // namespace bench
