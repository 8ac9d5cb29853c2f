// A file, or a folder of files, that is written next to its target and replaces it on success.
#pragma once
#include <cstdio>
#include <string>
#include <string_view>
#include <vector>

namespace exports {

class AtomicOutput {
 public:
  // All methods throw record::StoreError.
  AtomicOutput(std::string target, bool force, bool folder);
  ~AtomicOutput();  // Removes unfinished output.
  AtomicOutput(const AtomicOutput&) = delete;
  AtomicOutput& operator=(const AtomicOutput&) = delete;

  // In a folder: starts a file and returns its index. All files stay open until the end.
  std::size_t begin_file(const std::string& name);
  void write(std::string_view text, std::size_t file = 0);
  void finish();

 private:
  void close_files();
  void rename_into_place() const;
  void clear_folder(const std::string& folder) const;
  [[noreturn]] void throw_write_error() const;

  std::string target_, beside_;
  bool force_, folder_, done_ = false;
  std::vector<std::string> names_;  // The folder's files that have been started.
  std::vector<std::FILE*> files_;
};

}  // namespace exports
