// Shared by the files of the Redis gateway: the gateway, one client's session, one request, and the
// command table.
#pragma once
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "labs/gateways/gateways.h"
#include "labs/gateways/multi_key_scheduler.h"
#include "labs/gateways/resp/resp_channels.h"
#include "labs/gateways/resp/resp_codec.h"
#include "labs/gateways/resp/resp_slots.h"
#include "labs/gateways/resp/resp_store.h"
#include "labs/gateways/resp/resp_streams.h"
#include "labs/gateways/resp/resp_transaction.h"

namespace gateways {

// Has one port, like most gateways, or one per shard node if the world is sharded by slot.
class RespGateway final : public Gateway {
 public:
  RespGateway(const GatewayContext& of, std::uint16_t port, const Limits& limits);

  std::vector<std::uint16_t> ports() const override;
  std::size_t clients() const override;
  std::uint64_t dropped_count() const override;

  bool is_cluster() const { return slots.has_value(); }
  std::uint16_t port(core::NodeId node) const;
  bool is_node_up(core::NodeId node) const { return house.world.node(node) != nullptr; }
  std::uint64_t accepted_count() const;  // Connections so far.
  std::size_t memory_usage() const;      // Bytes used by all clients.

  RespStore store;
  MultiKeyScheduler many_keys;
  std::optional<RespSlots> slots;        // Of a cluster.
  std::optional<RespStreams> streams;    // If its node is connected to a log,
  std::optional<TopicPublisher> topics;  // or to a topic broker.
  Limits limits;
  std::chrono::steady_clock::time_point opened = std::chrono::steady_clock::now();
  std::uint64_t commands = 0;
  std::uint64_t refused = 0;      // Clients that sent HTTP or garbage,
  std::uint64_t moved = 0;        // and keys requested at the wrong node's port.
  std::uint64_t last_client = 0;  // Clients are numbered from 1.

 private:
  struct Port {
    core::NodeId node{};  // kNobody if this is the only port.
    std::unique_ptr<ConnectionServer> connections;
  };
  std::vector<Port> ports_;  // Declared last, so destroyed first.
};

struct RespCall;
struct RespCommand {
  const char* name;  // "get"; for a subcommand, "config|get".
  int arity;         // Word count including the name; -3: three or more. As in Redis' COMMAND.
  void (*run)(const RespCall&);   // Null: only a container for subcommands.
  const char* flags;              // "readonly fast"
  int first_key, last_key, step;  // Which words are keys; 0: none; -1: to the last word.
  const char* group;              // "string"
  const char* summary;
};
const std::vector<RespCommand>& resp_commands();
const RespCommand* find_resp_command(std::string_view name);  // Null if not found.
std::string resp_arity_error(std::string_view command);

class RespSession final : public ProtocolHandler {
 public:
  // `node`: the node whose port the client connected to.
  RespSession(RespGateway& gateway, core::NodeId node, std::shared_ptr<ReplyChannel> line);

  std::size_t consume(std::string_view bytes) override;

  void close_after_replies() { line_->close_after_replies(); }
  const std::shared_ptr<ReplyChannel>& reply_channel() const { return line_; }

  RespGateway& gateway;
  const core::NodeId node;
  const std::uint64_t id;
  std::string name;  // CLIENT SETNAME.
  int protocol = 2;  // HELLO.
  ClusterClient::FairQueueSource requests;
  RespTransaction transaction;
  RespChannels channels;

 private:
  void handle_command(std::vector<std::string> arguments, std::size_t bytes);
  std::size_t estimate_read_bytes(const RespCommand& command,
                                  const std::vector<std::string>& arguments) const;
  void reject(std::string error);
  void refuse_connection(const std::string& why);
  // Why streams or channels rule out this command, or an empty string.
  std::string messaging_error(const RespCommand& command, std::size_t bytes) const;
  // Why these keys cannot be served at this port, or an empty string.
  std::string redirect_error(const RespCommand& command, const std::vector<std::string>& arguments);

  std::shared_ptr<ReplyChannel> line_;
  RespReader reader_;
};

// One request. Apart from the reply, its members are valid only while the request is being started.
struct RespCall {
  RespSession& session;
  const RespCommand& command;
  std::vector<std::string>& words;
  std::size_t bytes;  // Memory that it holds while it is open.
  Reply answer;

  RespGateway& gateway() const { return session.gateway; }
  RespStore& store() const { return session.gateway.store; }
  ClusterClient::Ticket next_ticket() const {
    return session.gateway.asker.reserve_tickets(session.requests);
  }
};

}  // namespace gateways
