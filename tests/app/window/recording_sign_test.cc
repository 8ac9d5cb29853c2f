// What the window shows about the file a run is recorded to, especially when the disk is full.
#include "app/window/shell/recording_indicator.h"
#include "tests/app/window/playing.h"
#include "tests/app/window/whole.h"

namespace window {
namespace {

using record::MadeDisk;

session::SessionConfig recorded(const std::string& path, MadeDisk& disk) {
  session::SessionConfig origin;
  origin.lab = catalog::load_lab("raft-elections");
  origin.seed = origin.lab.seed;
  origin.program = "faultline test";
  origin.path = path;
  origin.disk_space = disk.space();
  return origin;
}

struct SignOfFullDisk : testing::Test {
  record::Folder folder;
  MadeDisk disk;
};

TEST_F(SignOfFullDisk, AppearsImmediatelyAndClearsIfNothingIsLost) {
  Playing playing(std::make_unique<session::Session>(recorded(folder / "a.run", disk)));
  const auto sign = [&] { return recording_indicator(playing.view().status); };
  playing.want(Play{true});
  ASSERT_TRUE(playing.until([&] { return sign().saved; }));
  EXPECT_EQ(sign().label, "Recording");
  disk.free = 0;
  ASSERT_TRUE(playing.until([&] { return sign().trouble; }));
  EXPECT_FALSE(sign().saved);
  EXPECT_EQ(sign().label, "Not saved");
  EXPECT_NE(sign().tip.find("The disk is nearly full"), std::string::npos) << sign().tip;
  ASSERT_EQ(playing.said.size(), 1u) << "and it is said once";
  disk.free = std::uint64_t{100} << 30;
  ASSERT_TRUE(playing.until([&] { return !sign().trouble; }));
  playing.frame();
  ASSERT_EQ(playing.said.size(), 2u);
  EXPECT_NE(playing.said[1].find("Nothing was lost"), std::string::npos) << playing.said[1];
}

TEST_F(SignOfFullDisk, SaysHowMuchIsLostAndTheTimelineShowsWhereItWas) {
  session::SessionConfig origin = recorded(folder / "a.run", disk);
  origin.memory = 4 << 20;
  origin.lab.steps.clear();  // The run would pause after each.
  Whole whole;
  whole.shell().open(std::make_unique<session::Session>(std::move(origin)));
  whole.want(SetSpeed{8});
  whole.want(Play{true});
  ASSERT_TRUE(whole.until([&] { return whole.sees("recording:Recording"); })) << whole.all();
  const float fork = whole.window().stage().find("button:Fork here")->least.x;
  disk.free = 0;
  ASSERT_TRUE(whole.until([&] { return whole.sees("recording:Losing events"); }));
  EXPECT_NE(recording_indicator(whole.view().status).tip.find("are lost so far"),
            std::string::npos);
  EXPECT_EQ(whole.window().stage().find("button:Fork here")->least.x, fork) << "nothing moves";
  disk.free = std::uint64_t{100} << 30;
  ASSERT_TRUE(whole.until([&] { return whole.sees("recording:Recording"); }));
  ASSERT_TRUE(whole.until([&] { return whole.sees("gap"); })) << whole.all();
}

TEST(RecordingIndicator, PersistsForARemovedFile) {
  record::Folder folder;
  MadeDisk disk;
  Playing playing(std::make_unique<session::Session>(recorded(folder / "a.run", disk)));
  playing.want(Play{true});
  ASSERT_TRUE(playing.until([&] { return recording_indicator(playing.view().status).saved; }));
  std::filesystem::remove(folder / "a.run");
  ASSERT_TRUE(playing.until([&] { return recording_indicator(playing.view().status).trouble; }));
  EXPECT_NE(recording_indicator(playing.view().status).tip.find("deleted"), std::string::npos);
}

}  // namespace
}  // namespace window
