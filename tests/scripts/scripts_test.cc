// The shell scripts that set up, build, run and test. They run in a small fake project, with
// package tools that only log their arguments.
#include <gtest/gtest.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>
#include <regex>

#include "tests/support/paths.h"
#include "tests/support/program.h"

namespace {

using program::Folder;
using program::has;
using program::How;
using program::Ran;
using program::Words;

namespace fs = std::filesystem;
const std::string kRoot = source_path();

// A project with our scripts, two test programs and a system test (all with the cases of
// sample/cases.cc), and a `faultline` program that echoes its arguments. Its libraries are copies
// of text files.
class Scripts : public ::testing::Test {
 protected:
  Scripts() {
    for (const char* script :
         {"app/run", "app/build", "app/setup.sh", "app/toolchain.sh", "tests/run",
          "tests/bench/run", "labs/families/family.cmake", ".ci/run"})
      folder_.file(script, program::text_of(kRoot + "/" + script), true);
    folder_.file("CMakePresets.json",
                 R"({"version": 6, "configurePresets": [{"name": "release", "generator": "Ninja",
      "binaryDir": "${sourceDir}/build"}]})");
    folder_.file("CMakeLists.txt",
                 "set(REAL " + build_path("tests") + ")\n" + R"(cmake_minimum_required(VERSION 4.4)
      project(small LANGUAGES NONE)
      file(MAKE_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
      add_custom_target(faultline COMMAND cp ${CMAKE_SOURCE_DIR}/program faultline)
      add_custom_target(bench COMMAND cp ${CMAKE_SOURCE_DIR}/program tests/bench)
      include(labs/families/family.cmake)
      add_custom_target(libraries)
      foreach(name serving consensus)
        add_library(family.${name} MODULE IMPORTED)
        set_target_properties(family.${name} PROPERTIES IMPORTED_LOCATION ${CMAKE_SOURCE_DIR}/${name})
        publish_library(family.${name} ${name} ${CMAKE_BINARY_DIR}/lib/families)
        add_dependencies(libraries library.${name})
      endforeach()
      add_custom_target(library.slow COMMAND timeout 15 ${CMAKE_SOURCE_DIR}/slow)
      add_custom_target(test_runner COMMAND ln -sf ${REAL}/test_runner tests/)
      foreach(program labs_one_test labs_two_test system_three_test)
        add_custom_target(${program} COMMAND ln -sf ${REAL}/sample_cases tests/${program})
      endforeach())");
    folder_.file("tests/labs/one/below/a_test.cc",
                 "TEST(Good, First) {}\nTEST(Bad, Fails) {}\nTEST(Skipped, LacksAProgram) {}\n");
    folder_.file("tests/labs/two/b_test.cc", "TEST_F(Shared, Counts) {}\n");
    folder_.file("tests/system/three/c_test.cc", "TEST(Late, FailsAtExit) {}\n");
    folder_.file("tests/tiers.txt", "# A comment.\nsystem SeesTheCount\nlong Counts\n");
    folder_.file("program", "#!/bin/sh\necho \"$PWD: $*\"\n", true);
    folder_.file("serving", "first");
    folder_.file("consensus", "first");
    installed("*");
    tool("dpkg", "exit 0");
    tool("node", "echo v26.0.0");
    tool("npm", "exit 0");
    tool("micromamba", "exit 1");
    tool("apt-get", "echo \"apt-get $*\" >>\"$LOG\"; [ ! -e \"$FAKE/no-network\" ]");
    tool("sudo",
         "[ -e \"$FAKE/no-sudo\" ] && exit 1; [ \"$1\" = -n ] && shift; echo \"sudo $*\" "
         ">>\"$LOG\"; exec "
         "\"$@\"");
    as_user(1000);
  }

  // The packages that dpkg-query knows, as a shell `case` pattern. Given several names, it prints a
  // line for each known one.
  void installed(const std::string& pattern) {
    tool("dpkg-query",
         "status=0\nfor word; do case $word in -*) ;; " + pattern +
             ") echo \"$word installed\" ;; *) echo \"no packages found matching $word\" >&2; "
             "status=1 ;; esac; done\nexit $status");
  }
  void as_user(int id) { tool("id", "echo " + std::to_string(id)); }
  void tool(const std::string& name, const std::string& body) {
    folder_.file("fake/" + name, "#!/bin/sh\n" + body + "\n", true);
  }
  void trouble(const std::string& name) { folder_.file("fake/" + name, ""); }

  Ran script(const std::string& name, const Words& words = {}, const std::string& from = "") {
    Words all{folder_ / name};
    all.insert(all.end(), words.begin(), words.end());
    How how = with_tools();
    how.folder = from;
    return program::run(all, how);
  }
  How with_tools() const {
    How how;
    how.environment = {"PATH=" + folder_ / "fake" + ":" + ::getenv("PATH"),
                       "FAKE=" + folder_ / "fake", "LOG=" + folder_ / "log",
                       "DPKG_ROOT=" + folder_ / "fake", "CXX="};
    return how;
  }
  std::string asked() const { return program::text_of(folder_ / "log"); }
  // The packages passed to each apt-get call.
  Words installs() const {
    static const std::regex call("^apt-get .*install .*--no-install-recommends (.*)$");
    Words all;
    std::smatch found;
    for (const auto& line : program::lines_of(asked()))
      if (std::regex_match(line, found, call)) all.push_back(found[1]);
    return all;
  }

  bool built(const std::string& program) const {
    return fs::exists(folder_ / ("build/tests/" + program));
  }
  std::string library(const std::string& name) const {
    return folder_ / ("build/lib/families/" + name + ".so");
  }

  Folder folder_;
};

