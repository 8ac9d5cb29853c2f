#include "app/library/unnamed_runs.h"

#include <algorithm>
#include <filesystem>

#include "app/library/run_folder.h"
#include "labs/engine/record/run_file.h"

namespace library {

bool is_unlabeled_run(const RunEntry& run) {
  // A file with another kind of name was put there, or renamed, by the person.
  if (lab_of_stem(std::filesystem::path(run.path).stem()).empty()) return false;
  const bool whole = !run.recording && !run.cut_off && run.trouble.empty();
  return whole && !run.kept && run.name == run.plain_name && run.note.empty() && run.tags.empty();
}

std::uint64_t bytes_of_unnamed(const std::vector<RunEntry>& runs) {
  std::uint64_t bytes = 0;
  for (const RunEntry& run : runs) bytes += is_unlabeled_run(run) ? run.bytes : 0;
  return bytes;
}

std::size_t delete_unnamed(std::vector<RunEntry>& runs, std::uint64_t limit,
                           const std::vector<std::string>& open) {
  std::uint64_t bytes = bytes_of_unnamed(runs);
  const std::size_t before = runs.size();
  const auto newest = static_cast<std::size_t>(
      std::find_if(runs.begin(), runs.end(), is_unlabeled_run) - runs.begin());
  for (std::size_t i = before; bytes > limit && i-- > newest + 1;) {
    const RunEntry& run = runs[i];
    if (!is_unlabeled_run(run) || std::ranges::contains(open, run.path)) continue;
    if (has_bookmarks(run.path)) continue;  // Another window added one since the scan.
    record::remove_run_file(run.path);
    bytes -= run.bytes;
    runs.erase(runs.begin() + static_cast<std::ptrdiff_t>(i));
  }
  return before - runs.size();
}

}  // namespace library
