#include "mechanisms/replication/multi_leader/merge_rule.h"

#include "mechanisms/core/text.h"
#include "mechanisms/interfaces/store/perform.h"

namespace multi_leader {
namespace {

using Words = std::set<std::string>;

Words words_of(const std::string& text) {
  const std::vector<std::string> words = core::split_words(text);
  return {words.begin(), words.end()};
}

std::string text_of(const Words& words) {
  std::string text;
  for (const std::string& word : words) text += (text.empty() ? "" : " ") + word;
  return text;
}

// The version's text, with the adds and inserts that it did not overwrite.
std::optional<std::string> read_version(const crdt::Value& value, const crdt::Version& version) {
  std::optional<std::string> text = version.text;
  if (const auto added = value.counter.sum_since(version.counted))
    if (auto sum = clients::add_counters(text.value_or("0"), std::to_string(*added))) text = sum;
  if (value.elements.empty()) return text;
  Words words = value.members();
  words.merge(words_of(text.value_or("")));
  return text_of(words);
}

bool is_set(const crdt::Value& value) {
  const crdt::Version newest = value.newest();
  return !value.elements.empty() && !newest.text && !value.counter.sum_since(newest.counted);
}

// A word that stays is not inserted again, or it would undo another's concurrent removal.
std::vector<crdt::Operation> edits_between(const Words& before, const Words& after) {
  std::vector<crdt::Operation> edits;
  for (const std::string& word : before)
    if (!after.contains(word)) edits.emplace_back(crdt::Remove{.element = word});
  for (const std::string& word : after)
    if (!before.contains(word)) edits.emplace_back(crdt::Insert{.element = word});
  return edits;
}

// Nothing if the command is not about a counter or a set.
std::optional<std::vector<crdt::Operation>> typed_operations(const Command& command,
                                                             const crdt::Value& value,
                                                             crdt::ReplicaId replica) {
  if (command.function == core::Function::insert) return edits_between({}, {command.value});
  if (command.function == core::Function::put && is_set(value))
    return edits_between(value.members(), words_of(command.value));
  crdt::Add add{.share = value.counter.open_share(replica, value.newest().counted)};
  if (command.function == core::Function::add && value.elements.empty() &&
      core::parse(command.value, add.amount))
    return std::vector<crdt::Operation>{add};
  return std::nullopt;
}

}  // namespace

std::vector<std::string> read_value(const crdt::Value& value, MergeRule rule) {
  std::vector<std::string> texts;
  if (!picks_a_winner(rule))
    for (const crdt::Dot dot : value.newest_first())
      if (const crdt::Version& version = value.versions.at(dot); version.text)
        texts.push_back(*read_version(value, version));
  if (texts.empty())
    if (auto text = read_version(value, value.newest())) texts.push_back(std::move(*text));
  if (rule != MergeRule::unite || texts.size() < 2) return texts;
  Words all;
  for (const std::string& text : texts) all.merge(words_of(text));
  return {text_of(all)};
}

std::string position_of(const crdt::Value& value, MergeRule rule) {
  const bool is_register =
      !value.versions.empty() && value.elements.empty() && value.counter.shares.empty();
  if (!is_register || !picks_a_winner(rule)) return "";
  const crdt::Dot dot = value.newest_first().front();
  return std::to_string(value.versions.at(dot).stamp) + "." + std::to_string(dot.replica.node);
}

PreparedCommand prepare(const Command& command, const crdt::Value& value, MergeRule rule,
                        crdt::ReplicaId replica, std::uint64_t stamp) {
  const std::vector<std::string> texts = read_value(value, rule);
  const bool overwrites =
      command.function == core::Function::put || command.function == core::Function::del;
  if (texts.size() > 1 && !overwrites) {
    // Changing one sibling would silently drop the others.
    if (command.function != core::Function::get) return {.result = {.status = Status::mismatch}};
    return {.result = {.value = texts.front(), .siblings = {texts.begin() + 1, texts.end()}}};
  }
  std::map<std::string, std::string> row;
  if (!texts.empty()) row[command.key] = texts.front();
  clients::MapData data{row};
  const clients::KvOperation operation{command.function, command.key, command.value, ""};
  const Result result = clients::perform<Result>(data, operation);
  if (command.function == core::Function::get || result.status != Status::ok)
    return {.result = result};
  if (rule == MergeRule::crdt)
    if (auto typed = typed_operations(command, value, replica))
      return {.result = result, .operations = std::move(*typed)};
  crdt::Assign assign{.version = {.stamp = stamp, .counted = value.counter}};
  // What was overwritten stays so, even if it has not arrived here yet.
  assign.version.counted.join(value.newest().counted);
  if (const std::string* const text = data.find(command.key)) assign.version.text = *text;
  return {.result = result, .operations = {std::move(assign)}};
}

}  // namespace multi_leader
