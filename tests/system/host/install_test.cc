// `cmake --install` and `cpack` put files where the desktop, the shell and `man` look for them.
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <regex>

#include "tests/support/paths.h"
#include "tests/support/program.h"

namespace {

namespace fs = std::filesystem;

using program::has;
using program::Ran;
using program::Words;

std::string first_match(const std::string& text, const std::string& pattern) {
  std::smatch found;
  return std::regex_search(text, found, std::regex(pattern)) ? found[1].str() : "";
}

std::string build_folder() { return fs::path(faultline_path()).parent_path(); }

class Install : public ::testing::Test {
 protected:
  void SetUp() override {
    const Ran ran = program::run({"cmake", "--install", build_folder(), "--prefix", prefix.path()});
    ASSERT_EQ(ran.code, 0) << ran.out << ran.err;
  }
  // Runs a program as a user who has Faultline installed but no settings.
  Ran run(const Words& words) {
    program::How how;
    how.folder = home.path();
    how.environment = {"PATH=" + prefix / "bin" + ":" + ::getenv("PATH"),
                       "XDG_DATA_DIRS=" + prefix / "share" + ":/usr/share", "HOME=" + home.path(),
                       "LC_ALL=C.UTF-8"};
    return program::run(words, how);
  }
  program::Folder prefix, home;
};

TEST_F(Install, ShowsOneVersionEverywhere) {
  const std::string version = first_match(program::text_of(source_path("CMakeLists.txt")),
                                          R"(project\([^)]*VERSION ([0-9.]+))");
  ASSERT_NE(version, "");
  EXPECT_EQ(
      first_match(run({"faultline", "--version"}).out, R"(^faultline (\S+) \([0-9a-f+]{8,}\)\n$)"),
      version);
  EXPECT_TRUE(
      has(run({"zcat", prefix / "share/man/man1/faultline.1.gz"}).out, "faultline " + version));
  ASSERT_EQ(run({"faultline", "run", "raft-elections", "--record", "a.run"}).code, 0);
  EXPECT_TRUE(has(run({"faultline", "show", "a.run"}).out, "faultline " + version + " "));
  ASSERT_EQ(run({"faultline", "export", "a.run", "--format", "html", "--out", "a.html"}).code, 0);
  EXPECT_TRUE(has(program::text_of(home / "a.html"), "faultline " + version));
}

// That folder may have come from somebody else, with a lab in it.
TEST_F(Install, LoadsNoLibraryFromTheCurrentFolder) {
  for (const char* name : {"libfaultline.so", "libsqlite3.so.0", "libstdc++.so.6"})
    home.file(name, "The loader would refuse this file.");
  for (const std::string& program : Words{"faultline", faultline_path()}) {
    const Ran ran = run({program, "run", "raft-elections"});
    EXPECT_EQ(ran.code, 0) << program << ": " << ran.err;
  }
}

TEST_F(Install, NoLibraryLooksOutsideItsFolder) {
  for (const auto& entry : fs::directory_iterator(prefix / "lib/faultline"))
    if (entry.path().filename().string().contains(".so")) {
      const Ran ran = run({"readelf", "--dynamic", entry.path()});
      EXPECT_TRUE(has(ran.out, "NEEDED")) << entry.path() << ran.err;
      EXPECT_FALSE(has(ran.out, "PATH)")) << entry.path() << ran.out;
    }
}

TEST_F(Install, TheDesktopHasAMenuEntryThatOpensRunFiles) {
  const Ran entry = run({"desktop-file-validate", prefix / "share/applications/faultline.desktop"});
  EXPECT_EQ(entry.out + entry.err, "");
  ASSERT_EQ(run({"faultline", "run", "raft-elections", "--record", "a.run"}).code, 0);
  fs::copy(home / "a.run", home / "no ending");
  for (const char* name : {"a.run", "no ending"})
    EXPECT_TRUE(has(run({"gio", "info", "-a", "standard::content-type", name}).out,
                    "application/x-faultline-run"))
        << name;
  EXPECT_TRUE(has(run({"gio", "mime", "application/x-faultline-run"}).out, "faultline.desktop"));
}

// The tutorial's test covers the rest, with the build folder instead of an installation.
TEST_F(Install, ANewFamilyBuildsFromTheInstalledFilesAlone) {
  ASSERT_EQ(run({"faultline", "new-family", "my-ring"}).code, 0);
  const Ran ran = run({"my-ring/run", "run", "my-ring.md"});
  EXPECT_EQ(ran.code, 0) << ran.out << ran.err;
  EXPECT_FALSE(
      has(program::text_of(prefix / "lib/faultline/FaultlineConfig.cmake"), source_path("")));
}

TEST_F(Install, TheManPageHasEveryCommand) {
  const Ran man = run({"man", "--warnings", "faultline"});
  EXPECT_EQ(man.err, "");
  for (const auto& line : program::lines_of(run({"faultline", "__complete", ""}).out)) {
    const std::string command = "faultline " + line.substr(0, line.find('\t'));
    EXPECT_TRUE(has(man.out, "\n   " + command)) << command;
  }
}

TEST_F(Install, TabCompletesCommandsOptionsLabsSettingsAndFiles) {
  for (const char* name : {"mine.run", "mine.md", "mine.txt"}) home.file(name, "");
  const std::pair<std::string, std::string> completed[] = {
      {"faultline sw", "faultline sweep"},
      {"faultline run --wo", "faultline run --world"},
      {"faultline run --world l", "faultline run --world loopback"},
      {"faultline run --world=l", "faultline run --world=loopback"},
      {"faultline run raft-los", "faultline run raft-losing-the-leader"},
      {"faultline run mi", "faultline run mine.md"},
      {"faultline show mi", "faultline show mine.run"},
      {"faultline open mi", "faultline open mine."},  // Both.
      {"faultline run raft-elections --set raft.pre",
       "faultline run raft-elections --set raft.pre_vote="},
      {"faultline run raft-elections --set raft.pre_vote=of",
       "faultline run raft-elections --set raft.pre_vote=off"},
      {"faultline fuzz raft --flaw forget_v", "faultline fuzz raft --flaw forget_vote"},
      {"faultline --theme hi", "faultline --theme high contrast"},
      {"faultline labs ", "faultline labs"},
  };
  for (const char* shell : {"bash", "zsh"}) {
    Words words{"zsh", "-f", source_path("tests/system/host/press_tab.zsh"), shell};
    std::string expected;
    for (const auto& [typed, line] : completed) {
      words.push_back(typed);
      expected += line + "\n";
    }
    fs::remove(home / "lines");
    EXPECT_EQ(run(words).out, expected) << shell;
  }
}

TEST(DebianPackage, DependsOnTheLibrariesOfTheProgramAndOnNoCompiler) {
  const program::Folder out;
  const Ran ran =
      program::run({"cpack", "--config", build_folder() + "/CPackConfig.cmake", "-B", out.path()});
  ASSERT_EQ(ran.code, 0) << ran.out << ran.err;
  std::string package;
  for (const auto& entry : fs::directory_iterator(out.path()))
    if (entry.path().extension() == ".deb") package = entry.path();
  const std::string depends = program::run({"dpkg-deb", "--field", package, "Depends"}).out;
  for (const char* library : {"libc6 ", "libstdc++6 ", "libsqlite3-0 ", "libglfw3 ", "libgl1"})
    EXPECT_TRUE(has(depends, library)) << library << "\n" << depends;
  EXPECT_FALSE(has(depends, "-dev")) << depends;
  const std::string files = program::run({"dpkg-deb", "--contents", package}).out;
  for (const char* file :
       {"libfaultline.so", "families/consensus.so", "families/consensus.txt",
        "families/gateways.so", "FaultlineConfig.cmake", "libmechanisms.core.a", "new_family/run"})
    EXPECT_TRUE(has(files, std::string("./usr/lib/faultline/") + file)) << file;
}

}  // namespace
