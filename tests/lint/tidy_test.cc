// Checks what the compiler cannot: which layer may include what, what mechanisms may call, and how
// long files may be. Debian's headers need no -I, so a forbidden include would still build.
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <regex>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include "tests/support/paths.h"

namespace {

namespace fs = std::filesystem;

struct Source {
  std::string path;  // Relative to the repository root.
  std::vector<std::string> lines;
};

std::vector<Source> sources(const std::string& folder) {
  std::vector<Source> all;
  const fs::path root = source_path();
  for (const auto& entry : fs::recursive_directory_iterator(root / folder)) {
    const auto extension = entry.path().extension();
    if (extension != ".h" && extension != ".cc") continue;
    Source source{entry.path().lexically_relative(root).string(), {}};
    std::ifstream in(entry.path());
    for (std::string line; std::getline(in, line);) source.lines.push_back(line);
    all.push_back(std::move(source));
  }
  EXPECT_FALSE(all.empty()) << folder;
  return all;
}

// Every line of the folder's sources that matches, as `path:line: text`.
std::string matches(const std::string& folder, const std::string& pattern,
                    const std::string& but_not = "") {
  const std::regex wanted(pattern);
  std::string found;
  for (const auto& source : sources(folder)) {
    if (!but_not.empty() && source.path.find(but_not) != std::string::npos) continue;
    for (std::size_t i = 0; i < source.lines.size(); ++i)
      if (std::regex_search(source.lines[i], wanted))
        found += source.path + ":" + std::to_string(i + 1) + ": " + source.lines[i] + "\n";
  }
  return found;
}

TEST(Tidy, MechanismsIncludeTheStandardLibraryAndMechanismsOnly) {
  EXPECT_EQ(matches("mechanisms", R"re(#include "(?!mechanisms/))re"), "")
      << "a mechanism knows no host: move it to labs/";
  EXPECT_EQ(matches("mechanisms", R"re(#include <[^>]*[./])re"), "") << "no library in mechanisms/";
  EXPECT_EQ(
      matches(
          "mechanisms",
          R"re(#include <(thread|mutex|shared_mutex|condition_variable|future|atomic|fstream|filesystem|iostream|random|ctime|regex|unordered_map|unordered_set)>)re"),
      "")
      << "no threads, files, clocks, or orders that differ between machines: the host gives time "
         "and random numbers";
}

TEST(Tidy, MechanismsCallNoClockAndNoRandomDevice) {
  EXPECT_EQ(
      matches(
          "mechanisms",
          R"re((::now\(\)|\brand\(|\btime\(|getenv|random_device|std::log\(|std::exp\(|std::pow\())re"),
      "")
      << "time and chance come through Step; a C library's log() is not the same on every machine "
         "(see rng.cc)";
}

// `mechanisms/consensus/raft/log.h` -> `consensus/raft`; `mechanisms/serving/users.h` -> `serving`
std::string mechanism_folder(const std::string& path) {
  const std::string folder = fs::path(path).parent_path().lexically_relative("mechanisms");
  const std::size_t slash = folder.find('/');
  return slash == folder.npos ? folder : folder.substr(0, folder.find('/', slash + 1));
}

std::string family_of(const std::string& folder) { return folder.substr(0, folder.find('/')); }

// Two families may use each other's mechanisms, but two mechanisms of different families may not.
TEST(Tidy, FamiliesFormNoCycle) {
  std::map<std::string, std::set<std::string>> uses;
  const std::regex include(R"re(#include "(mechanisms/[^"]+)")re");
  for (const auto& source : sources("mechanisms")) {
    const std::string folder = mechanism_folder(source.path);
    for (const auto& line : source.lines) {
      std::smatch header;
      if (!std::regex_search(line, header, include)) continue;
      const std::string other = mechanism_folder(header[1]);
      if (family_of(other) != family_of(folder)) uses[folder].insert(other);
    }
  }
  EXPECT_GT(uses.size(), 5u);
  // Repeatedly remove folders that use none of the remaining ones, until none is left.
  for (bool fewer = true; fewer;) {
    fewer = std::erase_if(uses, [&](const auto& entry) {
              return std::none_of(entry.second.begin(), entry.second.end(),
                                  [&](const auto& other) { return uses.count(other) > 0; });
            }) > 0;
  }
  std::string circle;
  for (const auto& [folder, others] : uses)
    for (const auto& other : others) circle += folder + " -> " + other + "\n";
  EXPECT_EQ(circle, "") << "plain objects stand below the nodes that use them";
}

TEST(Tidy, TheArchitecturePageShowsEveryFolder) {
  std::stringstream text;
  text << std::ifstream(fs::path(source_path()) / "assets/docs/architecture.md").rdbuf();
  for (const char* layer : {"mechanisms", "labs", "app"})
    for (const auto& entry : fs::recursive_directory_iterator(fs::path(source_path()) / layer))
      if (entry.is_directory()) {
        EXPECT_NE(text.str().find(" " + entry.path().filename().string() + "/"), std::string::npos)
            << entry.path();
      }
}

// Other versions of clang-format break lines differently; Debian 12 has this one.
TEST(Tidy, EveryFileIsClangFormatted) {
  const std::string go = "cd '" + source_path() + "' && ";
  if (std::system("command -v clang-format-14 >/dev/null") != 0)
    GTEST_SKIP() << "needs clang-format 14, which only Debian 12 has";
  EXPECT_EQ(
      std::system((go +
                   "find app mechanisms labs tests -name '*.cc' -print0 -o -name '*.h' -print0 | "
                   "xargs -0 -P 2 -n 50 clang-format-14 --dry-run -Werror")
                      .c_str()),
      0)
      << "clang-format -i FILE mends it";
}

TEST(Tidy, LabsDoNotDependOnTheWindow) {
  EXPECT_EQ(matches("labs", R"re(#include [<"](app/|imgui|GLFW))re"), "")
      << "arrows run mechanisms <- labs <- app";
}

TEST(Tidy, NoCodeUsesCoroutines) {
  for (const char* folder : {"mechanisms", "labs", "app"})
    EXPECT_EQ(matches(folder, R"re(\b(co_await|co_yield|co_return)\b)re"), "")
        << "a node is a state machine: its state must be visible, and it must be able to crash "
           "anywhere";
}

TEST(Tidy, WorldsUseNoOrderThatDiffersBetweenMachines) {
  EXPECT_EQ(matches("labs/engine/world", R"re(std::unordered_|std::\w+_distribution)re"), "");
}

TEST(Tidy, FilesAreShortEnoughToRead) {
  for (const char* folder : {"mechanisms", "labs", "app"})
    for (const auto& source : sources(folder)) {
      EXPECT_LE(source.lines.size(), 600u) << source.path << ": split it by concept";
      if (source.path.ends_with(".h")) {
        EXPECT_LE(source.lines.size(), 300u) << source.path << ": split it by concept";
      }
    }
}

TEST(Tidy, NoFolderHasMoreThanFortyFiles) {
  std::map<fs::path, int> files;
  for (const char* top : {"mechanisms", "labs", "app", "assets", "tests"})
    for (const auto& entry : fs::recursive_directory_iterator(source_path(top)))
      if (entry.is_regular_file()) ++files[entry.path().parent_path()];
  for (const auto& [folder, count] : files)
    EXPECT_LE(count, 40) << folder << ": split it by concept";
}

TEST(Tidy, EveryLabIsInTheFolderOfItsFamily) {
  std::size_t labs = 0;
  for (const auto& entry : fs::recursive_directory_iterator(source_path("labs/course"))) {
    if (entry.path().extension() != ".md" || entry.path().filename() == "glossary.md") continue;
    if (entry.path().parent_path().parent_path().filename() == "design") continue;  // Not labs.
    std::stringstream text;
    text << std::ifstream(entry.path()).rdbuf();
    const std::string folder = entry.path().parent_path().filename();
    EXPECT_NE(text.str().find("\nfamily = \"" + folder + "\"\n"), std::string::npos)
        << entry.path();
    ++labs;
  }
  EXPECT_GT(labs, 100u);
}

TEST(Tidy, EveryHeaderIsGuardedAndEverySourceSaysWhatItIs) {
  for (const char* folder : {"mechanisms", "labs", "app"})
    for (const auto& source : sources(folder)) {
      if (!source.path.ends_with(".h")) continue;
      ASSERT_FALSE(source.lines.empty()) << source.path;
      EXPECT_TRUE(source.lines.front().starts_with("//"))
          << source.path << ": begin with what it is and why it is here";
      EXPECT_NE(std::find(source.lines.begin(), source.lines.end(), "#pragma once"),
                source.lines.end())
          << source.path;
    }
}

// "8 MiB" and "10,000", or `8u << 20`, `64 * 1024` and `std::chrono::seconds(1)`: bytes,
// milliseconds, or a plain number.
double amount(std::string text) {
  std::erase_if(text, [](char c) { return c == '\'' || c == ','; });
  std::smatch part;
  if (!std::regex_search(text, part, std::regex(R"re((\d+)u?(?: *(<<|\*) *(\d+))?)re"))) return -1;
  double value = std::stod(part[1]);
  if (part[2] == "<<") value = std::ldexp(value, std::stoi(part[3]));
  if (part[2] == "*") value *= std::stod(part[3]);
  const std::pair<const char*, double> units[] = {
      {" KiB", 1 << 10}, {" MiB", 1 << 20}, {" GiB", 1 << 30}, {" s", 1000}, {"::seconds", 1000}};
  for (const auto& [unit, of] : units)
    if (text.find(unit) != std::string::npos) value *= of;
  return value;
}

TEST(Tidy, SecurityMdMatchesTheLimitsInTheCode) {
  std::ifstream page(fs::path(source_path()) / "SECURITY.md");
  const std::regex row(R"re(\| ([^|]+) \| `(gateway\.)?(\w+)`(?: in `([^`]+)`)? \|$)re");
  std::size_t compared = 0;
  for (std::string line; std::getline(page, line);) {
    std::smatch said;
    if (!std::regex_search(line, said, row)) continue;
    const std::string file = said[2].matched ? "labs/engine/world/system.h" : said[4].str();
    const std::regex definition("\\b" + said[3].str() + "(?: = |\\{)([^;]*);");
    std::ifstream source(fs::path(source_path()) / file);
    std::smatch found;
    std::string code;
    while (found.empty() && std::getline(source, code)) std::regex_search(code, found, definition);
    ASSERT_FALSE(found.empty()) << file << " has no " << said[3] << ": " << line;
    EXPECT_EQ(amount(said[1]), amount(found[1])) << line << "\n" << code;
    ++compared;
  }
  EXPECT_EQ(compared, 30u);
}

// A line that matches nothing would let a renamed slow test return to the quick tier unnoticed.
TEST(Tidy, EveryLineOfTheTiersNamesATest) {
  std::vector<std::string> names;
  const std::regex test(R"re(^(?:TYPED_)?TEST\w*\((\w+), (\w+))re");
  for (const auto& source : sources("tests"))
    for (const auto& line : source.lines)
      if (std::smatch name; line.starts_with("T") && std::regex_search(line, name, test)) {
        names.push_back(name[1].str() + "." + name[2].str());
        if (line.find("_IN_BOTH_WORLDS(") != line.npos)
          names.push_back(names.back() + "OnLoopback");
      }
  std::ifstream tiers(source_path("tests/tiers.txt"));
  for (std::string line; std::getline(tiers, line);) {
    if (line.empty() || line.starts_with('#')) continue;
    const std::string keyword = line.substr(0, line.find(' '));
    EXPECT_TRUE(keyword == "system" || keyword == "long" || keyword == "alone") << line;
    // Only the built programs know the parameters, which follow `.*/`.
    const std::regex pattern(line.substr(0, line.find(".*/")).substr(keyword.size() + 1));
    EXPECT_TRUE(std::ranges::any_of(names, [&](const auto& name) {
      return std::regex_search(name, pattern);
    })) << line;
  }
}

// A limit on elapsed time fails on a slow or busy machine. The date (system_clock) may be read.
TEST(Tidy, TestsDoNotMeasureTime) {
  const std::string_view allowed[] = {
      "tests/bench/",
      "tests/runner/",
      "tests/support/",
      "tests/app/maelstrom_workbench.",  // It delays messages between real processes.
      "tests/system/proxies/",  // What nginx and HAProxy let through depends on the elapsed time.
  };
  std::istringstream found(matches(
      "tests",
      R"re(steady_clock|high_resolution_clock|Clock::now|system_clock::now\(\) -|std::clock\b|CLOCKS_PER_SEC|clock_gettime|gettimeofday|ru_[us]time|_SC_CLK_TCK)re",
      "tidy_test.cc"));
  for (std::string line; std::getline(found, line);)
    EXPECT_TRUE(std::ranges::any_of(allowed, [&](auto path) { return line.starts_with(path); }))
        << line << "\nCount the work, wait for a condition, or measure it in tests/bench.";
}

TEST(Tidy, NothingIsLeftForLater) {
  for (const char* folder : {"mechanisms", "labs", "app", "tests"})
    EXPECT_EQ(matches(folder, R"re(\b(TODO|FIXME|XXX|HACK)\b)re", "tidy_test.cc"), "");
}

}  // namespace
