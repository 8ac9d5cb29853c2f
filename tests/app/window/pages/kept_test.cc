// Bookmarks, queries and gateways, through the whole window.
#include <filesystem>

#include "labs/engine/record/open_run.h"
#include "tests/app/library/made_library.h"
#include "tests/app/window/whole.h"

namespace window {
namespace {

using namespace std::chrono_literals;

// Another user's run, opened here.
struct Kept : testing::Test {
  Kept() { library::write_run(path, 4s, 20, 77); }
  void open() {
    whole.want(OpenRun{path});
    EXPECT_TRUE(whole.until(
        [&] { return whole.shell().player() != nullptr && whole.view().indexed >= 1; }));
    whole.window().draw_until_stable();
  }
  record::Folder folder;
  const std::string path = folder / "hers.run";
  Whole whole;
};

// None if the file cannot be read just now: the window writes it on another thread.
record::Bookmarks bookmarks_on_disk(const std::string& path) {
  try {
    return *record::open_run(path)->bookmarks();
  } catch (const record::BadRun&) {
    return {};
  }
}

TEST_F(Kept, ANoteOnAMomentIsInTheFileAndTheFileOpensThere) {
  open();
  EXPECT_EQ(whole.view().at, core::kStart) << "of a run without bookmarks the beginning is shown";
  whole.want(Seek{core::kStart + 2s});
  whole.key({kB});
  ASSERT_TRUE(whole.until([&] { return whole.sees("field:note"); }))
      << "its tab comes to the front" << whole.all();
  whole.click("field:note");
  whole.type("the lost write");
  whole.click("check:opens here");
  ASSERT_TRUE(whole.until([&] {
    const record::Bookmarks all = bookmarks_on_disk(path);
    return all.size() == 1 && all[0].text == "the lost write" && all[0].opens;
  })) << "it lies in the file";
  EXPECT_TRUE(whole.sees("flag:0")) << "and on the timeline";
  whole.start_again();
  open();
  EXPECT_EQ(whole.view().at, core::kStart + 2s);
  EXPECT_TRUE(whole.sees("bookmark:0")) << "with the note beside it";
}

TEST_F(Kept, ABookmarkIsRemoved) {
  record::save_bookmarks(path,
                         {{core::kStart + 1s, "one", false}, {core::kStart + 3s, "two", false}});
  open();
  whole.want(ShowPanel{"bookmarks"});
  whole.click("bookmark:1");
  EXPECT_EQ(whole.view().at, core::kStart + 3s);
  whole.click("button:remove 0");
  EXPECT_TRUE(whole.until([&] {
    const record::Bookmarks all = bookmarks_on_disk(path);
    return all.size() == 1 && all[0].text == "two";
  }));
}

TEST_F(Kept, AQuerysResultLinksToItsMoments) {
  open();
  whole.want(ShowPanel{"sql"});
  whole.click("question");
  whole.key({kCtrl, kA});
  whole.type("select t_ns, kind from events where t_ns > 1000000000 order by row limit 2");
  whole.click("button:Run query");
  ASSERT_TRUE(whole.until([&] {
    return whole.sees("text:2 rows") || whole.all().find("text:2 rows, in") != std::string::npos;
  })) << whole.all();
  const std::string first =
      std::to_string(whole.view()
                         .run.at(whole.view().run.first_at_or_after(core::kStart + 1s + 1ns))
                         .event.at.time_since_epoch()
                         .count());
  whole.click("button:" + first);
  EXPECT_EQ(std::to_string(whole.view().at.time_since_epoch().count()), first);
}

TEST_F(Kept, AResultIsCopiedInAFormatOtherProgramsRead) {
  open();
  whole.want(ShowPanel{"sql"});
  whole.click("question");
  whole.key({kCtrl, kA});
  whole.type("select null as a, '=1' as b, 2.5 as c, 'x,y' as d");
  whole.click("button:Run query");
  whole.click("button:Copy as CSV");
  EXPECT_EQ(whole.window().clipboard_text(), "a,b,c,d\n,'=1,2.5,\"x,y\"\n");
}

TEST_F(Kept, AFailedQuerySaysWhyAndASlowOneCanBeCancelled) {
  open();
  whole.want(ShowPanel{"sql"});
  whole.click("question");
  whole.key({kCtrl, kA});
  whole.type("select sendr from messages");
  whole.click("button:Run query");
  ASSERT_TRUE(whole.until([&] {
    return whole.all().find("did you mean `sender`?") != std::string::npos;
  })) << whole.all();
  whole.click("question");
  whole.key({kCtrl, kA});
  whole.type(
      "with recursive c(x) as (select 1 union all select x + 1 from c) select max(x) from c");
  whole.click("button:Run query");
  whole.click("button:Cancel");
  ASSERT_TRUE(whole.until([&] {
    return whole.all().find("it was cancelled") != std::string::npos;
  })) << whole.all();
}

TEST(GatewaysInWindow, CanBeToggledOnlyInALoopbackWorld) {
  Whole whole;
  whole.want(OpenLab{"raft-elections", {}, false, {}});
  ASSERT_TRUE(whole.until([&] { return whole.shell().player() != nullptr; }));
  whole.click("button:System");
  EXPECT_FALSE(whole.sees("switch:resp"));
  whole.want(OpenLab{"raft-elections", {}, true, {}});
  whole.want(Play{true});
  whole.click("button:System");
  whole.click("switch:resp");
  ASSERT_TRUE(whole.until([&] { return whole.view().status.gateways.size() == 1; }));
  ASSERT_TRUE(whole.until([&] {
    return whole.sees("button:" + whole.view().status.gateways[0].addresses[0]);
  })) << whole.all();
  whole.click("switch:resp");
  ASSERT_TRUE(whole.until([&] { return whole.view().status.gateways.empty(); }));
}

}  // namespace
}  // namespace window
