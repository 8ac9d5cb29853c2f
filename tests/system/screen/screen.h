// A real window on a private display (Xvfb), driven by real mouse and key events (XTest, through
// xdotool). The window writes its contents to a file; tests find widgets by name and wait for
// conditions, never for a fixed time. All processes are started here and stopped by process id, and
// use a temporary folder.
#pragma once
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "tests/support/program.h"

namespace window {

// The window's latest state: see app/window/platform/state_file.cc.
struct Seen {
  std::map<std::string, std::string> facts;
  struct Box {
    int left, top, right, bottom;
    int x() const { return (left + right) / 2; }
    int y() const { return (top + bottom) / 2; }
  };
  std::map<std::string, Box> boxes;  // The first of each name.
  double number(const std::string& fact) const;
  std::string first(const std::string& prefix) const;  // The first name with this prefix, or empty.
  bool has(const std::string& name) const { return boxes.count(name) > 0; }
};

class Screen {
 public:
  static bool available();  // Whether Xvfb and xdotool are installed.
  // Starts `faultline ARGS` in this home folder, or in the test's own folder if it is empty.
  explicit Screen(const std::vector<std::string>& arguments, const std::string& home = {});
  ~Screen();

  Seen seen() const;
  // Waits for the condition. Returns false if the program exits, and throws with what is on screen
  // after kWaitLimit.
  bool wait(const std::function<bool(const Seen&)>& is_so);
  bool wait_for(const std::string& name);  // Waits for a widget with this name.
  void move(int x, int y);
  void click(int x, int y, int button = 1);
  void click(const std::string& name, int button = 1);
  void drag(const std::vector<std::pair<int, int>>& path, int button = 1);
  void key(const std::string& chord);  // ctrl+k
  void type(const std::string& words);
  // Switches to a layout such as `de`; false without setxkbmap.
  bool keyboard(const std::string& layout);
  // Drops a file as a file manager would; "finished" on success.
  std::string drop(const std::string& uri);
  void kill_it();  // Sends SIGKILL.
  int crash_it();  // Sends SIGSEGV, as a bug would. Returns the fatal signal, or 0.
  bool quit();     // Presses Ctrl+Q; true on a clean exit.
  bool picture(const std::string& path) const;
  std::string property(const std::string& name) const;  // A window property, as xprop prints it.
  const std::string& home() const { return home_; }
  // How often the thread that draws has left the CPU. The count stands still while it sleeps.
  long context_switches() const;
  bool has_running_thread() const;

 private:
  int xdotool(const std::vector<std::string>& words) const;
  void button(const char* what, int which);

  program::Folder folder_;
  std::string home_, state_, display_, window_;
  int server_ = -1, program_ = -1;
};

}  // namespace window
