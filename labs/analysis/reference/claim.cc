#include "labs/analysis/reference/claim.h"

#include "labs/guide/system_toml.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace reference {
namespace {

double factor_value(std::string_view word, std::span<const double> figures) {
  if (double number = 0; core::parse(word, number)) return number;
  if (word.size() != 1 || word[0] < 'a' || word[0] - 'a' >= std::ssize(figures))
    throw guide::BadLab("`" + std::string(word) + "` is neither a number nor the letter of a run");
  return figures[word[0] - 'a'];
}

double product_value(std::string_view text, std::span<const double> figures) {
  double product = 1;
  for (const std::string_view factor : strings::split(text, '*'))
    product *= factor_value(strings::trim(factor), figures);
  return product;
}

bool comparison_holds(std::string_view text, std::span<const double> figures) {
  const std::size_t at = text.find_first_of("<=>");
  if (at == text.npos) throw guide::BadLab("the claim `" + std::string(text) + "` needs <, = or >");
  const double left = product_value(text.substr(0, at), figures);
  const double right = product_value(text.substr(at + 1), figures);
  if (text[at] == '=') return left == right;
  return text[at] == '<' ? left < right : left > right;
}

}  // namespace

bool claim_holds(std::string_view claim, std::span<const double> figures) {
  bool holds = true;
  for (const std::string_view comparison : strings::split(claim, ','))
    holds &= comparison_holds(comparison, figures);
  return holds;
}

}  // namespace reference
