#include "labs/analysis/requests/key_history.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include "mechanisms/core/codec.h"

namespace requests {
namespace {

using record::EventKind;

bool contains_key(core::BytesView body, const std::string& key) {
  return memmem(body.data(), body.size(), key.data(), key.size()) != nullptr;
}

}  // namespace

bool KeyHistory::scan_more_rows(const record::Recording& run, std::size_t rows,
                                std::size_t at_most) {
  const std::size_t total = std::min(rows, run.size()), stop = std::min(total, read_ + at_most);
  std::size_t row = read_;
  run.visit(read_, stop, [&](const record::Event& e, core::BytesView body) {
    try {
      // An entry for any key can replace a proposal.
      if (e.kind == EventKind::fact && (contains_key(body, key_) || proposals_.contains(e.node)))
        on_fact(row, e, core::decode<core::KeyFact>(body));
      if (e.kind == EventKind::invoke && contains_key(body, key_)) begin(row, e, body);
      if (e.kind == EventKind::complete) end(e, body);
    } catch (const core::Malformed&) {}
    ++row;
  });
  read_ = stop;
  return read_ == total;
}

void KeyHistory::on_fact(std::size_t row, const record::Event& e, const core::KeyFact& fact) {
  if (resolve_proposals(e, fact) || fact.key != key_) return;
  if (!fact.proposed && fact.value == current_value(e.node)) return;
  std::vector<ReplicaValue>& values = copies_[e.node];
  values.push_back(
      {.since = e.at, .value = fact.value, .row = row, .writes = writes_of_value(fact.value)});
  if (!fact.proposed) return;
  values.back().committed = core::Time::max();
  proposals_[e.node].push_back(
      {.part = e.type, .index = static_cast<std::uint64_t>(e.value), .value = values.size() - 1});
}

// Commits or discards the proposals that the fact decides. True if the fact is about one of them,
// and so is no new value.
bool KeyHistory::resolve_proposals(const record::Event& e, const core::KeyFact& fact) {
  const auto open = proposals_.find(e.node);
  if (open == proposals_.end() || !(e.value >= 1 && e.value < 1e18)) return false;
  const auto index = static_cast<std::uint64_t>(e.value);
  bool known = false;
  std::erase_if(open->second, [&](const Proposal& proposal) {
    if (proposal.part != e.type || proposal.index > index ||
        (fact.proposed && proposal.index < index))
      return false;
    ReplicaValue& replica_value = copies_[e.node][proposal.value];
    const bool same = proposal.index == index && fact.key == key_ &&
                      (!fact.proposed || fact.value == replica_value.value);
    known |= same;
    if (same && fact.proposed) return false;  // A new leader has proposed the same command again.
    (same ? replica_value.committed : replica_value.discarded) = e.at;
    if (same && std::exchange(replica_value.value, fact.value) != fact.value)
      replica_value.writes = writes_of_value(fact.value);
    return true;
  });
  if (open->second.empty()) proposals_.erase(open);
  return known;
}

std::string_view KeyHistory::current_value(core::NodeId node) const {
  const auto copy = copies_.find(node);
  if (copy == copies_.end()) return "";
  const auto last = std::find_if(copy->second.rbegin(), copy->second.rend(),
                                 [](const ReplicaValue& replica_value) {
                                   return replica_value.committed != core::Time::max();
                                 });
  return last == copy->second.rend() ? std::string_view() : last->value;
}

// For each sibling, the latest put of that value, or else a recent write that it ends with: an
// append, a compare-and-set.
std::vector<std::size_t> KeyHistory::writes_of_value(const std::string& value) const {
  constexpr std::size_t kRecent = 200;
  std::vector<std::size_t> writes;
  for (std::size_t begin = 0, end = 0; begin < value.size();
       begin = end + core::kBetweenSiblings.size()) {
    end = std::min(value.find(core::kBetweenSiblings, begin), value.size());
    const std::string sibling = value.substr(begin, end - begin);
    if (const auto put = last_put_of_.find(sibling); put != last_put_of_.end()) {
      writes.push_back(put->second);
      continue;
    }
    for (std::size_t i = uses_.size(); i-- > uses_.size() - std::min(uses_.size(), kRecent);) {
      if (uses_[i].version == 0 || uses_[i].value.empty() || !sibling.ends_with(uses_[i].value))
        continue;
      writes.push_back(i);
      break;
    }
  }
  return writes;
}

void KeyHistory::begin(std::size_t row, const record::Event& e, core::BytesView body) {
  const auto asked = core::decode<core::Invocation>(body);
  if (asked.key != key_ || core::is_search(asked.function)) return;
  open_[e.ref] = uses_.size();
  if (asked.function == core::Function::put) last_put_of_[asked.value] = uses_.size();
  else if (asked.function != core::Function::get) only_put_ = false;
  uses_.push_back({e.node,
                   e.at,
                   core::Time::max(),
                   asked.function,
                   asked.value,
                   core::Outcome::unknown,
                   row,
                   {}});
  if (asked.function != core::Function::get) uses_.back().version = ++versions_;
}

void KeyHistory::end(const record::Event& e, core::BytesView body) {
  const auto it = open_.find(e.ref);
  if (it == open_.end()) return;
  const std::size_t index = it->second;
  open_.erase(it);
  KeyAccess& use = uses_[index];
  const auto completion = core::decode<core::Completion>(body);
  use.end = e.at;
  use.outcome = completion.outcome;
  if (use.function == core::Function::get) use.value = completion.value.value_or("");
  if (use.outcome != core::Outcome::ok) return;
  if (use.function == core::Function::put) acknowledged_.push_back(index);
  if (use.function == core::Function::get && only_put_) use.stale = staleness(use);
}

// A value is stale if a put that began after the value's own put ended was acknowledged before the
// read began.
core::Duration KeyHistory::staleness(const KeyAccess& read) const {
  core::Time own_end = core::Time::min();
  if (const auto last_put = last_put_of_.find(read.value); last_put != last_put_of_.end())
    own_end = uses_[last_put->second].end;
  else if (!read.value.empty()) return {};  // No client wrote this value.
  auto newer =
      std::upper_bound(acknowledged_.begin(), acknowledged_.end(), own_end,
                       [&](core::Time at, std::size_t put) { return at < uses_[put].end; });
  for (; newer != acknowledged_.end() && uses_[*newer].end < read.at; ++newer)
    if (uses_[*newer].at > own_end) return read.at - uses_[*newer].end;
  return {};
}

}  // namespace requests
