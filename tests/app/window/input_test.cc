// No input is lost, however low the frame rate.
#include <gtest/gtest.h>

#include "app/window/platform/headless_ui.h"
#include "app/window/platform/input_queue.h"
#include "app/window/widgets/widgets.h"
#include "imgui.h"

namespace window {
namespace {

class AButton {
 public:
  explicit AButton(HeadlessUi& stage) : stage_(stage) {}
  void frame() {
    stage_.frame([this] {
      ImGui::SetNextWindowPos({0, 0});
      ImGui::SetNextWindowSize({300, 200});
      ImGui::Begin("w", nullptr, ImGuiWindowFlags_NoDecoration);
      ImGui::SetCursorPos({20, 20});
      if (button("press")) ++pressed;
      if (key_pressed(kF5, false)) ++f5;
      ImGui::End();
    });
  }
  int pressed = 0, f5 = 0;

 private:
  HeadlessUi& stage_;
};

// Draws frames until all input and its effects have been processed.
void see_all(HeadlessUi& stage, AButton& window) {
  while (stage.input.has_pending()) window.frame();
  window.frame();
}

TEST(InputQueue, ClicksWithinOneFrameAreAllFound) {
  HeadlessUi stage(300, 200);
  AButton window(stage);
  window.frame();
  stage.input.move(40, 30);
  for (int i = 0; i < 20; ++i) {
    stage.input.button(0, true);
    stage.input.button(0, false);
  }
  see_all(stage, window);
  EXPECT_EQ(window.pressed, 20);
}

TEST(InputQueue, AKeyThatGoesDownAndUpBetweenTwoFramesIsFound) {
  HeadlessUi stage(300, 200);
  AButton window(stage);
  window.frame();
  for (int i = 0; i < 20; ++i) {
    stage.input.key(kF5, true);
    stage.input.key(kF5, false);
  }
  see_all(stage, window);
  EXPECT_EQ(window.f5, 20);
}

TEST(InputQueue, AClickKeepsItsPositionAfterTheMouseMovesOn) {
  HeadlessUi stage(300, 200);
  AButton window(stage);
  window.frame();
  for (int i = 0; i < 10; ++i) {
    stage.input.move(40, 30);
    stage.input.button(0, true);
    stage.input.button(0, false);
    stage.input.move(250, 180);
  }
  while (stage.input.has_pending()) window.frame();
  EXPECT_EQ(window.pressed, 10);
}

// Letters, and keys that change the text, in the order in which they were pressed.
TEST(InputQueue, WhatIsTypedWithinOneFrameIsTypedInOrder) {
  HeadlessUi stage(300, 200);
  char text[20] = "";
  const auto frame = [&] {
    stage.frame([&] {
      ImGui::Begin("w");
      ImGui::SetKeyboardFocusHere();
      ImGui::InputText("t", text, sizeof text);
      ImGui::End();
    });
  };
  frame();
  frame();
  const auto type = [&](int key, unsigned int character) {
    stage.input.key(key, true);
    if (character != 0) stage.input.push_character(character);
    stage.input.key(key, false);
  };
  type(kX, 'x');
  type(kBackspace, 0);
  type(kY, 'y');
  type(kLeft, 0);
  type(kZ, 'z');
  while (stage.input.has_pending()) frame();
  frame();
  EXPECT_STREQ(text, "zy");
}

TEST(InputQueue, LosingFocusReleasesEverything) {
  HeadlessUi stage(300, 200);
  AButton window(stage);
  stage.input.key(kCtrl, true);
  stage.input.button(0, true);
  while (stage.input.has_pending()) window.frame();
  EXPECT_TRUE(ImGui::GetIO().KeyCtrl);
  stage.input.release_all();
  window.frame();
  EXPECT_FALSE(ImGui::GetIO().KeyCtrl);
  EXPECT_FALSE(ImGui::GetIO().MouseDown[0]);
}

}  // namespace
}  // namespace window
