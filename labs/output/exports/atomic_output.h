// The one writer of files, so that the same rules protect a person's files everywhere:
//
// 1. Output appears whole or not at all. It has no name until it is finished, so a process that is
//    killed leaves nothing behind. A file system without O_TMPFILE gets a hidden file instead.
// 2. An existing file is replaced only on request, and an input never.
// 3. Nothing is written or deleted through a symbolic link at the target.
//
// Refusals and failures throw record::StoreError.
#pragma once
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace exports {

struct OutputOptions {
  bool replace = false;               // An existing target may be replaced, as with --force.
  std::vector<std::string> inputs{};  // Names that are not files, such as a lab's, are ignored.
  bool is_private = false;            // It is Faultline's own data, which only this user may read.
  bool is_folder = false;
  bool is_durable = true;  // It survives a power failure.
};

class AtomicOutput {
 public:
  AtomicOutput(std::string target, OutputOptions options);
  ~AtomicOutput();  // Discards unfinished output.

  // In a folder: starts a file and returns its index. All files stay open until the end.
  std::size_t begin_file(const std::string& name, bool is_executable = false);
  void write(std::string_view text, std::size_t file = 0);
  void finish();

 private:
  struct File;
  void finish_file();
  void finish_folder();
  bool has_file(const std::string& name) const;
  void check_target_folder() const;

  std::string target_;
  OutputOptions options_;
  std::vector<std::unique_ptr<File>> files_;
};

void write_file(const std::string& target, std::string_view content,
                const OutputOptions& options = {});

// Refuses what AtomicOutput would refuse, and a path that is given twice, so that a command can fail
// before it does its work. An empty target stands for an option that was not given.
void check_outputs(const std::vector<std::string>& targets, const OutputOptions& options);

// Tests whether the target is, by any name, an input, a run file's log, or a folder with an input.
bool holds_input(const std::string& target, const std::vector<std::string>& inputs);

// Deletes the regular files that `is_ours` accepts by name, and then the folder if it is empty.
void remove_own_files(const std::string& folder,
                      const std::function<bool(const std::string& name)>& is_ours);

// Matches a pattern of the shell, such as `run-+([0-9]).md`.
bool name_matches(const std::string& name, const char* pattern);

}  // namespace exports
