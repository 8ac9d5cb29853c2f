// Each word's board, on a run in which the thing that it shows really happens.
#include "labs/analysis/subject/subject.h"

#include <gtest/gtest.h>

#include "labs/engine/catalog/labs.h"
#include "labs/engine/world/simulated.h"
#include "labs/guide/runner.h"

namespace subject {
namespace {

using namespace std::chrono_literals;

// A lab of the course, played to the end of a step.
class PlayedLab {
 public:
  PlayedLab(const std::string& name, std::size_t steps)
      : lab_(catalog::load_lab(name)), world_(lab_.system, lab_.seed), run_(header()), line(run_) {
    lab_.steps.resize(steps);
    world_.add_listener(&stats_);
    world_.add_listener(&run_);
    const guide::LabResult result = guide::run_lab(lab_, world_, stats_, {});
    EXPECT_TRUE(result.passed()) << result.failure_reason();
    if (steps > 1) step_began_ = result.steps[steps - 2].ended;
  }
  void play(const std::string& command, core::Duration time) {
    world_.apply(command);
    world_.run_for(time);
  }
  Board read(BoardReader& reader, core::Time at, core::Time since = {}) {
    while (!line.catch_up(1s)) {}
    for (;;)
      if (Board read = reader.board_at(line.snapshot_at(at), since); !read.is_partial) return read;
  }
  Board board(const std::string& subject) {
    BoardReader reader(parse_subject(subject), line);
    return read(reader, world_.now(), step_began_);
  }
  core::Time now() const { return world_.now(); }

 private:
  record::RunHeader header() const {
    record::RunHeader made;
    made.nodes = world_.nodes();
    return made;
  }
  guide::Lab lab_;
  world::SimulatedWorld world_;
  guide::LabState stats_{world_.nodes()};
  record::Recording run_;
  core::Time step_began_{};

