// What a mean over all requests hides: the hottest key, and a rare request that carries many bytes.
#pragma once
#include "labs/analysis/review/runs/experiment.h"

namespace review {

struct KeySample {
  std::vector<std::string> keys;
  std::map<std::string, double> counts;  // By stem.

  // The first letter only tells a set or a counter from a plain value.
  static std::string stem_of(std::string key) { return key.erase(0, 1); }
  double size() const { return static_cast<double>(keys.size()); }
  double share_of(const std::string& stem) const {
    return counts.contains(stem) ? counts.at(stem) / size() : 0;
  }
  bool stands_out(double count) const;  // Of many equal keys, some are ahead by chance.
  double same_key_chance() const;
};
// By group of users, however seldom it sends.
std::map<std::string, KeySample> sample_keys(Experiment experiment);

struct HottestKey {
  std::string key{};
  double share = 0;  // Of all requests.
};
HottestKey find_hottest_key(const Experiment& warm);

struct KeySkew {
  double hottest_share = 0;    // Of the users' requests.
  double same_key_chance = 0;  // For two of them.
  struct Popular {
    double write_share = 0;
    std::map<std::string, double> read_shares{};  // By group of users.
  };
  std::map<std::string, Popular> popular{};  // By key.
};
// It matters only if a value can grow, and is not measured otherwise.
KeySkew measure_key_skew(const Experiment& warm);
// A window has a few rare requests more or fewer than their rate says. This adds or takes off their bytes.
// Returns the messages that take too long for that, as in LoadResult::unbilled.
std::string correct_rare_traffic(const Experiment& warm, const Design& design,
                                 const outcome::Outcome& window, Usage& usage);

// What that stretch has sent beyond the steady state is taken to recur with this period.
void add_periodic_traffic(const Usage& during, core::Duration period, Usage& steady);
// Raises each kind of traffic to its rate in the other stretch.
void keep_higher_traffic(const Usage& other, Usage& usage);

}  // namespace review
