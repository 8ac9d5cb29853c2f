#include "labs/catalog/kinds/families.h"
#include "mechanisms/consensus/paxos/invariants.h"
#include "mechanisms/consensus/raft/invariants.h"
#include "mechanisms/transactions/database/database.h"
#include "mechanisms/transactions/database/descriptors.h"
#include "mechanisms/transactions/database/invariants.h"

namespace catalog {

KindList transaction_kinds() {
  KindList list;
  add<transactions::Database>(list, descriptors::kDatabase);
  add_sagas_and_clients(list);
  add_spanner(list);
  add_index_kinds(list);
  add_replicated_database(list);
  add_replicated_saga(list);
  add_replicated_table(list);
  return list;
}

}  // namespace catalog
