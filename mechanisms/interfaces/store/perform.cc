#include "mechanisms/interfaces/store/perform.h"

#include <algorithm>

#include "mechanisms/core/abbreviate.h"
#include "mechanisms/core/text.h"

namespace clients {

using core::Function;

std::optional<std::string> add_counters(std::string_view counter, std::string_view more) {
  std::int64_t a = 0, b = 0, sum = 0;
  if (!core::parse(counter, a) || !core::parse(more, b) || __builtin_add_overflow(a, b, &sum))
    return std::nullopt;
  return std::to_string(sum);
}

std::string add_to_set(std::string_view set, const std::string& word) {
  auto elements = core::split_words(set);
  const auto at = std::lower_bound(elements.begin(), elements.end(), word);
  if (at == elements.end() || *at != word) elements.insert(at, word);
  std::string text;
  for (const auto& item : elements) text += (text.empty() ? "" : " ") + item;
  return text;
}

std::string format_write(Function function, std::string_view key, std::string_view value) {
  constexpr std::size_t kMax = 8;
  std::string of = core::abbreviate(key, kMax);
  switch (function) {
    case Function::get:
    case Function::txn:
      return std::string(core::name_of(function)) + " " + of;
    case Function::del:
      return of + "=\u2205";
    case Function::put:
      of += '=';
      of += core::abbreviate(value, kMax);
      return of;
    case Function::cas:
    case Function::create:
      // Applies only if the key had the expected value.
      return of + "=" + core::abbreviate(value, kMax) + "?";
    case Function::append:
    case Function::add:
    case Function::insert:
      of += '+';
      of += core::abbreviate(value, kMax);
      return of;
    default:
      return of;
  }
}

}  // namespace clients
