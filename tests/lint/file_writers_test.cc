// Only a few files may write or delete by themselves. All others use exports::AtomicOutput, which
// protects a person's files.
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <set>
#include <string>
#include <string_view>

#include "tests/support/paths.h"

namespace {

const std::set<std::string> kFileWriters{
    "app/cli/cli.cc",                            // It opens /dev/null.
    "app/crash_report.cc",                       // It writes from a signal handler.
    "app/library/atomic_file.cc",                // It locks files, and moves damaged ones aside.
    "app/library/cluster/scheduler.cc",          // Other programs write its logs.
    "app/library/library.cc",                    // It deletes markers and failed imports.
    "app/library/run_folder.cc",                 // It creates markers and moves runs.
    "app/window/pages/canvas/draft_store.cc",    // It deletes the oldest draft.
    "labs/analysis/sweep/results_folder.cc",     // It appends results.
    "labs/analysis/sweep/sweep.cc",              // It renames finished runs.
    "labs/engine/record/open_run.cc",            // It copies a run to a scratch folder.
    "labs/engine/record/run_file.cc",            // It deletes a run with its logs.
    "labs/engine/record/run_store.cc",           // It writes a run as it goes.
    "labs/engine/record/spill.cc",               // It deletes its scratch folder.
    "labs/engine/world/loopback/disk_files.cc",  // It writes the disks of nodes.
    "labs/output/exports/atomic_output.cc",
};

constexpr std::string_view kWritingCalls[] = {"ofstream",
                                              "std::fstream",
                                              "fopen(",
                                              "freopen(",
                                              "creat(",
                                              "O_WRONLY",
                                              "O_RDWR",
                                              "O_CREAT",
                                              "O_TRUNC",
                                              "O_APPEND",
                                              "mkstemp(",
                                              "mkostemp(",
                                              "stbi_write_png(",
                                              "unlink(",
                                              "unlinkat(",
                                              "rmdir(",
                                              "remove_all(",
                                              "::remove(",
                                              "std::remove(",
                                              "fs::remove(",
                                              "filesystem::remove(",
                                              "::rename(",
                                              "renameat",
                                              "std::rename(",
                                              "fs::rename(",
                                              "filesystem::rename(",
                                              "fs::copy",
                                              "filesystem::copy",
                                              "::truncate(",
                                              "ftruncate(",
                                              "resize_file("};

// A call must begin a word, so that `Library::remove(` is not taken for `::remove(`.
bool writes_or_deletes(std::string_view code) {
  return std::ranges::any_of(kWritingCalls, [&](std::string_view call) {
    for (auto at = code.find(call); at != code.npos; at = code.find(call, at + 1))
      if (at == 0 || !std::isalnum(static_cast<unsigned char>(code[at - 1]))) return true;
    return false;
  });
}

TEST(FileWriters, OnlyTheListedFilesWriteOrDelete) {
  std::set<std::string> writers;
  for (const char* layer : {"app", "labs"})
    for (const auto& entry : std::filesystem::recursive_directory_iterator(source_path(layer))) {
      if (entry.path().extension() != ".h" && entry.path().extension() != ".cc") continue;
      std::ifstream in(entry.path());
      for (std::string line; std::getline(in, line);)
        if (writes_or_deletes(line.substr(0, line.find("//"))))
          writers.insert(entry.path().lexically_relative(source_path()).string());
    }
  EXPECT_EQ(writers, kFileWriters) << "use labs/output/exports/atomic_output.h";
}

}  // namespace
