// The glossary dialog: shows a clicked term with a live example, or searches for one.
#pragma once
#include <memory>
#include <string>

#include "app/window/shell/background_closer.h"
#include "app/window/shell/view.h"

namespace window {

class LiveExample;

class GlossaryDialog {
 public:
  GlossaryDialog();
  ~GlossaryDialog();
  void open(const std::string& term = "");  // Empty: start with the list.
  bool is_open() const { return open_; }
  bool busy() const;  // An example is playing.
  // `seconds`: since the previous frame. `predicting`: the lab whose prediction is open, if any; an
  // example from it waits.
  void draw(double seconds, const std::string& predicting, ActionQueue& actions);

 private:
  void show(const std::string& term);
  void close();
  void draw_list();
  bool open_ = false;
  std::string search_, term_;
  BackgroundCloser closer_;
  std::unique_ptr<LiveExample> example_;  // Null: the term has none.
};

}  // namespace window
