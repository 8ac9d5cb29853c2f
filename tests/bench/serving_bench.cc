// The serving path: whether its simulated queues match queueing theory, and what each hop costs
// over real sockets.
#include <chrono>
#include <cmath>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/catalog/templates.h"
#include "labs/engine/world/loopback/loopback.h"
#include "labs/engine/world/simulated.h"
#include "tests/bench/bench.h"
#include "tests/bench/meter.h"

namespace bench {
namespace {

constexpr double kServiceMs = 10;
// Over 100 times any wait at these loads, so no user gives up.
constexpr const char* kForEver = "10s";

// A request's mean time in a service with this many workers at this utilization.
double stay_ms(std::uint32_t workers, double load, std::uint64_t requests) {
  world::System system{.machine = world::ideal_machine()};
  const double rate = load * workers * 1000 / kServiceMs;
  system.groups.push_back({"servers",
                           catalog::find_kind("service"),
                           1,
                           {},
                           {{"workers", std::to_string(workers)},
                            {"time", "exponential(10ms)"},
                            {"queue.length", "1000000"}}});
  system.groups.push_back(
      {"users",
       catalog::find_kind("users"),
       1,
       {"servers"},
       {{"rate", std::to_string(rate)}, {"deadline", kForEver}, {"to.servers.timeout", kForEver}}});
  system.judge = false;
  Meter stay("request_duration_ms");
  // Averaging four worlds reduces the effect of warm-up and improves the estimate.
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    world::SimulatedWorld world(system, seed);
    world.add_listener(&stay);
    while (stay.count() < requests * seed / 4) world.run_for(std::chrono::seconds(10));
  }
  return stay.mean();
}

// Erlang C gives the share of requests that wait, and from it the M/M/c mean time in system
// (Kleinrock, Queueing Systems, volume 1, 3.5).
double theory_ms(double workers, double load) {
  const double offered = load * workers;
  double term = 1, sum = 1;
  for (double k = 1; k < workers; ++k) {
    term *= offered / k;
    sum += term;
  }
  const double last = term * offered / workers / (1 - load);
  return kServiceMs + last / (sum + last) * kServiceMs / (workers * (1 - load));
}

// --- Over real sockets. Service times are zero, so only the path is measured.

using Groups = std::vector<world::Group>;
const world::SettingValues kNoWork{{"workers", "1000"}, {"time", "0s"}, {"queue.length", "100000"}};

world::Group group(const char* name, const char* kind, std::vector<std::string> to,
                   world::SettingValues more = {}) {
  world::SettingValues all = kNoWork;
  if (std::string_view(kind) == "users" || std::string_view(kind) == "placement") all.clear();
  all.insert(all.end(), more.begin(), more.end());
  return {name, catalog::find_kind(kind), 1, std::move(to), std::move(all)};
}

struct Trip {
  double rate = 0, p50 = 0, p99 = 0;
  double idle = 0;  // The share of the time in which it used no CPU.
};

// 64 closed-loop users without think time: nine reads per write over a thousand keys.
Trip trip(Groups behind, const char* first, bool files = false) {
  const auto kLasts = scaled(std::chrono::milliseconds(2000));
  world::System system{.machine = world::ideal_machine()};
  system.groups = std::move(behind);
  system.groups.push_back(group("users", "users", {first},
                                {{"rate", "0"},
                                 {"sessions", "64"},
                                 {"deadline", "10s"},
                                 {"keys.count", "1000"},
                                 {"mix.reads", "0.9"},
                                 {"value_bytes", "100"},
                                 {world::connection_prefix(first) + "timeout", "5s"}}));
  system.disk.files = files;
  system.judge = false;
  world::LoopbackWorld world(system, 1, "", kStallsCount);
  world.run_for(std::chrono::seconds(2));  // Distribute the tables and warm the caches.
  Meter meter("user_latency_ms");
  world.add_listener(&meter);
  const auto began = world.now();
  const double cpu_before = cpu_seconds();
  world.run_for(kLasts);
  const double cpu = cpu_seconds() - cpu_before;
  const double seconds = std::chrono::duration<double>(world.now() - began).count();
  return {static_cast<double>(meter.count()) / seconds, meter.percentile(0.5),
          meter.percentile(0.99), 1 - cpu / seconds};
}

void measure_path(Report& report) {
  const world::SettingValues patient{{"to.shards.timeout", "5s"},
                                     {"to.shards.retry.attempts", "20"}};
  const Groups shards{group("shards", "shard", {}),
                      group("placement", "placement", {"shards"}, {{"active", "false"}})};
  const auto with = [](Groups groups, std::vector<world::Group> more) {
    groups.insert(groups.end(), more.begin(), more.end());
    return groups;
  };
  struct Path {
    const char* words;
    Groups groups;
    const char* first;
  };
  const std::vector<Path> paths{
      {"users, shard", shards, "shards"},
      {"users, service, shard", with(shards, {group("services", "service", {"shards"}, patient)}),
       "services"},
      {"users, service, cache and shard",
       with(shards, {group("caches", "cache", {}, {{"entries", "10000"}}),
                     group("services", "service", {"caches", "shards"}, patient)}),
       "services"},
      {"users, proxy, service, cache and shard",
       with(shards, {group("caches", "cache", {}, {{"entries", "10000"}}),
                     group("services", "service", {"caches", "shards"}, patient),
                     group("proxies", "proxy", {"services"}, {{"to.services.timeout", "5s"}})}),
       "proxies"}};
  double before = ping_pong_rate();
  double last = 0;
  for (const auto& [words, groups, first] : paths) {
    const Trip served = trip(groups, first);
    const double after = ping_pong_rate();
    report.add({"bare ping-pong", (before + after) / 2, "round trips/s", ""});
    report.add({std::string(words) + ", 64 users, memory disk", served.rate, "requests/s", ""});
    report.add({"p50", served.p50, "ms", ""});
    report.add({"p99", served.p99, "ms", ""});
    if (last > 0) report.add({"this hop adds to p99", served.p99 - last, "ms", ""});
    report.add({std::string(words) + " / bare, memory disk", served.rate / ((before + after) / 2),
                "", groups.size() == shards.size() ? ">= 0.6" : ""});
    before = after;
    last = served.p99;
  }
  // A node takes no step while it syncs, so the reads wait for the disk too.
  const Trip synced = trip(shards, "shards", true);
  report.add({"users, shard / bare, synced files", synced.rate / before, "", ">= 0.6"});
  report.add({"of that time, waiting for the disk", 100 * synced.idle, "%", ""});
}

double seconds_to_simulate(std::string_view name) {
  const auto example = std::ranges::find(catalog::templates(), name, &catalog::Template::name);
  world::SimulatedWorld world(catalog::system_from_template(*example), 1);
  const auto began = std::chrono::steady_clock::now();
  world.run_for(scaled(std::chrono::seconds(60)));
  return std::chrono::duration<double>(std::chrono::steady_clock::now() - began).count();
}

}  // namespace

