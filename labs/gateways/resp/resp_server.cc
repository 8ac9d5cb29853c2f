#include "labs/gateways/resp/resp_server.h"

#include <algorithm>

#include "labs/gateways/resp/resp3.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace gateways::resp {
namespace {

// The version that clients check for features. It applies only to the commands that the gateway
// supports.
constexpr const char* kSpeaksLike = "7.0.0";

const std::string kDone = resp_simple("OK");

using InfoFields = std::vector<std::pair<std::string, std::string>>;

std::string decimal_text(std::uint64_t value) { return std::to_string(value); }

InfoFields info_server_section(const RespCall& c) {
  const auto up = std::chrono::duration_cast<std::chrono::seconds>(
                      std::chrono::steady_clock::now() - c.gateway().opened)
                      .count();
  return {{"redis_version", kSpeaksLike},
          {"server_name", "faultline"},
          {"redis_mode", c.gateway().is_cluster() ? "cluster" : "standalone"},
          {"tcp_port", decimal_text(c.gateway().port(c.session.node))},
          {"uptime_in_seconds", std::to_string(up)},
          {"client_node", c.gateway().house.world.nodes()[c.gateway().asker.node() - 1].name},
          {"read_modify_write", c.gateway().store.supports_cas()
                                    ? "compare-and-swap"
                                    : "turns, of this gateway's clients only"}};
}

InfoFields info_clients_section(const RespCall& c) {
  return {{"connected_clients", decimal_text(c.gateway().clients())},
          {"maxclients", decimal_text(c.gateway().limits.clients)},
          {"operations_open", decimal_text(c.gateway().asker.outstanding_count())},
          {"client_memory", decimal_text(c.gateway().memory_usage())},
          {"maxmemory_clients", decimal_text(c.gateway().limits.memory)}};
}

InfoFields info_stats_section(const RespCall& c) {
  const RespStore& store = c.gateway().store;
  return {{"total_connections_received", decimal_text(c.gateway().accepted_count())},
          {"total_commands_processed", decimal_text(c.gateway().commands)},
          {"rejected_connections", decimal_text(c.gateway().dropped_count())},
          {"cluster_operations", decimal_text(c.gateway().asker.request_count())},
          {"expired_keys", decimal_text(store.expired)},
          {"keyspace_hits", decimal_text(store.hits)},
          {"keyspace_misses", decimal_text(store.misses)},
          {"swaps_tried_again", decimal_text(store.cas_retry_count())},
          {"reads_with_siblings", decimal_text(store.siblings)},
          {"keys_moved", decimal_text(c.gateway().moved)}};
}

// The leader, according to the nodes' displayed roles, if there is one.
InfoFields info_replication_section(const RespCall& c) {
  InfoFields facts{{"role", "master"}};
  const auto& world = c.gateway().house.world;
  std::size_t up = 0;
  const record::NodeInfo* leader = nullptr;
  std::uint64_t epoch = 0;
  for (const auto& info : world.nodes()) {
    const auto* node = world.node(info.id);
    if (node == nullptr) continue;
    ++up;
    const auto role = node->role_info();
    const auto leads = world.kind(info.id).leading_role;
    if (leads.empty() || role.role != leads || (leader != nullptr && role.epoch < epoch)) continue;
    leader = &info;
    epoch = role.epoch;
  }
  facts.emplace_back("nodes", decimal_text(world.nodes().size()));
  facts.emplace_back("nodes_up", decimal_text(up));
  if (leader == nullptr) return facts;
  facts.emplace_back("leader", leader->name);
  facts.emplace_back(std::string(world.kind(leader->id).epoch_word), decimal_text(epoch));
  return facts;
}

InfoFields info_cluster_section(const RespCall& c) {
  return {{"cluster_enabled", c.gateway().is_cluster() ? "1" : "0"}};
}

struct InfoSection {
  const char* name;
  InfoFields (*facts)(const RespCall&);
};
constexpr InfoSection kSections[] = {{"Server", info_server_section},
                                     {"Clients", info_clients_section},
                                     {"Stats", info_stats_section},
                                     {"Replication", info_replication_section},
                                     {"Cluster", info_cluster_section}};

// `*` matches anything, `?` one character.
bool glob_match(std::string_view pattern, std::string_view word) {
  if (pattern.empty()) return word.empty();
  if (pattern[0] == '*') {
    while (!pattern.empty() && pattern[0] == '*') pattern.remove_prefix(1);
    if (pattern.empty()) return true;
    for (std::size_t i = 0; i < word.size(); ++i)
      if (glob_match(pattern, word.substr(i))) return true;
    return false;
  }
  return !word.empty() && (pattern[0] == '?' || pattern[0] == word[0]) &&
         glob_match(pattern.substr(1), word.substr(1));
}

// Values for Redis' settings. The cluster's own settings come from the lab and the `set` command.
InfoFields config_values(const RespCall& c) {
  const bool files = !c.gateway().house.world.disks_folder().empty();
  const Limits& limits = c.gateway().limits;
  return {
      {"save", ""},
      {"appendonly", files ? "yes" : "no"},
      {"appendfsync", files ? "always" : "no"},
      {"maxclients", decimal_text(limits.clients)},
      {"maxmemory", "0"},
      {"maxmemory-clients", decimal_text(limits.memory)},
      {"client-query-buffer-limit", decimal_text(limits.request)},
      {"client-output-buffer-limit",
       "normal 0 " + decimal_text(limits.client_memory) + " " +
           std::to_string(std::chrono::duration_cast<std::chrono::seconds>(limits.stall).count())},
      {"databases", "1"},
      {"timeout", "0"},
      {"proto-max-bulk-len", decimal_text(RespLimits{}.word)},
      {"bind", "127.0.0.1"},
      {"port", decimal_text(c.gateway().port(c.session.node))},
      {"cluster-enabled", c.gateway().is_cluster() ? "yes" : "no"}};
}

bool is_valid_client_name(std::string_view name) {
  return std::all_of(name.begin(), name.end(), [](char c) { return c > ' ' && c <= '~'; });
}

}  // namespace