 public:
  timeline::Timeline line;
};

// `S1: red, blue; S2: green`
std::string tiles_of(const Board& board) {
  std::string text;
  for (const Row& row : board.rows) {
    text += (text.empty() ? "" : "; ") + row.name;
    for (const Tile& tile : row.tiles)
      text += (&tile == row.tiles.data() ? ": " : ", ") + tile.text;
  }
  return text;
}

std::ptrdiff_t count_tiles(const Board& board, Tone tone) {
  std::ptrdiff_t count = 0;
  for (const Row& row : board.rows) count += std::ranges::count(row.tiles, tone, &Tile::tone);
  return count;
}

std::string note_of(const Board& board, const std::string& name) {
  const auto row = std::ranges::find(board.rows, name, &Row::name);
  return row == board.rows.end() ? "no such row" : row->note;
}

TEST(Subject, AValueIsStoredThoughItsClientWasNeverTold) {
  PlayedLab lab("first-message", 3);
  EXPECT_EQ(tiles_of(lab.board("values server")), "server-1: blue");
  EXPECT_EQ(tiles_of(lab.board("operations client")), "client-1: put color blue, outcome unknown");
  lab.play("crash server-1", 1ms);
  EXPECT_EQ(tiles_of(lab.board("values server")), "server-1: ") << "it was only in memory";
}

TEST(Subject, CopiesAreNotSaidToAgreeWhileOneIsMissing) {
  EXPECT_TRUE(PlayedLab("ring-star-all-to-all", 1)
                  .board("values leaders")
                  .summary.starts_with("Only some nodes have"));
}

TEST(Subject, AStaleCopyStandsOut) {
  const Board board = PlayedLab("cache-aside-race", 2).board("values store cache");
  EXPECT_EQ(tiles_of(board), "store-1: three; cache-1: two");
  EXPECT_EQ(board.rows[1].tiles[0].tone, Tone::pending);
}

TEST(Subject, InALargeGroupOnlyTheNodesThatDifferHaveTheirOwnRows) {
  const Board board = PlayedLab("rumors-spread", 2).board("values nodes");
  const std::ptrdiff_t missed = count_tiles(board, Tone::pending);
  EXPECT_GT(missed, 0);
  ASSERT_EQ(std::ssize(board.rows), missed + 1);
  EXPECT_EQ(board.rows[0].name, std::to_string(40 - missed) + " nodes");
}

TEST(Subject, AnOverwrittenValueStandsOut) {
  const Board board = PlayedLab("three-bad-combinations", 1).board("changes orders");
  EXPECT_EQ(tiles_of(board), "orders-1: order1, , shipped; orders-1: order1, shipped, paid");
  EXPECT_EQ(count_tiles(board, Tone::bad), 1);
}

TEST(Subject, ADamagedSnapshotStandsOut) {
  const Board board = PlayedLab("restore-to-1432", 4).board("files backup");
  EXPECT_EQ(tiles_of(board), "Full: snapshot 1; Incremental: snapshot 2; Log: archived, replayed");
  EXPECT_EQ(board.rows[0].tiles[0].tone, Tone::good);
  EXPECT_EQ(board.rows[1].tiles[0].tone, Tone::bad);
}

TEST(Subject, ASketchIsWithinATenthOfItsFormula) {
  const Board board = PlayedLab("counting-with-sketches", 3).board("accuracy job");
  ASSERT_EQ(board.rows.size(), 2u);
  for (const Row& row : board.rows)
    EXPECT_NEAR(std::stod(row.tiles[1].text) / std::stod(row.tiles[2].text), 1, 0.1) << row.name;
}

TEST(Subject, ARepairedCopyAgreesAgain) {
  EXPECT_EQ(tiles_of(PlayedLab("replica-drift", 2).board("values replicas keys=price")),
            "R1: 100; R2: 100; R3: 100");
}

TEST(Subject, ScrubbingShowsWhatAFreshReaderWould) {
  PlayedLab lab("siblings-and-merge", 1);
  lab.play("heal", 80s);
  BoardReader scrubbed(parse_subject("values nodes"), lab.line);
  std::set<std::string> seen;
  for (const int percent : {100, 3, 70, 69, 20, 99}) {
    const core::Time at = core::kStart + (lab.now() - core::kStart) * percent / 100;
    BoardReader fresh(parse_subject("values nodes"), lab.line);
    EXPECT_EQ(tiles_of(lab.read(scrubbed, at)), *seen.insert(tiles_of(lab.read(fresh, at))).first);
  }
  EXPECT_GT(seen.size(), 3u);
  EXPECT_GT(lab.line.rows(), 16u * 4096) << "long enough to thin out the checkpoints";
}

TEST(Subject, AParticipantIsInDoubtAndTheCrashedCoordinatorsMoneyStillCounts) {
  PlayedLab lab("two-phase-commit-blocks", 2);
  const Board commits = lab.board("transactions databases");
  EXPECT_EQ(commits.rows[0].tiles.back().caption, "coordinator");
  EXPECT_EQ(commits.rows[1].tiles.back().text, "in doubt");
  EXPECT_EQ(tiles_of(lab.board("balances databases")),
            "D1: a1 = 90, a4 = 100; D2: a2 = 110, a5 = 100; D3: a3 = 100, a6 = 100");
}

TEST(Subject, RangesLoseTheirLeaderAndGetAnother) {
  PlayedLab lab("many-ranges", 1);
  lab.play("crash S2", 10ms);
  Board board = lab.board("placement stores");
  const auto leaderless = std::ranges::count(board.columns, Tone::bad, &Tile::tone);
  EXPECT_GE(leaderless, 13);
  EXPECT_EQ(count_tiles(board, Tone::strong) + leaderless, 40);
  lab.play("heal", 4s);
  EXPECT_EQ(count_tiles(lab.board("placement stores"), Tone::strong), 40);
}

TEST(Subject, PlacementAlsoServesShardsAndPartitions) {
  EXPECT_EQ(tiles_of(PlayedLab("hot-shard", 2).board("placement shards")),
            "S1: owner, , , ; S2: , owner, owner, ; S3: , , , owner");
  const Board partitions = PlayedLab("acks-and-loss", 1).board("placement brokers");
  EXPECT_EQ(count_tiles(partitions, Tone::strong), 1);
  EXPECT_EQ(count_tiles(partitions, Tone::plain), 2);
}

// The steps' own conditions are those of the checkers.
TEST(Subject, MessagesAreLostOrDoubledWhereTheCheckersSaySo) {
  const Board safe = PlayedLab("acks-and-loss", 1).board("deliveries readers");
  EXPECT_NE(note_of(safe, "Delivered"), "0");
  EXPECT_EQ(note_of(safe, "Lost"), "0");
  EXPECT_NE(note_of(PlayedLab("acks-and-loss", 3).board("deliveries readers"), "Lost"), "0");
  const Board forgotten = PlayedLab("lost-or-doubled", 1).board("deliveries reader");
  EXPECT_EQ(note_of(forgotten, "Acknowledged"), "0");
  EXPECT_EQ(note_of(forgotten, "Doubled"), "0");
  EXPECT_NE(note_of(PlayedLab("lost-or-doubled", 2).board("deliveries reader"), "Doubled"), "0");
  EXPECT_EQ(PlayedLab("lost-or-doubled", 4).board("deliveries reader").tone, Tone::plain)
      << "earlier steps do not count";
}

TEST(Subject, ASlowReaderIsFarBehindTheHighWatermark) {
  const Board board = PlayedLab("slow-consumer", 1).board("offsets brokers");
  ASSERT_GE(board.rows.at(0).marks.size(), 2u);
  EXPECT_GT(board.rows[0].marks[0].at - board.rows[0].marks[1].at, 0.3);
}

TEST(Subject, LogsShowWhatALiarToldEachNode) {
  EXPECT_EQ(count_tiles(PlayedLab("the-liar", 2).board("logs servers"), Tone::bad), 0);
  EXPECT_GT(count_tiles(PlayedLab("the-liar", 3).board("logs servers"), Tone::bad), 0);
}

TEST(Subject, LocksShowTwoHoldersAndADeadlock) {
  EXPECT_EQ(count_tiles(PlayedLab("two-hold-the-lock", 2).board("locks workers"), Tone::bad), 2);
  const Board stuck = PlayedLab("two-locks", 1).board("locks billing packing");
  EXPECT_EQ(count_tiles(stuck, Tone::strong), 2);
  EXPECT_EQ(count_tiles(stuck, Tone::pending), 3);
  EXPECT_EQ(stuck.tone, Tone::bad);
}

TEST(Subject, TheLeastCertainClockWaitsLongestToCommit) {
  const Board board = PlayedLab("commit-wait", 1).board("clocks stores");
  const auto wait = [&](std::size_t row) {
    return board.rows[row].bars[0].to - board.rows[row].bars[0].from;
  };
  ASSERT_EQ(board.rows[1].bars.size(), 2u);
  EXPECT_GT(wait(1), wait(0));
  EXPECT_EQ(board.tone, Tone::plain);
  EXPECT_EQ(PlayedLab("commit-wait", 3).board("clocks stores").tone, Tone::bad)
      << "they claim to be exact";
}

}  // namespace
}  // namespace subject
