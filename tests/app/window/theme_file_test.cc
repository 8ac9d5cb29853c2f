// Theme files: named colors override the base theme, and errors are reported with their line.
#include "app/window/widgets/theme_file.h"

#include <gtest/gtest.h>

#include "tests/support/paths.h"

namespace window {
namespace {

std::string why_no_theme(const std::string& text) {
  try {
    read_theme(text, "mine.toml");
    return "(it was read)";
  } catch (const ThemeError& bad) {
    return bad.what();
  }
}

TEST(ThemeFile, OverridesColorsOfABuiltInTheme) {
  const Theme mine =
      read_theme("base = \"light\"\naccent = \"#a1B2c3\"\nseries = [\"#010203\"]\n", "mine.toml");
  EXPECT_EQ(mine.accent, rgb(0xa1b2c3));
  EXPECT_EQ(mine.series[0], rgb(0x010203));
  EXPECT_EQ(mine.series[1], light_theme().series[1]);
  EXPECT_EQ(mine.text, light_theme().text);
  EXPECT_FALSE(mine.dark);
  EXPECT_EQ(read_theme("", "mine.toml").ground, dark_theme().ground);
}

TEST(ThemeFile, IsRefusedWithLineAndName) {
  EXPECT_EQ(why_no_theme("\ngrond = \"#000000\"\n"),
            "mine.toml, line 2: unknown color `grond`, did you mean `ground`?");
  EXPECT_EQ(why_no_theme("text = \"white\"\n"),
            "mine.toml, line 1: `text` takes a color such as \"#56b4e9\"");
  EXPECT_EQ(why_no_theme("text = \"#12345g\"\n"),
            "mine.toml, line 1: `text` takes a color such as \"#56b4e9\"");
  EXPECT_EQ(why_no_theme("text = 7\n"),
            "mine.toml, line 1: `text` takes a color such as \"#56b4e9\"");
  EXPECT_EQ(why_no_theme("base = \"mauve\"\n"),
            "mine.toml, line 1: `base` must be \"dark\", \"light\" or \"high contrast\"");
  EXPECT_EQ(why_no_theme("series = []\n"),
            "mine.toml, line 1: `series` must be a list of 1 to 8 colors");
  EXPECT_EQ(why_no_theme("series = [\"#000000\",\n 3]\n"),
            "mine.toml, line 2: `series` takes colors such as \"#56b4e9\"");
  EXPECT_TRUE(why_no_theme("text =\n").starts_with("mine.toml, line 1: "))
      << why_no_theme("text =\n");
  EXPECT_TRUE(why_no_theme(std::string(100'000, '#')).starts_with("mine.toml, line 1: "));
  EXPECT_THROW(load_theme("/nowhere/mine.toml"), ThemeError);
}

TEST(ThemeFile, WarnsOfLowContrast) {
  for (const Theme* theme : {&dark_theme(), &light_theme(), &high_contrast_theme()})
    EXPECT_TRUE(contrast_warnings(*theme).empty()) << contrast_warnings(*theme).front();
  const auto warnings =
      contrast_warnings(read_theme("text = \"#222222\"\nseries = [\"#202020\"]\n", "mine.toml"));
  ASSERT_EQ(warnings.size(), 4u);
  EXPECT_TRUE(warnings[0].starts_with("`text` on `ground` has a contrast of 1.")) << warnings[0];
  EXPECT_TRUE(warnings[1].starts_with("`series 1` on `ground` ")) << warnings[1];
}

TEST(ThemeFile, TheExampleLoadsAndIsLegible) {
  const Theme dusk = load_theme(source_path("assets/themes/dusk.toml"));
  EXPECT_NE(dusk.ground, dark_theme().ground);
  for (const auto& warning : contrast_warnings(dusk)) ADD_FAILURE() << warning;
}

TEST(ThemeFile, IsDistinguishedFromAThemeName) {
  EXPECT_TRUE(is_theme_path("mine.toml"));
  EXPECT_TRUE(is_theme_path("~/themes/mine"));
  EXPECT_FALSE(is_theme_path("high contrast"));
}

}  // namespace
}  // namespace window
