// Runs the program in a child process, as a user would, and captures its output and exit code.
#pragma once
#include <chrono>
#include <functional>
#include <string>
#include <vector>

namespace program {

using Words = std::vector<std::string>;

struct Ran {
  int code = -1;  // 128 + the signal number if it was killed.
  std::string out, err;
  bool in_time = true;  // False if it timed out and was killed.
};

struct How {
  // It only ends a program that hangs. A review can take minutes on a slow and busy machine.
  std::chrono::milliseconds time = std::chrono::minutes(10);
  std::string folder;  // Working directory; empty for the current one.
  // NAME=VALUE, besides PATH, HOME and TMPDIR. Never DISPLAY.
  std::vector<std::string> environment;
  bool terminal = false;      // Both outputs go to one terminal, captured in `out`.
  bool close_output = false;  // It has no standard output at all.
  bool nobody_reads = false;  // Its standard output is a pipe whose other end is closed.
  std::string output_file;    // Its standard output goes here.
  int signal = 0;             // Sent when `when` first returns true.
  std::function<bool()> when;
};

// Runs any program found in PATH.
Ran run(const Words& words, const How& how = {});
// Runs build/faultline with these arguments.
Ran faultline(const Words& words, const How& how = {});

// A seed for which `faultline fuzz raft --flaw no_sessions` finds a violation, as text. It changes
// when Raft's code does.
std::string failing_seed();

// A temporary folder, removed with its contents.
class Folder {
 public:
  Folder();
  ~Folder();
  Folder(const Folder&) = delete;
  Folder& operator=(const Folder&) = delete;
  std::string operator/(const std::string& name) const { return path_ + "/" + name; }
  const std::string& path() const { return path_; }
  // Writes a file and returns its path.
  std::string file(const std::string& name, const std::string& text, bool executable = false) const;

 private:
  std::string path_;
};

std::string text_of(const std::string& path);
// Tests whether the file exists and is larger than this many bytes.
std::function<bool()> larger_than(std::string path, std::uintmax_t bytes);
std::vector<std::string> lines_of(const std::string& text);
// Splits a shell command line into words; 'quoted words' count as one.
Words words_of(const std::string& line);
bool has(const std::string& text, const std::string& part);

}  // namespace program
