// Redis commands about the gateway itself: its identity, its status and, in a cluster, slot
// ownership.
#pragma once
#include "labs/gateways/resp/resp_session.h"

namespace gateways::resp {

void ping(const RespCall& c);
void echo(const RespCall& c);
void hello(const RespCall& c);
void auth(const RespCall& c);
void select(const RespCall& c);
void quit(const RespCall& c);
void info(const RespCall& c);
void dbsize(const RespCall& c);
void config_get(const RespCall& c);
void client_id(const RespCall& c);
void client_get_name(const RespCall& c);
void client_set_name(const RespCall& c);
void client_set_info(const RespCall& c);
void read_only(const RespCall& c);  // READONLY and READWRITE.

// The table of commands (resp_commands.cc).
void command(const RespCall& c);
void command_count(const RespCall& c);
void command_list(const RespCall& c);
void command_info(const RespCall& c);
void command_docs(const RespCall& c);

// Cluster commands (resp_cluster.cc). Each returns an error if there is no cluster.
void cluster_slots(const RespCall& c);
void cluster_shards(const RespCall& c);
void cluster_nodes(const RespCall& c);
void cluster_info(const RespCall& c);
void cluster_key_slot(const RespCall& c);
void cluster_my_id(const RespCall& c);

inline const std::string kNoCluster =
    "ERR This instance has cluster support disabled: the store is not sharded by slot";

}  // namespace gateways::resp
