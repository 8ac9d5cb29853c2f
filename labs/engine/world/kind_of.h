// Makes any class that follows mechanisms/core/step.h hostable. Included only by the families'
// lists of kinds, so that each mechanism's templates are compiled once. Avoids make_unique, which
// would instantiate a unique_ptr for each of its classes.
#pragma once
#include <tuple>
#include <type_traits>

#include "labs/engine/world/any_node.h"
#include "labs/engine/world/disk.h"
#include "labs/engine/world/hosted_node.h"
#include "mechanisms/core/parts.h"
#include "mechanisms/core/picture.h"
#include "mechanisms/core/text.h"

namespace world {
namespace detail {

template <class T>
void print(core::BytesView bytes, core::TextWriter& out) {
  out.put(core::decode<T>(bytes));
}
std::string print_to_string(void (*print)(core::BytesView, core::TextWriter&),
                            core::BytesView bytes, const core::NodeNames& names,
                            core::TextWriter::Unpack unpack = nullptr);

// Calls visit(prefix, std::type_identity<N>{}) for a node kind, with an empty prefix, and for each
// of its parts: `range / `.
template <class Node, class Visit>
void for_each_kind(const std::string& prefix, const Visit& visit) {
  visit(prefix, std::type_identity<Node>{});
  if constexpr (core::MadeOfParts<Node>)
    std::apply(
        [&]<class... P>(P Node::*...) {
          (for_each_kind<typename P::Node>(
               P::kWord.empty() ? prefix
                                : prefix + std::string(P::kWord) + std::string(core::kInside),
               visit),
           ...);
        },
        Node::kParts);
}

// The commands that its parts carry for it.
template <class Node>
std::string command_text(const core::Packed& packed, const core::NodeNames& names) {
  std::string text = core::text(core::Bytes(packed.bytes().begin(), packed.bytes().end()));
  for_each_kind<Node>("", [&]<class N>(const std::string&, std::type_identity<N>) {
    if constexpr (requires { typename N::Commands; })
      N::Commands::find(packed.type(), [&]<class C>(std::type_identity<C>) {
        text = print_to_string(print<C>, packed.bytes(), names);
      });
  });
  return text;
}

template <class M>
std::optional<core::CallIds> decode_tracing_ids(core::BytesView bytes) {
  try {
    return core::decode<M>(bytes).call();
  } catch (const core::Malformed&) {
    return std::nullopt;
  }
}

template <class Insides>
core::Picture picture_of(const Insides& shown, bool large) {
  core::Picture all = [&] {
    if constexpr (requires { picture(shown); }) return picture(shown);
    else return core::Picture{};
  }();
  if constexpr (requires { ring(shown); })
    if (large) all.ring = ring(shown);
  return all;
}

}  // namespace detail

template <class Node>
class KindOf final : public Kind {
 public:
  using Settings = typename Node::Settings;
  using Durable = typename Node::Durable;

  explicit KindOf(const core::Descriptor& declared) : Kind(declared, detail::command_text<Node>) {
    constexpr std::string_view node = core::detail::full_type_name<Node>();
    mechanism = node.substr(0, node.find("::"));
    register_settings(core::describe_settings<Settings>());
    if constexpr (CallsInterfaces<Node>) {
      using Connection = typename Node::ConnectionSettings;
      connection_settings = core::describe_settings<Connection>();
      routing_settings.assign(Connection::kRouting.begin(), Connection::kRouting.end());
    }
    std::vector<std::string> auxiliary;
    detail::for_each_kind<Node>("", [&]<class N>(const std::string& prefix, std::type_identity<N>) {
      if (requires { N::kAuxiliary; } && !prefix.empty()) auxiliary.push_back(prefix);
      if constexpr (requires { N::kLeadingRole; }) leading_roles.push_back(N::kLeadingRole);
      register_types(TypeRole::message, prefix, type_infos(typename N::Messages{}));
      register_types(TypeRole::write, prefix, type_infos(typename N::Durable::Writes{}));
      register_types(TypeRole::insides, prefix, type_infos(core::Types<typename N::Insides>{}));
      N::Timers::for_each([&]<class TimerKind>(std::type_identity<TimerKind>) {
        this->register_timers(prefix, names(TimerKind{}));
        if constexpr (requires { retry_timer(TimerKind{}); })
          retry_timers.push_back(prefix + std::string(core::name_of(retry_timer(TimerKind{}))));
        if constexpr (requires { hedge_timer(TimerKind{}); })
          hedge_timers.push_back(prefix + std::string(core::name_of(hedge_timer(TimerKind{}))));
      });
    });
    classify_parts(auxiliary);
    if constexpr (requires { typename Node::Requests; })
      requests = requests_of(typename Node::Requests{});
    if constexpr (requires { typename Node::OtherRequests; })
      other_requests = requests_of(typename Node::OtherRequests{});
    needs_upstream = !requests.empty() && !requires { Node::kUpstreamIsOptional; };
    if constexpr (requires { typename Node::StartupMessages; })
      awaits = requests_of(typename Node::StartupMessages{});
    if constexpr (requires { Node::kAdminCommands; })
      admin_commands.assign(Node::kAdminCommands.begin(), Node::kAdminCommands.end());
    if constexpr (requires { Node::kMetrics; })
      metrics.assign(Node::kMetrics.begin(), Node::kMetrics.end());
    forwards = requires { Node::kForwards; };
    has_local_store = ListsRows<Node>;
    takes_operations = requires { &Node::on_operation; };
    if constexpr (requires { Node::kLeadingRole; }) leading_role = Node::kLeadingRole;
    if constexpr (requires { Node::kEpochWord; }) epoch_word = Node::kEpochWord;
    works = detail::picture_of(typename Node::Insides{}, false).workers.has_value();
  }

