#include "labs/output/charts/wall_time.h"

#include <ctime>

namespace charts {

std::string format_wall_time(record::WallTime when) {
  const std::time_t seconds =
      std::chrono::floor<std::chrono::seconds>(when).time_since_epoch().count();
  std::tm local{};
  char out[64] = "";
  if (::localtime_r(&seconds, &local) != nullptr)
    std::strftime(out, sizeof out, "%Y-%m-%d %H:%M:%S %z", &local);
  return out;
}

std::string wall_time_tooltip(const record::Recording& run, core::Time at) {
  if (!run.wall_start()) return "";
  if (run.header().world == "loopback")
    return "\n" + format_wall_time(*run.wall_start() + at.time_since_epoch());
  return "\nbegan " + format_wall_time(*run.wall_start());
}

}  // namespace charts
