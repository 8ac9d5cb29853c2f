// Finding rows by their value, and checking the tree that is used for it.
#include <algorithm>

#include "mechanisms/interfaces/store/scan.h"
#include "mechanisms/transactions/index/shard.h"

namespace indexes {
namespace {

// Limit on open finds. Clients may have given up on the oldest.
constexpr std::size_t kMaxFinds = 1000;
// By each shard, in one find.
constexpr std::size_t kMaxInitialRowsFound = 1000;

}  // namespace

void Shard::on_message(Step& step, core::NodeId from, const Query& m) {
  switch (m.statement) {
    case QueryType::get: {
      storage::look_up(step, m.key);
      QueryReply reply{m.operation_id()};
      if (const auto row = data_.rows.find(m.key); row != data_.rows.end())
        reply.found = {row->second.value};
      else if (roster_.initial_data.contains(m.key)) reply.found = {roster_.initial_data.value};
      return step.send(from, reply);
    }
    case QueryType::put:
      return handle_put(step, from, m);
    case QueryType::find:
    case QueryType::scan:
      if (finds_.size() >= kMaxFinds) finds_.erase(finds_.begin());
      return start_find(step, finds_[m.operation_id()] = {from, m});
  }
}

void Shard::start_find(Step& step, PendingFind& find) {
  Search asked{.operation = find.query.operation_id(), .value = find.query.value};
  if (find.query.statement == QueryType::scan) asked.from = find.query.key;
  find.blocked = false;
  // No index has entries for initial rows, so every shard is asked for those.
  if (asked.from || !has_global_index() || is_initial_value(asked.value)) {
    find.awaited.insert(roster_.peers.begin(), roster_.peers.end());
    for (const core::NodeId shard : roster_.peers) step.send(shard, asked);
    return;
  }
  for (auto it = data_.entries.lower_bound({asked.value, ""});
       it != data_.entries.end() && it->first.value == asked.value; ++it)
    find.blocked |= it->second.state == EntryState::locked;
  if (find.blocked) return;
  find.awaited = {roster_.self};
  search(step, roster_.self, asked, true);
}

void Shard::on_message(Step& step, core::NodeId from, const Search& m) {
  if (!m.from) return search(step, from, m, settings_.index == IndexType::local);
  storage::look_up(step, *m.from);
  clients::ScanRows rows;
  for (auto row = data_.rows.lower_bound(*m.from); row != data_.rows.end() && row->first < m.value;
       ++row)
    rows.emplace_back(row->first, row->second.value);
  for (std::string& key : initial_keys(*m.from, m.value, clients::kMaxScanRows))
    rows.emplace_back(std::move(key), roster_.initial_data.value);
  clients::finish_scan(rows);
  step.count(metrics::kRead, static_cast<double>(rows.size()));
  step.send(from, SearchReply{.operation = m.operation, .keys = {clients::format_rows(rows)}});
}

void Shard::search(Step& step, core::NodeId from, const Search& asked, bool in_tree) {
  if (searches_.size() >= kMaxFinds) return step.refuse("too many searches are waiting");
  SearchReply reply{.operation = asked.operation, .keys = {}};
  if (in_tree) {
    for (const std::string& text :
         tree_.keys_in_range(asked.value + '/', asked.value + static_cast<char>('/' + 1)))
      reply.keys.push_back(text.substr(asked.value.size() + 1));
  } else {
    for (const auto& [key, row] : data_.rows)
      if (row.value == asked.value) reply.keys.push_back(key);
  }
  if (is_initial_value(asked.value))
    for (std::string& key : initial_keys("k", "l", kMaxInitialRowsFound))
      reply.keys.push_back(std::move(key));
  const auto read =
      static_cast<std::int64_t>(in_tree ? tree_.height() + reply.keys.size() : data_.rows.size());
  step.count(metrics::kRead, static_cast<double>(read));
  searches_.push_back({from, std::move(reply), settings_.read_cost.draw(*step.rng) * read});
  if (searches_.size() == 1) step.work(TimerKind::search, 0, searches_.front().takes);
}

void Shard::on_timer(Step& step, core::Timer<TimerKind> timer) {
  if (timer.kind == TimerKind::outbox) return send_outbox(step);
  if (searches_.empty()) return;
  const QueuedSearch done = std::move(searches_.front());
  searches_.erase(searches_.begin());
  if (!searches_.empty()) step.work(TimerKind::search, 0, searches_.front().takes);
  if (done.from == roster_.self) on_message(step, done.from, done.reply);
  else step.send(done.from, done.reply);
}

void Shard::on_message(Step& step, core::NodeId from, const SearchReply& m) {
  const auto it = finds_.find(m.operation);
  if (it == finds_.end() || it->second.awaited.erase(from) == 0) return;
  PendingFind& find = it->second;
  find.keys.insert(find.keys.end(), m.keys.begin(), m.keys.end());
  if (!find.awaited.empty()) return;
  step.send(find.client, QueryReply{m.operation, std::move(find.keys)});
  finds_.erase(it);
}

bool Shard::is_initial_value(const std::string& value) const {
  return roster_.initial_data.keys > 0 && value == roster_.initial_data.value;
}

// Those of this shard that have not been written.
std::vector<std::string> Shard::initial_keys(const std::string& from, const std::string& until,
                                             std::size_t limit) const {
  return roster_.initial_data.keys_between(from, until, limit, [this](const std::string& key) {
    return shard_of(key, roster_.peers) == roster_.self && !data_.rows.contains(key);
  });
}

// What the tree must hold.
std::vector<std::string> Shard::tree_keys() const {
  std::vector<std::string> keys;
  if (settings_.index == IndexType::local)
    for (const auto& [key, row] : data_.rows) keys.push_back(Entry{row.value, key}.text());
  if (has_global_index())
    for (const auto& [entry, set] : data_.entries)
      if (set.state == EntryState::present) keys.push_back(entry.text());
  return keys;
}

void Shard::rebuild_tree() {
  tree_ = transactions::BPlusTree();
  for (const std::string& key : tree_keys()) tree_.insert(key);
}

std::string Shard::on_admin_command(Step& step, std::string_view command_line) {
  if (command_line != "damage" && command_line != "verify" && command_line != "reindex")
    return "expected damage, verify or reindex";
  const auto keys = tree_keys();
  if (command_line == "damage") {
    for (std::size_t i = 0; i < keys.size(); i += 2) tree_.erase(keys[i]);
    return "";
  }
  if (command_line == "reindex") rebuild_tree();
  const auto missing = std::count_if(keys.begin(), keys.end(),
                                     [&](const std::string& key) { return !tree_.contains(key); });
  step.gauge(metrics::kCorrupt, static_cast<double>(missing));
  step.log(missing == 0
               ? "the index is intact"
               : "the index is corrupt: " + std::to_string(missing) + " entries are missing");
  return "";
}

}  // namespace indexes