  std::unique_ptr<AnyNode> make(const core::Roster& roster, const SettingValues& values,
                                std::span<const core::Bytes> disk) const override {
    return std::unique_ptr<AnyNode>(
        new HostedNode<Node>(roster, settings_of(values), replay_disk(disk)));
  }
  std::vector<core::Bytes> compact_disk(std::span<const core::Bytes> disk) const override {
    core::Step step;
    core::write_snapshot(replay_disk(disk), step);
    std::vector<core::Bytes> fewest;
    for (const auto& write : step.writes) fewest.push_back(encode_disk_write(step, write));
    return fewest;
  }
  std::string conflict(const SettingValues& values,
                       [[maybe_unused]] std::size_t nodes) const override {
    const Settings chosen = settings_of(values);
    std::string why = core::find_conflict(chosen);
    if constexpr (requires { chosen.check_node_count(nodes); })
      if (why.empty()) why = chosen.check_node_count(nodes);
    return why;
  }
  core::Contract contract([[maybe_unused]] const SettingValues& values,
                          const core::GroupContext& group) const override {
    core::Contract result{.offer = group.declared};
    if constexpr (requires { &Settings::contract; }) result = settings_of(values).contract(group);
    if constexpr (requires(Settings chosen) { chosen.requests.max_rate(); })
      result.max_rate = settings_of(values).requests.max_rate();
    return result;
  }
  std::string connection_conflict([[maybe_unused]] const SettingValues& values) const override {
    if constexpr (CallsInterfaces<Node>) {
      typename Node::ConnectionSettings chosen;
      for (const auto& [setting, value] : values) core::set_setting(chosen, setting, value);
      return core::find_conflict(chosen);
    } else {
      return "";
    }
  }
  std::vector<core::IgnoredSettings> ignored_connection_settings(
      [[maybe_unused]] const core::Connection& connection) const override {
    if constexpr (CallsInterfaces<Node>) return Node::ConnectionSettings::ignored_on(connection);
    else if constexpr (requires { &Settings::ignored_on; })
      return settings_of(connection.settings).ignored_on(connection);
    else return {};
  }
  std::string normalize_connection_setting(std::string_view setting,
                                           std::string_view value) const override {
    if constexpr (CallsInterfaces<Node>)
      return normalize<typename Node::ConnectionSettings>(setting, value);
    else return normalize<Settings>(setting, value);
  }
  std::unique_ptr<InvariantChecker> make_checker() const override {
    if constexpr (MayHaveInvariants<Node>)
      return std::unique_ptr<InvariantChecker>(new InvariantCheckerOf<Node>());
    else return nullptr;
  }

  std::optional<core::CallIds> decode_call_ids(std::string_view type,
                                               core::BytesView bytes) const override {
    std::optional<core::CallIds> call;
    Node::Messages::for_each([&]<class M>(std::type_identity<M>) {
      if constexpr (requires(const M& m) { m.call(); })
        if (!call && type == M::kTypeName) call = detail::decode_tracing_ids<M>(bytes);
    });
    return call;
  }
  core::Picture picture(core::BytesView bytes, bool large) const override {
    try {
      return detail::picture_of(core::decode<typename Node::Insides>(bytes), large);
    } catch (const core::Malformed&) {
      return {};
    }
  }

 private:
  template <class... T>
  static std::span<const TypeInfo> type_infos(core::Types<T...>) {
    static constexpr std::array<TypeInfo, sizeof...(T)> kAll{
        TypeInfo{T::kTypeName, core::type_id<T>, detail::print<T>, ReplyMessage<T>}...};
    return kAll;
  }
  template <class... M>
  static std::vector<Request> requests_of(core::Types<M...>) {
    return {Request{core::type_id<M>, std::string(M::kTypeName)}...};
  }
  std::string setting_error(std::string_view setting, std::string_view value) const override {
    Settings trial;
    return core::set_setting(trial, setting, value);
  }
  std::string connection_setting_error([[maybe_unused]] std::string_view setting,
                                       [[maybe_unused]] std::string_view value) const override {
    if constexpr (CallsInterfaces<Node>) {
      typename Node::ConnectionSettings trial;
      return core::set_setting(trial, setting, value);
    } else {
      return "";
    }
  }
  template <class S>
  static std::string normalize(std::string_view setting, std::string_view value) {
    S trial;
    core::set_setting(trial, setting, value);
    return core::get_setting(trial, setting);
  }
  static Settings settings_of(const SettingValues& values) {
    Settings chosen;
    for (const auto& [setting, value] : values) core::set_setting(chosen, setting, value);
    return chosen;
  }
  static Durable replay_disk(std::span<const core::Bytes> disk) {
    Durable durable;
    for (const auto& bytes : disk) {
      const DiskWrite write = decode_disk_write(bytes);
      if (!core::apply_durable_write(durable, write.part, write.type, write.bytes))
        throw core::Malformed("unknown durable write for this kind of node");
    }
    return durable;
  }
};

}  // namespace world