TEST_F(Scripts, TestsRunEndsWithHowManyPassedAndFailed) {
  const Ran all = script("tests/run", {"Good", "Bad", "Skipped"});
  EXPECT_NE(all.code, 0);
  EXPECT_EQ(program::lines_of(all.out).back(), "2 passed, 1 failed") << all.out << all.err;
  const Ran good = script("tests/run", {"Good"});
  EXPECT_EQ(good.code, 0);
  EXPECT_EQ(program::lines_of(good.out).back(), "2 passed, 0 failed") << good.out;
}

TEST_F(Scripts, TestsRunBuildsOnlyTheProgramsThatHaveTheName) {
  const Ran ran = script("tests/run", {"Good.First"});
  EXPECT_EQ(ran.code, 0) << ran.out << ran.err;
  EXPECT_EQ(program::lines_of(ran.out).back(), "1 passed, 0 failed") << ran.out;
  EXPECT_TRUE(built("labs_one_test"));
  EXPECT_FALSE(built("labs_two_test"));
  EXPECT_FALSE(fs::exists(folder_ / "build/faultline"));
}

TEST_F(Scripts, TestsRunTakesAFolder) {
  EXPECT_EQ(script("tests/run", {"tests/labs/two/", "Good"}).code, 0);
  EXPECT_FALSE(built("labs_one_test"));
  EXPECT_TRUE(built("labs_two_test"));
}

TEST_F(Scripts, TestsRunFailsWhenNoTestMatchesTheFilter) {
  const Ran none = script("tests/run", {"nothing"});
  EXPECT_NE(none.code, 0);
  EXPECT_EQ(program::lines_of(none.out).back(), "0 passed, 1 failed") << none.out;
  EXPECT_TRUE(built("labs_two_test")) << "the name might have been a parameter";
}

