// `faultline explain` prints the reference page of a mechanism, or defines a term of the glossary.
#include <iostream>

#include "app/cli/cli.h"
#include "app/cli/text/table.h"
#include "app/cli/text/terminal_escape.h"
#include "labs/analysis/reference/experiment.h"
#include "labs/analysis/reference/facts.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/catalog/labs.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace cli {
namespace {

// Wraps it to the terminal's width. Lines after the first are indented twice.
void print_paragraph(const std::string& text, const std::string& indent = "") {
  const std::string one_line = strings::replace_all(text, "\n", " ");
  std::string line = indent, space;
  for (const std::string_view word : strings::split_nonempty(one_line, ' ')) {
    if (line.size() + 1 + word.size() > 80) {
      std::cout << line << "\n";
      line = indent + indent;
      space.clear();
    }
    line.append(space).append(word);
    space = ' ';
  }
  std::cout << line << "\n";
}

void print_experiment(const reference::Experiment& experiment, const reference::Result& result) {
  const std::string partner = experiment.partner.empty() ? "" : "[" + experiment.partner + "] ";
  print_paragraph(partner + experiment.title + ".", "  ");
  std::cout << "    " << experiment.caption << ":\n";
  std::vector<std::vector<std::string>> rows;
  for (std::size_t i = 0; i < result.figures.size(); ++i)
    rows.push_back({"      " + experiment.variants[i].label, result.figures[i].text});
  std::cout << format_headerless_table(rows);
  if (!result.confirms_claim) std::cout << "    " << reference::kNotConfirmed << "\n";
}

void print_reference_page(const reference::Page& page) {
  for (const std::string& kind : reference::kinds_needed_by(page)) catalog::require_kind(kind);
  const std::vector<reference::Fact> facts = reference::declared_facts(page);
  const std::vector<reference::Result> results = reference::run_experiments(page, [](double) {});
  print_paragraph(page.summary +
                  " Each figure was measured just now, in a small simulated system.");
  for (const reference::SectionInfo& info : reference::kSections) {
    std::cout << "\n" << info.title << "\n";
    for (std::size_t i = 0; i < results.size(); ++i)
      if (page.experiments[i].section == info.section)
        print_experiment(page.experiments[i], results[i]);
    for (const reference::Fact& fact : facts)
      if (fact.section == info.section) print_paragraph(fact.label + ": " + fact.text, "  ");
  }
  std::cout << "\nLabs\n";
  for (const std::string& lab : page.labs) std::cout << "  faultline open " << lab << "\n";
}

void list_pages_and_terms() {
  std::vector<std::vector<std::string>> rows{{"reference page", "what it does"}};
  for (const reference::Page& page : reference::pages()) rows.push_back({page.name, page.summary});
  std::vector<std::string> terms;
  for (const guide::Term& term : catalog::glossary()) terms.push_back(term.name);
  std::cout << format_table(rows) << "\n";
  print_paragraph("The glossary: " + strings::join_list(terms));
}

int report_unknown_term(const std::string& wanted) {
  std::vector<std::string> known;
  for (const reference::Page& page : reference::pages()) known.push_back(page.name);
  for (const guide::Term& term : catalog::glossary())
    known.insert(known.end(), term.forms.begin(), term.forms.end());
  const std::string near = core::closest_match(wanted, known);
  return report_error(kUsage, "there is no mechanism or term `" + escape_line(wanted) + "`" +
                                  (near.empty() ? "; `faultline explain` lists them"
                                                : ", did you mean `" + near + "`?"));
}

}  // namespace

int explain_term(const ExplainArguments& arguments) {
  if (arguments.words.empty()) {
    list_pages_and_terms();
    return kValid;
  }
  const std::string wanted = strings::join(arguments.words, " ");
  const reference::Page* const page = reference::find_page(wanted);
  const guide::Term* const term = guide::find_term(catalog::glossary(), wanted);
  if (page == nullptr && term == nullptr) return report_unknown_term(wanted);
  std::cout << (page != nullptr ? page->title : term->name) << "\n\n";
  if (term != nullptr) print_paragraph(term->text);
  if (term != nullptr && page != nullptr) std::cout << "\n";
  if (page != nullptr) print_reference_page(*page);
  else if (!term->lab.empty()) std::cout << "\nSee it live: faultline open " << term->lab << "\n";
  return kValid;
}

}  // namespace cli
