// A search for bugs: many seeds of one mechanism or system, and a short lab for a seed that fails.
#pragma once
#include <stdexcept>

#include "labs/analysis/fuzz/fuzz.h"

namespace check {

struct BadSearch : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// With a seed, it determines a run on any machine.
struct SearchDefinition {
  std::string name;
  std::string lab_text{};  // Of a system. Empty: the name is that of a mechanism's target.
  std::vector<std::string> settings{};  // For a system, as `--set` takes them.
  std::string promise{};                // For a system: one to check although it is not guaranteed.
  std::vector<std::string> flaws{};
  std::string lie = "off";
};

class Search {
 public:
  struct Finding {
    std::string description;
    std::string lab_text{};  // Fails in the same way. Empty if no lab can.
  };

  explicit Search(SearchDefinition definition);  // Throws BadSearch or guide::BadLab.

  const SearchDefinition& definition() const { return definition_; }
  const FuzzTarget& target() const { return target_; }
  static bool runs_twice(std::uint64_t seed) { return seed % 20 == 0; }  // To check determinism.

  FuzzResult run_seed(std::uint64_t seed) const;
  // `on_result` is called in any order, by one thread at a time.
  void run_seeds(std::uint64_t first, std::uint64_t last, unsigned threads,
                 const std::function<bool()>& go_on,
                 const std::function<void(std::uint64_t seed, FuzzResult)>& on_result) const;
  // Runs a seed that has failed, perhaps elsewhere, again, and shrinks it.
  Finding investigate(std::uint64_t seed, const FuzzResult& failed,
                      const std::function<bool()>& go_on) const;

 private:
  SearchDefinition definition_;
  FuzzTarget target_;
  world::ByzantineMode lie_{};
};

}  // namespace check
