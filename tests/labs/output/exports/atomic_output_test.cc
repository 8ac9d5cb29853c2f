// Output is whole or absent, however the process ends.
#include "labs/output/exports/atomic_output.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/inotify.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>

#include "labs/engine/record/run_file.h"
#include "tests/labs/output/exports/exported.h"

namespace exports {
namespace {

// Exports in a child process, which gets the signal halfway. Returns its wait status.
int export_until_signal(const char* format, const std::string& path, int signal) {
  const auto run = hostile_run();
  const pid_t child = ::fork();
  if (child == 0) {
    static int fatal_signal = 0;
    fatal_signal = signal;
    std::signal(SIGINT, SIG_DFL);
    ExportRequest request{.format = find_format(format), .path = path, .force = true};
    request.body_text = [](const record::Recording&, const record::Event& event, core::BytesView) {
      if (event.id >= 20) std::raise(fatal_signal);
      return std::string("text");
    };
    [&]() noexcept { export_recording(*run, request); }();
    ::_exit(0);
  }
  int status = 0;
  ::waitpid(child, &status, 0);
  return status;
}

TEST(AtomicOutput, AnInterruptedOrKilledExportLeavesNothing) {
  const record::Folder folder;
  const int unnamed = ::open(folder.path().c_str(), O_TMPFILE | O_WRONLY, 0600);
  if (unnamed < 0) GTEST_SKIP() << "this file system has no unnamed files";
  ::close(unnamed);
  for (const int signal : {SIGINT, SIGKILL})
    for (const char* format : {"json", "csv"}) {
      EXPECT_EQ(WTERMSIG(export_until_signal(format, folder / "out", signal)), signal) << format;
      EXPECT_TRUE(std::filesystem::is_empty(folder.path())) << format;
    }
}

TEST(AtomicOutput, AFileThatAppearsInTheMeantimeIsKept) {
  const record::Folder folder;
  AtomicOutput slow(folder / "out", {});
  write_file(folder / "out", "mine");
  EXPECT_THROW(slow.finish(), record::StoreError);
  EXPECT_EQ(content(folder / "out"), "mine");
}

TEST(AtomicOutput, OnlyItsOwnerCanReadAPrivateFile) {
  const record::Folder folder;
  write_file(folder / "out", "secret", {.is_private = true});
  EXPECT_EQ(std::filesystem::status(folder / "out").permissions(), std::filesystem::perms{0600});
}

TEST(AtomicOutput, NothingIsRemovedThroughALink) {
  const record::Folder folder;
  write_file(folder / "thesis", "mine");
  std::filesystem::create_symlink(folder.path(), folder / "link");
  for (const char* link : {"link", "link/"})
    remove_own_files(folder / link, [](const std::string&) { return true; });
  EXPECT_EQ(content(folder / "thesis"), "mine");
}

TEST(AtomicOutput, AReplacedFileKeepsItsPermissions) {
  const record::Folder folder;
  write_file(folder / "out", "old", {.is_private = true});
  write_file(folder / "out", "new", {.replace = true});
  using std::filesystem::perms;
  EXPECT_EQ(std::filesystem::status(folder / "out").permissions(),
            perms::owner_read | perms::owner_write);
}

void write_folder(const std::string& path, std::string_view text) {
  AtomicOutput output(path, {.replace = true, .is_folder = true});
  for (const char* name : {"a.csv", "b.csv"}) output.write(text, output.begin_file(name));
  output.finish();
}

// The kernel reports the changes to the old folder in order. A file that is deleted before the
// folder has lost its name would be missing after a kill at that moment.
TEST(AtomicOutput, AReplacedFolderIsWholeAtEveryMoment) {
  const record::Folder folder;
  const std::string target = folder / "out";
  write_folder(target, "old");
  std::filesystem::permissions(target, std::filesystem::perms::owner_all);
  const int changes = ::inotify_init1(IN_NONBLOCK);
  ASSERT_GE(::inotify_add_watch(changes, target.c_str(), IN_DELETE | IN_MOVE_SELF), 0);
  write_folder(target, "new");

  alignas(inotify_event) char events[4096];
  ASSERT_GT(::read(changes, events, sizeof events), 0);
  ::close(changes);
  EXPECT_EQ(reinterpret_cast<const inotify_event*>(events)->mask, std::uint32_t{IN_MOVE_SELF});
  EXPECT_EQ(content(target + "/a.csv") + content(target + "/b.csv"), "newnew");
  EXPECT_EQ(std::filesystem::status(target).permissions(), std::filesystem::perms::owner_all);
  EXPECT_EQ(std::distance(std::filesystem::directory_iterator(folder.path()), {}), 1);
}

}  // namespace
}  // namespace exports
