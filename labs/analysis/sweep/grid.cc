#include "labs/analysis/sweep/grid.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "labs/guide/system_toml.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace sweep {
namespace {

using Json = nlohmann::ordered_json;

constexpr int kFormat = 1;

std::string seeds_text(const Grid& grid) {
  return std::to_string(grid.first_seed) + ".." + std::to_string(grid.last_seed);
}

std::string shard_text(const Shard& shard) {
  return std::to_string(shard.part) + "/" + std::to_string(shard.of);
}

void check_size(const Grid& grid) {
  // Check before computing any product that might overflow.
  std::uint64_t cells = 1;
  for (const auto& axis : grid.axes) {
    cells *= axis.values.size();
    if (cells > kMaxCells)
      throw BadSweep("these settings produce more than " + std::to_string(kMaxCells) + " cells");
  }
  if (grid.last_seed - grid.first_seed >= kMaxRuns || grid.run_count() > kMaxRuns)
    throw BadSweep("a sweep can have at most " + std::to_string(kMaxRuns) + " runs");
}

void check_axes(const Grid& grid) {
  for (std::size_t i = 0; i < grid.axes.size(); ++i) {
    const Axis& axis = grid.axes[i];
    for (std::size_t j = 0; j < i; ++j)
      if (grid.axes[j].setting == axis.setting)
        throw BadSweep("`" + axis.setting +
                       "` is given twice; put its values in one comma-separated list");
    for (std::size_t v = 0; v < axis.values.size(); ++v)
      if (std::find(axis.values.begin() + static_cast<std::ptrdiff_t>(v) + 1, axis.values.end(),
                    axis.values[v]) != axis.values.end())
        throw BadSweep("`" + axis.setting + "` has the value `" + axis.values[v] + "` twice");
  }
}

}  // namespace

Axis parse_axis(const std::string& assignment) {
  const auto equals = assignment.find('=');
  if (equals == std::string::npos)
    throw BadSweep("`" + assignment +
                   "`: expected KIND.SETTING=VALUE,VALUE, such as raft.heartbeat=20ms,50ms");
  Axis axis{assignment.substr(0, equals), {""}};
  int brackets = 0;  // Open brackets: the comma in pareto(1ms,2.5) does not end a value.
  for (std::size_t i = equals + 1; i < assignment.size(); ++i) {
    const char c = assignment[i];
    const bool escaped = c == '\\' && i + 1 < assignment.size() && assignment[i + 1] == ',';
    brackets += c == '(' ? 1 : c == ')' ? -1 : 0;
    if (escaped) axis.values.back() += assignment[++i];
    else if (c == ',' && brackets <= 0) axis.values.emplace_back();
    else axis.values.back() += c;
  }
  return axis;
}

bool parse_seed_range(const std::string& text, std::uint64_t& first, std::uint64_t& last) {
  const auto dots = text.find("..");
  if (!core::parse(text.substr(0, dots), first)) return false;
  last = first;
  return (dots == std::string::npos || core::parse(text.substr(dots + 2), last)) && first <= last;
}

Shard parse_shard(const std::string& text) {
  Shard shard;
  const auto slash = text.find('/');
  const bool read = slash != std::string::npos && core::parse(text.substr(0, slash), shard.part) &&
                    core::parse(text.substr(slash + 1), shard.of);
  if (!read || shard.part < 1 || shard.part > shard.of)
    throw BadSweep("expected a shard such as 2/4, not `" + text + "`");
  return shard;
}

std::uint64_t Grid::cell_count() const {
  std::uint64_t count = 1;
  for (const auto& axis : axes) count *= axis.values.size();
  return count;
}

std::vector<std::string> Grid::settings_of(std::uint64_t cell) const {
  std::vector<std::string> settings(axes.size());
  for (std::size_t i = axes.size(); i-- > 0; cell /= axes[i].values.size())
    settings[i] = axes[i].setting + "=" + axes[i].values[cell % axes[i].values.size()];
  return settings;
}

std::vector<world::System> systems_per_cell(const Grid& grid, const guide::Lab& lab) {
  check_axes(grid);
  check_size(grid);
  std::vector<world::System> systems;
  for (std::uint64_t cell = 0; cell < grid.cell_count(); ++cell) {
    systems.push_back(lab.system);
    const auto settings = grid.settings_of(cell);
    try {
      guide::apply_settings(systems.back(), settings);
    } catch (const guide::BadLab& bad) {
      throw BadSweep(strings::join(settings, ", ") + ": " + bad.what());
    }
  }
  return systems;
}

std::string grid_json(const Grid& grid, const Shard& shard) {
  Json json{{"faultline_sweep", kFormat}, {"program", grid.program},       {"lab", grid.lab},
            {"seeds", seeds_text(grid)},  {"for", core::text(grid.until)}, {"set", Json::array()},
            {"shard", shard_text(shard)}};
  for (const auto& axis : grid.axes)
    json["set"].push_back({{"setting", axis.setting}, {"values", axis.values}});
  json["lab_text"] = grid.lab_text;
  return json.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
}

void parse_grid_json(const std::string& text, Grid& grid, Shard& shard) {
  try {
    const Json json = Json::parse(text);
    if (json.at("faultline_sweep") != kFormat) throw BadSweep("it has a different format version");
    grid.program = json.at("program").get<std::string>();
    grid.lab = json.at("lab").get<std::string>();
    grid.lab_text = json.at("lab_text").get<std::string>();
    const auto seeds = json.at("seeds").get<std::string>();
    const auto dots = seeds.find("..");
    const bool read =
        dots != std::string::npos && core::parse(seeds.substr(0, dots), grid.first_seed) &&
        core::parse(seeds.substr(dots + 2), grid.last_seed) && grid.first_seed <= grid.last_seed;
    if (!read) throw BadSweep("its seeds are `" + seeds + "`");
    if (!core::parse(json.at("for").get<std::string>(), grid.until))
      throw BadSweep("its `for` is not a duration");
    grid.axes.clear();
    for (const auto& item : json.at("set")) {
      grid.axes.push_back({item.at("setting").get<std::string>(),
                           item.at("values").get<std::vector<std::string>>()});
      if (grid.axes.back().values.empty())
        throw BadSweep("`" + grid.axes.back().setting + "` has no values");
    }
    shard = parse_shard(json.at("shard").get<std::string>());
  } catch (const Json::exception& error) {
    throw BadSweep(std::string("it is not a valid sweep file: ") + error.what());
  }
  check_axes(grid);
  check_size(grid);
}

std::string describe_difference(const Grid& item, const Grid& other) {
  const auto not_that = [](const std::string& subject, const std::string& a, const std::string& b) {
    return subject + " `" + a + "`, not `" + b + "`";
  };
  if (item.lab != other.lab) return not_that("its lab is", item.lab, other.lab);
  if (item.first_seed != other.first_seed || item.last_seed != other.last_seed)
    return not_that("its seeds are", seeds_text(item), seeds_text(other));
  if (item.until != other.until)
    return not_that("its duration is", core::text(item.until), core::text(other.until));
  if (item.axes != other.axes) {
    const auto set = [](const Grid& grid) {
      std::vector<std::string> differences;
      for (const auto& axis : grid.axes)
        differences.push_back(axis.setting + "=" + strings::join(axis.values, ", "));
      return strings::join(differences, ", ");
    };
    return not_that("it sets", set(item), set(other));
  }
  if (item.program != other.program) return not_that("it was made by", item.program, other.program);
  if (item.lab_text != other.lab_text) return "its lab text differs";
  return {};
}

}  // namespace sweep
