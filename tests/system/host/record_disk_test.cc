// How `faultline run --record` behaves when the disk is full, or when another process tampers with
// its files.
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>

#include "tests/support/paths.h"
#include "tests/support/program.h"

namespace {

using program::Folder;
using program::has;
using program::Ran;

// Runs a script for `sh`, where `faultline` is the program and `$F` the folder.
Ran shell(const Folder& folder, const std::string& script) {
  const std::string prepare =
      "faultline() { '" + faultline_path() + "' \"$@\"; }; F='" + folder.path() + "'\n";
  return program::run({"sh", "-c", prepare + script});
}

TEST(RecordOnAFullDisk, PausesBeforeItIsFullWarnsAndRecordsTheGap) {
  if (::geteuid() != 0) GTEST_SKIP() << "needs root, to mount a small disk";
  const Folder folder;
  // Uses a private mount namespace, so that nothing is left behind.
  const Ran ran = shell(folder,
                        "unshare -m true || exit 77\n"
                        "unshare -m sh -c 'mount -t tmpfs -o size=6m small \"$1\" || exit 77\n"
                        "\"$2\" run raft-elections --for 400s --record \"$1/a.run\"; code=$?\n"
                        "\"$2\" show \"$1/a.run\"; exit $code' - \"$F\" '" +
                            faultline_path() + "'");
  if (ran.code == 77) GTEST_SKIP() << "this machine lets nobody mount a disk";
  EXPECT_EQ(ran.code, 73) << ran.out << ran.err;
  EXPECT_TRUE(has(ran.err, "a.run holds the run only up to ")) << ran.err;
  EXPECT_TRUE(has(ran.err, "the disk is nearly full, with ")) << ran.err;
  EXPECT_FALSE(has(ran.out, "recorded in ")) << ran.out;
  EXPECT_TRUE(has(ran.out, "gap: ")) << ran.out;
  EXPECT_TRUE(has(ran.out, "are missing: the disk was full or failed")) << ran.out;
}

TEST(RecordWithALimit, KeepsTheNewestPartWithinTheLimit) {
  const Folder folder;
  const Ran ran = shell(folder,
                        "faultline run raft-elections --for 400s --record-limit 4MiB --record "
                        "$F/a.run && faultline show $F/a.run");
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_TRUE(has(ran.out, "are missing: the file had reached its size limit")) << ran.out;
  EXPECT_LE(std::filesystem::file_size(folder / "a.run"), 4u << 20);
}

// Applies `$1` to the files as soon as the log holds part of the run. The log's first 32 bytes are
// a header, which SQLite syncs before it writes more.
const std::string kDisturb =
    "disturb() { faultline run raft-elections --for 120s --speed 50 --record $F/a.run & run=$!\n"
    "while [ ! -s $F/a.run-wal ]; do sleep 0.01; done; sleep 0.1\n"
    "while [ $(wc -c < $F/a.run-wal) -le 32 ]; do sleep 0.01; done; eval \"$1\"; wait $run; }\n";

TEST(RecordWhileOthers, RemoveTheFileSaysThatTheRunIsNotSaved) {
  const Folder folder;
  const Ran ran = shell(folder, kDisturb + "disturb 'rm $F/a.run'");
  EXPECT_EQ(ran.code, 73) << ran.out << ran.err;
  EXPECT_TRUE(has(ran.err, "a.run was removed while it was being recorded: this run is not saved"))
      << ran.err;
  EXPECT_FALSE(has(ran.out, "recorded in ")) << ran.out;
}

TEST(RecordWhileOthers, CutItsLogShortSaysSoAndSavesTheRun) {
  const Folder folder;
  const Ran ran = shell(folder, kDisturb + "disturb ': > $F/a.run-wal' && faultline show $F/a.run");
  EXPECT_EQ(ran.code, 0) << ran.out << ran.err;
  EXPECT_TRUE(has(ran.err, "a.run-wal was truncated; the lost data is being rewritten")) << ran.err;
  EXPECT_FALSE(has(ran.out, "gap: ")) << ran.out;
}

}  // namespace
