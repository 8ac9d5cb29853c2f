#include "mechanisms/serving/worker_pool.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <queue>
#include <set>

namespace {

using namespace std::chrono_literals;
using serving::Ticket;
using serving::WorkerPool;
constexpr auto kUsual = resilience::Criticality::critical;

// The outcome for each arrival.
enum class Fate { begins, waits, refused };
Fate arrive(WorkerPool& pool, core::Time now, Ticket ticket, std::optional<core::Time> until = {}) {
  const auto arrival = pool.submit(now, ticket, until, kUsual);
  if (arrival.begins) return Fate::begins;
  return arrival.shed ? Fate::refused : Fate::waits;
}

constexpr core::Time at(core::Duration d) { return core::kStart + d; }

WorkerPool::Settings with(std::uint32_t workers, std::uint32_t queue) {
  WorkerPool::Settings settings;
  settings.workers = workers;
  settings.queue.length = queue;
  return settings;
}

TEST(WorkerPool, WorkersFirstThenTheQueueThenARefusal) {
  WorkerPool pool(with(2, 1));
  EXPECT_EQ(arrive(pool, at(0s), 1), Fate::begins);
  EXPECT_EQ(arrive(pool, at(0s), 2), Fate::begins);
  EXPECT_EQ(arrive(pool, at(1s), 3), Fate::waits);
  EXPECT_EQ(arrive(pool, at(1s), 4), Fate::refused);
  const auto next = pool.release(at(3s));
  EXPECT_EQ(next.begins, 3u);
  EXPECT_EQ(next.waited, 2s);
  EXPECT_EQ(pool.busy_count(), 2u);
  EXPECT_FALSE(pool.release(at(4s)).begins);
}

TEST(WorkerPool, QueuesAsItsQueueIsSet) {
  WorkerPool::Settings settings = with(1, 2);
  settings.queue.priorities = true;
  WorkerPool pool(settings);
  arrive(pool, at(0s), 1);
  arrive(pool, at(0s), 2);
  pool.submit(at(0s), 3, {}, resilience::Criticality::sheddable);
  EXPECT_EQ(pool.submit(at(0s), 4, {}, resilience::Criticality::critical_plus).shed, 3u);
  EXPECT_EQ(pool.release(at(1s)).begins, 4u);
  settings.queue.shed = resilience::ShedPolicy::controlled_delay;
  WorkerPool late(settings);
  arrive(late, at(0s), 1);
  arrive(late, at(0s), 2);
  EXPECT_EQ(late.release(at(1s)).shed, std::vector<Ticket>{2});
}

TEST(WorkerPool, AnExpiredRequestIsNotStartedUnlessConfigured) {
  for (const bool drop : {true, false}) {
    WorkerPool::Settings settings = with(1, 9);
    settings.drop_late = drop;
    WorkerPool pool(settings);
    arrive(pool, at(0s), 1);
    arrive(pool, at(0s), 2, at(1s));
    arrive(pool, at(0s), 3, at(9s));
    const auto next = pool.release(at(2s));
    EXPECT_EQ(next.begins, drop ? 3u : 2u);
    EXPECT_EQ(next.late, drop ? std::vector<Ticket>{2} : std::vector<Ticket>{});
  }
}

TEST(WorkerPool, AddedWorkersTakeWaitingRequests) {
  WorkerPool pool(with(1, 9));
  for (Ticket t = 1; t <= 3; ++t) arrive(pool, at(0s), t);
  pool.set(with(2, 9));
  EXPECT_EQ(pool.begin_next(at(1s)).begins, 2u);
  EXPECT_FALSE(pool.begin_next(at(1s)).begins);
  // When workers are removed, busy ones finish first.
  pool.set(with(1, 9));
  EXPECT_FALSE(pool.release(at(2s)).begins);
  EXPECT_EQ(pool.release(at(2s)).begins, 3u);
}

// --- Invariants, checked by randomized tests.

TEST(WorkerPool, KeepsItsGuaranteesUnderRandomInput) {
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    core::Rng rng(seed);
    WorkerPool::Settings settings = with(static_cast<std::uint32_t>(1 + rng.below(4)),
                                         static_cast<std::uint32_t>(rng.below(5)));
    settings.queue.lifo = rng.chance(0.5);
    settings.queue.shed = static_cast<resilience::ShedPolicy>(rng.below(3));
    settings.queue.target = core::Duration(50);
    settings.queue.interval = core::Duration(500);
    settings.drop_late = rng.chance(0.5);
    WorkerPool pool(settings);
    std::multiset<Ticket> working, waiting;
    std::size_t most = settings.workers;
    core::Duration worked{};
    core::Time now = core::kStart;
    Ticket last = 0;
    const auto begun = [&](const WorkerPool::DispatchResult& next) {
      for (const Ticket t : next.late) ASSERT_EQ(waiting.erase(t), 1u);
      for (const Ticket t : next.shed) ASSERT_EQ(waiting.erase(t), 1u);
      if (next.begins) {
        ASSERT_EQ(waiting.erase(*next.begins), 1u);
        working.insert(*next.begins);
      }
    };
    for (int step = 0; step < 200; ++step) {
      const auto passed = core::Duration(rng.below(1000));
      worked += static_cast<core::Duration::rep>(working.size()) * passed;
      now += passed;
      switch (rng.below(8)) {
        default: {
          const auto until =
              rng.chance(0.5) ? std::optional(now + core::Duration(rng.below(3000))) : std::nullopt;
          const bool room = waiting.size() < settings.queue.length;
          switch (arrive(pool, now, ++last, until)) {
            case Fate::begins:
              working.insert(last);
              break;
            case Fate::waits:
              waiting.insert(last);
              ASSERT_TRUE(room);
              break;
            case Fate::refused:
              ASSERT_FALSE(room);
              break;
          }
          break;
        }
        case 4:
        case 5:
        case 6:
          if (working.empty()) break;
          working.erase(working.begin());
          begun(pool.release(now));
          break;
        case 7:
          settings.workers = static_cast<std::uint32_t>(1 + rng.below(4));
          pool.set(settings);
          most = std::max<std::size_t>(settings.workers, working.size());
          for (bool more = true; more;) {
            const auto next = pool.begin_next(now);
            begun(next);
            more = next.begins.has_value();
          }
          break;
      }
      most = std::max<std::size_t>(settings.workers, std::min(most, working.size()));
      ASSERT_LE(working.size(), most) << seed;
      ASSERT_EQ(pool.busy_count(), working.size());
      ASSERT_EQ(pool.waiting_count(), waiting.size());
      ASSERT_TRUE(waiting.empty() || working.size() >= settings.workers) << seed;
      ASSERT_EQ(pool.busy_time(now), worked);
      ASSERT_EQ(WorkerPool(pool), pool);
    }
  }
}

