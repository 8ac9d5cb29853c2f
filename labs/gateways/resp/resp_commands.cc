// The table of supported Redis commands: for dispatch, for errors, and for COMMAND, through which
// clients discover them.
#include <algorithm>
#include <map>

#include "labs/gateways/resp/resp_server.h"
#include "labs/gateways/resp/resp_session.h"
#include "labs/gateways/resp/resp_strings.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace gateways {

const std::vector<RespCommand>& resp_commands() {
  namespace r = resp;
  static const std::vector<RespCommand> table{
      {"get", 2, r::get, "readonly fast", 1, 1, 1, "string", "Read a key."},
      {"set", -3, r::set, "write denyoom", 1, 1, 1, "string",
       "Write a key: EX PX EXAT PXAT KEEPTTL, NX XX, GET."},
      {"setnx", 3, r::set_if_absent, "write denyoom fast", 1, 1, 1, "string",
       "Write a key if it does not exist."},
      {"setex", 4, r::set_with_expiry, "write denyoom", 1, 1, 1, "string",
       "Write a key with a time to live in seconds."},
      {"psetex", 4, r::set_with_expiry, "write denyoom", 1, 1, 1, "string",
       "Write a key with a time to live in milliseconds."},
      {"getset", 3, r::get_and_set, "write denyoom fast", 1, 1, 1, "string",
       "Write a key and return its old value."},
      {"getdel", 2, r::get_and_remove, "write fast", 1, 1, 1, "string",
       "Remove a key and return its value."},
      {"append", 3, r::append, "write denyoom fast", 1, 1, 1, "string", "Append to a key's value."},
      {"strlen", 2, r::string_length, "readonly fast", 1, 1, 1, "string",
       "Get the length of a key's value in bytes."},
      {"incr", 2, r::incr_by, "write denyoom fast", 1, 1, 1, "string", "Increment a key by 1."},
      {"decr", 2, r::incr_by, "write denyoom fast", 1, 1, 1, "string", "Decrement a key by 1."},
      {"incrby", 3, r::incr_by, "write denyoom fast", 1, 1, 1, "string",
       "Increment a key by a number."},
      {"decrby", 3, r::incr_by, "write denyoom fast", 1, 1, 1, "string",
       "Decrement a key by a number."},
      {"mget", -2, r::get_many, "readonly fast", 1, -1, 1, "string",
       "Read several keys, one by one."},
      {"mset", -3, r::set_many, "write denyoom", 1, -1, 2, "string",
       "Write several keys, one by one."},
      {"del", -2, r::remove_many, "write", 1, -1, 1, "generic", "Remove keys."},
      {"unlink", -2, r::remove_many, "write fast", 1, -1, 1, "generic", "Remove keys: as DEL."},
      {"exists", -2, r::count_existing, "readonly fast", 1, -1, 1, "generic",
       "Count how many of these keys exist."},
      {"type", 2, r::type, "readonly fast", 1, 1, 1, "generic",
       "Get a key's type: all keys are strings."},
      {"expire", -3, r::expire, "write fast", 1, 1, 1, "generic",
       "Set a key's time to live in seconds: NX XX GT LT."},
      {"pexpire", -3, r::expire, "write fast", 1, 1, 1, "generic",
       "Set a key's time to live in milliseconds."},
      {"expireat", -3, r::expire, "write fast", 1, 1, 1, "generic",
       "Set a key's expiry as a Unix time in seconds."},
      {"pexpireat", -3, r::expire, "write fast", 1, 1, 1, "generic",
       "Set a key's expiry as a Unix time in milliseconds."},
      {"ttl", 2, r::ttl, "readonly fast", 1, 1, 1, "generic",
       "Get a key's time to live in seconds; -1: no expiry; -2: no such key."},
      {"pttl", 2, r::ttl, "readonly fast", 1, 1, 1, "generic",
       "Get a key's time to live in milliseconds."},
      {"persist", 2, r::persist, "write fast", 1, 1, 1, "generic", "Remove a key's expiry."},
      {"xadd", -5, r::xadd, "write denyoom fast", 1, 1, 1, "stream",
       "Append an entry to a stream."},
      {"xread", -4, r::xread, "readonly blocking", 0, 0, 0, "stream",
       "Read the entries after an ID: COUNT, BLOCK."},
      {"xreadgroup", -7, r::xread, "write blocking", 0, 0, 0, "stream",
       "Read as a member of a group: COUNT, BLOCK, NOACK."},
      {"xack", -4, r::xack, "write fast", 1, 1, 1, "stream", "Acknowledge entries."},
      {"xgroup", -2, nullptr, "", 0, 0, 0, "stream", "Manage consumer groups."},
      {"xgroup|create", -5, r::xgroup_create, "write denyoom", 2, 2, 1, "stream",
       "Create a consumer group."},
      {"publish", 3, r::publish, "pubsub fast", 0, 0, 0, "pubsub", "Send a message to a channel."},
      {"subscribe", -2, r::subscribe, "pubsub", 0, 0, 0, "pubsub", "Listen to channels."},
      {"unsubscribe", -1, r::unsubscribe, "pubsub", 0, 0, 0, "pubsub",
       "Stop listening to channels."},
      {"multi", 1, r::multi, "fast", 0, 0, 0, "transactions", "Queue the commands that follow."},
      {"exec", 1, r::exec, "", 0, 0, 0, "transactions", "Run the queued commands atomically."},
      {"discard", 1, r::discard, "fast", 0, 0, 0, "transactions", "Drop the queued commands."},
      {"watch", -2, r::watch, "fast", 1, -1, 1, "transactions",
       "The next EXEC fails if one of these keys changes."},
      {"unwatch", 1, r::unwatch, "fast", 0, 0, 0, "transactions", "Forget the watched keys."},
      {"ping", -1, r::ping, "fast", 0, 0, 0, "connection", "Return PONG, or the given message."},
      {"echo", 2, r::echo, "fast", 0, 0, 0, "connection", "Return the given message."},
      {"hello", -1, r::hello, "fast", 0, 0, 0, "connection",
       "Choose version 2 or 3 of the protocol."},
      {"auth", -2, r::auth, "fast", 0, 0, 0, "connection",
       "Not supported: this gateway has no passwords."},
      {"select", 2, r::select, "fast", 0, 0, 0, "connection",
       "Select a database. Only database 0 exists."},
      {"quit", -1, r::quit, "fast", 0, 0, 0, "connection", "Close the connection."},
      {"readonly", 1, r::read_only, "fast", 0, 0, 0, "cluster",
       "Accepted in cluster mode; has no effect."},
      {"readwrite", 1, r::read_only, "fast", 0, 0, 0, "cluster",
       "Accepted in cluster mode; has no effect."},
      {"client", -2, nullptr, "", 0, 0, 0, "connection", "Manage this connection."},
      {"client|id", 2, r::client_id, "fast", 0, 0, 0, "connection", "Its number."},
      {"client|getname", 2, r::client_get_name, "fast", 0, 0, 0, "connection", "Its name."},
      {"client|setname", 3, r::client_set_name, "fast", 0, 0, 0, "connection",
       "Set the connection's name."},
      {"client|setinfo", 4, r::client_set_info, "fast", 0, 0, 0, "connection",
       "Is heard, and forgotten."},
      {"info", -1, r::info, "", 0, 0, 0, "server",
       "Get statistics for the gateway and its cluster: server, clients, stats, replication, "
       "cluster."},
      {"dbsize", 1, r::dbsize, "readonly fast", 0, 0, 0, "server",
       "Not supported: the number of keys is unknown."},
      {"config", -2, nullptr, "", 0, 0, 0, "server", "Read the gateway's settings."},
      {"config|get", -3, r::config_get, "", 0, 0, 0, "server",
       "Get the equivalents of some Redis settings."},
      {"command", -1, r::command, "", 0, 0, 0, "server", "All commands."},
      {"command|count", 2, r::command_count, "", 0, 0, 0, "server", "Count the commands."},
      {"command|list", -2, r::command_list, "", 0, 0, 0, "server", "Their names."},
      {"command|info", -2, r::command_info, "", 0, 0, 0, "server",
       "Get details of some or all commands."},
      {"command|docs", -2, r::command_docs, "", 0, 0, 0, "server",
       "Get documentation for some or all commands."},
      {"cluster", -2, nullptr, "", 0, 0, 0, "cluster", "Inspect the cluster."},
      {"cluster|slots", 2, r::cluster_slots, "", 0, 0, 0, "cluster",
       "List slot ranges and their nodes."},
      {"cluster|shards", 2, r::cluster_shards, "", 0, 0, 0, "cluster",
       "List nodes and their slots."},
      {"cluster|nodes", 2, r::cluster_nodes, "", 0, 0, 0, "cluster",
       "List all nodes, one per line."},
      {"cluster|info", 2, r::cluster_info, "", 0, 0, 0, "cluster", "Get the state of the cluster."},
      {"cluster|keyslot", 3, r::cluster_key_slot, "", 0, 0, 0, "cluster", "Get a key's hash slot."},
      {"cluster|myid", 2, r::cluster_my_id, "", 0, 0, 0, "cluster",
       "Get the ID of the node that serves this port."},
  };
  return table;
}