TEST_F(Scripts, SystemTestsAndTheirPackagesComeOnlyWithTheOption) {
  as_user(0);
  installed("binutils|ninja-build|pkg-config|fonts*|nloh*|clang-format*|lib*");
  EXPECT_EQ(script("tests/run", {"irst"}).code, 0);
  EXPECT_FALSE(built("system_three_test"));
  EXPECT_EQ(installs(), Words{});
  EXPECT_TRUE(has(script("tests/run", {"Late"}).err, "tests/run --system Late"));

  const Ran ran = script("tests/run", {"--system", "irst"});
  EXPECT_EQ(program::lines_of(ran.out).back(), "3 passed, 0 failed") << ran.out << ran.err;
  EXPECT_TRUE(has(ran.err, " postgresql ")) << "it says what it installs: " << ran.err;
  EXPECT_TRUE(has(installs().at(0), " postgresql "));
}

TEST_F(Scripts, ATestThatIsListedForATierRunsFromThatTierOn) {
  const auto last_line = [&](const Words& words) {
    return program::lines_of(script("tests/run", words).out).back();
  };
  EXPECT_EQ(last_line({"tests/labs/two", "Shared|Good.First"}), "1 passed, 0 failed");
  EXPECT_EQ(last_line({"tests/labs/two", "Shared|Good.First", "--system"}), "1 passed, 1 failed")
      << "nothing has counted";
  EXPECT_EQ(last_line({"tests/labs/two", "Shared|Good.First", "--long"}), "3 passed, 0 failed");
  EXPECT_TRUE(has(script("tests/run", {"Shared"}).err, "need --system or --long"));
}

TEST_F(Scripts, AServerThatIsInstalledIsNeitherStartedNorLeftEnabled) {
  as_user(0);
  installed("binutils|ninja-build|pkg-config|fonts*|lib*");
  const std::string wants = folder_ / "fake/etc/systemd/system/multi-user.target.wants";
  fs::create_directories(wants);
  fs::create_directories(folder_ / "fake/etc/rc2.d");
  fs::create_symlink("/dev/null", wants + "/ssh.service");
  fs::create_symlink("/dev/null", folder_ / "fake/etc/rc2.d/S01ssh");
  tool("apt-get", "ln -s /dev/null " + wants +
                      "/new.service; ln -s /dev/null $FAKE/etc/rc2.d/S02new\n" +
                      "[ -n \"$SYSTEMD_OFFLINE\" ] || echo started >>\"$LOG\"");
  tool("update-rc.d", "echo \"update-rc.d $*\" >>\"$LOG\"");
  EXPECT_EQ(script("app/run").code, 0);
  EXPECT_FALSE(fs::is_symlink(wants + "/new.service"));
  EXPECT_TRUE(fs::is_symlink(wants + "/ssh.service"));
  EXPECT_EQ(asked(), "update-rc.d new disable\n");
}

