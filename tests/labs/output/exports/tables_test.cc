// Exported tables match the recording when a JSON parser reads them, and an export destroys no
// file.
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <bit>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>

#include "labs/engine/record/open_run.h"
#include "labs/engine/record/run_store.h"
#include "labs/output/exports/exports.h"
#include "tests/labs/engine/record/made_run.h"
#include "tests/labs/output/exports/exported.h"
#include "tests/labs/output/exports/lab_run.h"

namespace exports {
namespace {

namespace fs = std::filesystem;
using namespace record;
TEST(ExportJson, AParserFindsTheHeaderAndEveryEvent) {
  Folder folder;
  RunHeader header = made_header();
  header.seed = 18446744073709551615u;
  Recording recording(header);
  tell_names(recording);
  tell(recording, 0, kChunkRows + 500);
  ASSERT_EQ(written(recording, "json", folder / "a.json", false), kChunkRows + 500);
  const auto lines = json_lines(folder / "a.json");
  ASSERT_EQ(lines.size(), kChunkRows + 501);
  EXPECT_EQ(lines[0]["program"], "faultline 0.1.0");
  EXPECT_EQ(lines[0]["lab"], "made-up");
  EXPECT_EQ(lines[0]["world"], "simulated");
  EXPECT_EQ(lines[0]["seed"].get<std::uint64_t>(), header.seed);
  EXPECT_EQ(lines[0]["level"], "bodies");
  EXPECT_EQ(lines[0]["settings"], nlohmann::json({"raft.election_timeout=150ms..300ms"}));
  ASSERT_EQ(lines[0]["nodes"].size(), 5u);
  EXPECT_EQ(lines[0]["nodes"][4],
            nlohmann::json({{"name", "S5"}, {"kind", "raft"}, {"group", "servers"}}));
  for (std::size_t i = 0; i + 1 < lines.size(); ++i) {
    const MadeEvent made = made_event(i);
    const auto& line = lines[i + 1];
    ASSERT_EQ(line["t_ns"], made.event.at.time_since_epoch().count());
    ASSERT_EQ(line["id"], i + 1);
    ASSERT_EQ(line["kind"], names(EventKind{})[static_cast<std::size_t>(made.event.kind)]);
    ASSERT_EQ(line["node"], "S" + std::to_string(made.event.node));
    ASSERT_EQ(line["peer"],
              made.event.peer == core::kNobody ? "" : "S" + std::to_string(made.event.peer));
    ASSERT_EQ(line["type"], recording.name(made.event.type));
    ASSERT_EQ(line["ref"], made.event.ref);
    ASSERT_EQ(line["value"].get<double>(), made.event.value);
    ASSERT_EQ(line["body"], made.body);
  }
}

TEST(ExportJson, AnyTextIsOneString) {
  Folder folder;
  std::string all;
  for (int c = 0; c < 128; ++c) all += static_cast<char>(c);
  const std::vector<std::string> texts{all, "\"}\n{\"", "\\",
                                       "\xc3\xa9 \xf0\x9f\x94\xa5 \xe2\x80\xa8", ""};
  const auto recording = noting(texts);
  written(*recording, "json", folder / "a.json", false);
  const auto lines = json_lines(folder / "a.json");
  ASSERT_EQ(lines.size(), texts.size() + 1);
  for (std::size_t i = 0; i < texts.size(); ++i) EXPECT_EQ(lines[i + 1]["body"], texts[i]);
}

TEST(ExportJson, InvalidUtf8BytesAreReplacedOneByOne) {
  Folder folder;
  const std::string replaced = "\xef\xbf\xbd";
  const std::vector<std::pair<std::string, std::string>> texts{
      {"a\xff"
       "b",
       "a" + replaced + "b"},
      {"\xc3", replaced},  // Truncated.
      {"\xc3(", replaced + "("},
      {"\xc0\xaf", replaced + replaced},                 // Overlong encoding.
      {"\xed\xa0\x80", replaced + replaced + replaced},  // A UTF-16 surrogate.
      {"\xf4\x90\x80\x80", replaced + replaced + replaced + replaced},
      {"\xe2\x82", replaced + replaced}};
  std::vector<std::string> bodies;
  for (const auto& [body, wanted] : texts) bodies.push_back(body);
  const auto recording = noting(bodies);
  written(*recording, "json", folder / "a.json", false);
  const auto lines = json_lines(folder / "a.json");
  ASSERT_EQ(lines.size(), texts.size() + 1);
  for (std::size_t i = 0; i < texts.size(); ++i)
    EXPECT_EQ(lines[i + 1]["body"], texts[i].second) << i;
}

TEST(Export, ARangeIncludesBothEnds) {
  Folder folder;
  Recording recording(made_header());
  tell_names(recording);
  tell(recording, 0, 3000);
  const Range range{made_event(300).event.at, made_event(600).event.at};
  EXPECT_EQ(written(recording, "json", folder / "a.json", false, range), 303u);
  const auto lines = json_lines(folder / "a.json");
  EXPECT_EQ(lines[1]["id"], 301);
  EXPECT_EQ(lines.back()["id"], 603);
  EXPECT_EQ(
      written(recording, "json", folder / "b.json", false, {core::Time::max(), core::Time::max()}),
      0u);
}

TEST(Export, ALoadedRunExportsTheSame) {
  Folder folder;
  const auto lab = lab_run("raft-elections", 1);
  Recording recording(lab->header());
  {
    RunStore store(recording, folder / "a.run");
    lab->replay_to(recording);
  }
  const auto opened = open_run(folder / "a.run");
  for (const auto& format : formats()) {
    const std::string name(format.name), file = format.ending.empty() ? "/events.csv" : "";
    written(recording, name.c_str(), folder / (name + "-live"));
    written(*opened, name.c_str(), folder / (name + "-opened"));
    std::ifstream live(folder / (name + "-live" + file)),
        loaded(folder / (name + "-opened" + file));
    EXPECT_GT(fs::file_size(folder / (name + "-live" + file)), 0u) << name;
    EXPECT_EQ((std::string{std::istreambuf_iterator<char>(live), {}}),
              (std::string{std::istreambuf_iterator<char>(loaded), {}}));
  }
}

TEST(Export, OverwritesOnlyWhenForced) {
  Folder folder;
  const auto recording = noting({"x"});
  std::ofstream(folder / "a.json") << "mine";
  EXPECT_THROW(written(*recording, "json", folder / "a.json"), StoreError);
  std::string kept;
  std::getline(std::ifstream(folder / "a.json") >> std::ws, kept);
  EXPECT_EQ(kept, "mine");
  EXPECT_EQ(written(*recording, "json", folder / "a.json", true), 1u);
  // A dangling symlink also counts as existing.
  fs::create_symlink(folder / "elsewhere", folder / "link");
  EXPECT_THROW(written(*recording, "json", folder / "link"), StoreError);
  EXPECT_FALSE(fs::exists(folder / "elsewhere"));
  EXPECT_THROW(written(*recording, "json", folder / "no/such/folder"), StoreError);
}

TEST(Export, AFolderIsOverwrittenOnlyIfItHoldsNothingElse) {
  Folder folder;
  const auto recording = noting({"x"});
  EXPECT_EQ(written(*recording, "csv", folder / "a/"), 1u)
      << "a slash at the end is how some write folders";
  EXPECT_THROW(written(*recording, "csv", folder / "a"), StoreError);
  EXPECT_EQ(written(*noting({"x", "y"}), "csv", folder / "a", true), 2u);
  std::ofstream(folder / "a/thesis.txt") << "mine";
  EXPECT_THROW(written(*recording, "csv", folder / "a", true), StoreError);
  EXPECT_EQ(fs::file_size(folder / "a/thesis.txt"), 4u);
  EXPECT_TRUE(fs::exists(folder / "a/events.csv"));
  EXPECT_THROW(written(*recording, "json", folder / "a", true), StoreError)
      << "a file does not take the place of a folder";
  std::ofstream(folder / "file") << "mine";
  EXPECT_THROW(written(*recording, "csv", folder / "file", true), StoreError);
}

TEST(Export, AFailedExportLeavesNoPartialFileAndKeepsTheOldOne) {
  Folder folder;
  const auto recording = noting(std::vector<std::string>(1000, std::string(1000, 'x')));
  std::ofstream(folder / "a.json") << "mine";
  {
    const FilesEndAt limit(50'000);
    EXPECT_THROW(written(*recording, "json", folder / "a.json", true), StoreError);
    EXPECT_THROW(written(*recording, "json", folder / "b.json"), StoreError);
    EXPECT_THROW(written(*recording, "csv", folder / "c"), StoreError);
  }
  EXPECT_EQ(fs::file_size(folder / "a.json"), 4u);
  std::size_t files = 0;
  for ([[maybe_unused]] const auto& entry : fs::directory_iterator(folder.path())) ++files;
  EXPECT_EQ(files, 1u);
}

// An unrelated file that happens to have the name of the export's temporary file.
TEST(Export, FilesBesideTheTargetAreNotTouched) {
  Folder folder;
  const auto recording = noting({"x"});
  std::ofstream(folder / "a.json.part") << "mine";
  written(*recording, "json", folder / "a.json");
  EXPECT_EQ(fs::file_size(folder / "a.json.part"), 4u);
}

}  // namespace
}  // namespace exports
