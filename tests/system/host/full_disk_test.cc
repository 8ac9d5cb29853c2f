// A recording on a real file system that fills up. tests/labs/engine/record has the same with a
// simulated one.
#include <gtest/gtest.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/wait.h>
#include <unistd.h>

#include <fstream>

#include "labs/engine/record/gaps.h"
#include "labs/engine/record/open_run.h"
#include "tests/labs/engine/record/made_run.h"
#include "tests/support/wait.h"

namespace record {
namespace {

namespace fs = std::filesystem;

TEST(FullDisk, OfTwentyMegabytesIsNeverFilledAndTheRunGoesOnWhenThereIsRoom) {
  if (::geteuid() != 0) GTEST_SKIP() << "needs root, to mount a small disk";
  Folder folder;
  const pid_t child = ::fork();
  if (child == 0) {
    // Uses a private mount namespace, so that it is invisible to others and nothing is left behind.
    if (::unshare(CLONE_NEWNS) != 0 ||
        ::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0 ||
        ::mount("small", folder.path().c_str(), "tmpfs", 0, "size=20m") != 0)
      ::_exit(77);
    std::string wrong;
    {
      std::ofstream(folder / "ballast") << std::string(15'000'000, 'x');
      Recording recording(made_header());
      RunStore store(recording, folder / "a.run");
      tell_names(recording);
      tell(recording, 0, 800'000);
      if (!eventually([&] { return !store.error_message().empty(); }))
        wrong += "it never says that the disk is nearly full; ";
      if (disk_space(folder / "a.run").free < 200'000) wrong += "it has filled the disk; ";
      if (open_run(folder / "a.run")->size() != store.stored_rows())
        wrong += "it is not whole up to there; ";
      const std::size_t before = store.stored_rows();
      fs::remove(folder / "ballast");
      if (!eventually([&] { return store.stored_rows() > before; })) wrong += "it does not go on; ";
      store.finish();
      const auto opened = open_run(folder / "a.run");
      if (store.error_message().empty() ? opened->size() != 800'000 : opened->gaps().empty())
        wrong += "what it lacks is not marked; ";
    }
    std::fprintf(stderr, "%s\n", wrong.c_str());
    ::_exit(wrong.empty() ? 0 : 1);
  }
  int status = 0;
  ::waitpid(child, &status, 0);
  if (WIFEXITED(status) && WEXITSTATUS(status) == 77)
    GTEST_SKIP() << "this machine lets nobody mount a disk";
  EXPECT_TRUE(WIFEXITED(status) && WEXITSTATUS(status) == 0);
}

}  // namespace
}  // namespace record
