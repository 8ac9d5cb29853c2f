// A node together with the client libraries of the groups that it is connected to
// (mechanisms/interfaces/call.h). They share its steps, its address and its crashes. The node and
// the libraries may come from different families, so they are joined here and not by the compiler.
#pragma once
#include <string>
#include <vector>

#include "labs/engine/world/any_node.h"
#include "labs/engine/world/topics/topic_reporter.h"

namespace world {

// The first address of a library within a node. No node of a world has such a number.
inline constexpr std::uint32_t kFirstLibraryAddress = 0x10000;

// `to db` labels the timers, metrics and parts of a connection.
inline constexpr std::string_view kConnectionPart = "to ";

// A library keeps nothing, but the removal of one of its parts is a write.
std::vector<core::Bytes> writes_of_caller(std::span<const core::Bytes> disk);

class ConnectedNode final : public AnyNode {
 public:
  struct Library {
    std::size_t connection = 0;
    std::string part;  // Names its timers: `to db`.
    core::NodeId first_server, last_server;
    const Kind* kind = nullptr;
    ClonePtr<AnyNode> node;
    std::optional<TopicReporter> topics{};  // If the servers are brokers.
  };

  // The library at index i has the address kFirstLibraryAddress + i.
  ConnectedNode(const core::Roster& roster, std::unique_ptr<AnyNode> caller,
                std::vector<Library> libraries);

  const AnyNode& caller() const { return *caller_; }
  const AnyNode& library(std::size_t index) const { return *libraries_[index].node; }

  std::unique_ptr<AnyNode> clone() const override;
  void start(core::Step& step) override;
  bool on_message(core::Step& step, std::string_view part, core::NodeId from, core::TypeId type,
                  core::BytesView message) override;
  void on_timer(core::Step& step, std::string_view part, core::TypeId timer_kind,
                std::uint64_t key) override;
  std::string on_admin_command(core::Step& step, std::string_view command_line) override;
  std::string set(core::Step& step, std::string_view setting, std::string_view value) override;
  void set_connection(core::Step& step, std::size_t connection, std::string_view setting,
                      std::string_view value) override;
  std::uint64_t on_operation(core::Step& step, clients::KvOperation operation) override;
  std::string get(std::string_view setting) const override { return caller_->get(setting); }
  core::RoleInfo role_info() const override { return caller_->role_info(); }
  std::optional<core::RoleInfo> insides(std::string_view part, core::Bytes& out) const override;
  bool take_changed() override { return caller_->take_changed(); }
  const AnyNode* innermost() const override { return caller_->innermost(); }
  std::optional<std::vector<core::Bytes>> compact_disk(
      std::span<const core::Bytes> disk) const override;

 private:
  struct LocalMessage {
    std::size_t library = 0;
    bool to_library = false;
    // Its bytes stay in the step. The receiver decodes them before it adds any.
    core::Effects::EncodedMessage message;
  };
  using Mailbox = std::vector<LocalMessage>;

  // Both run a handler, and move the local messages that it sends from the step to the mailbox.
  template <class Handler>
  void run_caller(core::Step& step, Mailbox& mailbox, const Handler& handler);
  template <class Handler>
  void run_library(core::Step& step, Mailbox& mailbox, std::size_t index, const Handler& handler);
  // Until no local message is left.
  void deliver_local_messages(core::Step& step, Mailbox& mailbox);

  core::NodeId self_;
  std::vector<std::string> prefixes_;  // Of each connection's settings.
  ClonePtr<AnyNode> caller_;
  std::vector<Library> libraries_;
};

}  // namespace world
