#include "labs/analysis/desk/script.h"

#include <algorithm>

#include "mechanisms/core/text.h"
#include "mechanisms/interfaces/store/access.h"

namespace desk {
namespace {

constexpr const char* kSteps =
    "get K, scan PREFIX, put K V, add K N, change K N (after get K), require N, commit or rollback";

std::string join_from(const std::vector<std::string>& tokens, std::size_t from) {
  std::string text;
  for (std::size_t i = from; i < tokens.size(); ++i) text += (i > from ? " " : "") + tokens[i];
  return text;
}

// Parses `T2`; returns false if it is not a transaction name.
bool parse_transaction_name(const std::string& word, std::size_t& who) {
  std::uint64_t number = 0;
  if (word.size() < 2 || word[0] != 'T' || !core::parse(std::string_view(word).substr(1), number))
    return false;
  who = static_cast<std::size_t>(number - 1);
  return number >= 1 && number <= kMaxTransactions;
}

}  // namespace

std::size_t Script::transaction_count() const {
  std::size_t count = 0;
  for (const Step& step : steps) count = std::max(count, step.who + 1);
  return count;
}

std::string step_syntax_error(const std::string& text) {
  if (text == "commit") return "";
  // `change` needs a preceding `get`, which may be an earlier step.
  const auto split = core::split_words(text);
  const std::string before =
      split.size() == 3 && split[0] == "change" ? "get " + split[1] + " " : "";
  const auto accesses = transactions::parse_accesses(before + text);
  const bool single = accesses.size() == (before.empty() ? 1u : 2u);
  using transactions::Op;
  if (single && accesses.back().does != Op::at && accesses.back().does != Op::list &&
      accesses.back().does != Op::append)
    return "";
  return "`" + text + "` is not a step. Expected " + kSteps;
}

void validate_script(const Script& script) {
  if (script.steps.empty()) throw BadScript("there are no steps");
  if (script.steps.size() > kMaxSteps)
    throw BadScript("more than " + std::to_string(kMaxSteps) + " steps");
  std::vector<std::string> read(kMaxTransactions);
  for (const Step& step : script.steps) {
    if (step.who >= kMaxTransactions)
      throw BadScript("more than " + std::to_string(kMaxTransactions) + " transactions");
    if (const std::string trouble = step_syntax_error(step.words); !trouble.empty())
      throw BadScript(trouble);
    const auto tokens = core::split_words(step.words);
    if (tokens[0] == "get") read[step.who] += " " + tokens[1] + " ";
    if (tokens[0] == "change" && read[step.who].find(" " + tokens[1] + " ") == std::string::npos)
      throw BadScript(transaction_name(step.who) + " changes " + tokens[1] +
                      " before it has read it: add `get " + tokens[1] + "`");
  }
}

Script parse_script(std::string_view text) {
  Script script;
  std::size_t line = 0;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    const auto tokens = core::split_words(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
    ++line;
    if (tokens.empty() || tokens[0][0] == '#') continue;
    const auto bad = [&](const std::string& why) {
      return BadScript("line " + std::to_string(line) + ": " + why);
    };
    if (tokens[0] == "given") {
      if (tokens.size() % 2 == 0) throw bad("expected `given KEY VALUE ..`");
      for (std::size_t i = 1; i < tokens.size(); i += 2) {
        if (const auto put = transactions::parse_accesses("put " + tokens[i] + " " + tokens[i + 1]);
            put.size() != 1)
          throw bad("a key or value contains characters that are not allowed");
        script.given.emplace_back(tokens[i], tokens[i + 1]);
      }
      continue;
    }
    Step step;
    if (!parse_transaction_name(tokens[0], step.who))
      throw bad("expected T1 to " + transaction_name(kMaxTransactions - 1) + " or `given`, not `" +
                tokens[0] + "`");
    step.words = join_from(tokens, 1);
    if (const std::string trouble = step_syntax_error(step.words); !trouble.empty())
      throw bad(trouble);
    script.steps.push_back(std::move(step));
  }
  validate_script(script);
  return script;
}

std::string format_script(const Script& script) {
  std::string text;
  for (const auto& [key, value] : script.given)
    text += (text.empty() ? "given " : " ") + key + " " + value;
  if (!text.empty()) text += "\n";
  for (const Step& step : script.steps)
    text += transaction_name(step.who) + " " + step.words + "\n";
  return text;
}

}  // namespace desk
