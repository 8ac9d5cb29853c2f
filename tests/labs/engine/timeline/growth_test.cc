// Timelines of recordings that are growing, partly on disk, or long.
#include <gtest/gtest.h>

#include <chrono>
#include <cmath>
#include <thread>

#include "labs/engine/record/open_run.h"
#include "labs/engine/record/run_store.h"
#include "labs/engine/record/spill.h"
#include "labs/engine/timeline/time_buckets.h"
#include "tests/labs/engine/record/made_run.h"
#include "tests/labs/engine/timeline/plain.h"
#include "tests/support/sanitized.h"
#include "tests/support/trials.h"

namespace timeline {
namespace {

// Checks that two timelines give the same answers to random queries.
void expect_same(const Timeline& a, const Timeline& b, std::uint64_t seed, int questions = 20) {
  core::Rng rng(seed);
  ASSERT_EQ(a.rows(), b.rows());
  ASSERT_EQ(a.end(), b.end());
  for (int i = 0; i < questions; ++i) {
    const core::Time at(rng.between({}, a.end().time_since_epoch())),
        from(rng.between({}, at.time_since_epoch()));
    ASSERT_EQ(difference(a.snapshot_at(at), b.snapshot_at(at)), "");
    ASSERT_TRUE(same(a.in_flight_at(at), b.in_flight_at(at)));
    ASSERT_TRUE(same(a.traffic_between(from, at), b.traffic_between(from, at)));
    const std::size_t row = rng.below(a.rows());
    ASSERT_EQ(a.causal_cone(row).past_until, b.causal_cone(row).past_until);
    ASSERT_EQ(a.causal_cone(row).future_from, b.causal_cone(row).future_from);
    std::vector<std::uint32_t> counts(50), more_counts(50);
    a.event_counts(from, at, 1, counts);
    b.event_counts(from, at, 1, more_counts);
    ASSERT_EQ(counts, more_counts);
    std::vector<double> curve(10), other(10);
    a.percentile(latency, core::kNobody, 0.9, from, at, curve);
    b.percentile(latency, core::kNobody, 0.9, from, at, other);
    for (std::size_t k = 0; k < curve.size(); ++k)
      ASSERT_TRUE(curve[k] == other[k] || (std::isnan(curve[k]) && std::isnan(other[k])));
  }
  ASSERT_EQ(a.marks().size(), b.marks().size());
  ASSERT_EQ(a.series().size(), b.series().size());
}

TEST(TimelineGrowth, ManySmallUpdatesEqualOneLargeOne) {
  record::Recording recording(header_of(5));
  Made run(11);
  run.tell_names(recording);
  Timeline often(recording);
  core::Rng rng(12);
  while (recording.size() < 60'000) {
    run.tell(recording, 1 + rng.below(700));
    often.catch_up(std::chrono::microseconds(rng.below(60)));
  }
  know(often);
  Timeline once(recording);
  know(once);
  expect_same(often, once, 13);
}

TEST(TimelineGrowth, AnswersInBetweenAreRightForWhatIsKnownThen) {
  record::Recording recording(header_of(5));
  Made run(21);
  run.tell_names(recording);
  Timeline timeline(recording);
  for (int i = 0; i < 8; ++i) {
    run.tell(recording, 3000);
    know(timeline);
    const Plain plain(recording);
    const core::Time end = timeline.end(), past(end.time_since_epoch() * 2 / 3);
    for (const core::Time at : {end, past}) {
      ASSERT_TRUE(same(timeline.in_flight_at(at), plain.flights(at)));
      ASSERT_EQ(difference(timeline.snapshot_at(at), plain.moment(at)), "");
      ASSERT_TRUE(same(timeline.traffic_between(past, at), plain.flows(past, at)));
    }
  }
}

TEST(TimelineGrowth, ItReadsWhileAnotherThreadRecords) {
  record::Recording recording(header_of(5));
  Made run(31);
  run.tell_names(recording);
  const std::size_t events = kSanitized ? 60'000 : 400'000;
  std::thread writer([&] { run.tell(recording, events); });
  Timeline timeline(recording);
  std::size_t looks = 0;
  core::Rng rng(32);
  while (timeline.rows() < events) {
    timeline.catch_up(std::chrono::microseconds(500));
    ++looks;
    if (timeline.rows() == 0) continue;
    const core::Time at(rng.between({}, timeline.end().time_since_epoch()));
    timeline.snapshot_at(at);
    timeline.in_flight_at(at);
    timeline.traffic_between(core::kStart, at);
    timeline.causal_cone(rng.below(timeline.rows()));
    EXPECT_LE(timeline.snapshot_at(timeline.end()).rows, timeline.rows());
  }
  writer.join();
  know(timeline);
  EXPECT_GT(looks, 3u);
  Timeline after(recording);
  know(after);
  expect_same(timeline, after, 33);
}

TEST(TimelineGrowth, ChunksThatWereDroppedAreReadBack) {
  record::Recording small(header_of(5), std::size_t{4} << 20), whole(header_of(5));
  record::Spill spill(small);
  Timeline live(small);
  Made run(41), same_run(41);
  run.tell_names(small);
  same_run.tell_names(whole);
  while (small.size() < 200'000) {
    run.tell(small, 10'000);
    same_run.tell(whole, 10'000);
    live.catch_up(std::chrono::milliseconds(1));
  }
  EXPECT_TRUE(spill.has_started());
  EXPECT_LT(small.memory_usage(), whole.memory_usage() / 2);
  know(live);
  Timeline late(small), of_whole(whole);
  know(late);
  know(of_whole);
  expect_same(live, of_whole, 42, 3);
  expect_same(late, of_whole, 43, 3);
}

TEST(TimelineGrowth, ALoadedRunMatchesItsLiveRun) {
  const record::Folder folder;
  Shape shape;
  shape.malformed = false;
  const auto live = made(51, 50'000, shape);
  {
    record::RunStore store(*live, folder / "run");
    store.finish();
  }
  const auto loaded = record::open_run(folder / "run");
  Timeline a(*live), b(*loaded);
  know(a);
  know(b);
  expect_same(a, b, 52, 10);
}

TEST(TimelineGrowth, WithoutMessagesRecordedThereAreNone) {
  Shape shape;
  shape.level = record::DetailLevel::outline;
  const auto recording = made(61, 30'000, shape);
  const Plain plain(*recording);
  Timeline timeline(*recording);
  know(timeline);
  const core::Time middle = plain.rows[plain.rows.size() / 2].at;
  EXPECT_TRUE(timeline.in_flight_at(middle).empty());
  EXPECT_EQ(difference(timeline.snapshot_at(middle), plain.moment(middle)), "");
}

TEST(TimelineGrowth, AnUpdateWithNoTimeLeftStopsAfterOneBatch) {
  const auto recording = made(71, 50'000);
  Timeline timeline(*recording);
  for (bool all = false; !all;) {
    const std::size_t before = timeline.rows();
    all = timeline.catch_up(std::chrono::microseconds(0));
    ASSERT_GT(timeline.rows(), before);
    ASSERT_LE(timeline.rows(), before + 512);
  }
  EXPECT_EQ(timeline.rows(), recording->size());
}

// In a long run, the block summaries must match the rows.
TEST(TimelineGrowth, FlowsAndActivityOfALongRunAddUp) {
  const std::size_t events = kSanitized ? 300'000 : trials<std::size_t>(700'000, 10'000'000);
  Shape shape;
  shape.malformed = false;
  shape.nodes = 12;
  shape.delay = std::chrono::milliseconds(2);
  shape.lost = 0.2;  // Thousands are in flight at a time.
  record::Recording recording(header_of(shape.nodes), std::size_t{4} << 30);
  Made run(81, shape);
  run.tell_names(recording);
  run.tell(recording, events);
  Timeline timeline(recording);
  know(timeline);
  EXPECT_LE(timeline.memory_usage(), 16 * timeline.rows());
  std::vector<EventKind> fate(events + 2);  // How each send ended, by its number.
  recording.visit(0, recording.size(), [&](const record::Event& e, core::BytesView) {
    if (e.kind == EventKind::drop && e.ref < fate.size() && fate[e.ref] == EventKind::send)
      fate[e.ref] = e.kind;
    if ((e.kind == EventKind::deliver || e.kind == EventKind::send) && e.ref < fate.size())
      fate[e.kind == EventKind::send ? e.id : e.ref] = e.kind;
  });
  core::Rng rng(82);
  for (int i = 0; i < 4; ++i) {
    const core::Duration end = timeline.end().time_since_epoch();
    const core::Time from(rng.between({}, end / (i + 2))), to(rng.between(end / 2, end));
    std::map<std::pair<core::NodeId, core::NodeId>, std::pair<std::uint64_t, std::uint64_t>> links;
    std::vector<std::uint32_t> expected(40), found(40);
    const TimeBuckets parts(from, to, found.size());
    std::size_t part = 0;
    recording.visit(timeline.first_row_after(from - core::Duration(1)),
                    timeline.first_row_after(to - core::Duration(1)),
                    [&](const record::Event& e, core::BytesView) {
                      if (e.kind == EventKind::send) {
                        auto& [sent, lost] = links[{e.node, e.peer}];
                        ++sent;
                        lost += fate[e.id] == EventKind::drop ? 1 : 0;
                      }
                      while (e.at.time_since_epoch().count() >= parts.begin(part + 1)) ++part;
                      expected[part] += e.node == 3 ? 1 : 0;
                    });
    const auto flows = timeline.traffic_between(from, to);
    ASSERT_EQ(flows.size(), links.size());
    for (const LinkTraffic& flow : flows) {
      ASSERT_EQ(flow.sent, (links[{flow.from, flow.to}].first));
      ASSERT_EQ(flow.lost, (links[{flow.from, flow.to}].second));
    }
    timeline.event_counts(from, to, 3, found);
    std::uint64_t all = 0, all_expected = 0;
    for (std::size_t k = 0; k < found.size(); ++k) {
      all += found[k];
      all_expected += expected[k];
      ASSERT_NEAR(found[k], expected[k], 20 + 0.02 * expected[k]);
    }
    ASSERT_NEAR(static_cast<double>(all), static_cast<double>(all_expected), 40);
  }
}

}  // namespace
}  // namespace timeline
