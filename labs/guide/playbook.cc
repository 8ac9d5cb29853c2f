#include "labs/guide/playbook.h"

#include <algorithm>

#include "labs/engine/catalog/labs.h"
#include "labs/guide/toml_parsing.h"
#include "labs/text/strings.h"
#include "mechanisms/core/abbreviate.h"
#include "mechanisms/core/text.h"

namespace guide {
namespace {

PlaybookEntry parse_playbook_entry(std::string_view family, std::string_view name,
                                   const toml::node& table) {
  const std::string severity = table.at_path("page") ? "page" : "ticket";
  PlaybookEntry entry{.family = std::string(family),
                      .alert = parse_condition_line(table.at_path(severity).value_or(std::string()),
                                                    static_cast<int>(table.source().begin.line)),
                      .severity = severity,
                      .steps = table.at_path("steps").value_or(std::string())};
  entry.alert.goal = name;
  return entry;
}

std::string unknown_alert_error(const std::string& name) {
  std::vector<std::string> known;
  for (const PlaybookEntry& entry : playbooks()) known.push_back(entry.alert.goal);
  const std::string near = core::closest_match(name, known);
  return "no playbook has the alert `" + name + "`" +
         (near.empty() ? "" : ", did you mean `" + near + "`?");
}

}  // namespace

std::vector<PlaybookEntry> parse_playbooks(std::string_view text) {
  std::vector<PlaybookEntry> entries;
  const toml::table file = parse_toml(text, 1, "playbooks");
  for (const auto& [family, playbook] : file) {
    if (!playbook.is_table()) fail_at(playbook, 1, "expected a table of alerts");
    for (const auto& [name, table] : *playbook.as_table())
      entries.push_back(parse_playbook_entry(family.str(), name.str(), table));
  }
  return entries;
}

const std::vector<PlaybookEntry>& playbooks() {
  static const std::vector<PlaybookEntry> all = parse_playbooks(catalog::playbooks_toml());
  return all;
}

const PlaybookEntry* find_playbook_entry(std::string_view name) {
  for (const PlaybookEntry& entry : playbooks())
    if (entry.alert.goal == name) return &entry;
  return nullptr;
}

Condition parse_alert_line(std::string_view line, int number) {
  if (!line.starts_with("use ")) return parse_condition_line(line, number);
  const std::string where = "line " + std::to_string(number) + ": ";
  std::vector<std::string> words = core::split_words(line);
  std::optional<std::string> threshold;
  if (const auto when = std::ranges::find(words, "when"); when != words.end()) {
    threshold = strings::join(std::vector<std::string>(when + 1, words.end()), " ");
    words.erase(when, words.end());
  }
  if (words.size() != 2 && (words.size() != 4 || words[2] != "of"))
    throw BadLab(where + "expected `use \"ALERT\"` or `use \"ALERT\" of NODE`");
  const PlaybookEntry* const entry = find_playbook_entry(words[1]);
  if (entry == nullptr) throw BadLab(where + unknown_alert_error(core::abbreviate(words[1])));
  std::string text = entry->alert.text;
  if (threshold) text = text.substr(0, text.find(' ') + 1) + *threshold;
  if (words.size() == 4)
    text = entry->alert.left.what + " of " + words[3] + text.substr(text.find(' '));
  return parse_condition_line(text + " # " + words[1], number);
}

}  // namespace guide
