// The export dialog, with simulated input on the real panel.
#include <filesystem>

#include "app/window/panels/export_dialog.h"
#include "tests/app/library/made_library.h"
#include "tests/app/library/made_runs.h"
#include "tests/app/window/pictures.h"
#include "tests/app/window/tester.h"

namespace window {
namespace {

namespace fs = std::filesystem;
using namespace std::chrono_literals;

struct Opened {
  Opened() {
    library::write_run(folder / "a.run", 4s, 3);
    ExportDialog::Source source;
    source.path = folder / "a.run";
    source.name = "Split votes";
    source.shown = {core::kStart + 1500ms, core::kStart + 3500ms};
    dialog.open(source, {});
    tester.frame(3);
  }
  void into_the_folder() {
    tester.click("field:export folder");
    tester.key({kCtrl, kA});
    tester.type(folder.path());
  }
  void start_animation() {
    library::record_raft(folder / "raft.run", 5, 1s, {});
    ExportDialog::Source source;
    source.path = folder / "raft.run";
    source.name = "election";
    source.shown = {core::kStart + 5s, core::kStart + 6s};  // After the end, so it would fail.
    source.marked = {core::kStart + 100ms, core::kStart + 300ms};
    dialog.open(source, {});
    tester.frame();
    into_the_folder();
    tester.click("radio:Animation");
    tester.click("button:Save");
  }
  void wait() {
    while (dialog.busy()) tester.frame();
    tester.frame(3);
  }
  record::Folder folder;
  HeadlessUi stage{900, 640};
  ExportDialog dialog;
  ActionQueue commands;
  Tester tester{stage, [this] { dialog.draw(commands); }};
};

TEST(ExportDialog, WritesWhatIsAskedForAndShowsWhere) {
  Opened opened;
  opened.into_the_folder();
  save_picture(opened.stage, "export");
  opened.tester.click("button:Save");
  opened.wait();
  EXPECT_TRUE(opened.tester.sees("text:5 events written to")) << opened.tester.all();
  EXPECT_TRUE(fs::exists(opened.folder / "Split-votes"));
  save_picture(opened.stage, "export-done");
  opened.tester.click("button:Copy path");
  ASSERT_EQ(opened.commands.all().size(), 1u);
  EXPECT_EQ(std::get<CopyText>(opened.commands.all()[0]).text, opened.folder / "Split-votes");
  opened.tester.click("button:Close");
  EXPECT_FALSE(opened.dialog.is_open());
}

TEST(ExportDialog, TheExtensionFollowsTheFormatAndTheRangeFollowsThePlots) {
  Opened opened;
  opened.into_the_folder();
  opened.tester.click("radio:JSON lines");
  opened.tester.click("radio:What the plots show: 00:01.500 to 00:03.500");
  opened.tester.click("button:Save");
  opened.wait();
  EXPECT_TRUE(opened.tester.sees("text:2 events written to")) << opened.tester.all();
  EXPECT_TRUE(fs::exists(opened.folder / "Split-votes.jsonl"));
}

TEST(ExportDialog, APlotExportLetsTheUserChooseMetrics) {
  Opened opened;
  opened.into_the_folder();
  EXPECT_FALSE(opened.tester.sees("field:export metrics"));
  EXPECT_FALSE(opened.tester.sees("radio:Plot of metrics"));
  opened.tester.click("button:More");
  opened.tester.click("radio:Plot of metrics");
  save_picture(opened.stage, "export-more");
  opened.tester.click("field:export metrics");
  opened.tester.type("no_such_metric");
  opened.tester.click("button:Save");
  opened.wait();
  EXPECT_NE(opened.tester.all().find("no metric `no_such_metric`"), std::string::npos)
      << opened.tester.all();
  EXPECT_FALSE(fs::exists(opened.folder / "Split-votes.svg"));
}

TEST(ExportDialog, BrowsesForAFolderAndOpensTheResult) {
  Opened opened;
  fs::create_directories(opened.folder / "talks/old");
  opened.into_the_folder();
  opened.tester.click("button:Browse");
  save_picture(opened.stage, "export-browse");
  EXPECT_FALSE(opened.tester.sees("folder:a.run"));
  for (const char* item :
       {"folder:talks", "folder:old", "button:Up", "button:Use this folder", "button:Save"})
    opened.tester.click(item);
  opened.wait();
  opened.tester.click("button:Open");
  const std::string path = taken<OpenExternally>(opened.commands).at(0).path;
  EXPECT_EQ(path, opened.folder / "talks/Split-votes");
  EXPECT_TRUE(fs::exists(path));
}

TEST(ExportDialog, AnimatesTheMarkedRange) {
  Opened opened;
  opened.start_animation();
  opened.wait();
  EXPECT_TRUE(opened.tester.sees("text:Animation written to")) << opened.tester.all();
  EXPECT_TRUE(library::content(opened.folder / "election.gif").starts_with("GIF89a"));
}

TEST(ExportDialog, ACanceledAnimationLeavesNoFile) {
  Opened opened;
  opened.start_animation();
  opened.tester.click("button:Cancel");
  opened.wait();
  for (const auto& entry : fs::directory_iterator(opened.folder.path()))
    EXPECT_EQ(entry.path().filename().string().find("election"), std::string::npos);
}

TEST(ExportDialog, AsksBeforeOverwriting) {
  Opened opened;
  std::ofstream(opened.folder / "Split-votes.jsonl") << "mine";
  opened.into_the_folder();
  opened.tester.click("radio:JSON lines");
  opened.tester.click("button:Save");
  opened.wait();
  EXPECT_EQ(library::content(opened.folder / "Split-votes.jsonl"), "mine");
  save_picture(opened.stage, "export-exists");
  opened.tester.click("button:Choose another name");
  EXPECT_TRUE(opened.tester.sees("field:export name"));
  opened.tester.click("button:Save");
  opened.wait();
  opened.tester.click("button:Replace it");
  opened.wait();
  EXPECT_NE(library::content(opened.folder / "Split-votes.jsonl"), "mine");
}

TEST(ExportDialog, ANameCannotBeAPathAndEscapeCloses) {
  Opened opened;
  opened.tester.click("field:export name");
  opened.tester.key({kCtrl, kA});
  opened.tester.type("../x.csv");
  EXPECT_TRUE(opened.tester.sees("text:A name cannot contain a slash. Set the folder above."));
  opened.tester.click("button:Save");
  EXPECT_FALSE(opened.dialog.busy());
  opened.tester.key({kEscape});
  EXPECT_FALSE(opened.dialog.is_open());
}

}  // namespace
}  // namespace window
