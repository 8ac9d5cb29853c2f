// A node and its invariants behind the interfaces of any_node.h. A part of kind_of.h.
#pragma once
#include <type_traits>

#include "labs/engine/world/any_node.h"
#include "labs/engine/world/invariants_of.h"
#include "mechanisms/core/parts.h"

namespace world {
namespace detail {

// False: the leading words do not name a part, so the command is for the node itself.
template <class Node>
bool send_part_command(Node& node, core::Step& step, std::string_view part, std::string_view words,
                       std::string& refused) {
  try {
    return core::dispatch_to_part(node, step, part, [&]<class Target>(Target& target) {
      if constexpr (requires { Target::kAdminCommands; })
        refused = target.on_admin_command(step, words);
      else refused = "this part accepts no admin commands";
      return true;
    });
  } catch (const core::Malformed&) {
    return false;
  }
}

}  // namespace detail

template <class Node>
concept CallsInterfaces = requires {
  typename Node::ConnectionSettings;
};

template <class Node>
concept ListsRows = requires(const Node& node, std::vector<storage::Change>& rows) {
  node.list_rows(rows);
};

template <class Message>
concept BeginsCall = !ReplyMessage<Message> && requires(const Message& m) {
  m.call();
};

template <class Node>
class HostedNode final : public AnyNode {
 public:
  using Settings = typename Node::Settings;

  HostedNode(const core::Roster& roster, const Settings& settings, typename Node::Durable durable)
      : node_(roster, settings, std::move(durable)), settings_(settings) {}

  const Node& node() const { return node_; }
  Node& node() { return node_; }

  std::unique_ptr<AnyNode> clone() const override {
    return std::unique_ptr<AnyNode>(new HostedNode(*this));
  }

  void start(core::Step& step) override { node_.start(step); }
  bool on_message(core::Step& step, std::string_view part, core::NodeId from, core::TypeId type,
                  core::BytesView message) override {
    return core::deliver(node_, step, part, from, type,
                         [&]<class M>(std::type_identity<M>) -> const M& {
                           M& m = static_cast<MessageBuffer<M>&>(last_).message;
                           core::decode_into(m, message);
                           if constexpr (BeginsCall<M>) ++step.effort.requests;
                           return m;
                         });
  }
  void on_timer(core::Step& step, std::string_view part, core::TypeId timer_kind,
                std::uint64_t key) override {
    core::fire_timer(node_, step, part, timer_kind, key);
  }
  // `range 7 / snapshot` addresses a single part.
  std::string on_admin_command(core::Step& step, std::string_view words) override {
    if constexpr (core::MadeOfParts<Node>) {
      std::string refused;
      if (const auto inside = words.find(core::kInside); inside != words.npos)
        if (detail::send_part_command(node_, step, words.substr(0, inside),
                                      words.substr(inside + core::kInside.size()), refused))
          return refused;
    }
    if constexpr (requires { Node::kAdminCommands; }) return node_.on_admin_command(step, words);
    else return "this kind of node accepts no admin commands";
  }
  std::uint64_t on_operation(core::Step& step,
                             [[maybe_unused]] clients::KvOperation operation) override {
    if constexpr (requires { &Node::on_operation; })
      return node_.on_operation(step, std::move(operation));
    else return 0;
  }
  std::string set(core::Step& step, std::string_view setting, std::string_view value) override {
    std::string refused = core::set_setting(settings_, setting, value);
    if (refused.empty()) node_.on_settings(step, settings_);
    return refused;
  }
  void set_connection([[maybe_unused]] core::Step& step, [[maybe_unused]] std::size_t connection,
                      [[maybe_unused]] std::string_view setting,
                      [[maybe_unused]] std::string_view value) override {
    if constexpr (CallsInterfaces<Node>)
      node_.on_connection_setting(step, connection, setting, value);
  }
  void on_outgoing([[maybe_unused]] core::Step& step) override {
    if constexpr (requires { &Node::on_outgoing; }) node_.on_outgoing(step);
  }
  bool on_incoming([[maybe_unused]] core::Step& step, [[maybe_unused]] core::NodeId from,
                   [[maybe_unused]] bool is_encrypted) override {
    if constexpr (requires { &Node::on_incoming; })
      return node_.on_incoming(step, from, is_encrypted);
    else return true;
  }
  std::string get(std::string_view setting) const override {
    return core::get_setting(settings_, setting);
  }
  core::RoleInfo role_info() const override { return node_.role_info(); }
  std::optional<core::RoleInfo> insides(std::string_view part, core::Bytes& out) const override {
    std::optional<core::RoleInfo> role;
    core::inspect_part(node_, part, [&](const auto& target) {
      core::encode(target.insides(), out);
      role = target.role_info();
    });
    return role;
  }
  void list_rows([[maybe_unused]] std::vector<storage::Change>& rows) const override {
    if constexpr (ListsRows<Node>) node_.list_rows(rows);
  }
  void reapply_settings(core::Step& step) override { node_.on_settings(step, settings_); }
  bool take_changed() override {
    if constexpr (requires { node_.insides_version(); }) {
      const std::uint64_t before = std::exchange(last_version_, node_.insides_version());
      if (!take_role_changed() && before == last_version_) return false;
    } else if constexpr (kKeepsInsides) {
      if (!take_role_changed() && node_.insides() == last_insides_) return false;
      last_insides_ = node_.insides();
    }
    return true;
  }

 private:
  // A node that seldom changes its insides keeps them, and returns a reference.
  static constexpr bool kKeepsInsides =
      std::is_reference_v<decltype(std::declval<const Node&>().insides())>;

  bool take_role_changed() {
    const core::RoleInfo before = std::exchange(last_role_, node_.role_info());
    return before.role.data() != last_role_.role.data() || before.epoch != last_role_.epoch;
  }

  // The last message of each type, kept only to reuse its memory; not part of the node.
  template <class M>
  struct MessageBuffer {
    M message{};
  };
  template <class... M>
  struct MessageBuffers : MessageBuffer<M>... {
    MessageBuffers() = default;
    MessageBuffers(const MessageBuffers&) : MessageBuffers() {}
  };
  template <class... M>
  static MessageBuffers<M...> buffers_for(core::Types<M...>);

  Node node_;
  core::RoleInfo last_role_;
  std::uint64_t last_version_ = 0;
  std::conditional_t<kKeepsInsides, typename Node::Insides, std::monostate> last_insides_{};
  Settings settings_;
  decltype(buffers_for(core::handled_messages<Node>())) last_;
};

template <class Node>
class InvariantCheckerOf final : public InvariantChecker {
 public:
  std::unique_ptr<InvariantChecker> clone() const override {
    return std::unique_ptr<InvariantChecker>(new InvariantCheckerOf(*this));
  }
  void set_node(std::size_t index, const AnyNode* hosted) override {
    if (index >= nodes_.size()) nodes_.resize(index + 1);
    if (hosted != nullptr) hosted = hosted->innermost();
    nodes_[index] = hosted ? &static_cast<const HostedNode<Node>*>(hosted)->node() : nullptr;
  }
  std::string after(std::size_t stepped, const core::GroundTruth& truth) override {
    return invariants_.after(nodes_, stepped, truth);
  }

 private:
  InvariantsOf<Node> invariants_;
  std::vector<const Node*> nodes_;
};

}  // namespace world
