#include "labs/engine/catalog/family.h"
#include "mechanisms/consensus/paxos/invariants.h"
#include "mechanisms/consensus/raft/invariants.h"
#include "mechanisms/consensus/store/invariants.h"
#include "mechanisms/replication/leaderless/descriptors.h"
#include "mechanisms/replication/leaderless/invariants.h"
#include "mechanisms/replication/leaderless/library.h"
#include "mechanisms/replication/multi_leader/invariants.h"
#include "mechanisms/replication/multi_leader/library.h"
#include "mechanisms/replication/single_leader/descriptors.h"
#include "mechanisms/replication/single_leader/invariants.h"
#include "mechanisms/replication/single_leader/library.h"
#include "mechanisms/replication/single_leader/monitor.h"

void faultline_kinds(catalog::KindList& kinds) {
  catalog::add<single_leader::Replica, single_leader::Library>(kinds, descriptors::kReplica);
  catalog::add<single_leader::Monitor>(kinds, descriptors::kMonitor);
  catalog::add<leaderless::Replica, leaderless::Library>(kinds, descriptors::kDynamo);
  catalog::add<multi_leader::Leader, multi_leader::Library>(kinds, descriptors::kMultiLeader);
}
