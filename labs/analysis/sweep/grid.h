// The definition of a sweep: a lab, all combinations of the settings to try (the cells), and the
// seeds to run in every cell. Runs are numbered from 0: all seeds of the first cell, then the next,
// with the last setting varying fastest. The number fully identifies a run, so running part of a
// sweep needs only the grid.
#pragma once
#include <cstdint>
#include <stdexcept>
#include <string>
#include <vector>

#include "labs/guide/lab.h"
#include "mechanisms/core/abbreviate.h"

namespace sweep {

// A sweep that cannot be run, resumed or merged. The message stays short, however much of a file it
// quotes.
struct BadSweep : std::runtime_error {
  explicit BadSweep(const std::string& why) : std::runtime_error(core::abbreviate(why, 900)) {}
};

// A setting and the values to try.
struct Axis {
  std::string setting;              // "raft.election_timeout"
  std::vector<std::string> values;  // "150ms..155ms", "150ms..300ms"
  bool operator==(const Axis&) const = default;
};
// Parses `KIND.SETTING=VALUE,VALUE`. A comma within a value is written `\,`. Two dots are part of
// the value: `150ms..300ms` is one span, not a sequence. Throws BadSweep.
Axis parse_axis(const std::string& assignment);

// The runs whose number modulo `of` is `part - 1`, which takes about the same share of every cell.
struct Shard {
  std::uint64_t part = 1, of = 1;
  bool covers_all_runs() const { return of == 1; }
  bool has(std::uint64_t run) const { return run % of == part - 1; }
  bool operator==(const Shard&) const = default;
};
Shard parse_shard(const std::string& text);  // `2/4`. Throws BadSweep.

// `1..100`, or one seed.
bool parse_seed_range(const std::string& text, std::uint64_t& first, std::uint64_t& last);

struct Grid {
  // "faultline 0.1.0": another version may behave differently with the same seed.
  std::string program;
  std::string lab, lab_text;
  std::uint64_t first_seed = 1, last_seed = 1;
  core::Duration until{};  // Each run ends at this time; 0: with the lab's last step.
  std::vector<Axis> axes;

  std::uint64_t cell_count() const;
  std::uint64_t seed_count() const { return last_seed - first_seed + 1; }
  std::uint64_t run_count() const { return cell_count() * seed_count(); }
  std::uint64_t cell_of(std::uint64_t run) const { return run / seed_count(); }
  std::uint64_t seed_of(std::uint64_t run) const { return first_seed + run % seed_count(); }
  // As `--set` takes them.
  std::vector<std::string> settings_of(std::uint64_t cell) const;
  bool operator==(const Grid&) const = default;
};

inline constexpr std::uint64_t kMaxCells = 10'000, kMaxRuns = 1'000'000;

// The system of every cell. Throws BadSweep before anything runs if there are too many cells, a
// duplicate setting or value, a value that the lab rejects, or conflicting values.
std::vector<world::System> systems_per_cell(const Grid& grid, const guide::Lab& lab);

// The content of `sweep.json`, and back; throws BadSweep.
std::string grid_json(const Grid& grid, const Shard& shard);
void parse_grid_json(const std::string& text, Grid& grid, Shard& shard);
// How the second sweep differs from the first; empty if it does not.
std::string describe_difference(const Grid& grid, const Grid& other);

}  // namespace sweep