void ping(const RespCall& c) {
  if (c.words.size() > 2) return c.answer(resp_arity_error("ping"));
  if (c.session.protocol == 2 && !c.session.channels.names.empty())
    return c.answer(
        resp_array({resp_bulk("pong"), resp_bulk(c.words.size() == 2 ? c.words[1] : "")}));
  c.answer(c.words.size() == 2 ? resp_bulk(c.words[1]) : resp_simple("PONG"));
}

void echo(const RespCall& c) { c.answer(resp_bulk(c.words[1])); }

void hello(const RespCall& c) {
  std::string name = c.session.name;
  std::uint64_t version = c.session.protocol;
  if (c.words.size() > 1) {
    if (!core::parse(c.words[1], version))
      return c.answer(resp_error("ERR Protocol version is not an integer or out of range"));
    if (version != 2 && version != 3)
      return c.answer(resp_error("NOPROTO unsupported protocol version"));
    for (std::size_t i = 2; i < c.words.size(); ++i) {
      const std::string option = strings::to_lower(c.words[i]);
      if (option == "auth") return auth(c);
      if (option != "setname" || i + 1 >= c.words.size() || !is_valid_client_name(c.words[i + 1]))
        return c.answer(
            resp_error("ERR Syntax error in HELLO option '" + c.words[i].substr(0, 128) + "'"));
      name = c.words[++i];
    }
  }
  c.session.name = name;
  c.session.protocol = static_cast<int>(version);
  const std::string facts =
      resp_array({resp_bulk("server"), resp_bulk("redis"), resp_bulk("version"),
                  resp_bulk(kSpeaksLike), resp_bulk("proto"), resp_integer(c.session.protocol),
                  resp_bulk("id"), resp_integer(static_cast<long long>(c.session.id)),
                  resp_bulk("mode"), resp_bulk(c.gateway().is_cluster() ? "cluster" : "standalone"),
                  resp_bulk("role"), resp_bulk("master"), resp_bulk("modules"), resp_array({})});
  c.answer(version == 3 ? resp3::resp3_translator_for("hello")(facts) : facts);
}

void auth(const RespCall& c) {
  c.answer(resp_error("ERR this gateway has no passwords: it accepts only local connections"));
}

void select(const RespCall& c) {
  std::uint64_t database = 0;
  if (!core::parse(c.words[1], database))
    return c.answer(resp_error("ERR value is not an integer or out of range"));
  if (database != 0 && c.gateway().is_cluster())
    return c.answer(resp_error("ERR SELECT is not allowed in cluster mode"));
  c.answer(database == 0 ? kDone : resp_error("ERR DB index is out of range"));
}

void quit(const RespCall& c) {
  c.answer(kDone);
  c.session.close_after_replies();
}

void info(const RespCall& c) {
  std::string text;
  for (const auto& section : kSections) {
    const bool asked =
        c.words.size() == 1 ||
        std::any_of(c.words.begin() + 1, c.words.end(), [&](const std::string& word) {
          const std::string wanted = strings::to_lower(word);
          return wanted == strings::to_lower(section.name) || wanted == "all" ||
                 wanted == "default" || wanted == "everything";
        });
    if (!asked) continue;
    text += (text.empty() ? "# " : "\r\n# ") + std::string(section.name) + "\r\n";
    for (const auto& [name, value] : section.facts(c)) text += name + ":" + value + "\r\n";
  }
  c.answer(resp_bulk(text));
}

void dbsize(const RespCall& c) {
  c.answer(
      resp_error("ERR the number of keys is unknown: the cluster is accessed one key at a time"));
}

void config_get(const RespCall& c) {
  std::vector<std::string> entries;
  for (const auto& [name, value] : config_values(c)) {
    const bool asked =
        std::any_of(c.words.begin() + 2, c.words.end(), [&name = name](const std::string& pattern) {
          // Longer than any name; a long run of stars could take too long to match.
          return pattern.size() <= 32 && glob_match(strings::to_lower(pattern), name);
        });
    if (asked) {
      entries.push_back(resp_bulk(name));
      entries.push_back(resp_bulk(value));
    }
  }
  c.answer(resp_array(entries));
}

void client_id(const RespCall& c) { c.answer(resp_integer(static_cast<long long>(c.session.id))); }
void client_get_name(const RespCall& c) { c.answer(resp_bulk(c.session.name)); }

void client_set_name(const RespCall& c) {
  const std::string& name = c.words[2];
  if (!is_valid_client_name(name) || name.size() > 256)
    return c.answer(
        resp_error("ERR Client names cannot contain spaces, newlines or special characters."));
  c.session.name = name;
  c.answer(kDone);
}

// The client library's name, which is ignored.
void client_set_info(const RespCall& c) { c.answer(kDone); }

void read_only(const RespCall& c) {
  c.answer(c.gateway().is_cluster() ? kDone : resp_error(kNoCluster));
}

}  // namespace gateways::resp
