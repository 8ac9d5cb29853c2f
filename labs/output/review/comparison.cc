// Two designs side by side. Each lists its facts by name, and a table joins the two lists.
#include "labs/output/review/tables.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace reports {
namespace {

using Facts = std::vector<std::pair<std::string, Cell>>;

Facts verdict_facts(const Reviewed& reviewed) {
  Facts facts;
  for (const review::Verdict& verdict : reviewed.report.verdicts) {
    const std::string measured = verdict.figure.empty() ? "" : ": " + verdict.figure;
    Cell cell = figure(core::text(verdict.status) + measured, verdict.run, tone_of(verdict.status));
    cell.detail = verdict.sentence;
    facts.emplace_back(verdict.title, cell);
  }
  if (reviewed.exercise != nullptr) facts.emplace_back("Exercise", Cell{exercise_result(reviewed)});
  return facts;
}

Facts measured_facts(const Reviewed& reviewed) {
  const review::Report& report = reviewed.report;
  const review::Requirements& required = reviewed.design.requirements;
  Facts facts{{"Cost", monthly_cost(report)}};
  for (const review::LoadPoint& point : report.load.curve) {
    if (point.rate == required.load || point.rate == required.peak)
      facts.emplace_back(tail_name(required) + " at " + wording::rate(point.rate),
                         figure(wording::milliseconds(point.tail_ms), point.run));
    if (point.rate == report.load.knee)
      facts.emplace_back("Highest load that held",
                         figure(wording::rate(point.rate), point.load_run));
  }
  if (const auto& all = report.availability; all && !all->causes.empty())
    facts.emplace_back("Availability",
                       figure(wording::nines(all->estimate), all->causes.front().worst));
  return facts;
}

Facts fault_facts(const Reviewed& reviewed) {
  Facts facts;
  for (const review::FaultResult& fault : reviewed.report.faults)
    facts.emplace_back(fault_title(fault), notice_cell(fault));
  return facts;
}

Facts weakness_facts(const Reviewed& reviewed) {
  Facts facts;
  for (const review::Weakness& weakness : reviewed.report.weaknesses) {
    Cell cell = figure("found", weakness.run, Tone::warn);
    cell.detail = weakness.sentence;
    facts.emplace_back("`" + weakness.group + "`: " + core::text(weakness.type), cell);
  }
  return facts;
}

Facts design_facts(const Reviewed& reviewed) {
  Facts facts;
  for (const world::Group& group : reviewed.design.system.groups) {
    const std::string name = "`" + group.name + "`";
    facts.emplace_back(name, Cell{std::to_string(group.count) + " \u00d7 " + group.kind->name});
    if (group.shards > 1) facts.emplace_back(name + " shards", Cell{std::to_string(group.shards)});
    if (group.cells > 1) facts.emplace_back(name + " cells", Cell{std::to_string(group.cells)});
    if (!group.to.empty()) facts.emplace_back(name + " calls", Cell{strings::join(group.to, ", ")});
    std::vector<std::string> places;
    for (const core::Location place : group.place) places.push_back(core::location_text(place));
    if (!places.empty()) facts.emplace_back(name + " is in", Cell{strings::join(places, ", ")});
    for (const auto& [key, value] : group.settings)
      facts.emplace_back(name + " " + key, Cell{value});
  }
  for (const auto block : {review::kRequirementsBlock, review::kAssumptionsBlock})
    for (const auto& [key, value] : review::read_entries(reviewed.design.text, block))
      facts.emplace_back(std::string(block) + ": " + key, Cell{value});
  return facts;
}

void fill_column(Table& table, std::size_t column, const Facts& facts) {
  const Cell absent{"-", Tone::muted};
  for (const auto& [name, cell] : facts) {
    auto row = std::ranges::find(table.rows, name, [](const Row& r) { return r[0].text; });
    if (row == table.rows.end()) row = table.rows.insert(row, Row{{name}, absent, absent});
    (*row)[column] = cell;
  }
}

Table only_differences(Table table) {
  std::erase_if(table.rows, [](const Row& row) { return row[1].text == row[2].text; });
  std::ranges::sort(table.rows, {}, [](const Row& row) { return row[0].text; });
  return table;
}

}  // namespace

std::array<std::string, 2> comparison_names(const Reviewed& first, const Reviewed& second) {
  const review::Design &a = first.design, &b = second.design;
  if (a.title != b.title) return {a.title, b.title};
  if (a.name != b.name) return {a.name, b.name};
  return {"first", "second"};
}

Tables comparison_tables(const Reviewed& first, const Reviewed& second) {
  const auto titles = comparison_names(first, second);
  const auto join = [&](const char* title, Facts (*facts_of)(const Reviewed&)) {
    Table table{.title = title, .columns = {"", titles[0], titles[1]}, .has_equal_columns = true};
    fill_column(table, 1, facts_of(first));
    fill_column(table, 2, facts_of(second));
    return table;
  };
  return {join("Requirements", verdict_facts), join("Figures", measured_facts),
          only_differences(join("How they differ", design_facts)),
          join("Weaknesses", weakness_facts),
          only_differences(join("Faults that users notice differently", fault_facts))};
}

}  // namespace reports
