// A kind that calls through interfaces, together with the connections of one group. It has the
// settings of those connections (`to.payment.timeout`), the entries of its tables (`on.checkout`),
// and the messages and metrics of the client libraries. Tools treat it like any other kind.
#pragma once
#include <string>
#include <vector>

#include "labs/engine/world/any_node.h"

namespace world {

class ConnectedKind final : public Kind {
 public:
  struct Wiring {
    const Kind* kind = nullptr;
    std::string group;
    core::Offer declared;
    // Without their settings. Only those with a library have nodes, which its settings may name.
    std::vector<core::Connection> connections;
    std::vector<const Kind*> libraries;  // For each connection; null if it has none.
    SettingValues entries;               // Of its tables, with their defaults.
    friend bool operator==(const Wiring&, const Wiring&) = default;
  };
  // The same object for the same wiring. Like every kind, it lives as long as the program.
  static const ConnectedKind* of(const Wiring& wiring);

  const Kind& unconnected() const override { return *wiring_.kind; }
  std::unique_ptr<AnyNode> make(const core::Roster& roster, const SettingValues& values,
                                std::span<const core::Bytes> disk) const override;
  std::vector<core::Bytes> compact_disk(std::span<const core::Bytes> disk) const override;
  std::string conflict(const SettingValues& values, std::size_t nodes) const override;
  struct Conflict {
    std::string message{};  // Empty: there is none.
    std::string setting{};  // The one to blame, or a prefix such as `to.db.`, if that is known.
  };
  Conflict find_conflict(const SettingValues& values, std::size_t nodes) const;
  // For a program that applies the same settings to many connections: removes those that cannot act.
  void remove_ignored_settings(SettingValues& values, std::size_t nodes) const;
  core::Contract contract(const SettingValues& values,
                          const core::GroupContext& group) const override {
    return unconnected().contract(values, group);
  }
  std::string change_error(const SettingValues& values, const core::Roster& roster) const override {
    return unconnected().change_error(values, roster);
  }
  std::string connection_conflict(const SettingValues& values) const override {
    return unconnected().connection_conflict(values);
  }
  std::vector<core::IgnoredSettings> ignored_connection_settings(
      const core::Connection& connection) const override {
    return unconnected().ignored_connection_settings(connection);
  }
  std::string normalize_connection_setting(std::string_view setting,
                                           std::string_view value) const override {
    return unconnected().normalize_connection_setting(setting, value);
  }
  std::unique_ptr<InvariantChecker> make_checker() const override;
  std::optional<core::CallIds> decode_call_ids(std::string_view type,
                                               core::BytesView bytes) const override {
    return unconnected().decode_call_ids(type, bytes);
  }
  core::Picture picture(core::BytesView bytes, bool large) const override;

 private:
  // The settings of one connection, without their prefix.
  struct ConnectionValues {
    SettingValues of_caller, of_library;
  };

  explicit ConnectedKind(const Wiring& wiring);
  void add_connection_settings(std::size_t connection);
  void add_library_names(const Kind& library_kind);
  ConnectionValues values_of(std::size_t connection, const SettingValues& values) const;
  std::string connection_error(std::size_t connection, const SettingValues& values) const;
  std::vector<Conflict> find_ignored_settings(std::size_t connection, const SettingValues& values,
                                              const core::Contract& own) const;
  // Those of the connection's settings that differ from their defaults although they cannot act.
  // `reader` is the kind that reads them: the caller, or the connection's library.
  std::vector<Conflict> find_changed(const Kind& reader, const core::Connection& connection,
                                     std::vector<core::IgnoredSettings> also_ignored) const;
  std::string setting_error(std::string_view setting, std::string_view value) const override;
  std::string connection_setting_error(std::string_view setting,
                                       std::string_view value) const override {
    return unconnected().connection_setting_error(setting, value);
  }

  Wiring wiring_;
};

// For a group's contract. The auxiliary connections must come last.
core::GroupContext group_context(const std::string& name, std::size_t nodes,
                                 std::span<const core::Connection> connections,
                                 const core::Offer& declared);

}  // namespace world
