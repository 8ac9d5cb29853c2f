// Exports tested with the programs that read them: tshark, promtool and dot.
#include <gtest/gtest.h>

#include <array>
#include <cstdio>

#include "tests/labs/output/exports/exported.h"
#include "tests/labs/output/exports/lab_run.h"

namespace exports {
namespace {

using record::EventKind;
using record::Folder;

bool is_there(const std::string& program) {
  return std::system(("command -v " + program + " >/dev/null 2>&1").c_str()) == 0;
}

struct Answer {
  int status;
  std::string words;
};

Answer asked(const std::string& command) {
  Answer answer{-1, ""};
  std::FILE* out = ::popen((command + " 2>/dev/null").c_str(), "r");
  std::array<char, 4096> some;
  for (std::size_t n; (n = std::fread(some.data(), 1, some.size(), out)) > 0;)
    answer.words.append(some.data(), n);
  answer.status = ::pclose(out);
  return answer;
}

TEST(ExportPcapng, TsharkReadsEveryMessageWithItsTimeAddressesAndComment) {
  if (!is_there("tshark")) GTEST_SKIP() << "tshark is not installed";
  Folder folder;
  const auto run = lab_run("raft-losing-the-leader", 3);
  exported(*run, "pcapng", folder / "a.pcapng");
  const auto kinds = counted(*run);
  const auto all = asked("tshark -r " + (folder / "a.pcapng") +
                         " -o ip.check_checksum:TRUE -o udp.check_checksum:TRUE -T fields -e "
                         "frame.time_epoch -e ip.src -e ip.dst -e udp.payload"
                         " -e frame.comment -e ip.checksum.status -e udp.checksum.status");
  EXPECT_EQ(all.status, 0);
  const auto packets = lines_of(all.words);
  ASSERT_EQ(packets.size(), kinds.at(EventKind::send) + kinds.at(EventKind::drop));
  std::size_t row = 0, dropped = 0;
  run->visit(0, run->size(), [&](const record::Event& e, core::BytesView) {
    if (e.kind != EventKind::send && e.kind != EventKind::drop) return;
    const std::string& line = packets[row++];
    std::vector<std::string> cells;
    std::istringstream in(line);
    for (std::string cell; std::getline(in, cell, '\t');) cells.push_back(cell);
    ASSERT_EQ(cells.size(), 7u) << line;
    std::int64_t ns = 0;
    ASSERT_TRUE(core::parse(cells[0].substr(cells[0].find('.') + 1), ns));
    ASSERT_EQ(std::stoll(cells[0]) * 1'000'000'000 + ns, e.at.time_since_epoch().count());
    ASSERT_EQ(cells[5], "1") << "the checksum of IP";
    ASSERT_EQ(cells[6], "1") << "and of UDP";
    if (e.kind == EventKind::send) {
      ASSERT_EQ(cells[1], "10.0.0." + std::to_string(static_cast<std::uint32_t>(e.node)));
      ASSERT_EQ(cells[2], "10.0.0." + std::to_string(static_cast<std::uint32_t>(e.peer)));
      ASSERT_EQ(cells[4], run->name(e.type));
    } else {
      ASSERT_EQ(cells[4], "dropped: " + run->name(e.type));
      ++dropped;
    }
  });
  EXPECT_GT(dropped, 10u);
  EXPECT_NE(asked("capinfos " + (folder / "a.pcapng")).words.find("nanoseconds (9)"),
            std::string::npos);
}

class MetricsOfLabs : public testing::TestWithParam<const char*> {};

TEST_P(MetricsOfLabs, PromtoolAcceptsTheRunAndTheSnapshot) {
  if (!is_there("promtool")) GTEST_SKIP() << "prometheus is not installed";
  Folder folder;
  const auto run = lab_run(GetParam(), 3);
  run->wall_start(record::WallTime(std::chrono::hours(24 * 365 * 50)));
  exported(*run, "openmetrics", folder / "a.om");
  const auto blocks = asked("promtool tsdb create-blocks-from openmetrics " + (folder / "a.om") +
                            " " + (folder / "data") + " 2>&1");
  EXPECT_EQ(blocks.status, 0) << blocks.words;
  // BLOCK ULID, MIN TIME, MAX TIME, DURATION, NUM SAMPLES, NUM CHUNKS, NUM SERIES, SIZE
  std::size_t samples = 0, wanted = 0;
  for (const auto& line : lines_of(asked("promtool tsdb list " + (folder / "data")).words)) {
    std::istringstream in(line);
    std::vector<std::string> cells;
    for (std::string cell; in >> cell;) cells.push_back(cell);
    if (cells.size() >= 7 && cells[0] != "BLOCK") samples += std::stoul(cells[cells.size() - 4]);
  }
  for (const auto& line : lines_of(content(folder / "a.om"))) wanted += !line.starts_with("#");
  EXPECT_EQ(samples, wanted);
  EXPECT_GT(wanted, 500u);
  exported(*run, "prometheus", folder / "a.prom");
  const auto check = asked("promtool check metrics <" + (folder / "a.prom") + " 2>&1");
  EXPECT_EQ(check.status, 0) << check.words;
}

INSTANTIATE_TEST_SUITE_P(Export, MetricsOfLabs,
                         testing::Values("raft-losing-the-leader", "cascade-and-recovery",
                                         "cache-hit-rate", "live-split"),
                         [](const auto& lab) {
                           std::string name = lab.param;
                           std::replace(name.begin(), name.end(), '-', '_');
                           return name;
                         });

TEST(ExportDot, DotDrawsIt) {
  if (!is_there("dot")) GTEST_SKIP() << "graphviz is not installed";
  Folder folder;
  const auto run = lab_run("raft-losing-the-leader", 3);
  exported(*run, "dot", folder / "a.dot");
  const auto svg = asked("dot -Tsvg " + (folder / "a.dot"));
  EXPECT_EQ(svg.status, 0);
  for (const auto& node : run->header().nodes)
    EXPECT_NE(svg.words.find(">" + node.name + ": "), std::string::npos) << node.name;
  EXPECT_NE(svg.words.find(" lost"), std::string::npos);
  exported(*hostile_run(), "dot", folder / "evil.dot");
  const auto evil = asked("dot -Tsvg " + (folder / "evil.dot"));
  EXPECT_EQ(evil.status, 0) << content(folder / "evil.dot");
  EXPECT_NE(evil.words.find("a;b"), std::string::npos);
}

}  // namespace
}  // namespace exports
