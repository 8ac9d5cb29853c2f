// For each flaw of each fuzz target, a seed that reveals it, so that tests need not search: see
// known_flaws.txt.
#pragma once
#include <fstream>
#include <iostream>
#include <map>
#include <optional>
#include <sstream>
#include <stdexcept>

#include "labs/engine/catalog/fuzz_targets.h"
#include "tests/support/paths.h"

namespace fuzzing {

struct KnownFlaw {
  std::string target;
  std::string flaw;
  std::uint64_t seed = 0;  // 0: too rare for the fuzzer.
  check::FuzzResult::Failure failure{};
};

inline std::vector<KnownFlaw> known_flaws() {
  using enum check::FuzzResult::Failure;
  const std::map<std::string, check::FuzzResult::Failure> failures{
      {"violation", violation}, {"promise", promise}, {"not_alive", not_alive}, {"none", none}};
  std::vector<KnownFlaw> all;
  std::ifstream in(source_path("tests/labs/analysis/fuzz/known_flaws.txt"));
  for (std::string line; std::getline(in, line);) {
    if (line.empty() || line.starts_with('#')) continue;
    KnownFlaw& known = all.emplace_back();
    std::string failure;
    std::istringstream(line) >> known.target >> known.flaw >> known.seed >> failure;
    known.failure = failures.at(failure);
  }
  return all;
}

inline KnownFlaw known_flaw(const std::string& target, const std::string& flaw) {
  for (const KnownFlaw& known : known_flaws())
    if (known.target == target && known.flaw == flaw) return known;
  throw std::out_of_range("known_flaws.txt has no line for `" + target + " " + flaw + "`");
}

// The known seed. A change to the mechanism or the fuzzer gives every seed another run, and then
// this searches for a new one.
inline std::optional<std::uint64_t> revealing_seed(const KnownFlaw& known) {
  const check::FuzzTarget& target = *catalog::find_fuzz_target(known.target);
  const auto reveals = [&](std::uint64_t seed) {
    return check::run_plan(check::make_plan(target, seed, {known.flaw})).failure == known.failure;
  };
  if (reveals(known.seed)) return known.seed;
  for (std::uint64_t seed = 1; seed <= 1000; ++seed) {
    if (!reveals(seed)) continue;
    std::cout << "known_flaws.txt is out of date: " << known.target << " " << known.flaw << " "
              << seed << std::endl;
    return seed;
  }
  return std::nullopt;
}

}  // namespace fuzzing
