// Adds up the rows of a RequestLog, as they were known at some time.
#pragma once
#include <map>
#include <vector>

#include "labs/engine/outcome/request_log.h"

namespace outcome {

struct GivenCommand {
  core::Time at{};
  std::string text{};
};
// Empty if there is none. `commands` are in the order of time.
std::string last_command(const std::vector<GivenCommand>& commands, core::Time at);

class RequestQuery {
 public:
  struct Rules {
    core::Time known{};  // A request that ended at this time or later is still open.
    core::Time now{};    // How long the open ones have waited is counted until then.
    core::Duration max_latency = core::Duration::max();
    bool finds_overdue = false;
  };

  RequestQuery(const RequestLog& log, const Members& members, const Rules& rules)
      : log_(log), members_(members), rules_(rules) {}

  Requests sum(core::Time from, core::Time until, const RequestFilter& filter);
  // Fills in the requests of its stretch: all, by endpoint, by group and by region.
  void fill(Outcome& outcome);
  std::vector<Cohort> cohorts(core::Time from, core::Time until);
  std::vector<Incident> incidents(core::Time from, core::Time until,
                                  const std::vector<GivenCommand>& commands);
  // Where the stretch of Account::recent() begins.
  core::Time recent_start(core::Time until);

 private:
  struct Verdict {
    RequestStatus status{};
    core::Duration waited{};
    bool is_overdue = false;

    bool has_failed() const {
      return status == RequestStatus::failed || status == RequestStatus::unknown;
    }
    bool is_answered() const { return status != RequestStatus::open && !has_failed(); }
  };
  struct Tally {
    Requests requests{};
    std::map<WordTable::Id, std::uint64_t> reasons{};

    void add(const RequestRow& row, const Verdict& verdict, std::uint64_t count);
  };

  bool has_ended(const RequestRow& row) const;
  Verdict judge(const RequestRow& row);
  core::Duration usual_wait(WordTable::Id endpoint);
  Requests finish(Tally& tally) const;

  const RequestLog& log_;
  const Members& members_;
  Rules rules_;
  std::vector<core::Duration> usual_waits_;  // By endpoint. Found when they are first needed.
};

}  // namespace outcome
