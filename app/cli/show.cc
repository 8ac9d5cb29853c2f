// `faultline show RUN`: summarizes a run file.
#include <iostream>
#include <map>

#include "app/cli/again.h"
#include "app/cli/cli.h"
#include "app/cli/text/plain.h"
#include "app/cli/text/summary.h"
#include "app/cli/text/table.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/decode.h"
#include "labs/engine/catalog/runs.h"
#include "labs/guide/facts.h"
#include "labs/text/format.h"
#include "mechanisms/core/codec.h"
#include "mechanisms/core/text.h"

namespace cli {

namespace {

// One line per group: its nodes and their kind.
std::string groups_text(const std::vector<record::NodeInfo>& nodes) {
  constexpr std::size_t kNamesSaid = 12;
  std::vector<std::vector<std::string>> rows;
  for (std::size_t i = 0; i < nodes.size();) {
    std::size_t end = i;
    std::string members;
    for (; end < nodes.size() && nodes[end].group == nodes[i].group; ++end)
      if (end - i < kNamesSaid) members += (members.empty() ? "" : " ") + nodes[end].name;
    if (end - i > kNamesSaid) members += " .. " + nodes[end - 1].name;
    rows.push_back(
        {plain_line(nodes[i].group), plain_line(nodes[i].kind), strings::format_integer(end - i), plain_line(members)});
    i = end;
  }
  return list(rows);
}

// A catalog lab is identified by name; any other lab's text is in the file.
void print_again(const record::RunHeader& h, const std::string& path) {
  const bool known = in_catalog(h);
  if (!known) std::cout << "\nthe lab: faultline show " << plain_line(shell_word(path)) << " --lab > lab.md\n";
  std::cout << (known ? "\n" : "") << plain_line(again(known ? h.lab : "lab.md", h)) << "\n";
}

void print_run(const record::Recording& recording, const std::string& path) {
  const auto& h = recording.header();
  guide::Facts facts(h.nodes);
  std::map<std::string, std::uint64_t> kinds;
  std::vector<std::vector<std::string>> commands;
  if (!recording.gaps().empty()) facts.allow_gaps();
  for (record::NameId id = 1; id < recording.names(); ++id) facts.on_name(id, recording.name(id));
  recording.visit(0, recording.size(), [&](const record::Event& e, core::BytesView body) {
    facts.on_event(e, body);
    ++kinds[std::string(core::name_of(e.kind))];
    if (e.kind == record::EventKind::command)
      commands.push_back({strings::format_seconds(e.at.time_since_epoch()),
                          plain_line({reinterpret_cast<const char*>(body.data()), body.size()})});
  });
  std::cout << origin(h) << "digest " << strings::format_hex(recording.digest(), 16)
            << (h.level == record::Level::bodies ? "" : "  level " + std::string(core::name_of(h.level))) << "\n"
            << (recording.began() ? "began " + window::wall_text(*recording.began()) + "\n\n" : "\n");
  if (record::read_brief(path).unfinished)
    std::cout << "not finished: this run is still being recorded, or its recording was cut short. The file ends at "
              << strings::format_seconds(recording.end().time_since_epoch()) << ".\n\n";
  for (const record::Gap& gap : recording.gaps()) std::cout << "gap: " << record::gap_text(gap) << "\n";
  if (!recording.gaps().empty()) std::cout << "\n";
  if (!facts.violation().empty()) std::cout << "violation: " << plain(facts.violation()) << "\n\n";
  std::cout << groups_text(h.nodes) << "\n" << summary(facts, recording.size()) << "\n";
  std::vector<std::vector<std::string>> rows{{"event", "count"}};
  for (const auto& [kind, count] : kinds) rows.push_back({kind, strings::format_integer(count)});
  std::cout << table(rows);
  if (!commands.empty()) std::cout << "\ncommands\n" << list(commands);
  std::vector<std::vector<std::string>> bookmarks;
  for (const auto& one : *recording.bookmarks())
    bookmarks.push_back(
        {strings::format_seconds(one.at.time_since_epoch()), one.opens ? "opens here" : "", plain_line(one.text)});
  if (!bookmarks.empty()) std::cout << "\nbookmarks\n" << list(bookmarks);
  print_again(h, path);
}

}  // namespace

int show(const ShowArguments& a) {
  return with_run_file(a.path, [&] {
    const auto recording = catalog::open_run(a.path);
    if (a.lab) std::cout << plain(recording->header().lab_text);
    else print_run(*recording, a.path);
    return kValid;
  });
}

}  // namespace cli
