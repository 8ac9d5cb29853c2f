// Files with histories whose verdicts are known from elsewhere. Those in histories/ come from five
// clients of a model store: the linearizable ones by construction, the others with the bug in their
// name, confirmed by an exhaustive search.
#include <gtest/gtest.h>

#include <filesystem>

#include "labs/analysis/check/linearizability.h"
#include "labs/analysis/check/promise.h"
#include "labs/analysis/check/read_history.h"
#include "mechanisms/core/text.h"
#include "tests/support/paths.h"

namespace {

struct HistoryFile {
  std::string name;
  check::Model model;
  bool linearizable;
};

struct Collection {
  std::string folder;
  std::vector<HistoryFile> files;
};

std::vector<Collection> collections() {
  using enum check::Model;
  const Collection own{source_path("tests/labs/analysis/check/histories/"),
                       {{"register-calm.log", cas_register, true},
                        {"register-timeouts-1.log", cas_register, true},
                        {"register-timeouts-2.log", cas_register, true},
                        {"register-stale-reads.log", cas_register, false},
                        {"register-blind-cas.log", cas_register, false},
                        {"kv-appends.edn", kv, true},
                        {"kv-lost-appends.edn", kv, false},
                        {"kv-stale-reads.edn", kv, false}}};
  // From porcupine's test suite. They are judged too if they lie beside the project.
  Collection porcupine{source_path("../shared/histories/"),
                       {{"c01-ok.txt", kv, true}, {"c01-bad.txt", kv, false}}};
  for (const std::string number : {"002", "005", "007", "018", "025", "031", "049"})
    porcupine.files.push_back({"etcd_" + number + ".log", cas_register, true});
  for (const std::string number : {"000", "060", "099"})
    porcupine.files.push_back({"etcd_" + number + ".log", cas_register, false});
  if (!std::filesystem::exists(porcupine.folder)) return {own};
  return {own, porcupine};
}

TEST(HistoryFiles, HaveTheirKnownVerdicts) {
  using enum check::Verdict::Answer;
  for (const auto& [folder, files] : collections())
    for (const HistoryFile& file : files) {
      const auto verdict =
          check::check_linearizable(check::read_history_file(folder + file.name), file.model);
      EXPECT_EQ(verdict.answer, file.linearizable ? kept : broken)
          << file.name << ": " << verdict.reason;
    }
}

TEST(HistoryFiles, ThatAreLinearizableKeepTheWeakerPromises) {
  for (const auto& [folder, files] : collections())
    for (const HistoryFile& file : files)
      for (const auto promise : check::promises_kept_by("all")) {
        if (!file.linearizable || promise == check::Promise::convergent) continue;
        const auto verdict =
            check::check_promise(check::read_history_file(folder + file.name), promise, file.model);
        EXPECT_EQ(verdict.answer, check::Verdict::Answer::kept)
            << file.name << " " << core::text(promise) << ": " << verdict.reason;
      }
}

TEST(HistoryFiles, AreAllCovered) {
  for (const auto& [folder, files] : collections()) {
    std::size_t found = 0;
    for (const auto& file : std::filesystem::directory_iterator(folder))
      found += file.path().filename() != "README.md";
    EXPECT_EQ(found, files.size())
        << "add the new file of " << folder << " to the list, with its verdict";
  }
}

}  // namespace
