// How long a person has to wait. Some of these goals are in milliseconds, because the manual or a
// display's frame rate sets them.
#include "tests/bench/delays/timing.h"

namespace bench {

void delays_bench(Report& report) {
  engine_delays_bench(report);
  analysis_delays_bench(report);
  app_delays_bench(report);
}

}  // namespace bench
