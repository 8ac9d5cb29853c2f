// A process that is killed never loses its file, or a row that was reported as stored.
// `tests/bench/run delays` measures how long a row waits to be stored.
#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <csignal>
#include <filesystem>
#include <random>
#include <thread>

#include "labs/engine/record/open_run.h"
#include "labs/engine/record/run_store.h"
#include "labs/engine/record/spill.h"
#include "tests/labs/engine/record/made_run.h"
#include "tests/support/trials.h"

namespace record {
namespace {

namespace fs = std::filesystem;

// The child's periodic report: how far it was.
struct Said {
  std::uint64_t recorded, stored;
};

// A child process that reports through a pipe.
class Child {
 public:
  template <class Body>
  explicit Child(const Body& body) {
    int ends[2];
    EXPECT_EQ(::pipe(ends), 0);
    pid_ = ::fork();
    if (pid_ == 0) {
      ::close(ends[0]);
      ::fcntl(ends[1], F_SETFL, O_NONBLOCK);
      body([out = ends[1]](std::uint64_t recorded, std::uint64_t stored) {
        const Said said{recorded, stored};
        [[maybe_unused]] const auto written = ::write(out, &said, sizeof said);
      });
      ::_exit(0);
    }
    ::close(ends[1]);
    in_ = ends[0];
  }
  ~Child() { ::close(in_); }
  Child(const Child&) = delete;
  Child& operator=(const Child&) = delete;

  // Reads its next report. Returns false if it has exited.
  bool hear(Said& said) {
    return ::read(in_, &said, sizeof said) == static_cast<ssize_t>(sizeof said);
  }
  void kill() {
    ::kill(pid_, SIGKILL);
    int status = 0;
    ::waitpid(pid_, &status, 0);
    EXPECT_TRUE(WIFSIGNALED(status)) << "the child ended by itself";
  }

 private:
  pid_t pid_ = -1;
  int in_ = -1;
};

// Records synthetic events forever: `burst` at once, then a pause.
template <class Tell>
void record_for_ever(const std::string& path, std::uint64_t burst, std::chrono::microseconds rest,
                     const Tell& say) {
  Recording recording(made_header(), std::size_t{32} << 20);
  RunStore store(recording, path);
  tell_names(recording);
  for (std::uint64_t i = 0;; i += burst) {
    tell(recording, i, i + burst);
    say(i + burst, store.stored_rows());
    if (rest.count() > 0) std::this_thread::sleep_for(rest);
  }
}

class Killed : public testing::TestWithParam<std::pair<std::uint64_t, int>> {};

TEST_P(Killed, TheFileHoldsEverythingThatWasStored) {
  const auto burst = std::get<0>(GetParam());
  const auto rest = std::get<1>(GetParam());
  std::mt19937 chance(static_cast<unsigned>(burst));
  for (int trial = 0; trial < trials<int>(6, 150); ++trial) {
    Folder folder;
    Child child([&](const auto& say) {
      record_for_ever(folder / "a.run", burst, std::chrono::microseconds(rest), say);
    });
    Said last{};
    ASSERT_TRUE(eventually([&] { return child.hear(last) && last.stored > 0; }, [] {}));
    std::this_thread::sleep_for(std::chrono::milliseconds(chance() % 900));
    child.kill();
    for (Said said{}; child.hear(said);) last = said;
    ASSERT_TRUE(fs::exists(folder / "a.run"));
    const auto opened = open_run(folder / "a.run");
    EXPECT_EQ(differs_from_made(*opened, opened->size()), "")
        << "a beginning of the run, without a hole";
    EXPECT_GE(opened->size(), last.stored) << "what the store called stored is there";
  }
}

// At full speed, at a pace that the disk keeps up with, and at a trickle.
INSTANTIATE_TEST_SUITE_P(AtAnyPace, Killed,
                         testing::Values(std::pair{std::uint64_t{1000}, 0},
                                         std::pair{std::uint64_t{100}, 500},
                                         std::pair{std::uint64_t{3}, 3000}));

TEST(KilledEarly, WhateverIsLeftOpensOrIsRejectedWithAReason) {
  std::mt19937 chance(5);
  for (int trial = 0; trial < trials<int>(20, 300); ++trial) {
    Folder folder;
    Child child([&](const auto& say) {
      record_for_ever(folder / "a.run", 100, std::chrono::microseconds(0), say);
    });
    std::this_thread::sleep_for(std::chrono::microseconds(chance() % 12'000));
    child.kill();
    if (!fs::exists(folder / "a.run")) continue;
    try {
      const auto opened = open_run(folder / "a.run");
      EXPECT_EQ(differs_from_made(*opened, opened->size()), "");
    } catch (const BadRun& bad) {
      EXPECT_NE(std::string(bad.what()).find("it is not a run file"), std::string::npos)
          << bad.what();
    }
  }
}

TEST(KilledWithoutAFile, ASpilledRunLeavesNothingBehind) {
  Folder folder;
  const TemporaryFilesIn here(folder.path());
  Child child([&](const auto& say) {
    Recording recording(made_header(), std::size_t{2} << 20);
    const Spill spill(recording);
    for (std::uint64_t i = 0;; i += 1000) {
      tell(recording, i, i + 1000);
      if (spill.has_started()) say(i, 0);
    }
  });
  Said said{};
  for (int i = 0; i < 100; ++i) ASSERT_TRUE(child.hear(said));
  child.kill();
  EXPECT_TRUE(fs::is_empty(folder.path()));
}

// It is read from a private copy, which must not stay behind either.
TEST(KilledWithoutAFile, AReaderKilledWithAnUnfinishedRunOpenLeavesNothingBehind) {
  Folder folder, scratch;
  Child writer([&](const auto& say) {
    record_for_ever(folder / "a.run", 100, std::chrono::microseconds(500), say);
  });
  Said said{};
  while (writer.hear(said) && said.stored < 1000) {}
  writer.kill();
  const TemporaryFilesIn here(scratch.path());
  Child reader([&](const auto& say) {
    const auto opened = open_run(folder / "a.run");
    say(opened->size(), 0);
    ::pause();
  });
  ASSERT_TRUE(reader.hear(said));
  EXPECT_GE(said.recorded, 1000u);
  reader.kill();
  EXPECT_TRUE(fs::is_empty(scratch.path()));
}

}  // namespace
}  // namespace record
