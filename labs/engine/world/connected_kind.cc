#include "labs/engine/world/connected_kind.h"

#include <algorithm>
#include <map>
#include <mutex>

#include "labs/engine/world/connected_node.h"
#include "labs/engine/world/disk.h"
#include "mechanisms/core/parts.h"
#include "mechanisms/core/picture.h"

namespace world {
namespace {

// Lets the invariants of a kind see its own nodes, and those of each library its instances.
class ConnectedChecker final : public InvariantChecker {
 public:
  struct Member {
    ClonePtr<InvariantChecker> checker;
    std::optional<std::size_t> library;  // Otherwise the caller.
  };

  explicit ConnectedChecker(std::vector<Member> members) : members_(std::move(members)) {}
  std::unique_ptr<InvariantChecker> clone() const override {
    return std::make_unique<ConnectedChecker>(*this);
  }
  void set_node(std::size_t index, const AnyNode* node) override {
    const auto* const connected = static_cast<const ConnectedNode*>(node);
    for (const Member& member : members_)
      member.checker->set_node(index, node == nullptr  ? nullptr
                                      : member.library ? &connected->library(*member.library)
                                                       : &connected->caller());
  }
  std::string after(std::size_t stepped, const core::GroundTruth& truth) override {
    for (const Member& member : members_)
      if (std::string broken = member.checker->after(stepped, truth); !broken.empty())
        return broken;
    return {};
  }

