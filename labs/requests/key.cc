#include "labs/requests/key.h"

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <optional>

#include "labs/catalog/body_text.h"
#include "labs/catalog/kinds.h"
#include "labs/requests/subject.h"
#include "labs/timeline/text_tree.h"
#include "mechanisms/core/codec.h"
#include "mechanisms/core/picture.h"
#include "mechanisms/core/step.h"
#include "mechanisms/core/text.h"

namespace requests {
namespace {

using record::EventKind;
using timeline::TextTree;

bool holds(core::BytesView body, const std::string& key) {
  return memmem(body.data(), body.size(), key.data(), key.size()) != nullptr;
}

const TextTree* part_of(const TextTree& tree, std::string_view name) {
  for (const TextTree& part : tree.parts)
    if (part.name == name) return &part;
  return nullptr;
}

// Collects sibling values, each of which is a `text`.
void gather(const TextTree& tree, std::string& all) {
  if (tree.name == "text") all += (all.empty() ? "" : " | ") + timeline::unquoted(tree.value);
  for (const TextTree& part : tree.parts) gather(part, all);
}

// The value that a durable write leaves under that key. If there are several, the last one counts.
void find_value(const TextTree& tree, const std::string& key, std::optional<std::string>& value) {
  const TextTree* const named = part_of(tree, "key");
  if (named != nullptr && timeline::unquoted(named->value) == key) {
    const TextTree *const plain = part_of(tree, "value"), *const function = part_of(tree, "function");
    if (function != nullptr && function->value == "get") return;
    std::string found;
    if (plain != nullptr) found = timeline::unquoted(plain->value);
    else gather(tree, found);
    if (function != nullptr && function->value == "append") found = value.value_or("") + found;
    if (function != nullptr && function->value == "delete") found = "";
    value = found;
    return;
  }
  for (const TextTree& part : tree.parts) find_value(part, key, value);
}

// The first member of that name in the text of a message; empty: there is none.
std::string field_text(const std::string& text, std::string_view name) {
  std::string found;
  timeline::any_field(text, name, [&](std::string_view value) { return found = value, true; });
  return found;
}

std::uint64_t number_in(const std::string& text) { return std::strtoull(text.c_str(), nullptr, 10); }

// `range 7` in `range 7 / SaveEntries`.
std::string part_named_in(const std::string& type) {
  return core::in_part(type) ? type.substr(0, type.rfind(core::kInside)) : "";
}

// Parts have no picture, so their fields are read instead.
std::optional<core::Entries> log_shown(const record::Recording& run, const record::Event& e, core::BytesView body) {
  if (e.kind == EventKind::show) {
    const auto* const kind = run.node(e.node) == nullptr ? nullptr : catalog::find_kind(run.node(e.node)->kind);
    return kind == nullptr ? std::nullopt : kind->picture(body, false).log;
  }
  const std::string text = catalog::body_text(run, e, body), last = field_text(text, "last"), commit = field_text(text, "commit");
  if (last.empty() || commit.empty()) return std::nullopt;
  return core::Entries{number_in(last), number_in(commit)};
}

bool has_no_disk(const record::Recording& run, core::NodeId node) {
  const auto* const kind = run.node(node) == nullptr ? nullptr : catalog::find_kind(run.node(node)->kind);
  return kind != nullptr && !kind->stores_data;
}

}  // namespace

bool KeyHistory::read(const record::Recording& run, std::size_t rows, std::size_t at_most) {
  const std::size_t all = std::min(rows, run.size()), stop = std::min(all, read_ + at_most);
  std::size_t row = read_;
  run.visit(read_, stop, [&](const record::Event& e, core::BytesView body) {
    // Any entry can replace a proposal.
    if (e.kind == EventKind::persist && (holds(body, key_) || proposals_.contains(e.node))) keep(run, row, e, body);
    if (e.kind == EventKind::show || e.kind == EventKind::part) see_log(run, e, body);
    if (e.kind == EventKind::invoke && holds(body, key_)) begin(row, e, body);
    if (e.kind == EventKind::send) see_request(run, row, e, body), see_answer(run, row, e, body);
    if (e.kind == EventKind::complete) end(e, body);
    ++row;
  });
  read_ = stop;
  return read_ == all;
}

// A write of log entries names the index of its `first` one. Without that, a write by a node with a log is its latest entry.
void KeyHistory::keep(const record::Recording& run, std::size_t row, const record::Event& e, core::BytesView body) {
  const TextTree write = timeline::read_text_tree(catalog::body_text(run, e, body));
  const std::string part = part_named_in(run.name(e.type));
  const TextTree* const first = part_of(write, "first");
  const auto list = std::find_if(write.parts.begin(), write.parts.end(),
                                 [](const TextTree& one) { return one.shape == TextTree::Shape::list; });
  if (first != nullptr && list != write.parts.end()) {
    std::uint64_t index = number_in(first->value);
    for (const TextTree& entry : list->parts) keep_entry(row, e, {part, index++}, entry);
  } else if (with_log_.contains(e.node) && part.empty()) {
    keep_entry(row, e, {part, 0}, write);
  } else {
    keep_value(row, e, write);
  }
}

// Returns whether the write changed the node's value.
bool KeyHistory::keep_value(std::size_t row, const record::Event& e, const TextTree& write) {
  std::optional<std::string> before;
  if (const auto known = copies_.find(e.node); known != copies_.end()) {
    const auto last = std::find_if(known->second.rbegin(), known->second.rend(),
                                   [](const KeptValue& kept) { return kept.discarded == core::Time::max(); });
    if (last != known->second.rend()) before = last->value;
  }
  std::optional<std::string> value = before;
  find_value(write, key_, value);
  if (!value || value == before) return false;
  copies_[e.node].push_back({e.at, *value, row, writes_of(*value)});
  return true;
}

void KeyHistory::keep_entry(std::size_t row, const record::Event& e, Proposal proposal, const TextTree& entry) {
  if (const auto open = proposals_.find(e.node); open != proposals_.end() && proposal.index != 0) {
    const auto old = std::find_if(open->second.begin(), open->second.end(),
                                  [&](const Proposal& one) { return one.index == proposal.index && one.part == proposal.part; });
    if (old != open->second.end()) {
      // A new leader may propose the same command again, in its own epoch.
      std::optional<std::string> command;
      find_value(entry, key_, command);
      if (command == old->command) return;
      copies_[e.node][old->value].discarded = e.at;
      open->second.erase(old);
    }
  }
  if (!keep_value(row, e, entry)) return;
  find_value(entry, key_, proposal.command);
  proposal.value = copies_[e.node].size() - 1;
  copies_[e.node].back().committed = core::Time::max();
  proposals_[e.node].push_back(std::move(proposal));
}

// A node, or one of its parts, shows how far its log goes and how much of it is committed.
void KeyHistory::see_log(const record::Recording& run, const record::Event& e, core::BytesView body) {
  const auto open = proposals_.find(e.node);
  if (open == proposals_.end() && (e.kind == EventKind::part || !shown_.insert(e.node).second)) return;
  const std::optional<core::Entries> log = log_shown(run, e, body);
  if (log && e.kind == EventKind::show) with_log_.insert(e.node);
  if (!log || open == proposals_.end()) return;
  const std::string part = e.kind == EventKind::part ? part_named_in(run.name(e.type)) : "";
  const auto settled = [&](const Proposal& one) {
    KeptValue& kept = copies_[e.node][one.value];
    if (one.part != part) return false;
    if (one.index > log->last) kept.discarded = e.at;
    else if (one.index <= log->commit) kept.committed = e.at;
    return one.index > log->last || one.index <= log->commit;
  };
  for (Proposal& one : open->second)
    if (one.index == 0 && one.part == part) one.index = log->last;
  std::erase_if(open->second, settled);
  if (open->second.empty()) proposals_.erase(open);
}

void KeyHistory::add_value(core::NodeId node, KeptValue kept) {
  auto& values = copies_[node];
  if (!values.empty() && values.back().value == kept.value) return;
  if (!values.empty()) kept.since = kept.committed = std::max(kept.since, values.back().since);
  kept.writes = writes_of(kept.value);
  values.push_back(std::move(kept));
}

// For each sibling, the latest put of that value, or else a recent write that it ends with: an append, a compare-and-set.
std::vector<std::size_t> KeyHistory::writes_of(const std::string& value) const {
  constexpr std::size_t kRecent = 200;
  constexpr std::string_view kBetween = " | ";
  std::vector<std::size_t> writes;
  for (std::size_t begin = 0, end = 0; begin < value.size(); begin = end + kBetween.size()) {
    end = std::min(value.find(kBetween, begin), value.size());
    const std::string sibling = value.substr(begin, end - begin);
    if (const auto put = last_put_of_.find(sibling); put != last_put_of_.end()) {
      writes.push_back(put->second);
      continue;
    }
    for (std::size_t i = uses_.size(); i-- > uses_.size() - std::min(uses_.size(), kRecent);) {
      if (uses_[i].version == 0 || uses_[i].value.empty() || !sibling.ends_with(uses_[i].value)) continue;
      writes.push_back(i);
      break;
    }
  }
  return writes;
}

void KeyHistory::see_request(const record::Recording& run, std::size_t row, const record::Event& e, core::BytesView body) {
  if (!holds(body, key_)) return;
  const auto call = call_of(run, e, body);
  if (!call || call->answer) return;
  const std::string text = catalog::body_text(run, e, body);
  if (field_text(text, "key") != key_) return;
  const Pending asked{call->operation, field_text(text, "function"), field_text(text, "value")};
  if (has_no_disk(run, e.peer)) pending_[{e.peer, e.node, call->number}] = asked;
  if (!has_no_disk(run, e.node)) return;
  forwarded_.insert({e.node, call->operation});
  if (asked.function == "get" && copies_.contains(e.node)) add_value(e.node, {e.at, "", row});  // A miss.
}

void KeyHistory::see_answer(const record::Recording& run, std::size_t row, const record::Event& e, core::BytesView body) {
  const auto first = pending_.lower_bound({e.node, e.peer, 0});
  if (first == pending_.end() || std::get<0>(first->first) != e.node || std::get<1>(first->first) != e.peer) return;
  const auto call = call_of(run, e, body);
  const auto found = call && call->answer ? pending_.find({e.node, e.peer, call->number}) : pending_.end();
  if (found == pending_.end()) return;
  const Pending asked = std::move(pending_.extract(found).mapped());
  const bool forwarded = forwarded_.erase({e.node, asked.operation}) > 0;
  if (e.value == static_cast<double>(core::Traffic::failed) || asked.function == "scan") return;
  // The replies to these do not say what the key holds.
  if (asked.function == "cas" || asked.function == "create" || asked.function == "txn") return;
  KeptValue kept{e.at, asked.function == "put" ? asked.value : field_text(catalog::body_text(run, e, body), "value"), row};
  if (forwarded) return void(relayed_[e.node] = std::move(kept));
  // A hit on a value that it passed on earlier: it has kept it since then.
  if (const auto before = relayed_.extract(e.node); before && before.mapped().value == kept.value) kept = before.mapped();
  if (!kept.value.empty() || copies_.contains(e.node)) add_value(e.node, std::move(kept));
}

void KeyHistory::begin(std::size_t row, const record::Event& e, core::BytesView body) {
  try {
    const auto asked = core::decode<core::Invocation>(body);
    if (asked.key != key_) return;
    open_[e.ref] = uses_.size();
    if (asked.function == "put") last_put_of_[asked.value] = uses_.size();
    else if (asked.function != "get") only_put_ = false;
    uses_.push_back({e.node, e.at, core::Time::max(), asked.function, asked.value, core::Outcome::unknown, row, {}});
    if (asked.function != "get") uses_.back().version = ++versions_;
  } catch (const core::Malformed&) {}
}

void KeyHistory::end(const record::Event& e, core::BytesView body) {
  const auto it = open_.find(e.ref);
  if (it == open_.end()) return;
  const std::size_t index = it->second;
  open_.erase(it);
  KeyUse& use = uses_[index];
  try {
    const auto told = core::decode<core::Completion>(body);
    use.end = e.at, use.outcome = told.outcome;
    if (use.function == "get") use.value = told.value.value_or("");
  } catch (const core::Malformed&) { return; }
  if (use.outcome != core::Outcome::ok) return;
  if (use.function == "put") acknowledged_.push_back(index);
  if (use.function == "get" && only_put_) use.stale = staleness(use);
}

// A value is stale if a put that began after the value's own put ended was acknowledged before the read began.
core::Duration KeyHistory::staleness(const KeyUse& read) const {
  core::Time own_end = core::Time::min();
  if (const auto own = last_put_of_.find(read.value); own != last_put_of_.end()) own_end = uses_[own->second].end;
  else if (!read.value.empty()) return {};  // No client wrote this value.
  auto newer = std::upper_bound(acknowledged_.begin(), acknowledged_.end(), own_end,
                                [&](core::Time at, std::size_t put) { return at < uses_[put].end; });
  for (; newer != acknowledged_.end() && uses_[*newer].end < read.at; ++newer)
    if (uses_[*newer].at > own_end) return read.at - uses_[*newer].end;
  return {};
}

}  // namespace requests
