// Runs every script in the folders beside this file. All invariants are checked after each step. A
// violation fails the script, unless its title says that it shows a flaw.
#include "tests/labs/golden/golden.h"

#include <gtest/gtest.h>

#include "tests/labs/golden/script.h"
#include "tests/support/paths.h"

namespace {

const std::filesystem::path kFolder = source_path("tests/labs/golden");

std::vector<std::string> all_scripts() {
  std::vector<std::string> all;
  for (const auto& folder : std::filesystem::directory_iterator(kFolder))
    if (folder.is_directory())
      for (const auto& name : golden::scripts_in(folder.path()))
        all.push_back(folder.path().filename().string() + "/" + name);
  std::sort(all.begin(), all.end());
  return all;
}

class Golden : public testing::TestWithParam<std::string> {};

TEST_P(Golden, Script) {
  const auto path = kFolder / (GetParam() + ".txt");
  const std::string title = golden::lines_of(golden::read_file(path)).at(0);
  ASSERT_TRUE(title.starts_with("# ")) << "the first line is the title";
  golden::Script script;
  golden::check(path, [&](const std::string& line) { return script.run(line); });
  if (title.find("flaw") == title.npos && title.find("Flaw") == title.npos) {
    EXPECT_EQ(script.broken(), "");
  }
}

INSTANTIATE_TEST_SUITE_P(Scripts, Golden, testing::ValuesIn(all_scripts()), [](const auto& script) {
  std::string name = script.param;
  std::replace(name.begin(), name.end(), '/', '_');
  return name;
});

}  // namespace
