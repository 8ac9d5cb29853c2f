#include "labs/gateways/resp/resp_session.h"

#include <algorithm>

#include "labs/gateways/message_escaping.h"
#include "labs/gateways/resp/resp3.h"
#include "labs/text/strings.h"
#include "mechanisms/partitioning/slots.h"

namespace gateways {
namespace {

// `GET / HTTP/1.1`, `POST ..`, `Host: ..`: a browser that a web page has sent here.
bool is_http(const std::vector<std::string>& arguments, bool is_inline) {
  const std::string first = strings::to_lower(arguments[0]);
  return first == "post" || first == "host:" ||
         (is_inline && arguments.size() > 1 && arguments.back().starts_with("HTTP/"));
}

std::string unknown_command_error(const std::vector<std::string>& arguments) {
  constexpr std::size_t kMax = 128;
  std::string message =
      "ERR unknown command '" + arguments[0].substr(0, kMax) + "', with args beginning with: ";
  for (std::size_t i = 1; i < arguments.size() && message.size() < 2 * kMax; ++i)
    message += "'" + arguments[i].substr(0, kMax) + "' ";
  return resp_error(message);
}

// A rough estimate of an open request's memory: its text twice, its words, and the state that waits
// for the cluster's answer.
std::size_t estimate_request_memory(const std::vector<std::string>& arguments, std::size_t bytes) {
  constexpr std::size_t kEachRequest = 600, kEachWord = 2 * sizeof(std::string);
  return kEachRequest + 2 * bytes + arguments.size() * kEachWord;
}

std::vector<std::string_view> keys_of(const RespCommand& command,
                                      const std::vector<std::string>& arguments) {
  std::vector<std::string_view> keys;
  if (command.first_key == 0) return keys;
  const int last = command.last_key < 0 ? static_cast<int>(arguments.size()) + command.last_key
                                        : command.last_key;
  for (int i = command.first_key; i <= last; i += command.step)
    keys.push_back(arguments[static_cast<std::size_t>(i)]);
  return keys;
}

bool queues_in_multi(const RespCommand& command) {
  const std::string_view name = command.name;
  return name != "multi" && name != "exec" && name != "discard" && name != "watch" &&
         name != "quit";
}

bool arity_matches(const RespCommand& command, std::size_t argument_count) {
  return command.arity >= 0 ? argument_count == static_cast<std::size_t>(command.arity)
                            : argument_count >= static_cast<std::size_t>(-command.arity);
}

}  // namespace

std::string resp_arity_error(std::string_view command) {
  return resp_error("ERR wrong number of arguments for '" + std::string(command) + "' command");
}

RespSession::RespSession(RespGateway& at, core::NodeId of, std::shared_ptr<ReplyChannel> line)
    : gateway(at), node(of), id(++at.last_client), line_(std::move(line)) {}

std::size_t RespSession::consume(std::string_view bytes) {
  try {
    const std::size_t taken = reader_.read(bytes);
    if (taken == 0 || reader_.arguments().empty()) return taken;
    if (is_http(reader_.arguments(), reader_.is_inline()))
      refuse_connection("ERR this gateway speaks Redis' protocol, not HTTP");
    else handle_command(reader_.take_arguments(), taken);
    return taken;
  } catch (const BadResp& bad) {
    refuse_connection(std::string("ERR ") + bad.what());
    return 0;
  }
}

void RespSession::refuse_connection(const std::string& why) {
  ++gateway.refused;
  line_->send_reply(resp_error(why));
  line_->close_after_replies();
}

// Rejects a command before it starts.
void RespSession::reject(std::string error) {
  transaction.doomed |= transaction.open;
  line_->send_reply(std::move(error));
}

void RespSession::handle_command(std::vector<std::string> arguments, std::size_t bytes) {
  ++gateway.commands;
  const auto* command = find_resp_command(strings::to_lower(arguments[0]));
  if (command == nullptr) return reject(unknown_command_error(arguments));
  if (!arity_matches(*command, arguments.size())) return reject(resp_arity_error(command->name));
  if (command->run == nullptr) {
    const auto* sub =
        find_resp_command(std::string(command->name) + "|" + strings::to_lower(arguments[1]));
    if (sub == nullptr)
      return reject(resp_error("ERR unknown subcommand '" + arguments[1].substr(0, 128) + "' of '" +
                               command->name + "'"));
    if (!arity_matches(*sub, arguments.size())) return reject(resp_arity_error(sub->name));
    command = sub;
  }
  if (const auto why = messaging_error(*command, bytes); !why.empty())
    return reject(resp_error(why));
  if (const auto why = redirect_error(*command, arguments); !why.empty()) return reject(why);
  if (transaction.open && queues_in_multi(*command))
    return line_->send_reply(transaction.queue(*command, std::move(arguments)));
  const Reply reply(line_, protocol == 3 && command->name != std::string_view("hello")
                               ? resp3::resp3_translator_for(command->name)
                               : nullptr);
  const std::size_t reserved = estimate_request_memory(arguments, bytes),
                    stored = estimate_read_bytes(*command, arguments);
  reply.charge_memory(reserved);
  reply.reserve(bytes, stored,
                [this, command, reply, reserved, arguments = std::move(arguments)]() mutable {
                  command->run({*this, *command, arguments, reserved, reply});
                });
}

// The size of the values that the command may read. EXEC reads those of the commands that it runs.
std::size_t RespSession::estimate_read_bytes(const RespCommand& command,
                                             const std::vector<std::string>& arguments) const {
  const std::string_view called = command.name;
  if (called == "mset" || (called == "set" && arguments.size() == 3)) return 0;
  std::size_t bytes = 0;
  for (const std::string_view key : keys_of(command, arguments))
    bytes += gateway.asker.estimated_value_size(key);
  if (called == "exec")
    for (const auto& [queued, its_words] : transaction.queued)
      bytes += estimate_read_bytes(*queued, its_words);
  return bytes;
}

std::string RespSession::messaging_error(const RespCommand& command, std::size_t bytes) const {
  const std::string_view word = command.name, group = command.group;
  if (protocol == 2 && !channels.names.empty() && !word.ends_with("subscribe") && word != "ping" &&
      word != "quit")
    return "ERR only SUBSCRIBE, UNSUBSCRIBE, PING and QUIT are allowed while subscribed";
  if (group != "stream" && group != "pubsub") return "";
  if (group == "pubsub" && !gateway.topics)
    return "ERR channels need users of a topic broker. Try the lab slow-subscriber.";
  if (group == "stream" && !gateway.streams)
    return "ERR streams need users of a log. Try the lab rebalance-stops-the-world.";
  if (group == "stream" && gateway.streams->log.relay.partition_count() == 0)
    return "LOADING the log has no partitions yet";
  if (transaction.open) return "ERR streams and channels cannot be used inside MULTI";
  return bytes > kMaxMessage ? "ERR the message is too long" : "";
}

std::string RespSession::redirect_error(const RespCommand& command,
                                        const std::vector<std::string>& arguments) {
  if (!gateway.is_cluster() || command.first_key == 0) return "";
  const std::vector<std::string_view> keys = keys_of(command, arguments);
  const auto slot = partitioning::slot_of(keys.front());
  for (const std::string_view key : keys)
    if (partitioning::slot_of(key) != slot)
      return resp_error("CROSSSLOT Keys in request don't hash to the same slot");
  const core::NodeId owner = gateway.slots->owner(slot);
  if (owner == core::kNobody)
    return resp_error("CLUSTERDOWN Hash slot not served: its owner is not known yet");
  if (owner == node)
    return gateway.is_node_up(owner)
               ? ""
               : resp_error("CLUSTERDOWN Hash slot not served: " +
                            gateway.house.world.nodes()[owner - 1].name + " is down");
  ++gateway.moved;
  return resp_error("MOVED " + std::to_string(slot) +
                    " 127.0.0.1:" + std::to_string(gateway.port(owner)));
}

}  // namespace gateways