TEST_F(Scripts, CompileJobsFollowCoresAndMemory) {
  const auto jobs = [&](int cores, int megabytes) {
    tool("nproc", "echo " + std::to_string(cores));
    tool("awk", "echo " + std::to_string(megabytes));
    tool("cat", "echo max");
    return program::run({"bash", "-c", ". " + folder_ / "app/setup.sh" + "; compile_jobs"},
                        with_tools())
        .out;
  };
  EXPECT_EQ(jobs(8, 64'000), "8\n");
  EXPECT_EQ(jobs(8, 4'000), "2\n");
  EXPECT_EQ(jobs(8, 500), "1\n");
}

TEST_F(Scripts, AppRunPassesItsArgumentsAndStaysInTheCallersFolder) {
  const Ran ran = script("app/run", {"run", "a b"}, "/usr");
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_EQ(ran.out, "/usr: run a b\n");
  EXPECT_EQ(asked(), "");
}

TEST_F(Scripts, AppRunBuildsOnlyWhatTheFirstWindowNeeds) {
  EXPECT_EQ(script("app/run", {"labs"}).code, 0);
  EXPECT_FALSE(fs::exists(library("serving")));
  EXPECT_EQ(script("app/run").code, 0);
  EXPECT_TRUE(fs::exists(library("serving")));
  EXPECT_FALSE(fs::exists(library("consensus")));
}

TEST_F(Scripts, AppRunTellsTheProgramHowToBuildALibrary) {
  folder_.file("program", "#!/bin/sh\nexec \"$FAULTLINE_BUILD\" consensus\n", true);
  const Ran ran = script("app/run", {"labs"}, "/usr");
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_TRUE(fs::exists(library("consensus")));
}

TEST_F(Scripts, AppBuildBuildsTheNamedLibrariesOrAll) {
  EXPECT_EQ(script("app/build", {"consensus"}).code, 0);
  EXPECT_TRUE(fs::exists(library("consensus")));
  EXPECT_FALSE(fs::exists(library("serving")));
  EXPECT_EQ(script("app/build").code, 0);
  EXPECT_TRUE(fs::exists(library("serving")));
  EXPECT_NE(script("app/build", {"nothing"}).code, 0);
}

TEST_F(Scripts, AppRunRemovesALibraryWhoseSourcesChanged) {
  ASSERT_EQ(script("app/build").code, 0);
  folder_.file("consensus", "second");
  fs::last_write_time(library("consensus"),
                      fs::last_write_time(folder_ / "consensus") - std::chrono::hours(1));
  EXPECT_EQ(script("app/run", {"labs"}).code, 0);
  EXPECT_FALSE(fs::exists(library("consensus")));
  EXPECT_TRUE(fs::exists(library("serving")));
  EXPECT_EQ(script("app/build", {"consensus"}).code, 0);
  EXPECT_EQ(program::text_of(library("consensus")), "second");
}

TEST_F(Scripts, ASecondBuildWaitsForTheFirst) {
  // It fails if it runs twice at once.
  folder_.file(
      "slow",
      "#!/bin/sh\nmkdir busy || exit 1\nuntil [ -e finish ]; do sleep 0.02; done\nrmdir busy\n",
      true);
  folder_.file("both", R"(#!/bin/sh
    app/build slow &
    first=$!
    until [ -d build/busy ]; do sleep 0.02; done
    app/build slow 2>second.log &
    second=$!
    until grep -qs 'Waiting for another build' second.log; do sleep 0.02; done
    touch build/finish
    wait $first && wait $second)",
               true);
  const Ran ran = script("both", {}, folder_.path());
  EXPECT_EQ(ran.code, 0) << ran.err << program::text_of(folder_ / "second.log");
}

TEST_F(Scripts, TestsRunBuildsEveryLibrary) {
  EXPECT_EQ(script("tests/run", {"Good.First"}).code, 0);
  EXPECT_TRUE(fs::exists(library("serving")));
  EXPECT_TRUE(fs::exists(library("consensus")));
}

TEST_F(Scripts, BenchRunBuildsTheBenchmarksAndPassesItsArguments) {
  const Ran ran = script("tests/bench/run", {"world", "requests"}, "/usr");
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_TRUE(ran.out.ends_with(": world requests\n")) << ran.out;
}

TEST_F(Scripts, ABuildThatFailsShowsWhyAndStops) {
  fs::remove(folder_ / "program");
  const Ran ran = script("app/run", {"labs"});
  EXPECT_NE(ran.code, 0);
  EXPECT_EQ(ran.out, "");
  EXPECT_TRUE(has(ran.err, "The build failed")) << ran.err;
}

TEST_F(Scripts, ASetUpThatFailsShowsWhyAndStops) {
  folder_.file("CMakeLists.txt",
               "cmake_minimum_required(VERSION 4.4)\nproject(small LANGUAGES NONE)\n"
               "message(FATAL_ERROR \"no compiler here\")\n");
  const Ran ran = script("app/run", {"labs"});
  EXPECT_NE(ran.code, 0);
  EXPECT_TRUE(has(ran.err, "no compiler here")) << ran.err;
}

TEST_F(Scripts, OnlyWhatIsMissingIsInstalled) {
  as_user(0);
  installed(
      "binutils|pkg-config|libs*|libc*|libt*|libi*|libg*|libf*|fonts*|nloh*|libx*|libm*|libz*");
  const Ran ran = script("app/run", {"labs"});
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_EQ(installs(), Words{"ninja-build libasio-dev"});
  EXPECT_TRUE(has(ran.err, "  build tools: ninja-build\n  libraries: libasio-dev\n")) << ran.err;
}

TEST_F(Scripts, APackageThatWasRemovedButNotPurgedIsMissing) {
  as_user(0);
  tool("dpkg-query",
       "for word; do case $word in -*) ;; binutils) echo \"binutils config-files\" ;; *) echo "
       "\"$word "
       "installed\" "
       ";; esac; done");
  EXPECT_EQ(script("app/run").code, 0);
  EXPECT_EQ(installs(), Words{"binutils"});
}

TEST_F(Scripts, SudoIsUsedUnlessRoot) {
  installed("binutils|ninja-build|pkg-config|fonts*|lib*");
  EXPECT_EQ(script("app/run").code, 0);
  EXPECT_EQ(installs(), Words{"nlohmann-json3-dev"});
  EXPECT_TRUE(std::regex_search(asked(), std::regex("sudo .*apt-get .* nlohmann-json3-dev\n")))
      << asked();
}

TEST_F(Scripts, WithoutRightsThePackagesAreNamedAndNothingIsBuilt) {
  installed("binutils|ninja-build|pkg-config|fonts*|lib*");
  trouble("no-sudo");
  const Ran ran = script("app/run", {"labs"});
  EXPECT_EQ(ran.code, 1);
  EXPECT_EQ(ran.out, "");
  EXPECT_TRUE(has(ran.err, "apt-get install nlohmann-json3-dev\n")) << ran.err;
  EXPECT_FALSE(fs::exists(folder_ / "build"));
}

TEST_F(Scripts, WhenAptFailsThePackagesAreNamedAndNothingIsBuilt) {
  as_user(0);
  installed("binutils|ninja-build|pkg-config|fonts*|lib*");
  trouble("no-network");
  const Ran ran = script("app/run", {"labs"});
  EXPECT_EQ(ran.code, 1);
  EXPECT_TRUE(has(ran.err, "Is this machine online?")) << ran.err;
  EXPECT_TRUE(has(ran.err, "apt-get update && apt-get install nlohmann-json3-dev\n")) << ran.err;
  EXPECT_TRUE(std::regex_search(asked(), std::regex("\napt-get .* update\n"))) << asked();
  EXPECT_FALSE(fs::exists(folder_ / "build"));
}

// A machine whose compiler is too old.
class OldCompiler : public Scripts {
 protected:
  OldCompiler() { tool("c++", "echo 'c++ (Debian 12.2.0-14) 12.2.0'"); }
};

TEST_F(OldCompiler, IsReplacedByOneInTheBuildFolderOnce) {
  tool("micromamba", R"(echo "micromamba $*" >>"$LOG"
    mkdir -p "$5/bin" && printf '#!/bin/sh\necho "g++ 16.2.0 $*"' >"$5/bin/any-g++"
    chmod +x "$5/bin/any-g++")");
  for (int run = 0; run < 2; ++run) EXPECT_EQ(script("app/run", {"labs"}).code, 0);
  ASSERT_EQ(program::lines_of(asked()).size(), 1u) << asked();
  EXPECT_TRUE(has(asked(), "--override-channels --channel conda-forge gxx_impl_")) << asked();
  EXPECT_EQ(script("build/toolchain/bin/c++", {"a b"}).out, "g++ 16.2.0 --sysroot=/ a b\n");
}

TEST_F(OldCompiler, StopsTheBuildIfNoOtherCanBeFetched) {
  const Ran ran = script("app/run", {"labs"});
  EXPECT_EQ(ran.code, 1);
  EXPECT_TRUE(has(ran.err, "GCC 16 could not be installed")) << ran.err;
  EXPECT_FALSE(fs::exists(folder_ / "build/CMakeCache.txt"));
}

TEST_F(OldCompiler, IsNamedIfThereIsNoMicromamba) {
  const Ran ran = program::run(
      {"bash", "-c",
       ". " + folder_ / "app/setup.sh" + "; command() { return 1; }; require_toolchain"},
      with_tools());
  EXPECT_EQ(ran.code, 1);
  EXPECT_TRUE(has(ran.err, "needs GCC 16 or later, but `c++` is version 12.2.0")) << ran.err;
}

TEST_F(Scripts, ABuildFolderOfAnotherCMakeIsConfiguredAfresh) {
  folder_.file("build/CMakeCache.txt", "LEFT_OVER:BOOL=ON\n");
  folder_.file("build/build.ninja", "");
  EXPECT_EQ(script("app/run", {"labs"}).code, 0);
  EXPECT_FALSE(has(program::text_of(folder_ / "build/CMakeCache.txt"), "LEFT_OVER"));
}

// The tests pass, and the bare system ends with the given status. The script's clock is Bash's
// SECONDS, which starts at its value in the environment.
class CiScript : public Scripts {
 protected:
  Ran run_ci(int minutes_passed, int bare_system_status) {
    folder_.file("tests/run", "#!/bin/sh\necho '7 passed, 0 failed'\n", true);
    folder_.file("tests/fresh_machine", "#!/bin/sh\nexit " + std::to_string(bare_system_status),
                 true);
    tool("timeout", "echo \"$1\" >>\"$LOG\"; shift; exec \"$@\"");
    How how = with_tools();
    how.environment.push_back("SECONDS=" + std::to_string(minutes_passed * 60));
    return program::run({folder_ / ".ci/run"}, how);
  }
};

TEST_F(CiScript, TheBareSystemCountsAsOneMoreTest) {
  const Ran good = run_ci(0, 0);
  EXPECT_EQ(good.code, 0);
  EXPECT_EQ(program::lines_of(good.out).back(), "8 passed, 0 failed, 0 skipped");
  const Ran bad = run_ci(0, 1);
  EXPECT_EQ(bad.code, 1);
  EXPECT_EQ(program::lines_of(bad.out).back(), "7 passed, 1 failed, 0 skipped");
}

TEST_F(CiScript, TheBareSystemEndsBeforeTheLimitAndIsThenReportedAsSkipped) {
  constexpr int kTimedOut = 124;
  const Ran ran = run_ci(40, kTimedOut);
  ASSERT_NE(asked(), "") << "it has no deadline";
  EXPECT_LT(40 * 60 + std::stoi(asked()), 90 * 60);
  EXPECT_TRUE(has(ran.out, "Skipped: the rest of the bare Debian 13")) << ran.out;
  EXPECT_EQ(program::lines_of(ran.out).back(), "7 passed, 0 failed, 1 skipped");
}

// A partial installation is worse than none, so the current one finishes and the next call
// continues from there.
TEST_F(Scripts, CtrlCWhilePackagesAreInstalledStopsAfterThem) {
  as_user(0);
  installed("binutils|ninja-build|pkg-config|fonts*|lib*");
  tool("apt-get",
       "touch \"$FAKE/begun\"; until [ -e \"$FAKE/noticed\" ]; do sleep 0.02; done; "
       "sleep 0.5; echo done >>\"$LOG\"");
  How how = with_tools();
  how.signal = SIGINT;
  how.when = [this] {
    if (!fs::exists(folder_ / "fake/begun")) return false;
    folder_.file("fake/noticed", "");
    return true;
  };
  const Ran ran = program::run({folder_ / "app/run", "labs"}, how);
  EXPECT_EQ(ran.code, 130) << ran.err;
  EXPECT_EQ(asked(), "done\n") << "it was ended";
  EXPECT_FALSE(fs::exists(folder_ / "build"));
}

}  // namespace
