// The glossary: every term that the labs use, in a sentence or two. Written as a page
// (labs/course/glossary.md):
//
//   ## Quorum (quorums)      the term, and its other forms
//   What it means. See `quorum-table`.     the lab that demonstrates it, if any
#pragma once
#include <string>
#include <string_view>
#include <vector>

namespace guide {

struct Term {
  std::string name;                // As displayed: `Quorum`.
  std::vector<std::string> forms;  // All forms that match it, in lowercase, the name first.
  std::string text;
  std::string lab;  // Empty: none.
};

// In the page's order. Throws BadLab, with the line.
std::vector<Term> parse_glossary(std::string_view page);
// Matches any form, ignoring case; null if not found.
const Term* find_term(const std::vector<Term>& terms, std::string_view word);

// An occurrence of a term in a text.
struct Mention {
  std::size_t at = 0, length = 0;
  const Term* term = nullptr;
};
// Finds terms in prose: whole words, the longest form first.
class TermFinder {
 public:
  explicit TermFinder(const std::vector<Term>& terms);
  // In their order, not overlapping.
  std::vector<Mention> find(std::string_view text) const;

 private:
  struct Form {
    std::string words;
    const Term* term = nullptr;
  };
  std::vector<Form> forms_;  // By their first word, then the longest first.
};

}  // namespace guide
