#include "mechanisms/coordination/tree.h"

#include <algorithm>

namespace coordination {
namespace {

std::uint64_t size_of(const std::string& path, const std::string& data) {
  return Tree::kNodeBytes + path.size() + data.size();
}

// Ten digits, so that names sort in numeric order.
std::string sequential_path(const std::string& path, std::uint64_t number) {
  const std::string digits = std::to_string(number);
  return path + std::string(digits.size() < 10 ? 10 - digits.size() : 0, '0') + digits;
}

}  // namespace

bool is_valid_path(std::string_view path) {
  if (path.empty() || path[0] != '/' || path.size() > Tree::kMaxPath) return false;
  if (path == "/") return true;
  if (std::any_of(path.begin(), path.end(),
                  [](char c) { return static_cast<unsigned char>(c) < ' ' || c == '\x7f'; }))
    return false;
  while (!path.empty()) {
    path.remove_prefix(1);
    const std::string_view name = path.substr(0, path.find('/'));
    if (name.empty() || name == "." || name == "..") return false;
    path.remove_prefix(name.size());
  }
  return true;
}

std::string parent_of(std::string_view path) {
  const auto last = path.rfind('/');
  if (path.size() <= 1 || last == path.npos) return "";
  return std::string(last == 0 ? "/" : path.substr(0, last));
}

std::string_view base_name(std::string_view path) { return path.substr(path.rfind('/') + 1); }

Tree::Tree(storage::InitialData initial)
    : live_(size_of("/", "")), initial_data_(std::move(initial)) {
  nodes_["/"];
}

const std::string* Tree::find_initial(const std::string& path) const {
  if (initial_data_.keys == 0 || !path.starts_with('/') || touched_.contains(path)) return nullptr;
  return initial_data_.find(std::string_view(path).substr(1));
}

// No watcher is told, and no failure undoes it: to clients, the node has always been there.
void Tree::touch_initial(const std::string& path) {
  const std::string* const data = find_initial(path);
  if (data == nullptr) return;
  touched_.insert(path);
  store_node(path, Node{.data = *data, .stat = {.bytes = data->size()}, .children = {}});
  Node& root = nodes_["/"];
  root.children.insert(std::string(base_name(path)));
  root.stat.children = root.children.size();
}

const Tree::Node* Tree::find(const std::string& path) const {
  const auto it = nodes_.find(path);
  return it == nodes_.end() ? nullptr : &it->second;
}

Tree::TransactionResult Tree::apply(const std::vector<Change>& changes, Index index, core::Time at,
                                    SessionId session, std::uint64_t room) {
  for (const Change& change : changes)
    touch_initial(change.path.substr(0, change.path.find('/', 1)));
  PendingTransaction attempt{index, at, session, room};
  const std::size_t old = old_.size();
  const std::uint64_t old_bytes = old_bytes_;
  TransactionResult made;
  for (const Change& change : changes) {
    made.done.push_back(apply_change(attempt, change));
    if (made.ok()) continue;
    for (auto& [path, node] : attempt.before) store_node(path, std::move(node));
    old_.resize(old);
    old_bytes_ = old_bytes;
    for (std::size_t i = 0; i + 1 < made.done.size(); ++i)
      made.done[i] = {Status::rolled_back, changes[i].path, {}};
    return made;
  }
  made.happened = std::move(attempt.happened);
  return made;
}

ChangeResult Tree::apply_change(PendingTransaction& attempt, const Change& change) {
  std::string path = change.path;
  const auto refuse = [&](Status why) { return ChangeResult{why, change.path, {}}; };
  if (change.verb == ChangeType::create && change.sequential && is_valid_path(path + "0"))
    if (const Node* parent = find(parent_of(path + "0")))
      path = sequential_path(path, parent->stat.came);
  if (!is_valid_path(path) || change.data.size() > kMaxData) return refuse(Status::bad_path);
  const Node* const there = find(path);
  switch (change.verb) {
    case ChangeType::create:
      if (const Status may = check_create(attempt, path, change); may != Status::ok)
        return refuse(may);
      create(attempt, path, change.data, change.ephemeral ? attempt.session : 0);
      break;
    case ChangeType::put:
      if (!fits_quota(attempt, path, change.data)) return refuse(Status::no_space);
      if (there != nullptr) set(attempt, path, change.data);
      else if (const std::string parent = parent_of(path); find(parent) == nullptr) {
        if (const ChangeResult way =
                apply_change(attempt, {ChangeType::put, parent, "", kAnyVersion, false, false});
            way.status != Status::ok)
          return way;
        return apply_change(attempt, change);
      } else if (find(parent)->stat.owner != 0) return refuse(Status::under_ephemeral);
      else create(attempt, path, change.data, 0);
      break;
    default:
      if (there == nullptr) return refuse(Status::no_node);
      if (change.version != kAnyVersion &&
          static_cast<std::uint64_t>(change.version) != there->stat.version)
        return refuse(Status::bad_version);
      if (change.verb == ChangeType::compare && there->data != change.data)
        return refuse(Status::bad_version);
      if (change.verb == ChangeType::set) {
        if (!fits_quota(attempt, path, change.data)) return refuse(Status::no_space);
        set(attempt, path, change.data);
      }
      if (change.verb == ChangeType::remove) {
        if (path == "/") return refuse(Status::bad_path);
        if (!there->children.empty()) return refuse(Status::not_empty);
        remove(attempt, path);
        return {Status::ok, path, {}};
      }
  }
  if (change.verb != ChangeType::check && change.verb != ChangeType::compare)
    nodes_.at(path).stat.null = change.null;
  return {Status::ok, path, find(path)->stat};
}

Status Tree::check_create(const PendingTransaction& attempt, const std::string& path,
                          const Change& change) const {
  if (find(path) != nullptr) return Status::exists;
  const Node* const parent = find(parent_of(path));
  if (parent == nullptr) return Status::no_node;
  if (parent->stat.owner != 0) return Status::under_ephemeral;
  return fits_quota(attempt, path, change.data) ? Status::ok : Status::no_space;
}

// The node's current data moves into the history, where it uses the same amount of space.
bool Tree::fits_quota(const PendingTransaction& attempt, const std::string& path,
                      const std::string& data) const {
  return used_bytes() + size_of(path, data) <= attempt.room;
}

void Tree::create(PendingTransaction& attempt, const std::string& path, const std::string& data,
                  SessionId owner) {
  attempt.before.emplace(path, std::nullopt);
  Node node;
  node.data = data;
  node.stat.created = node.stat.modified = node.stat.children_modified = attempt.index;
  node.stat.created_at = node.stat.modified_at = attempt.at;
  node.stat.owner = owner;
  node.stat.bytes = data.size();
  store_node(path, std::move(node));
  const std::string parent = parent_of(path);
  children_changed(attempt, parent);
  nodes_[parent].children.insert(std::string(base_name(path)));
  ++nodes_[parent].stat.came;
  nodes_[parent].stat.children = nodes_[parent].children.size();
  attempt.happened.push_back({EventType::created, path});
  attempt.happened.push_back({EventType::children, parent});
}

void Tree::set(PendingTransaction& attempt, const std::string& path, const std::string& data) {
  Node node = nodes_[path];
  attempt.before.emplace(path, node);
  save_old_version(path, node, attempt.index);
  node.data = data;
  node.stat.modified = attempt.index;
  node.stat.modified_at = attempt.at;
  node.stat.bytes = data.size();
  ++node.stat.version;
  store_node(path, std::move(node));
  attempt.happened.push_back({EventType::changed, path});
}

void Tree::remove(PendingTransaction& attempt, const std::string& path) {
  attempt.before.emplace(path, nodes_[path]);
  save_old_version(path, nodes_[path], attempt.index);
  store_node(path, std::nullopt);
  const std::string parent = parent_of(path);
  children_changed(attempt, parent);
  nodes_[parent].children.erase(std::string(base_name(path)));
  nodes_[parent].stat.children = nodes_[parent].children.size();
  attempt.happened.push_back({EventType::removed, path});
  attempt.happened.push_back({EventType::children, parent});
}

void Tree::children_changed(PendingTransaction& attempt, const std::string& parent) {
  Node& node = nodes_[parent];
  attempt.before.emplace(parent, node);
  node.stat.children_modified = attempt.index;
  ++node.stat.children_version;
}

void Tree::save_old_version(const std::string& path, const Node& node, Index now) {
  old_.push_back({path, node.data, node.stat.modified, now});
  old_bytes_ += size_of(path, node.data);
}

void Tree::store_node(const std::string& path, std::optional<Node> node) {
  const auto it = nodes_.find(path);
  if (it != nodes_.end()) {
    const SessionId owner = it->second.stat.owner;
    live_ -= size_of(path, it->second.data);
    if (owner != 0 && ephemerals_[owner].erase(path) > 0 && ephemerals_[owner].empty())
      ephemerals_.erase(owner);
    if (!node) nodes_.erase(it);
  }
  std::erase(latest_, path);
  if (!node) return;
  latest_.insert(latest_.begin(), path);
  if (latest_.size() > kLatest) latest_.pop_back();
  live_ += size_of(path, node->data);
  if (node->stat.owner != 0) ephemerals_[node->stat.owner].insert(path);
  nodes_[path] = std::move(*node);
}

std::vector<NodeEvent> Tree::remove_ephemerals(SessionId session, Index index) {
  const auto owned = ephemerals_.find(session);
  if (owned == ephemerals_.end()) return {};
  PendingTransaction attempt{index, {}, session, 0};
  for (const std::string& path : std::set<std::string>(owned->second)) remove(attempt, path);
  return std::move(attempt.happened);
}

void Tree::compact(Index before) {
  compacted_ = std::max(compacted_, before);
  const auto first_retained = std::find_if(
      old_.begin(), old_.end(), [&](const OldVersion& old) { return old.until > before; });
  for (auto it = old_.begin(); it != first_retained; ++it)
    old_bytes_ -= size_of(it->path, it->data);
  old_.erase(old_.begin(), first_retained);
}

std::optional<std::string> Tree::data_as_of(const std::string& path, Index index) const {
  for (const OldVersion& old : old_)
    if (old.path == path && old.since <= index && index < old.until) return old.data;
  const Node* const now = find(path);
  if (now == nullptr || now->stat.modified > index) return std::nullopt;
  return now->data;
}

}  // namespace coordination
