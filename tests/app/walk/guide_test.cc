// What the window hides, refuses and waits for while it guides a person.
#include <fstream>

#include "tests/app/walk/visitor.h"
#include "tests/support/program.h"

namespace window {
namespace {

using namespace std::chrono_literals;

constexpr const char* kThreeServers = R"(# Three servers

```system
[[group]]
name = "servers"
kind = "raft"
count = 3
```
)";

constexpr const char* kMystery = R"(
## Challenge: No leader

```show
plot consensus_term # Terms
view events
```

```alerts
elapsed > 2s # Something is wrong
```

```actions
Repair
    wait 1s; heal
```

```until
count(leader) == 1 # One server leads
elapsed > 5s
```

```bugs
The cause
[at 1s isolate S1; skew S2 +77ms; delay S3 7ms; set servers.pre_vote=on] One
    fix Repair
    It was one.
[at 1s isolate S2; skew S1 +77ms; delay S3 7ms; set servers.pre_vote=on] Another
    fix Repair
    It was another.
```
)";

struct Guided : testing::Test {
  std::string lab_with(const std::string& rest) {
    std::ofstream(folder / "lab.md") << kThreeServers << rest;
    return folder / "lab.md";
  }
  program::Folder folder;
};

// The ways in which the window could tell the cause of kMystery.
std::vector<bool> signs_of_the_cause(Visitor& visitor) {
  const RunView view = visitor.view();
  bool names_partition = false;
  view.shared->visit(0, view.run.size(), [&](const record::Event& event, core::BytesView) {
    names_partition = names_partition || view.run.name(event.type) == "partition";
  });
  return {names_partition,
          !session::commands_of(view.run).empty(),
          !view.line.marks().empty(),
          !view.line.setting_change_rows().empty(),
          !view.moment.links.empty(),
          view.can_undo,
          visitor.sees_part("chip:"),
          visitor.sees_part("cut:"),
          visitor.sees_part("cause:")};
}

TEST_F(Guided, AnIncidentHidesItsCauseUntilThePostmortem) {
  Visitor visitor(lab_with(kMystery));
  visitor.click("button:Take the page");
  visitor.run_to(3s);
  EXPECT_TRUE(visitor.sees("alert:Something is wrong") && visitor.sees("plot:Terms"));
  EXPECT_EQ(signs_of_the_cause(visitor), std::vector(9, false));
  visitor.want(ToggleAllPanels{});
  EXPECT_EQ(signs_of_the_cause(visitor), std::vector(9, false));
  visitor.want(SelectNode{1});
  visitor.want(ShowPanel{"inspector"});
  EXPECT_TRUE(visitor.sees("inspected:S1"));
  EXPECT_FALSE(visitor.sees("button:System") || visitor.sees_part("control of "));
  visitor.run_to(60s);
  EXPECT_EQ(signs_of_the_cause(visitor), std::vector(9, true));
}

TEST_F(Guided, AnIncidentAllowsOnlyItsActions) {
  Visitor visitor(lab_with(kMystery));
  visitor.run_to(3s);
  const std::size_t faults = visitor.view().status.own_commands;
  for (const UiAction& action : std::vector<UiAction>{
           IssueCommand{"heal"}, Undo{}, Fork{core::kStart}, GuessBug{0}, OpenDialog{"what if"},
           OpenDialog{"export"}, OpenDialog{"edit"}, ExportRun{}, CompareRuns{}}) {
    visitor.want(action);
    EXPECT_TRUE(visitor.view().is_open_incident());
    EXPECT_EQ(visitor.view().status.own_commands, faults);
  }
  visitor.click("node:S3", 1);
  EXPECT_FALSE(visitor.sees_part("menu:"));
  visitor.want(Seek{core::kStart + 1s});
  visitor.click("button:Repair");
  EXPECT_EQ(visitor.view().status.attempt->incident->taken.size(), 1u) << "no dialog covers it";
}

TEST_F(Guided, AnIncidentThatIsOverCanBeForkedAndOpensWithAnotherCause) {
  const std::string lab = lab_with(kMystery);
  Visitor visitor(lab);
  visitor.run_to(60s);
  const bool was_one = visitor.sees("cause:One");
  visitor.want(Fork{core::kStart + 3s});
  EXPECT_EQ(visitor.view().branch, 1u);
  EXPECT_EQ(visitor.view().status.trouble, "");
  EXPECT_EQ(visitor.view().status.own_commands, 4u);
  visitor.want(OpenLab{lab, {}, false, {}});
  visitor.run_to(60s);
  EXPECT_TRUE(visitor.sees(was_one ? "cause:Another" : "cause:One"));
}

TEST_F(Guided, ADoubleClickDoesNotReachTheNextTask) {
  const std::string ask = "```ask\nWho?\n[x] S1\n    Yes.\n[ ] S2\n    No.\n```\n";
  Visitor visitor(lab_with("## Guess\n" + ask + ask + "```until\nelapsed > 1h\n```\n"));
  visitor.click("button:Skip");
  visitor.click_again();
  EXPECT_TRUE(visitor.sees("moment:Predict"));
  visitor.frame(0, 1);
  visitor.click_again();
  EXPECT_FALSE(visitor.sees("moment:Predict"));
}

TEST_F(Guided, ALoopbackRunPausesAtTheExplanation) {
  Visitor visitor(lab_with("## Wait\n```until\nelapsed > 10ms\n```\n"), true);
  visitor.watch_for("button:Finish");
  for (int i = 0; i < 8; ++i) visitor.frame(0.25);
  visitor.settle();
  EXPECT_FALSE(visitor.view().playing);
}

}  // namespace
}  // namespace window
