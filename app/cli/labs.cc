// `faultline labs` lists the labs, and `faultline explain` defines terms.
#include "labs/engine/catalog/labs.h"

#include <algorithm>
#include <iostream>

#include "app/cli/cli.h"
#include "app/cli/text/table.h"
#include "app/cli/text/terminal_escape.h"
#include "labs/guide/course.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace cli {
namespace {

std::vector<guide::Lab> all_labs() {
  std::vector<guide::Lab> labs;
  for (const auto& file : catalog::lab_files())
    labs.push_back(guide::read_outline(std::string(file.name), file.text).lab);
  return labs;
}

// Adds a lab and, below it, the labs of its family that have it as their first prerequisite.
void add_lab_subtree_rows(const std::vector<guide::Lab>& labs, const guide::Lab& lab,
                          std::size_t depth, std::vector<std::vector<std::string>>& rows) {
  std::string also;
  for (std::size_t i = depth == 0 ? 0 : 1; i < lab.builds_on.size(); ++i)
    also += (also.empty() ? "after " : ", ") + lab.builds_on[i];
  rows.push_back({std::string(2 * depth + 2, ' ') + lab.title, lab.name,
                  std::string(names(lab.level)[static_cast<std::size_t>(lab.level)]),
                  std::to_string(lab.minutes) + " min", also});
  for (const auto& next : labs)
    if (next.family == lab.family && !next.builds_on.empty() && next.builds_on[0] == lab.name &&
        depth < labs.size())
      add_lab_subtree_rows(labs, next, depth + 1, rows);
}

std::string format_course_map(const std::vector<guide::Lab>& labs) {
  std::vector<std::vector<std::string>> rows;
  std::vector<std::string> families;
  for (const auto& lab : labs)
    if (std::find(families.begin(), families.end(), lab.family) == families.end())
      families.push_back(lab.family);
  for (const auto& family : families) {
    rows.push_back({family, "", "", "", ""});
    for (const auto& lab : labs) {
      const bool within = !lab.builds_on.empty() &&
                          std::any_of(labs.begin(), labs.end(), [&](const guide::Lab& other) {
                            return other.name == lab.builds_on[0] && other.family == family;
                          });
      if (lab.family == family && !within) add_lab_subtree_rows(labs, lab, 0, rows);
    }
  }
  return format_headerless_table(rows);
}

// Wraps text to the terminal's width.
std::string wrap_text(const std::string& text) {
  std::string out, line;
  for (const auto& word : core::split_words(text)) {
    if (line.size() + 1 + word.size() > 80) {
      out += line + "\n";
      line.clear();
    }
    line += (line.empty() ? "" : " ") + word;
  }
  return out + line + "\n";
}

}  // namespace

int list_labs(const LabsArguments& arguments) {
  const auto labs = all_labs();
  if (arguments.map) {
    std::cout << format_course_map(labs);
    return kValid;
  }
  std::vector<std::vector<std::string>> rows{{"lab", "family", "steps", "what it shows"}};
  for (const auto& lab : labs)
    rows.push_back({lab.name, lab.family, std::to_string(lab.steps.size()), lab.summary});
  std::cout << format_table(rows);
  return kValid;
}

int explain_term(const ExplainArguments& arguments) {
  const auto& terms = catalog::glossary();
  if (arguments.words.empty()) {
    std::vector<std::string> names;
    for (const auto& term : terms) names.push_back(term.name);
    std::cout << wrap_text(strings::join_list(names, "and"));
    return kValid;
  }
  const std::string wanted = strings::join(arguments.words, " ");
  const guide::Term* const term = guide::find_term(terms, wanted);
  if (term == nullptr) {
    std::vector<std::string> forms;
    for (const auto& item : terms) forms.insert(forms.end(), item.forms.begin(), item.forms.end());
    const std::string near = core::closest_match(wanted, forms);
    return report_error(kUsage, "the glossary has no `" + escape_line(wanted) + "`" +
                                    (near.empty() ? "; `faultline explain` lists all terms"
                                                  : ", did you mean `" + near + "`?"));
  }
  std::cout << term->name << "\n\n" << wrap_text(term->text);
  if (!term->lab.empty()) std::cout << "\nSee it live: faultline open " << term->lab << "\n";
  return kValid;
}

}  // namespace cli