const RespCommand* find_resp_command(std::string_view name) {
  static const auto by_name = [] {
    std::map<std::string_view, const RespCommand*> map;
    for (const auto& resp_command : resp_commands()) map.emplace(resp_command.name, &resp_command);
    return map;
  }();
  const auto it = by_name.find(name);
  return it == by_name.end() ? nullptr : it->second;
}

namespace resp {
namespace {

bool is_subcommand(const RespCommand& resp_command) {
  return std::string_view(resp_command.name).find('|') != std::string_view::npos;
}

std::vector<const RespCommand*> subcommands(const RespCommand& of) {
  std::vector<const RespCommand*> some;
  for (const auto& resp_command : resp_commands())
    if (std::string_view(resp_command.name).starts_with(std::string(of.name) + "|"))
      some.push_back(&resp_command);
  return some;
}

// The commands named from the third word on, with null for unknown ones. Without names: all.
std::vector<std::pair<std::string, const RespCommand*>> requested_commands(const RespCall& c) {
  std::vector<std::pair<std::string, const RespCommand*>> some;
  for (std::size_t i = 2; i < c.words.size(); ++i)
    some.emplace_back(strings::to_lower(c.words[i]),
                      find_resp_command(strings::to_lower(c.words[i])));
  if (c.words.size() > 2) return some;
  for (const auto& resp_command : resp_commands())
    if (!is_subcommand(resp_command)) some.emplace_back(resp_command.name, &resp_command);
  return some;
}

// As Redis 7: name, arity, flags, first key, last key, step, categories, tips, where keys are,
// subcommands.
std::string encode_command_info(const RespCommand& resp_command) {
  std::vector<std::string> flags, below;
  for (const auto& flag : core::split_words(resp_command.flags)) flags.push_back(resp_simple(flag));
  for (const auto* sub : subcommands(resp_command)) below.push_back(encode_command_info(*sub));
  const std::string none = resp_array({});
  return resp_array({resp_bulk(resp_command.name), resp_integer(resp_command.arity),
                     resp_array(flags), resp_integer(resp_command.first_key),
                     resp_integer(resp_command.last_key), resp_integer(resp_command.step), none,
                     none, none, resp_array(below)});
}

std::string encode_command_docs(const RespCommand& resp_command) {
  std::vector<std::string> fields{resp_bulk("summary"), resp_bulk(resp_command.summary),
                                  resp_bulk("group"), resp_bulk(resp_command.group)};
  std::vector<std::string> below;
  for (const auto* sub : subcommands(resp_command)) {
    below.push_back(resp_bulk(sub->name));
    below.push_back(encode_command_docs(*sub));
  }
  if (!below.empty()) {
    fields.push_back(resp_bulk("subcommands"));
    fields.push_back(resp_array(below));
  }
  return resp_array(fields);
}

}  // namespace

void command(const RespCall& c) {
  if (c.words.size() == 1) return command_info(c);
  const auto* sub = find_resp_command("command|" + strings::to_lower(c.words[1]));
  if (sub == nullptr)
    return c.answer(
        resp_error("ERR unknown subcommand '" + c.words[1].substr(0, 128) + "' of 'command'"));
  sub->run(c);
}

void command_count(const RespCall& c) {
  const auto& commands = resp_commands();
  c.answer(resp_integer(
      std::count_if(commands.begin(), commands.end(),
                    [](const RespCommand& resp_command) { return !is_subcommand(resp_command); })));
}

void command_list(const RespCall& c) {
  std::vector<std::string> names;
  for (const auto& resp_command : resp_commands())
    if (!is_subcommand(resp_command)) names.push_back(resp_bulk(resp_command.name));
  c.answer(resp_array(names));
}

void command_info(const RespCall& c) {
  std::vector<std::string> rows;
  for (const auto& [name, command] : requested_commands(c))
    rows.push_back(command != nullptr ? encode_command_info(*command) : "*-1\r\n");
  c.answer(resp_array(rows));
}

void command_docs(const RespCall& c) {
  std::vector<std::string> entries;
  for (const auto& [name, command] : requested_commands(c))
    if (command != nullptr) {
      entries.push_back(resp_bulk(name));
      entries.push_back(encode_command_docs(*command));
    }
  c.answer(resp_array(entries));
}

}  // namespace resp
}  // namespace gateways
