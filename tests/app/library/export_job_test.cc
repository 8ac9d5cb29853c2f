#include "app/library/export_job.h"

#include <filesystem>

#include "tests/app/library/made_library.h"

namespace library {
namespace {

namespace fs = std::filesystem;
using namespace std::chrono_literals;

ExportResult finished(const ExportJobSpec& job) {
  Task task;
  return run_export(job, task);
}

ExportJobSpec job_of(const record::Folder& folder, const std::string& to, bool force = false) {
  ExportJobSpec job;
  job.from_path = folder / "a.run";
  job.to_path = to;
  job.force = force;
  if (to.ends_with(".json")) job.format = exports::find_format("json");
  return job;
}

TEST(ExportJobSpec, WritesARunAndReportsTheCount) {
  const record::Folder folder;
  write_run(folder / "a.run", 5s, 3);
  const auto done = finished(job_of(folder, folder / "a"));
  EXPECT_EQ(done.error, "");
  EXPECT_EQ(done.events, 5u);
  EXPECT_TRUE(content(folder / "a/events.csv").starts_with("t_ns,id,kind"));
}

TEST(ExportJobSpec, OverwritesOnlyWhenForced) {
  const record::Folder folder;
  write_run(folder / "a.run", 5s, 3);
  std::ofstream(folder / "a.json") << "mine";
  const auto refused = finished(job_of(folder, folder / "a.json"));
  EXPECT_TRUE(refused.exists);
  EXPECT_EQ(content(folder / "a.json"), "mine");
  const auto forced = finished(job_of(folder, folder / "a.json", true));
  EXPECT_EQ(forced.error, "");
  EXPECT_NE(content(folder / "a.json"), "mine");
}

TEST(ExportJobSpec, ReportsErrors) {
  const record::Folder folder;
  write_run(folder / "a.run", 5s, 3);
  EXPECT_EQ(finished(job_of(folder, folder / "none/a.json")).error,
            "No such folder: " + (folder / "none") + ".");
  ExportJobSpec damaged = job_of(folder, folder / "b.json");
  std::ofstream(folder / "bad.run") << "nothing";
  damaged.from_path = folder / "bad.run";
  EXPECT_NE(finished(damaged).error.find("bad.run cannot be opened"), std::string::npos);
  EXPECT_FALSE(fs::exists(folder / "b.json"));
}

TEST(ExportJobSpec, ACancelledExportLeavesNoFile) {
  const record::Folder folder;
  write_run(folder / "a.run", 5s, 0, 1, "lab", 50'000);
  Task task([&task] {
    if (task.progress() > 0 && task.progress() < 1) task.cancel();
  });
  const ExportResult result = run_export(job_of(folder, folder / "a.json"), task);
  EXPECT_TRUE(task.cancelled());
  EXPECT_EQ(result.error, "Export cancelled. Nothing was written.");
  EXPECT_EQ(std::distance(fs::directory_iterator(folder.path()), fs::directory_iterator()), 1)
      << "only the run is there";
}

TEST(ExportJobSpec, OnlyTheRangeAskedForIsWritten) {
  const record::Folder folder;
  write_run(folder / "a.run", 4s, 3);  // Commands at 1, 2, 3 s.
  ExportJobSpec job = job_of(folder, folder / "a.jsonl");
  job.format = exports::find_format("json");
  job.range = {core::kStart + 1500ms, core::kStart + 3500ms};
  EXPECT_EQ(finished(job).events, 2u);
  EXPECT_EQ(content(folder / "a.jsonl").find("mark 0"), std::string::npos);
}

TEST(ExportJobSpec, FileNamesAreSanitized) {
  EXPECT_EQ(export_file_name("Split votes, at night", *exports::find_format("csv")),
            "Split-votes-at-night");
  EXPECT_EQ(export_file_name("../../etc/passwd", *exports::find_format("json")),
            "etc-passwd.jsonl");
  EXPECT_EQ(export_file_name("", *exports::find_format("csv")), "run");
  EXPECT_EQ(export_file_name("\xe2\x80\xae"
                             "gnp.exe",
                             *exports::find_format("csv")),
            "gnp.exe");
  EXPECT_LT(export_file_name(std::string(5000, 'x'), *exports::find_format("csv")).size(), 200u);
}

}  // namespace
}  // namespace library