// If each second costs as much as the first, the ratio is 1. If its cost grows steadily, it is up to 7.
void templates_bench(Report& report) {
  for (const catalog::Template& item : catalog::templates()) {
    world::SimulatedWorld world(catalog::system_from_template(item), 1);
    std::vector<double> minutes;
    for (int minute = 0; minute < 4; ++minute) {
      const double began = cpu_seconds();
      world.run_for(scaled(std::chrono::seconds(60)));
      minutes.push_back(cpu_seconds() - began);
    }
    report.add({std::string(item.name) + ", CPU of the fourth minute / the first",
                minutes.back() / minutes.front(), "", "<= 1.5"});
  }
}

void serving_bench(Report& report) {
  const std::uint64_t kRequests = scaled(1'000'000);
  for (const auto& [workers, load] : {std::pair{1u, 0.7}, std::pair{4u, 0.8}}) {
    const std::string queue = "M/M/" + std::to_string(workers) + " at " +
                              std::to_string(static_cast<int>(load * 100)) + " %";
    const double measured = stay_ms(workers, load, kRequests), theory = theory_ms(workers, load);
    report.add({queue + ", mean time in system over 1 M requests", measured, "ms", ""});
    report.add({queue + ", theoretical", theory, "ms", ""});
    report.add({queue + ", error", 100 * std::fabs(measured - theory) / theory, "%", "<= 3"});
  }
  report.add({"the shop with tokens and mutual TLS / without",
              seconds_to_simulate("secure-shop") / seconds_to_simulate("shop"), "", "<= 1.5"});
  measure_path(report);
}

}  // namespace bench
