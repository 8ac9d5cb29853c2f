// Numbered runs, spread over other machines. A run is determined by its batch and its number, so it
// does not matter where or how often it is done, and recovering from any failure is the same as starting:
// submit the runs that have no result yet. As in Dean and Ghemawat, MapReduce (2004), section 3.3.
#pragma once
#include <cstdint>
#include <functional>
#include <iosfwd>
#include <set>

#include "app/library/cluster/scheduler.h"

namespace cluster {

struct Options {
  Machines machines;
  unsigned jobs = 0;  // Threads here, or the size of a job array. 0: as many as make sense.
  std::function<bool()> go_on = [] { return true; };  // Called often, from any thread.
  // What was submitted, and why again.
  std::function<void(const std::string&)> on_notice = [](const std::string&) {};
};

struct Batch {
  std::string type;        // Which code does its runs,
  std::string definition;  // and all that this code needs besides a run's number.
};

// Calls `on_result` once for each of the runs, in any order. The folder keeps the results, and a later
// call starts from them. False: cancelled. Throws ClusterError if the machines make no progress.
bool run_batch(const Batch& batch, std::set<std::uint64_t> runs, const std::string& folder,
               const Options& options,
               const std::function<void(std::uint64_t run, const std::string& line)>& on_result);

// The other end, `faultline __job JOB`. A Runner returns a run's result, as one line without its newline.
using Runner = std::function<std::string(std::uint64_t run)>;
void run_job(const std::string& job, Runner (*prepare)(const Batch&), std::ostream& out);

}  // namespace cluster
