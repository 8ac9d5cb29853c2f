#include "app/window/pages/runs_table_model.h"

#include <algorithm>
#include <ctime>
#include <filesystem>
#include <numeric>

#include "app/window/widgets/charts.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace window {
namespace {

using library::RunEntry;

std::string status_text(const RunEntry& run) {
  return std::string(run.recording ? " recording" : "") + (run.cut_off ? " cut off" : "") +
         (run.trouble.empty() ? "" : " damaged " + run.trouble);
}

std::string format_timestamp(std::int64_t when, const char* form) {
  const std::time_t seconds = when;
  std::tm parts{};
  ::localtime_r(&seconds, &parts);
  char out[64] = "";
  std::strftime(out, sizeof out, form, &parts);
  return out;
}

// Formats a long run's length in minutes or hours.
std::string format_run_length(core::Duration length) {
  const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(length).count();
  if (seconds < 100) return strings::format_duration(length);
  if (seconds < 6000)
    return std::to_string(seconds / 60) + " min " + std::to_string(seconds % 60) + " s";
  return std::to_string(seconds / 3600) + " h " + std::to_string(seconds / 60 % 60) + " min";
}

// A run's sort key, computed once per run because the list is sorted in every frame.
struct SortKey {
  std::size_t row = 0;
  std::uint64_t number = 0;
  std::string words;
};
SortKey sort_key(const RunEntry& run, std::size_t row, RunColumn column) {
  switch (column) {
    case RunColumn::seed:
      return {row, run.seed, {}};
    case RunColumn::when:
      return {row, static_cast<std::uint64_t>(std::max<std::int64_t>(0, run.when)), {}};
    case RunColumn::length:
      return {row, static_cast<std::uint64_t>(std::max<std::int64_t>(0, run.length.count())), {}};
    case RunColumn::events:
      return {row, run.events, {}};
    case RunColumn::size:
      return {row, run.bytes, {}};
    default:
      return {row, 0, strings::to_lower(cell_text(run, column))};
  }
}

}  // namespace

std::vector<std::size_t> filter_and_sort_runs(const std::vector<RunEntry>& runs,
                                              std::string_view search, RunColumn sort,
                                              bool descending) {
  const std::vector<std::string> terms =
      strings::split_nonempty<std::string>(strings::to_lower(search), ' ');
  std::vector<SortKey> found;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    std::string haystack;
    if (!terms.empty()) {
      haystack = status_text(runs[i]);
      for (std::size_t c = 0; c < names(RunColumn{}).size(); ++c)
        haystack += " " + cell_text(runs[i], static_cast<RunColumn>(c));
      haystack = strings::to_lower(haystack);
    }
    if (std::all_of(terms.begin(), terms.end(),
                    [&](const auto& word) { return haystack.contains(word); }))
      found.push_back(sort_key(runs[i], i, sort));
  }
  std::stable_sort(found.begin(), found.end(), [&](const SortKey& a, const SortKey& b) {
    const auto less = [](const SortKey& x, const SortKey& y) {
      return x.number != y.number ? x.number < y.number : x.words < y.words;
    };
    return descending ? less(b, a) : less(a, b);
  });
  std::vector<std::size_t> rows;
  for (const SortKey& key : found) rows.push_back(key.row);
  return rows;
}

std::string cell_text(const RunEntry& run, RunColumn column) {
  // For an unreadable run, only the file's metadata is known.
  const bool unknown = !run.trouble.empty() || (run.recording && run.events == 0);
  switch (column) {
    case RunColumn::name:
      return run.name;
    case RunColumn::lab:
      return !run.lab_title.empty() ? run.lab_title
                                    : std::filesystem::path(run.lab).stem().string();
    case RunColumn::world:
      return run.world;
    case RunColumn::seed:
      return unknown ? "" : std::to_string(run.seed);
    case RunColumn::when:
      return format_timestamp(run.when, "%Y-%m-%d %H:%M");
    case RunColumn::length:
      return unknown ? "" : format_run_length(run.length);
    case RunColumn::events:
      return unknown ? "" : strings::format_count(static_cast<double>(run.events));
    case RunColumn::size:
      return strings::format_bytes(static_cast<double>(run.bytes));
    case RunColumn::tags:
      return strings::join(run.tags, ", ");
    case RunColumn::note:
      return run.note;
  }
  return "";
}

std::string cell_tooltip_text(const RunEntry& run, RunColumn column) {
  switch (column) {
    case RunColumn::name:
      return run.name + "\n" + run.path;
    case RunColumn::lab:
      return cell_text(run, column) + "\n" + run.lab;
    case RunColumn::when: {
      const char* const form = "%A, %Y-%m-%d %H:%M:%S %z";
      return (run.began > 0 ? "began " + format_timestamp(run.began, form) + "\n" : "") +
             "last written " + format_timestamp(run.when, form);
    }
    case RunColumn::length:
      return strings::format_integer(
                 static_cast<std::uint64_t>(std::max<std::int64_t>(0, run.length.count()))) +
             " ns of run time";
    case RunColumn::events:
      return strings::format_integer(run.events) + " events";
    case RunColumn::size:
      return strings::format_integer(run.bytes) + " bytes";
    default:
      return cell_text(run, column);
  }
}

std::vector<PlacedColumn> lay_out_columns(float width) {
  struct Wanted {
    RunColumn column;
    float least, share;  // `share`: of the remaining width.
    bool right;
    int rank;  // Higher ranks are dropped first.
  };
  std::vector<Wanted> actions{
      {RunColumn::name, 190, 3, false, 0}, {RunColumn::lab, 140, 1, false, 4},
      {RunColumn::world, 78, 0, false, 8}, {RunColumn::seed, 52, 0, true, 7},
      {RunColumn::when, 124, 0, false, 1}, {RunColumn::length, 88, 0, true, 2},
      {RunColumn::events, 62, 0, true, 6}, {RunColumn::size, 62, 0, true, 3},
      {RunColumn::tags, 100, 1, false, 5}, {RunColumn::note, 120, 3, false, 5}};
  const float space = 18;
  const auto needed = [&] {
    return std::accumulate(actions.begin(), actions.end(), -space,
                           [&](float sum, const Wanted& w) { return sum + w.least + space; });
  };
  while (actions.size() > 1 && needed() > width)
    actions.erase(
        std::max_element(actions.begin(), actions.end(),
                         [](const Wanted& a, const Wanted& b) { return a.rank < b.rank; }));
  const float left = std::max(0.0f, width - needed());
  const float shares = std::accumulate(actions.begin(), actions.end(), 0.0f,
                                       [](float sum, const Wanted& w) { return sum + w.share; });
  std::vector<PlacedColumn> placed;
  float x = 0;
  for (const Wanted& w : actions) {
    const float wide = w.least + (shares > 0 ? left * w.share / shares : 0);
    placed.push_back({w.column, x, wide, w.right});
    x += wide + space;
  }
  return placed;
}

std::vector<std::string> parse_tags(std::string_view text) {
  std::vector<std::string> tags;
  for (const std::string_view part : strings::split(text, ','))
    if (const std::string_view tag = strings::trim(part); !tag.empty()) tags.emplace_back(tag);
  return tags;
}

}  // namespace window
