// Small designs for the tests of the review.
#pragma once
#include <gtest/gtest.h>

#include <filesystem>

#include "labs/analysis/review/review.h"
#include "labs/text/strings.h"
#include "tests/support/paths.h"
#include "tests/support/program.h"

namespace review {

// Its store could take the whole load, and any zone may fail.
inline constexpr std::string_view kCachedStore = R"(
group = [
  { name = "users", kind = "users", to = ["app"], place = ["eu-west-1"], settings = { keys.count = 20, mix.reads = 0.95 } },
  { name = "app", kind = "service", count = 3, to = ["cache", "db"], settings = { workers = 2, time = "10ms" } },
  { name = "cache", kind = "cache", count = 3 },
  { name = "db", kind = "ranges", count = 3, settings = { time = "1ms" } },
]
connection = [{ from = "users", to = "app", settings = { timeout = "900ms" } }]
)";

// Named endpoints, a primary with replicas, and a subscriber.
inline constexpr std::string_view kOrders = R"(
group = [
  { name = "users", kind = "users", to = ["api"], place = ["eu-west-1"], settings = { request = { view = 2, buy = 1 } } },
  { name = "api", kind = "service", count = 3, on.view = ["db.get"], on.buy = ["bank.pay", "db.put", "events.publish sold"] },
  { name = "bank", kind = "service", count = 2, on.pay = ["work 2ms"] },
  { name = "db", kind = "replica", count = 3, place = ["eu-west-1"], settings = { mode = "semi_sync" } },
  { kind = "monitor", to = ["db"], place = ["eu-west-1c"], settings = { quorum = 2 } },
  { name = "events", kind = "broker", count = 3 },
  { name = "mail", kind = "service", count = 2, settings = { workers = 2 }, on."events.sold" = ["work 5ms"] },
]
connection = [{ from = "api", to = "db", settings = { read_from = "primary" } }]
)";

inline constexpr std::string_view kShards = R"(
group = [
  { name = "users", kind = "users", to = ["db"], place = ["eu-west-1"], settings = { keys.count = 1000, keys.skew = 0 } },
  { name = "db", kind = "ranges", count = 3, settings = { workers = 2, time = "8ms", ranges = 9, rebalance_leaders = "500ms" } },
]
)";

// Two single points of failure. `app` can serve 800 requests a second.
inline constexpr std::string_view kOneServer = R"(
group = [
  { name = "users", kind = "users", to = ["app"] },
  { name = "app", kind = "service", count = 1, to = ["db"], settings = { time = "10ms" } },
  { name = "db", kind = "raft", count = 1 },
]
)";

inline std::string edited(std::string_view system, std::string_view from, std::string_view to) {
  EXPECT_NE(system.find(from), std::string_view::npos) << from;
  return strings::replace_all(std::string(system), from, to);
}

inline Design design_of(std::string_view system, const Entries& requirements,
                        Entries assumptions = {}) {
  assumptions.emplace("soak_events", "0");  // A long soak would cover for the other trials.
  const std::string text =
      with_block("# Test\n", kSystemBlock, "link.delay = \"500us\"\n" + std::string(system));
  return read_design("test", with_entries(with_entries(text, kRequirementsBlock, requirements),
                                          kAssumptionsBlock, assumptions));
}

// From the folder designs/.
inline Design design_in(const std::string& name) {
  std::vector<std::filesystem::path> files;
  for (const auto& file : std::filesystem::recursive_directory_iterator(
           source_path("tests/labs/analysis/review/designs")))
    if (file.path().filename() == name + ".md") files.push_back(file.path());
  if (files.size() != 1)
    throw std::invalid_argument(std::to_string(files.size()) + " designs are called " + name);
  Design design = read_design("known", program::text_of(files[0]));
  // The other flaws must be found even where they would show only after the soak.
  if (constexpr std::array kWithSoak{"soak", "sound", "chance", "jobs", "aftermath"};
      !std::ranges::contains(kWithSoak, files[0].parent_path().filename().string()))
    design.assumptions.soak_events = 0;
  return design;
}

inline Report quick_review(const Design& design, bool tries_fixes = false) {
  return run_review(design, {.is_thorough = false, .tries_fixes = tries_fixes});
}

inline std::string summary_of(const Report& report) {
  std::string text;
  for (const Verdict& verdict : report.verdicts)
    text += verdict.title + ": " + verdict.sentence +
            (verdict.fix ? " Fix: " + strings::join(verdict.fix->changes, "; ") + ". " +
                               verdict.fix->sentence
                         : "") +
            "\n";
  for (const Weakness& weakness : report.weaknesses) text += weakness.sentence + "\n";
  return text + report.load.tenfold;
}

// The users call `api`.
inline Design small_design(const std::string& users, const std::string& groups,
                           Entries requirements, Entries assumptions = {}) {
  requirements.emplace("load", "100/s");
  assumptions.emplace("search_runs", "8");
  return design_of(
      "group = [{ kind = 'users', to = ['api'], settings = { " + users + " } }, " + groups + "]",
      requirements, assumptions);
}
inline std::string api(const std::string& more) {
  return "{ name = 'api', kind = 'service', count = 2, " + more + " }, ";
}

inline testing::AssertionResult ends_as(Status status, const std::string& reason,
                                        const Design& design) {
  const Report report = quick_review(design);
  if (report.verdicts.back().status == status &&
      report.verdicts.back().sentence.find(reason) != std::string::npos)
    return testing::AssertionSuccess();
  return testing::AssertionFailure() << core::text(report.verdicts.back().status) << "\n"
                                     << summary_of(report);
}

}  // namespace review
