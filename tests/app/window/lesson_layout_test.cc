// While a lab directs the window, it shows what the step names, and the rest is one key away.
#include <fstream>

#include "app/window/shell/keys.h"
#include "app/window/widgets/message_filter.h"
#include "tests/app/window/whole.h"

namespace window {
namespace {

constexpr const char* kDirectedLab = R"(# Directed

```system
[[group]]
name = "servers"
kind = "raft"
count = 3
```

## First

```show
plot roles servers # Who leads
plot consensus_term # The term
control servers.pre_vote # Ask first
messages RequestVote
```

```until
count(leader) == 1 # One server leads
```

## Second

```show
plot consensus_log_entries # The logs
view events
control none
```

```until
elapsed > 1h # An hour passes
```
)";

struct LessonLayout : testing::Test {
  LessonLayout() {
    std::ofstream(folder / "directed.md") << kDirectedLab;
    whole.shell().preferences.all_panels = false;
    whole.want(OpenLab{folder / "directed.md", {}, false, {}});
    whole.want(Play{true});
    EXPECT_TRUE(whole.until([&] { return whole.sees("button:Next step"); })) << whole.all();
    whole.want(Play{false});
  }
  std::size_t count(const std::string& prefix) {
    return std::ranges::count_if(whole.window().stage().probes(), [&](const TestProbe& probe) {
      return probe.name.starts_with(prefix);
    });
  }
  record::Folder folder;
  Whole whole;
};

TEST_F(LessonLayout, ShowsTheStepsPlotsAndNoOthers) {
  EXPECT_TRUE(whole.sees("plot:Who leads") && whole.sees("plot:The term")) << whole.all();
  EXPECT_EQ(count("plot:"), 2u);
  whole.click("button:Next step");
  EXPECT_TRUE(whole.until([&] { return whole.sees("plot:The logs"); })) << whole.all();
  EXPECT_EQ(count("plot:"), 1u);
  EXPECT_FALSE(whole.sees("switch:Ask first"));
}

TEST_F(LessonLayout, ItsControlChangesTheSetting) {
  whole.click("switch:Ask first");
  EXPECT_TRUE(whole.until([&] { return whole.view().status.own_commands == 1; }));
}

TEST_F(LessonLayout, OneKeyShowsAllPanelsAndMessagesAndThatIsKept) {
  const std::size_t few = count("legend:");
  whole.key({kP});
  EXPECT_TRUE(whole.sees("button:+ plot") && whole.sees("button:Edit system")) << whole.all();
  EXPECT_GT(count("legend:"), few);
  whole.click("button:Show only the lesson (P)");
  EXPECT_FALSE(whole.sees("button:+ plot") || whole.sees("button:Edit system"));
  whole.click("button:Show all panels (P)");
  whole.start_again();
  EXPECT_TRUE(whole.shell().preferences.all_panels);
}

TEST_F(LessonLayout, TheTopBarSwitchesTheWorld) {
  whole.click("button:Simulated");
  whole.click("radio:Loopback: real sockets");
  EXPECT_TRUE(whole.until([&] { return whole.sees("button:Loopback"); })) << whole.all();
  EXPECT_TRUE(whole.view().loopback);
}

TEST(MessageFilters, ShowATypeWhicheverPartSendsIt) {
  const MessageFilter filter{{{"Fetch", ""}}};
  EXPECT_TRUE(filter.shows("Fetch") && filter.shows("partition 1 / Fetch"));
  EXPECT_FALSE(filter.shows("FetchReply"));
  EXPECT_TRUE(MessageFilter{}.shows("FetchReply"));
}

}  // namespace
}  // namespace window
