// The sweep of the lab how-long-to-wait: detection time against false alarms as the network gets
// worse.
#include <gtest/gtest.h>

#include "labs/analysis/sweep/summary.h"
#include "labs/analysis/sweep/sweep_analysis.h"
#include "labs/engine/catalog/labs.h"

namespace sweep {
namespace {

// Chen, Toueg and Aguilera (2002) judge a detector by these two numbers.
TEST(DetectorsSweep, AsJitterGrowsATimeoutPaysInFalseAlarmsAndPhiInDetectionTime) {
  const guide::Lab lab = catalog::load_lab("how-long-to-wait");
  SweepResults stored;
  stored.grid.program = "test";
  stored.grid.lab = lab.name;
  stored.grid.lab_text = lab.text;
  for (const std::string axis : {"nodes.detector=heartbeat,phi", "link.jitter=0ms,200ms,400ms"}) {
    EXPECT_NE(lab.text.find("--set " + axis), std::string::npos) << "the lab shows this sweep";
    stored.grid.axes.push_back(parse_axis(axis));
  }
  const PreparedSweep prepared(stored.grid, lab);
  for (std::uint64_t run = 0; run < stored.grid.run_count(); ++run) {
    RunOutcome outcome;
    ASSERT_TRUE(execute_run(
        prepared, run, "", [] { return true; }, outcome));
    stored.lines[run] = format_result_line(stored.grid, outcome);
  }
  const SweepAnalysis study(stored);
  const auto curve = [&](const std::string& figure, std::size_t detector) {
    const auto place = std::find(study.figure_names().begin(), study.figure_names().end(), figure) -
                       study.figure_names().begin();
    std::vector<double> points;
    for (std::size_t jitter = 0; jitter < 3; ++jitter)
      points.push_back(study.values(place, study.cell_at({detector, jitter})).at(0));
    return points;
  };
  const std::string alarms = "membership_false_alarms_total", time = "membership_detection_ms p50";
  EXPECT_EQ(curve(time, 0), (std::vector<double>{250, 250, 250}));
  EXPECT_EQ(curve(alarms, 0)[0], 0) << "a run without any has a point, too";
  EXPECT_GT(curve(alarms, 0)[1], 100);
  EXPECT_GT(curve(alarms, 0)[2], 2 * curve(alarms, 0)[1]);
  EXPECT_LT(curve(time, 1)[0], 250);
  EXPECT_GT(curve(time, 1)[1], 250);
  EXPECT_GT(curve(time, 1)[2], curve(time, 1)[1]);
  for (const double count : curve(alarms, 1)) EXPECT_LT(count, 5);
  EXPECT_EQ(summarize(stored.grid, stored.lines, {alarms})[0].figures[0].value().median, 0)
      << "and a number in the table";
}

}  // namespace
}  // namespace sweep
