#include "mechanisms/interfaces/store/perform.h"

#include <algorithm>

#include "mechanisms/core/brief.h"
#include "mechanisms/core/text.h"

namespace clients {

using core::Function;

std::optional<std::string> sum(std::string_view counter, std::string_view more) {
  std::int64_t a = 0, b = 0, all = 0;
  if (!core::parse(counter, a) || !core::parse(more, b) || __builtin_add_overflow(a, b, &all)) return std::nullopt;
  return std::to_string(all);
}

std::string with_word(std::string_view set, const std::string& word) {
  auto words = core::split_words(set);
  const auto at = std::lower_bound(words.begin(), words.end(), word);
  if (at == words.end() || *at != word) words.insert(at, word);
  std::string all;
  for (const auto& one : words) all += (all.empty() ? "" : " ") + one;
  return all;
}

std::string in_short(Function function, std::string_view key, std::string_view value) {
  constexpr std::size_t kMost = 8;
  const std::string of = core::in_brief(key, kMost);
  switch (function) {
    case Function::get:
    case Function::txn:
      return std::string(core::name_of(function)) + " " + of;
    case Function::del:
      return of + "=\u2205";
    case Function::put:
      return of + "=" + core::in_brief(value, kMost);
    case Function::cas:
    case Function::create:
      return of + "=" + core::in_brief(value, kMost) + "?";  // Applies only if the key had the expected value.
    case Function::append:
    case Function::add:
    case Function::insert:
      return of + "+" + core::in_brief(value, kMost);
    default:
      return of;
  }
}

}  // namespace clients