// --- Queueing theory. An M/M/c queue: Poisson arrivals, exponential service, c workers; Erlang's C
// gives the share that waits, and the mean wait is C / (c mu - lambda) (Kleinrock, volume 1,
// section 3.5).

struct Measured {
  double wait_ms = 0, waited_share = 0, utilisation = 0, in_queue = 0;
};

Measured run(std::uint32_t workers, double rate, core::Duration service, int requests,
             std::uint64_t seed) {
  WorkerPool::Settings settings = with(workers, 1000000);
  settings.time = core::Distribution::exponential(service);
  WorkerPool pool(settings);
  core::Rng rng(seed);
  using Done = std::pair<core::Time, Ticket>;
  std::priority_queue<Done, std::vector<Done>, std::greater<>> ends;
  core::Time next = core::kStart;
  core::Time now = core::kStart;
  double waits = 0, queue_area = 0;
  int arrived = 0, waited = 0, begun = 0;
  const core::Duration gap(static_cast<core::Duration::rep>(1e9 / rate));
  while (begun < requests) {
    const core::Time then = !ends.empty() && ends.top().first < next ? ends.top().first : next;
    queue_area +=
        static_cast<double>(pool.waiting_count()) * static_cast<double>((then - now).count());
    now = then;
    if (!ends.empty() && ends.top().first == now) {
      ends.pop();
      const auto one = pool.release(now);
      if (!one.begins) continue;
      ++begun;
      ++waited;
      waits += static_cast<double>(one.waited.count()) / 1e6;
      ends.emplace(now + settings.time.draw(rng), *one.begins);
      continue;
    }
    next = now + rng.exponential(gap);
    if (arrive(pool, now, static_cast<Ticket>(++arrived)) == Fate::begins) {
      ++begun;
      ends.emplace(now + settings.time.draw(rng), static_cast<Ticket>(arrived));
    }
  }
  const auto passed = static_cast<double>(now.time_since_epoch().count());
  return {waits / begun, static_cast<double>(waited) / begun,
          static_cast<double>(pool.busy_time(now).count()) / passed / workers, queue_area / passed};
}

double erlang_c(double workers, double offered) {
  double term = 1, sum = 1;
  for (double k = 1; k < workers; ++k) {
    term *= offered / k;
    sum += term;
  }
  const double last = term * offered / workers * (workers / (workers - offered));
  return last / (sum + last);
}

TEST(Queueing, OfOneAndOfManyWorkersAgreesWithTheoryWithinThreePercent) {
  struct Case {
    std::uint32_t workers;
    double load;
  };
  for (const auto& [workers, load] :
       {Case{1, 0.5}, Case{1, 0.7}, Case{1, 0.8}, Case{2, 0.7}, Case{4, 0.8}, Case{16, 0.85}}) {
    const double mu = 100, lambda = load * workers * mu;
    Measured sum;
    // A million requests each.
    for (std::uint64_t seed = 1; seed <= 4; ++seed) {
      const Measured measured = run(workers, lambda, 10ms, 250000, seed);
      sum.wait_ms += measured.wait_ms / 4;
      sum.waited_share += measured.waited_share / 4;
      sum.utilisation += measured.utilisation / 4;
      sum.in_queue += measured.in_queue / 4;
    }
    const double c = erlang_c(workers, lambda / mu), wait_ms = c / (workers * mu - lambda) * 1000;
    const std::string name = "M/M/" + std::to_string(workers) + " at " + std::to_string(load);
    EXPECT_NEAR(sum.wait_ms / wait_ms, 1, 0.03)
        << name << ": " << sum.wait_ms << " ms, theory " << wait_ms;
    EXPECT_NEAR(sum.waited_share / c, 1, 0.03) << name;
    EXPECT_NEAR(sum.utilisation / load, 1, 0.03) << name;
    EXPECT_NEAR(sum.in_queue / (lambda * wait_ms / 1000), 1, 0.03) << name << ", by Little's law";
  }
}

}  // namespace
