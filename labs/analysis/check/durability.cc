#include "labs/analysis/check/durability.h"

#include <algorithm>

namespace check {
namespace {

using core::Function;
using Value = std::optional<std::string>;  // Empty: the key is absent.

struct KeyWrites {
  // For each value, when the last write of it ended. The key is absent from the start.
  std::map<Value, std::uint64_t> ended{{std::nullopt, 0}};
  std::optional<std::size_t> newest{};  // The last to begin of those acknowledged before the mark.
  bool only_overwritten = true;         // False if appends or the like make new values of old ones.
};

std::map<std::string, KeyWrites> writes_by_key(const History& history, std::uint64_t mark) {
  constexpr std::array kOverwrites{Function::put, Function::cas, Function::create, Function::del};
  std::map<std::string, KeyWrites> keys;
  for (std::size_t i = 0; i < history.operations().size(); ++i) {
    const Operation& write = history.operations()[i];
    if (is_read(write) || write.outcome == core::Outcome::failed) continue;
    KeyWrites& key = keys[write.key];
    if (std::ranges::count(kOverwrites, write.function) == 0) key.only_overwritten = false;
    std::uint64_t& ended = key.ended[write.function == Function::del ? Value() : write.value];
    ended = std::max(ended, write.end);
    if (write.end <= mark) key.newest = i;
  }
  return keys;
}

bool returns_only_values_before(const Operation& read, const KeyWrites& key, std::uint64_t time) {
  const auto is_older = [&](const Value& value) {
    const auto found = key.ended.find(value);
    return found != key.ended.end() && found->second < time;
  };
  return is_older(read.result) && std::ranges::all_of(read.siblings, is_older);
}

}  // namespace

Verdict check_durability(const History& history) {
  const auto mark = history.quiescent_since();
  if (!mark) return {Verdict::Answer::unknown, "the history has no `quiet` mark", 0, 0, {}};
  const auto keys = writes_by_key(history, *mark);
  for (std::size_t i = 0; i < history.operations().size(); ++i) {
    const Operation& read = history.operations()[i];
    if (read.function != Function::get || read.call <= *mark || read.outcome != core::Outcome::ok ||
        !read.result_known)
      continue;
    const auto key = keys.find(read.key);
    if (key == keys.end() || !key->second.newest || !key->second.only_overwritten) continue;
    const Operation& write = history.operations()[*key->second.newest];
    if (returns_only_values_before(read, key->second, write.call))
      return {.answer = Verdict::Answer::broken,
              .reason = format_operation(write) +
                        " was acknowledged, and is lost: " + format_operation(read),
              .prefix = read.end,
              .operation = i,
              .relevant = {*key->second.newest, i}};
  }
  return {};
}

}  // namespace check
