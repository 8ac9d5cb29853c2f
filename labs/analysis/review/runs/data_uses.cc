#include "labs/analysis/review/runs/data_uses.h"

#include <cmath>

#include "labs/engine/world/groups/groups.h"
#include "labs/text/strings.h"
#include "mechanisms/interfaces/store/access.h"

namespace review {
namespace {

using core::Function;
using handlers::Placeholder;

constexpr char kSender[] = "\1";  // Users and tenants are numbered from 1, and 0 is nobody.

// With `#` for any number, and `*` for any rest.
std::string key_outline(const std::string& pattern) {
  handlers::Bindings outlines;
  outlines.fill("#");
  for (const Placeholder any : {Placeholder::value, Placeholder::result, Placeholder::item})
    outlines[static_cast<std::size_t>(any)] = "*";
  for (const Placeholder sender : {Placeholder::user, Placeholder::tenant})
    outlines[static_cast<std::size_t>(sender)] = kSender;
  outlines[static_cast<std::size_t>(Placeholder::key)] = "k#";
  outlines[static_cast<std::size_t>(Placeholder::id)] = "#.#";
  return handlers::substitute(strings::replace_all(pattern, kNewNumber, "#"), outlines);
}

// Both are parts of outlines, with only digits and the signs for numbers.
bool can_stand_for(std::string_view sign, std::string_view number) {
  return !number.empty() && (sign.starts_with('#') || (sign.starts_with(kSender) && number != "0"));
}

// A counter can go below zero.
bool is_minus_sign(const std::string& outline, std::size_t at) {
  return outline[at] == '-' &&
         outline.find_first_of(std::string(kSender) + "*#0123456789", at) == at + 1;
}

}  // namespace

bool may_be_empty(std::string value) {
  for (const std::string_view placeholder : {"{result}", "{item}", "{token}"})
    value = strings::replace_all(value, placeholder, "");
  return value.empty();
}

bool can_be_same_key(const std::string& pattern, const std::string& other) {
  const std::string a = key_outline(pattern), b = key_outline(other);
  const auto end_of_number = [](const std::string& text, std::size_t from) {
    return std::min(text.find_first_not_of(std::string(kSender) + "#0123456789", from),
                    text.size());
  };
  for (std::size_t i = 0, j = 0; a[i] != '*' && b[j] != '*';) {
    if (i == a.size() || j == b.size()) return i == a.size() && j == b.size();
    if (a[i] == '#' && is_minus_sign(b, j) && b[++j] == '*') break;
    if (b[j] == '#' && is_minus_sign(a, i) && a[++i] == '*') break;
    const std::string one = a.substr(i, end_of_number(a, i) - i),
                      another = b.substr(j, end_of_number(b, j) - j);
    if (can_stand_for(one, another) || can_stand_for(another, one))
      std::tie(i, j) = std::pair(i + one.size(), j + another.size());
    else if (a[i++] != b[j++]) return false;
  }
  return true;
}

double value_count_of(const world::Group& origin) {
  const bool puts =
      is_users(origin) && std::ranges::any_of(origin.connections, [](const core::Connection& to) {
        return to.offer.has_keys();
      });
  return puts ? number_of(origin, controls_of(origin).value_count) : 0;
}

bool DataUse::has_new_keys() const {
  return function == Function::send ||
         (mentions(key, "{value}") && (origin == nullptr || value_count_of(*origin) == 0)) ||
         std::ranges::any_of(
             std::array<std::string_view, 5>{"{id}", "{tick}", "{second}", "{token}", kNewNumber},
             [&](std::string_view placeholder) { return mentions(key, placeholder); });
}

bool DataUse::has_private_key() const {
  return DataUse{
      .origin = origin,
      .function = function,
      .key = strings::replace_all(strings::replace_all(key, "{second}", ""), "{tick}", "")}
      .has_new_keys();
}

std::size_t DataUse::shared_hops(const DataUse& other) const {
  const auto [end, other_end] = std::ranges::mismatch(path, other.path, {}, &Hop::id, &Hop::id);
  return request == other.request ? end - path.begin() : 0;
}

bool DataUse::precedes(const DataUse& later) const {
  const std::size_t fork = shared_hops(later);
  return request == later.request && fork < std::min(path.size(), later.path.size()) &&
         path[fork].step < later.path[fork].step &&
         std::ranges::all_of(std::span(path).subspan(fork), &Hop::is_awaited);
}

void DataUse::take_other_source(std::size_t index) {
  const std::size_t other = other_sources[index];
  if (tested && (tested == source || tested == counter)) tested = other;
  if (source) other_sources[index] = *source;
  source = other;
  if (action.uses_result() && !mentions(value, kIdOfChange))
    value = strings::replace_all(value, kNewNumber, "{result}");
}

bool DataUse::stores_count() const {
  return function == Function::put && value == kNewNumber && !has_new_keys() && !is_guarded() &&
         !action.fenced;
}

bool DataUse::meets(const DataUse& other) const {
  const auto pattern = [](const DataUse& use) {
    return use.searches() ? use.key + "{item}" : use.key;
  };
  const bool have_other_ids =
      request != other.request && mentions(key, "{id}") && mentions(other.key, "{id}");
  return has_same_store(other) && !have_other_ids &&
         can_be_same_key(pattern(*this), pattern(other));
}

bool DataUse::leaves_out(const DataUse& write) const {
  const std::vector<std::string>& range = action.arguments;
  if (function != Function::scan || is_in_transaction() || range.size() < 2 ||
      mentions(range[0] + range[1], "{"))
    return false;
  const std::string outline = strings::replace_all(key_outline(write.key), kSender, "#");
  const double keys = mentions(write.key, "{key}")
                          ? number_of(*write.origin, controls_of(*write.origin).key_count)
                          : 1e9;
  // Keys are ordered as text, so k99 comes after k100.
  const std::string last = std::to_string(std::lround(keys) - 1), nines(last.size() - 1, '9');
  return strings::replace_all(outline, "#", "0") < range[0] ||
         strings::replace_all(outline, "#", std::max(last, nines)) >= range[1];
}

std::optional<core::Duration> DataUse::as_of() const {
  const std::vector<std::string>& words = action.arguments;
  if (!is_in_transaction() || words.size() < 2 ||
      words[0] != core::name_of(transactions::Op::as_of))
    return std::nullopt;
  core::Duration when{};  // One with a placeholder may be any moment.
  core::parse(words[1], when);
  return when;
}

double DataUse::amount() const {
  double number = 0;
  return function == Function::add && core::parse(value, number) ? number : 1;
}

bool DataUse::always_counts_up() const {
  return function == Function::add && !mentions(value, "{") && amount() > 0;
}

bool is_seldom_under_way(const DataUses& uses, const DataUse& write) {
  return write.timing == DataUse::Timing::timer ||
         std::ranges::none_of(uses, [&](const DataUse& other) {
           return other.service == write.service && other.store == write.store && !other.reads() &&
                  !other.is_conditional && other.timing != DataUse::Timing::timer;
         });
}

bool DataUse::shares_cell_with(const DataUse& other) const {
  const std::string part = part_for_cell(key, cell_key);
  return store->cells == 1 || (!part.empty() && part == part_for_cell(other.key, other.cell_key));
}

std::string part_for_cell(const std::string& key, const std::string& cell_key) {
  const std::size_t begin = key.find(cell_key);
  if (begin == key.npos || !mentions(cell_key, "{")) return "";
  std::string part;
  bool is_name = false;
  for (const char c : key.substr(0, begin) + '|' + cell_key) {
    if (!is_name) part += c;
    is_name = c == '{' || (is_name && c != '}');
  }
  return part;
}

}  // namespace review
