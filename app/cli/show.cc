// `faultline show RUN`: summarizes a run file.
#include <iostream>
#include <map>

#include "app/cli/cli.h"
#include "app/cli/rerun_helpers.h"
#include "app/cli/text/summary.h"
#include "app/cli/text/table.h"
#include "app/cli/text/terminal_escape.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/event_text.h"
#include "labs/engine/catalog/open_run_with_kinds.h"
#include "labs/guide/lab_state.h"
#include "labs/text/format.h"
#include "labs/text/shell_quote.h"
#include "labs/text/strings.h"
#include "mechanisms/core/codec.h"
#include "mechanisms/core/text.h"

namespace cli {

namespace {

// One line per group: its nodes and their kind.
std::string node_groups_text(const std::vector<record::NodeInfo>& nodes) {
  constexpr std::size_t kNamesSaid = 12;
  std::vector<std::vector<std::string>> rows;
  for (std::size_t i = 0; i < nodes.size();) {
    std::size_t end = i;
    std::string members;
    for (; end < nodes.size() && nodes[end].group == nodes[i].group; ++end)
      if (end - i < kNamesSaid) members += (members.empty() ? "" : " ") + nodes[end].name;
    if (end - i > kNamesSaid) members += " .. " + nodes[end - 1].name;
    rows.push_back({escape_line(nodes[i].group), escape_line(nodes[i].kind),
                    strings::format_integer(end - i), escape_line(members)});
    i = end;
  }
  return format_headerless_table(rows);
}

// A catalog lab is identified by name; any other lab's text is in the file.
void print_rerun_command(const record::RunHeader& h, const std::string& path) {
  const bool in_catalog = is_catalog_lab(h);
  if (!in_catalog)
    std::cout << "\nthe lab: faultline show " << escape_line(strings::shell_quote(path))
              << " --lab > lab.md\n";
  std::cout << (in_catalog ? "\n" : "")
            << escape_line(rerun_command(in_catalog ? h.lab : "lab.md", h)) << "\n";
}

void print_inputs_of_early_run(const record::RunHeader& h, const std::string& path) {
  std::cout << format_run_header(h)
            << "\nAn early version of Faultline recorded this run, before run files had plain "
               "tables, so only its lab, seed and settings can be read.\n";
  print_rerun_command(h, path);
}

void print_run_summary(const record::Recording& recording, const std::string& path) {
  const auto& h = recording.header();
  guide::LabState facts(h.nodes);
  std::map<std::string, std::uint64_t> kinds;
  std::vector<std::vector<std::string>> commands;
  facts.limit_retention();
  for (record::NameId id = 1; id < recording.names(); ++id) facts.on_name(id, recording.name(id));
  recording.visit(0, recording.size(), [&](const record::Event& e, core::BytesView body) {
    facts.on_event(e, body);
    ++kinds[std::string(core::name_of(e.kind))];
    if (e.kind == record::EventKind::command)
      commands.push_back({strings::format_seconds(e.at.time_since_epoch()),
                          escape_line({reinterpret_cast<const char*>(body.data()), body.size()})});
  });
  std::cout << format_run_header(h) << "\n";
  if (recording.is_restored())
    std::cout << strings::capitalize(record::kOnlyTables)
              << ". Times are exact to a second, and latencies are estimates.\n\n";
  if (record::read_run_summary(path).unfinished)
    std::cout << "not finished: this run is still being recorded, or its recording was cut short. "
                 "The file ends at "
              << strings::format_seconds(recording.end().time_since_epoch()) << ".\n\n";
  for (const record::Gap& gap : recording.gaps())
    std::cout << "gap: " << record::gap_text(gap) << "\n";
  if (!recording.gaps().empty()) std::cout << "\n";
  std::cout << format_summary(facts);
  if (!commands.empty()) std::cout << "\ncommands\n" << format_headerless_table(commands);
  std::vector<std::vector<std::string>> bookmarks;
  for (const auto& bookmark : *recording.bookmarks())
    bookmarks.push_back({strings::format_seconds(bookmark.at.time_since_epoch()),
                         bookmark.opens ? "opens here" : "", escape_line(bookmark.text)});
  if (!bookmarks.empty()) std::cout << "\nbookmarks\n" << format_headerless_table(bookmarks);
  std::cout << "\n" << node_groups_text(h.nodes);
  if (!facts.violation().empty())
    std::cout << "\nviolation: " << escape_text(facts.violation()) << "\n";
  if (recording.is_restored()) {
    std::cout << "\nagain: faultline replay " << escape_line(strings::shell_quote(path))
              << " --record new.run\n";
    return;
  }
  std::vector<std::vector<std::string>> rows{{"event", "count"}};
  for (const auto& [kind, count] : kinds) rows.push_back({kind, strings::format_integer(count)});
  std::cout << "\n"
            << format_counts(facts, recording.size()) << "\n"
            << format_table(rows) << "\ndigest " << strings::format_hex(recording.digest(), 16)
            << (h.level == record::DetailLevel::bodies
                    ? ""
                    : "  level " + std::string(core::name_of(h.level)))
            << "\n";
  if (recording.wall_start())
    std::cout << "began " << window::format_wall_time(*recording.wall_start()) << "\n";
  print_rerun_command(h, path);
}

}  // namespace

int show_run(const ShowArguments& a) {
  return catch_run_file_errors(a.path, [&] {
    try {
      const auto recording = catalog::open_run(a.path);
      if (a.lab) std::cout << escape_text(recording->header().lab_text);
      else print_run_summary(*recording, a.path);
    } catch (const record::RunWithoutTables& old) {
      if (a.lab) std::cout << escape_text(old.header.lab_text);
      else print_inputs_of_early_run(old.header, a.path);
    }
    return kValid;
  });
}

}  // namespace cli