 private:
  std::vector<Member> members_;
};

// `route=table retry.attempts=5`
SettingValues parse_assignments(std::string_view text) {
  SettingValues values;
  for (const std::string& assignment : core::split_words(text)) {
    const std::size_t equals = assignment.find('=');
    values.emplace_back(assignment.substr(0, equals), assignment.substr(equals + 1));
  }
  return values;
}

SettingValues defaults_of(const Kind& caller, const core::Connection& connection) {
  const std::string_view own = connection.libraries.empty() ? caller.descriptor.direct_defaults
                                                            : caller.descriptor.library_defaults;
  return parse_assignments(connection.offer.connection_defaults + " " + std::string(own));
}

bool declares_setting(const Kind* kind, std::string_view setting) {
  return kind != nullptr &&
         std::ranges::count(kind->settings, setting, &core::SettingInfo::name) > 0;
}

template <class T>
void append_missing(std::vector<T>& list, const std::vector<T>& more) {
  for (const T& item : more)
    if (std::ranges::count(list, item) == 0) list.push_back(item);
}

const core::IgnoredSettings* find_entry_for(const std::vector<core::IgnoredSettings>& ignored,
                                            std::string_view setting) {
  const std::string_view feature = setting.substr(0, setting.find('.'));
  for (const core::IgnoredSettings& entry : ignored)
    if (entry.names.empty() || std::ranges::count(entry.names, feature) > 0) return &entry;
  return nullptr;
}

// The roster of the library for one shard of a connection.
core::Roster library_roster(const core::Roster& caller, const core::Connection& connection,
                            std::size_t shard) {
  core::Roster roster{.self = caller.self,
                      .peers = caller.peers,
                      .upstream = {connection},
                      .names = caller.names,
                      .group = caller.group,
                      .locations = caller.locations};
  roster.upstream[0].nodes =
      core::equal_share(connection.nodes, shard, connection.libraries.size());
  return roster;
}

// Whether this is the command for an operation that none of the connected stores has.
bool stores_lack(const core::AdminCommand& command, std::span<const core::Connection> connections) {
  core::Function function{};
  if (!core::parse(command.form.substr(0, command.form.find(' ')), function) ||
      !core::is_store_function(function))
    return false;
  core::Operations offered;
  for (const core::Connection& connection : connections)
    offered = offered | connection.offer.operations;
  if (offered.contains(core::Function::statements)) offered.insert(core::Function::txn);
  return !connections.empty() && !offered.contains(function);
}

}  // namespace

core::GroupContext group_context(const std::string& name, std::size_t nodes,
                                 std::span<const core::Connection> connections,
                                 const core::Offer& declared) {
  const auto auxiliary = std::ranges::find_if(connections, &core::Connection::is_auxiliary);
  core::GroupContext context{.name = name,
                             .nodes = nodes,
                             .connections = connections.first(auxiliary - connections.begin()),
                             .declared = declared};
  for (const core::Connection& connection : connections)
    if (connection.authenticates) context.identity_providers.push_back(connection.group);
  return context;
}

const ConnectedKind* ConnectedKind::of(const Wiring& wiring) {
  static std::mutex mutex;
  static auto& by_group = *new std::map<std::string, std::vector<const ConnectedKind*>>();
  const std::lock_guard lock(mutex);
  std::vector<const ConnectedKind*>& kinds = by_group[wiring.group];
  for (const ConnectedKind* kind : kinds)
    if (kind->wiring_ == wiring) return kind;
  return kinds.emplace_back(new ConnectedKind(wiring));
}

ConnectedKind::ConnectedKind(const Wiring& wiring) : Kind(*wiring.kind), wiring_(wiring) {
  for (const auto& [entry, initial] : wiring.entries)
    for (core::SettingInfo info : setting_tables) {
      if (!entry.starts_with(info.name + ".")) continue;
      info.name = entry;
      info.initial = initial;
      info.table = false;
      settings.push_back(std::move(info));
    }
  for (std::size_t i = 0; i < wiring.connections.size(); ++i) {
    add_connection_settings(i);
    if (wiring.libraries[i] != nullptr) add_library_names(*wiring.libraries[i]);
  }
  if (takes_operations)
    std::erase_if(admin_commands, [&](const core::AdminCommand& command) {
      return stores_lack(command, wiring.connections);
    });
}

// A library chooses among its servers itself, and a mere subscriber makes no calls. The flaws of a
// caller's code are switched on for the whole node.
void ConnectedKind::add_connection_settings(std::size_t index) {
  const core::Connection& connection = wiring_.connections[index];
  const Kind* const library_kind = wiring_.libraries[index];
  std::vector<core::SettingInfo> infos;
  if (library_kind != nullptr) infos = library_kind->settings;
  for (const core::SettingInfo& info : connection_settings) {
    const bool routes =
        std::ranges::count(routing_settings, info.name.substr(0, info.name.find('.'))) > 0;
    if (connection.calls && !info.flaw && !(routes && library_kind != nullptr))
      infos.push_back(info);
  }
  const SettingValues defaults = defaults_of(*this, connection);
  for (core::SettingInfo& info : infos) {
    for (const auto& [setting, value] : defaults)
      if (setting == info.name) {
        info.initial = value;
        info.wide_area.clear();
      }
    info.name = connection_prefix(connection.group) + info.name;
    settings.push_back(std::move(info));
  }
}

void ConnectedKind::add_library_names(const Kind& library_kind) {
  append_missing(messages, library_kind.messages);
  append_missing(replies, library_kind.replies);
  append_missing(metrics, library_kind.metrics);
  if (takes_operations)
    admin_commands.insert(admin_commands.end(), library_kind.admin_commands.begin(),
                          library_kind.admin_commands.end());
  relayed.insert(relayed.end(), library_kind.requests.begin(), library_kind.requests.end());
}

ConnectedKind::ConnectionValues ConnectedKind::values_of(std::size_t index,
                                                         const SettingValues& values) const {
  const core::Connection& connection = wiring_.connections[index];
  const std::string prefix = connection_prefix(connection.group);
  SettingValues chosen = defaults_of(*this, connection);
  for (const auto& [setting, value] : values)
    if (setting.starts_with(prefix)) chosen.emplace_back(setting.substr(prefix.size()), value);
  ConnectionValues split;
  for (auto& entry : chosen)
    (declares_setting(wiring_.libraries[index], entry.first) ? split.of_library : split.of_caller)
        .push_back(std::move(entry));
  return split;
}

std::unique_ptr<AnyNode> ConnectedKind::make(const core::Roster& roster,
                                             const SettingValues& values,
                                             std::span<const core::Bytes> disk) const {
  core::Roster of_caller = roster;
  std::vector<ConnectedNode::Library> libraries;
  for (std::size_t i = 0; i < of_caller.upstream.size(); ++i) {
    core::Connection& connection = of_caller.upstream[i];
    const ConnectionValues split = values_of(i, values);
    connection.settings = split.of_caller;
    if (connection.reports_telemetry) append_missing(of_caller.collectors, connection.libraries);
    if (connection.authenticates) of_caller.identity = connection.libraries.front();
    for (std::size_t shard = 0; shard < connection.libraries.size(); ++shard) {
      const core::Roster of_library = library_roster(roster, connection, shard);
      const std::size_t number = connection.libraries.size() == 1 ? 0 : shard + 1;
      libraries.push_back(
          {.connection = i,
           .part = core::part_name(std::string(kConnectionPart) + connection.group, number),
           .first_server = of_library.upstream[0].nodes.front(),
           .last_server = of_library.upstream[0].nodes.back(),
           .kind = wiring_.libraries[i],
           .node = wiring_.libraries[i]->make(of_library, split.of_library, {})});
      if (connection.offer.is_topic())
        libraries.back().topics.emplace(libraries.back().first_server, connection.offer);
    }
  }
  std::erase_if(of_caller.upstream,
                [](const core::Connection& line) { return line.is_auxiliary(); });
  return std::make_unique<ConnectedNode>(
      roster, unconnected().make(of_caller, values, writes_of_caller(disk)), std::move(libraries));
}

std::vector<core::Bytes> ConnectedKind::compact_disk(std::span<const core::Bytes> disk) const {
  return unconnected().compact_disk(writes_of_caller(disk));
}

std::string ConnectedKind::connection_error(std::size_t index, const SettingValues& values) const {
  const ConnectionValues split = values_of(index, values);
  if (std::string error = connection_conflict(split.of_caller); !error.empty()) return error;
  const Kind* const library_kind = wiring_.libraries[index];
  return library_kind == nullptr ? "" : library_kind->conflict(split.of_library, 1);
}

std::vector<ConnectedKind::Conflict> ConnectedKind::find_ignored_settings(
    std::size_t index, const SettingValues& values, const core::Contract& own) const {
  core::Connection connection = wiring_.connections[index];
  const ConnectionValues split = values_of(index, values);
  connection.settings = split.of_caller;
  std::vector<core::IgnoredSettings> of_caller;
  for (const auto& [callee, entry] : own.ignored_settings)
    if (callee == connection.group) of_caller.push_back(entry);
  std::vector<Conflict> conflicts = find_changed(*this, connection, std::move(of_caller));
  if (const Kind* const library_kind = wiring_.libraries[index]) {
    connection.settings = split.of_library;
    for (Conflict& conflict : find_changed(*library_kind, connection, {}))
      conflicts.push_back(std::move(conflict));
  }
  return conflicts;
}

std::vector<ConnectedKind::Conflict> ConnectedKind::find_changed(
    const Kind& reader, const core::Connection& connection,
    std::vector<core::IgnoredSettings> also_ignored) const {
  std::vector<core::IgnoredSettings> ignored = reader.ignored_connection_settings(connection);
  std::ranges::move(also_ignored, std::back_inserter(ignored));
  // The last value of a setting counts.
  const std::map<std::string, std::string> chosen(connection.settings.rbegin(),
                                                  connection.settings.rend());
  std::vector<Conflict> conflicts;
  for (const auto& [setting, value] : chosen) {
    const core::IgnoredSettings* const entry = find_entry_for(ignored, setting);
    if (entry == nullptr) continue;
    const auto info = std::ranges::find(settings, connection_prefix(connection.group) + setting,
                                        &core::SettingInfo::name);
    if (info == settings.end() || value == info->wide_area ||
        reader.normalize_connection_setting(setting, value) ==
            reader.normalize_connection_setting(setting, info->initial))
      continue;
    conflicts.push_back({.message = "`" + setting + "` would do nothing, because " + entry->reason,
                         .setting = info->name});
  }
  return conflicts;
}

void ConnectedKind::remove_ignored_settings(SettingValues& values, std::size_t nodes) const {
  const core::Contract own =
      contract(values, group_context(wiring_.group, nodes, wiring_.connections, wiring_.declared));
  for (std::size_t i = 0; i < wiring_.connections.size(); ++i)
    for (const Conflict& ignored : find_ignored_settings(i, values, own))
      std::erase_if(values, [&](const auto& entry) { return entry.first == ignored.setting; });
}

ConnectedKind::Conflict ConnectedKind::find_conflict(const SettingValues& values,
                                                     std::size_t nodes) const {
  if (std::string error = unconnected().conflict(values, nodes); !error.empty())
    return {.message = error};
  const core::Contract own =
      contract(values, group_context(wiring_.group, nodes, wiring_.connections, wiring_.declared));
  if (!own.error.empty()) return {.message = own.error, .setting = own.error_setting};
  for (std::size_t i = 0; i < wiring_.connections.size(); ++i) {
    const std::string& callee = wiring_.connections[i].group;
    Conflict found{.message = connection_error(i, values), .setting = connection_prefix(callee)};
    if (const auto ignored = find_ignored_settings(i, values, own); !ignored.empty())
      found = ignored.front();
    if (found.message.empty()) continue;
    found.message = "the connection to `" + callee + "`: " + found.message;
    return found;
  }
  return {};
}

std::string ConnectedKind::conflict(const SettingValues& values, std::size_t nodes) const {
  return find_conflict(values, nodes).message;
}

std::string ConnectedKind::setting_error(std::string_view setting, std::string_view value) const {
  for (std::size_t i = 0; i < wiring_.connections.size(); ++i) {
    const std::string prefix = connection_prefix(wiring_.connections[i].group);
    if (!setting.starts_with(prefix)) continue;
    const std::string plain(setting.substr(prefix.size()));
    if (declares_setting(wiring_.libraries[i], plain))
      return wiring_.libraries[i]->check_setting(plain, value);
    return unconnected().connection_setting_error(plain, value);
  }
  return unconnected().setting_error(setting, value);
}

std::unique_ptr<InvariantChecker> ConnectedKind::make_checker() const {
  std::vector<ConnectedChecker::Member> members;
  const auto add = [&](const Kind& kind, std::optional<std::size_t> index) {
    if (auto checker = kind.make_checker()) members.push_back({std::move(checker), index});
  };
  add(unconnected(), std::nullopt);
  for (std::size_t i = 0; i < wiring_.connections.size(); ++i)
    for (const core::NodeId address : wiring_.connections[i].libraries)
      add(*wiring_.libraries[i], address - kFirstLibraryAddress);
  if (members.empty()) return nullptr;
  return std::make_unique<ConnectedChecker>(std::move(members));
}

core::Picture ConnectedKind::picture(core::BytesView bytes, bool large) const {
  return unconnected().picture(bytes, large);
}

}  // namespace world
