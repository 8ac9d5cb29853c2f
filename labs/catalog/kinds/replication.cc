#include "labs/catalog/kinds/families.h"
#include "mechanisms/replication/leaderless/client.h"
#include "mechanisms/replication/leaderless/descriptors.h"
#include "mechanisms/replication/leaderless/invariants.h"
#include "mechanisms/replication/single_leader/client.h"
#include "mechanisms/replication/single_leader/descriptors.h"
#include "mechanisms/replication/single_leader/invariants.h"
#include "mechanisms/replication/single_leader/monitor.h"

namespace catalog {

KindList replication_kinds() {
  KindList list;
  add<single_leader::Replica>(list, descriptors::kReplica);
  add<single_leader::Client>(list, descriptors::kReplicaClient);
  add<single_leader::Monitor>(list, descriptors::kMonitor);
  add<leaderless::Replica>(list, descriptors::kDynamo);
  add<leaderless::Client>(list, descriptors::kDynamoClient);
  return list;
}

}  // namespace catalog
