#include "app/window/shell/open_file.h"

#include "tests/app/library/made_library.h"

namespace window {
namespace {

using namespace std::chrono_literals;

FileContent opened(const std::string& path, bool cancelled = false) {
  return open_file(path, cancelled);
}

std::string refusal(const std::string& path) {
  const auto answer = opened(path);
  const auto* const refused = std::get_if<OpenError>(&answer);
  return refused != nullptr ? refused->message : "(it was opened)";
}

TEST(OpenFile, ARunIsOpenedWhateverItsNameIs) {
  const record::Folder folder;
  library::write_run(folder / "a.sqlite", 2s, 1, 77);
  const auto answer = opened(folder / "a.sqlite");
  ASSERT_TRUE(std::holds_alternative<RunFile>(answer));
  EXPECT_EQ(std::get<RunFile>(answer)->header().seed, 77u);
}

TEST(OpenFile, ALabIsLeftForTheWindowToOpen) {
  const record::Folder folder;
  std::ofstream(folder / "mine.md") << "# Mine\n";
  const auto answer = opened(folder / "mine.md");
  ASSERT_TRUE(std::holds_alternative<LabFile>(answer));
}

TEST(OpenFile, AThemeIsLeftForTheWindowToUse) {
  const record::Folder folder;
  std::ofstream(folder / "mine.toml") << "base = \"dark\"\n";
  const auto answer = opened(folder / "mine.toml");
  ASSERT_TRUE(std::holds_alternative<ThemeFile>(answer));
}

TEST(OpenFile, AnythingElseIsRejectedByName) {
  const record::Folder folder;
  std::ofstream(folder / "song.mp3") << "la";
  std::ofstream(folder / "empty.run");
  std::ofstream(folder / "other.db")
      << std::string("SQLite format 3\0", 16) << std::string(5000, 'x');
  EXPECT_EQ(refusal(folder / "song.mp3"),
            "song.mp3 is not a run (.run), lab (.md), theme (.toml) or sweep.");
  EXPECT_NE(refusal(folder / "empty.run").find("cannot be opened"), std::string::npos);
  EXPECT_NE(refusal(folder / "other.db").find("cannot be opened"), std::string::npos);
  EXPECT_EQ(refusal(folder / "nothing.run"), "No such file: " + (folder / "nothing.run") + ".");
  EXPECT_NE(refusal(folder.path()).find("is a folder"), std::string::npos);
}

TEST(OpenFile, CancellingEndsTheCheckOfALargeRun) {
  const record::Folder folder;
  library::write_run(folder / "large.run", 2s, 0, 1, "lab", 200'000);
  const auto answer = opened(folder / "large.run", true);
  ASSERT_TRUE(std::holds_alternative<OpenError>(answer));
  EXPECT_EQ(std::get<OpenError>(answer).message, "large.run was not opened: cancelled.");
}

}  // namespace
}  // namespace window
