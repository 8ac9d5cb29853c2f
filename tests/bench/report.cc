#include "tests/bench/report.h"

#include <algorithm>
#include <cmath>
#include <fstream>
#include <iomanip>
#include <nlohmann/json.hpp>

#include "app/version.h"
#include "labs/text/format.h"

namespace bench {
namespace {

std::vector<Figure> read_figures(const std::string& path) {
  std::ifstream file(path);
  if (!file) throw std::runtime_error("cannot read " + path);
  try {
    const nlohmann::json saved = nlohmann::json::parse(file);
    std::vector<Figure> figures;
    for (const nlohmann::json& entry : saved.at("figures"))
      figures.push_back({.measure = entry.at("measure"),
                         .value = entry.at("value").is_null() ? NAN : entry["value"].get<double>(),
                         .group = entry.at("group")});
    return figures;
  } catch (const nlohmann::json::exception&) {
    throw std::runtime_error(path + " was not written by --save");
  }
}

}  // namespace

bool Figure::misses_goal() const {
  if (goal.empty()) return false;
  const double bound = std::stod(goal.substr(2));
  return !(goal.starts_with(">=") ? value >= bound : value <= bound);
}

Report::Report(std::ostream& out, Files files) : out_(out), files_(std::move(files)) {
  if (!files_.earlier.empty()) earlier_ = read_figures(files_.earlier);
  if (!files_.save.empty() && !std::ofstream(files_.save, std::ios::app))
    throw std::runtime_error("cannot write " + files_.save);
}

void Report::begin_group(const std::string& name, std::size_t index, std::size_t count) {
  group_ = name;
  out_ << (index > 0 ? "\n" : "") << name << " (" << index + 1 << " of " << count << ")"
       << std::endl;
}

void Report::add(Figure figure) {
  figure.group = group_;
  out_ << (figure.misses_goal() ? "MISS" : "    ") << std::right << std::setw(12)
       << strings::format_number(figure.value) << " " << std::left << std::setw(15) << figure.unit
       << figure.measure << (figure.goal.empty() ? "" : "  [goal " + figure.goal + "]")
       << comparison_of(figure) << std::endl;
  figures_.push_back(std::move(figure));
  if (!files_.save.empty()) save();
}

// A measure that a group has several times, such as "p99", is paired in order.
std::string Report::comparison_of(const Figure& figure) {
  const auto before = std::ranges::find_if(earlier_, [&](const Figure& other) {
    return other.group == figure.group && other.measure == figure.measure;
  });
  if (before == earlier_.end()) return files_.earlier.empty() ? "" : "  [new]";
  const double percent = 100 * (figure.value - before->value) / std::fabs(before->value);
  std::string text = "  [was " + strings::format_number(before->value);
  if (std::isfinite(percent))
    text += (percent < 0 ? ", " : ", +") + std::to_string(std::llround(percent)) + " %";
  earlier_.erase(before);
  return text + "]";
}

void Report::print_summary() const {
  const auto goals = std::ssize(figures_) - std::ranges::count(figures_, "", &Figure::goal);
  out_ << "\nGoals met: " << goals - std::ranges::count_if(figures_, &Figure::misses_goal) << " of "
       << goals << "\n";
  for (const Figure& figure : figures_)
    if (figure.misses_goal())
      out_ << "  missed in " << figure.group << ": " << figure.measure << "\n";
}

void Report::save() const {
  nlohmann::json json{{"program", app::program_version()}};
  for (const Figure& figure : figures_)
    json["figures"].push_back({{"group", figure.group},
                               {"measure", figure.measure},
                               {"value", figure.value},
                               {"unit", figure.unit},
                               {"goal", figure.goal}});
  if (!(std::ofstream(files_.save) << json.dump(2) << std::endl))
    throw std::runtime_error("cannot write " + files_.save);
}

}  // namespace bench
