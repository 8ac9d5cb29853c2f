// Exported tables match the recording when the program sqlite3 imports them.
#include <gtest/gtest.h>
#include <sqlite3.h>

#include <cstdlib>
#include <filesystem>
#include <limits>

#include "tests/labs/output/exports/exported.h"
#include "tests/labs/output/exports/lab_run.h"

namespace exports {
namespace {

namespace fs = std::filesystem;
using namespace record;
using Rows = std::vector<std::vector<std::string>>;

// A CSV file as sqlite3 imports it. The first row holds the column names.
Rows import_csv(const Folder& folder, const std::string& csv) {
  const std::string db_path = folder / "imported.db";
  fs::remove(db_path);
  const std::string command = "sqlite3 -csv '" + db_path + "' \".import '" + csv + "' t\" 2>'" +
                              (folder / "complaints") + "'";
  EXPECT_EQ(std::system(command.c_str()), 0);
  EXPECT_EQ(fs::file_size(folder / "complaints"), 0u)
      << std::ifstream(folder / "complaints").rdbuf();
  Rows rows;
  sqlite3* db = nullptr;
  sqlite3_open(db_path.c_str(), &db);
  sqlite3_stmt* select = nullptr;
  EXPECT_EQ(sqlite3_prepare_v2(db, "SELECT * FROM t ORDER BY rowid", -1, &select, nullptr),
            SQLITE_OK)
      << sqlite3_errmsg(db);
  const int columns = sqlite3_column_count(select);
  rows.emplace_back();
  for (int i = 0; i < columns; ++i) rows.back().push_back(sqlite3_column_name(select, i));
  while (sqlite3_step(select) == SQLITE_ROW) {
    rows.emplace_back();
    for (int i = 0; i < columns; ++i) {
      const auto* text = reinterpret_cast<const char*>(sqlite3_column_text(select, i));
      rows.back().emplace_back(text != nullptr ? text : "",
                               static_cast<std::size_t>(sqlite3_column_bytes(select, i)));
    }
  }
  sqlite3_finalize(select);
  sqlite3_close(db);
  return rows;
}

TEST(ExportCsv, EveryRowAndColumnIsImportedBySqlite) {
  Folder folder;
  Recording recording(made_header());
  tell_names(recording);
  tell(recording, 0, kChunkRows + 500);
  ASSERT_EQ(written(recording, "csv", folder / "a", false), kChunkRows + 500);
  const Rows rows = import_csv(folder, folder / "a/events.csv");
  ASSERT_EQ(rows.size(), kChunkRows + 501);
  EXPECT_EQ(rows[0], (std::vector<std::string>{"t_ns", "id", "kind", "node", "peer", "type", "ref",
                                               "value", "stamp", "body"}));
  for (std::size_t i = 0; i + 1 < rows.size(); ++i) {
    const MadeEvent made = made_event(i);
    const auto& row = rows[i + 1];
    ASSERT_EQ(row.size(), 10u);
    ASSERT_EQ(row[0], std::to_string(made.event.at.time_since_epoch().count()));
    ASSERT_EQ(row[1], std::to_string(i + 1));
    ASSERT_EQ(row[2], names(EventKind{})[static_cast<std::size_t>(made.event.kind)]);
    ASSERT_EQ(row[3], "S" + std::to_string(made.event.node));
    ASSERT_EQ(row[4],
              made.event.peer == core::kNobody ? "" : "S" + std::to_string(made.event.peer));
    ASSERT_EQ(row[5], recording.name(made.event.type));
    ASSERT_EQ(row[6], std::to_string(made.event.ref));
    ASSERT_EQ(std::stod(row[7]), made.event.value) << "to the last bit";
    ASSERT_EQ(row[8], std::to_string(made.event.stamp));
    ASSERT_EQ(row[9], made.body);
  }
  EXPECT_EQ(import_csv(folder, folder / "a/run.csv"),
            (Rows{{"what", "value"},
                  {"program", "faultline 0.1.0"},
                  {"lab", "made-up"},
                  {"world", "simulated"},
                  {"seed", "7"},
                  {"level", "bodies"},
                  {"setting", "raft.election_timeout=150ms..300ms"}}));
  EXPECT_EQ(import_csv(folder, folder / "a/nodes.csv").back(),
            (std::vector<std::string>{"S5", "raft", "servers"}));
}

TEST(ExportCsv, CommasQuotesNewlinesAndNonAsciiBytesSurvive) {
  const std::vector<std::string> texts{"a,b",
                                       "\"",
                                       "\"\"\"",
                                       "say \"hi\", then\nleave",
                                       "\n",
                                       "a\r\nb",
                                       "a\rb",
                                       ",",
                                       "",
                                       " spaces ",
                                       "\xff\xfe\x80",
                                       "\xc3\xa9t\xc3\xa9",
                                       "a;b\tc",
                                       "'quoted'",
                                       "\\n",
                                       std::string(100'000, '"'),
                                       "NULL",
                                       "\xf0\x9f\x94\xa5"};
  Folder folder;
  RunHeader header = made_header();
  header.lab = "a \"lab\", or two";
  header.nodes[1].name = "S,2";
  const auto recording = noting(texts, header);
  written(*recording, "csv", folder / "a", false);
  const Rows rows = import_csv(folder, folder / "a/events.csv");
  ASSERT_EQ(rows.size(), texts.size() + 1);
  for (std::size_t i = 0; i < texts.size(); ++i) {
    EXPECT_EQ(rows[i + 1][9], texts[i]);
    EXPECT_EQ(rows[i + 1][3], "S,2");
  }
}

// Programs that end a text at a NUL would lose what follows it.
TEST(ExportCsv, AZeroByteCutsNothingOff) {
  Folder folder;
  const auto recording = noting({std::string("a\0b,c", 5), "next"});
  written(*recording, "csv", folder / "a", false);
  const Rows rows = import_csv(folder, folder / "a/events.csv");
  ASSERT_EQ(rows.size(), 3u);
  EXPECT_EQ(rows[1][9],
            "a\xef\xbf\xbd"
            "b,c");
  EXPECT_EQ(rows[2][9], "next");
}

TEST(ExportCsv, NoCellIsAFormula) {
  Folder folder;
  const auto recording =
      noting({"=1+1", "+1", "-1", "@SUM(A1)", "\t=1", "\r=1", "=cmd|' /C calc'!A0,\"x\""});
  written(*recording, "csv", folder / "a", false);
  const Rows rows = import_csv(folder, folder / "a/events.csv");
  for (std::size_t i = 1; i < rows.size(); ++i) EXPECT_EQ(rows[i][9][0], '\'') << rows[i][9];
}

TEST(Export, EveryNumberIsExactAndNonNumbersAreNull) {
  using Limits = std::numeric_limits<double>;
  Folder folder;
  Recording recording(made_header());
  const std::vector<double> values{0,
                                   1.0 / 3,
                                   1e300,
                                   -1e-300,
                                   Limits::denorm_min(),
                                   Limits::max(),
                                   9007199254740993.0,
                                   0.1,
                                   Limits::quiet_NaN(),
                                   Limits::infinity(),
                                   -Limits::infinity()};
  Event event;
  for (const double value : values) {
    ++event.id;
    event.kind = EventKind::metric;
    event.value = value;
    recording.on_event(event, {});
  }
  written(recording, "json", folder / "a.json", false);
  written(recording, "csv", folder / "a", false);
  const auto lines = json_lines(folder / "a.json");
  const Rows rows = import_csv(folder, folder / "a/events.csv");
  ASSERT_EQ(lines.size(), values.size() + 1);
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (i >= values.size() - 3) {
      EXPECT_TRUE(lines[i + 1]["value"].is_null());
      continue;
    }
    EXPECT_EQ(lines[i + 1]["value"].get<double>(), values[i]);
    EXPECT_EQ(std::strtod(rows[i + 1][7].c_str(), nullptr), values[i]);
  }
}

// The tables of a lab's run, counted by sqlite3, match its recording.
TEST(ExportCsv, TheTablesOfALabAgreeWithItsRun) {
  Folder folder;
  const auto run = lab_run("raft-losing-the-leader", 3);
  ExportRequest request{find_format("csv"), folder / "a"};
  export_recording(*run, request);
  std::map<EventKind, std::size_t> kinds;
  run->visit(0, run->size(), [&](const Event& e, core::BytesView) { ++kinds[e.kind]; });
  const Rows messages = import_csv(folder, folder / "a/messages.csv");
  std::map<std::string, std::size_t> fates;
  for (std::size_t i = 1; i < messages.size(); ++i) ++fates[messages[i][5]];
  EXPECT_EQ(messages.size() - 1, kinds[EventKind::send]);
  EXPECT_EQ(fates["delivered"], kinds[EventKind::deliver]);
  EXPECT_GT(fates["delivered"], 100u);
  EXPECT_EQ(messages.size() - 1 - fates["delivered"] - fates["on its way"], kinds[EventKind::drop]);
  EXPECT_GT(kinds[EventKind::drop], 0u);
  for (std::size_t i = 1; i < messages.size(); ++i)
    if (messages[i][5] == "delivered") {
      EXPECT_EQ(std::stoll(messages[i][6]) - std::stoll(messages[i][1]),
                std::stoll(messages[i][7]));
    }
  const Rows operations = import_csv(folder, folder / "a/operations.csv");
  std::size_t ended = 0;
  for (std::size_t i = 1; i < operations.size(); ++i) ended += !operations[i][8].empty();
  EXPECT_EQ(operations.size() - 1, kinds[EventKind::invoke]);
  EXPECT_EQ(ended, kinds[EventKind::complete]);
  EXPECT_GT(ended, 50u);
  EXPECT_EQ(import_csv(folder, folder / "a/metrics.csv").size() - 1, kinds[EventKind::metric]);
  const Rows commands = import_csv(folder, folder / "a/commands.csv");
  EXPECT_EQ(commands.size() - 1, kinds[EventKind::command]);
  EXPECT_EQ(commands[1][1], "partition leader | rest");
}

}  // namespace
}  // namespace exports
