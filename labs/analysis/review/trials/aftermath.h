// What is rare may do its harm long after it is over: a cache has to fill again, a breaker stays open, or
// requests wait for each other until a timeout. So after a rare request or a burst, the full load goes on
// until users are served as before. That harm is then weighted by how often its cause comes.
#pragma once
#include "labs/analysis/review/trials/load.h"

namespace review {

double allowed_failures(const Requirements& required);

// What rare events add to a steady state in the long run.
class LongRunHarm {
 public:
  LongRunHarm(const Design& design, const LoadResult& steady);

  // That share of all time is like this stretch.
  void add(const LoadResult& stretch, double time_share);
  void add_traffic(const LoadResult& stretch, double time_share);
  bool is_too_much() const;                    // For the load, the latency or the availability.
  double dollars() const { return dollars_; }  // A month.

 private:
  // By class of requests: the share of them that fail, or that are late.
  struct Shares {
    HarmCounts usual;  // It has every class of `added`.
    double least = 0;  // Fewer in one stretch may be chance, even if the steady state has had none.
    std::map<std::string, double> added{};

    void add(const HarmCounts& stretch, double time_share);
    bool exceed(double allowed) const;
  };

  const Design& design_;
  const LoadResult& steady_;
  Shares failed_, late_;
  double dollars_ = 0;
};

struct Aftermath {
  LoadResult load{};
  double length = 0;  // In seconds. It is infinite if no run has seen its end.

  double time_share(double rate) const { return std::min(1.0, rate * length); }
};
// From now on, for as long as it is worse than that steady state. Nullopt if it is not.
std::optional<Aftermath> follow_aftermath(Experiment& experiment, const Design& design,
                                          const LoadResult& steady);

}  // namespace review
