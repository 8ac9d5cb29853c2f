// Every subcommand that reads a run file works on a recording of every lab.
#include <gtest/gtest.h>

#include <algorithm>

#include "labs/engine/catalog/labs.h"
#include "labs/output/exports/exports.h"
#include "tests/support/program.h"

namespace {

struct RecordingOfLab : testing::TestWithParam<std::string> {
  void SetUp() override {
    ASSERT_EQ(program::faultline({"run", GetParam(), "--record", run}).code, 0);
  }

  const program::Folder folder;
  const std::string run = folder / "a.run";
};

TEST_P(RecordingOfLab, IsCheckedShownReplayedAndExported) {
  const program::Ran checked = program::faultline({"check", run, "--seconds", "2"});
  EXPECT_LE(checked.code, 2) << "any verdict will do: " << checked.err;
  for (const char* subcommand : {"show", "replay"}) {
    const program::Ran ran = program::faultline({subcommand, run});
    EXPECT_EQ(ran.code, 0) << subcommand << ": " << ran.out << ran.err;
  }
  for (const exports::Format& format : exports::formats()) {
    const std::string name(format.name);
    const program::Ran ran =
        program::faultline({"export", run, "--format", name, "--out", folder / name});
    // A run without clients has no history and no traces, and the export says so.
    const bool needs_operations = name == "edn" || name == "otlp";
    if (needs_operations && program::has(checked.out, "no client operations")) continue;
    EXPECT_EQ(ran.code, 0) << name << ": " << ran.err;
  }
}

std::vector<std::string> lab_names() {
  std::vector<std::string> names;
  for (const auto& file : catalog::lab_files()) names.emplace_back(file.name);
  return names;
}

INSTANTIATE_TEST_SUITE_P(, RecordingOfLab, testing::ValuesIn(lab_names()), [](const auto& lab) {
  std::string name = lab.param;
  std::ranges::replace(name, '-', '_');
  return name;
});

}  // namespace
