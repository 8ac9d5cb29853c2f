#include "labs/guide/glossary.h"

#include <algorithm>

#include "labs/guide/markdown.h"
#include "labs/guide/system_toml.h"
#include "labs/text/strings.h"

namespace guide {
namespace {

// Letters of other alphabets count, too.
bool is_word_char(char c) {
  const char s = strings::to_lower(c);
  return (s >= 'a' && s <= 'z') || (s >= '0' && s <= '9') || c == '_' ||
         (static_cast<unsigned char>(c) & 0x80u) != 0;
}

std::string_view first_word(std::string_view text) {
  std::size_t end = 0;
  while (end < text.size() && is_word_char(text[end])) ++end;
  return text.substr(0, end);
}

// `Quorum (quorums, majority quorum)`
Term parse_term_heading(std::string_view heading, int line) {
  Term term;
  const std::size_t open = heading.find(" (");
  term.name = heading.substr(0, open);
  term.forms.push_back(strings::to_lower(term.name));
  if (term.name.empty())
    throw BadLab("line " + std::to_string(line) + ": a term must begin with its name, `## ...`");
  if (open == std::string_view::npos) return term;
  if (!heading.ends_with(')'))
    throw BadLab("line " + std::to_string(line) + ": the list of other forms needs a closing `)`");
  std::string_view rest = heading.substr(open + 2, heading.size() - open - 3);
  while (!rest.empty()) {
    const std::size_t comma = std::min(rest.find(", "), rest.size());
    term.forms.push_back(strings::to_lower(rest.substr(0, comma)));
    rest.remove_prefix(std::min(comma + 2, rest.size()));
  }
  return term;
}

// Takes ` See `lab`.` off its end.
void extract_lab_reference(Term& term) {
  constexpr std::string_view kSee = " See `";
  const std::size_t at = term.text.rfind(kSee);
  if (at == std::string::npos || !term.text.ends_with("`.")) return;
  term.lab = term.text.substr(at + kSee.size(), term.text.size() - at - kSee.size() - 2);
  term.text.resize(at);
}

}  // namespace

std::vector<Term> parse_glossary(std::string_view page) {
  std::vector<Term> terms;
  for (const Block& block : read_markdown(page)) {
    if (const auto heading = heading_title(block, "## "))
      terms.push_back(parse_term_heading(*heading, block.line));
    else if (!terms.empty()) terms.back().text += block.source;
  }
  for (Term& term : terms) {
    if (term.text.ends_with('\n')) term.text.pop_back();
    std::ranges::replace(term.text, '\n', ' ');
    extract_lab_reference(term);
  }
  return terms;
}

const Term* find_term(const std::vector<Term>& terms, std::string_view word) {
  const std::string wanted = strings::to_lower(word);
  const auto it = std::find_if(terms.begin(), terms.end(), [&](const Term& term) {
    return std::ranges::contains(term.forms, wanted);
  });
  return it == terms.end() ? nullptr : &*it;
}

TermFinder::TermFinder(const std::vector<Term>& terms) {
  for (const Term& term : terms)
    for (const auto& form : term.forms) forms_.push_back({form, &term});
  std::sort(forms_.begin(), forms_.end(), [](const Form& a, const Form& b) {
    const auto first = first_word(a.words), other = first_word(b.words);
    return first != other ? first < other : a.words.size() > b.words.size();
  });
}

std::vector<Mention> TermFinder::find(std::string_view text) const {
  std::vector<Mention> mentions;
  const std::string lowered = strings::to_lower(text);
  for (std::size_t at = 0; at < lowered.size();) {
    const std::string_view rest = std::string_view(lowered).substr(at), word = first_word(rest);
    if (word.empty()) {
      ++at;
      continue;
    }
    const auto first = std::lower_bound(
        forms_.begin(), forms_.end(), word,
        [](const Form& form, std::string_view w) { return first_word(form.words) < w; });
    std::size_t length = 0;
    for (auto form = first; form != forms_.end() && first_word(form->words) == word; ++form) {
      const std::size_t size = form->words.size();
      if (!rest.starts_with(form->words) || (size < rest.size() && is_word_char(rest[size])))
        continue;
      mentions.push_back({at, size, form->term});
      length = size;
      break;
    }
    at += std::max(length, word.size());
  }
  return mentions;
}

}  // namespace guide
