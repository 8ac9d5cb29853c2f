#include "labs/catalog/kinds/families.h"
#include "mechanisms/consensus/paxos/invariants.h"
#include "mechanisms/consensus/raft/invariants.h"
#include "mechanisms/consensus/store/ranges_invariants.h"
#include "mechanisms/time/ntp/invariants.h"
#include "mechanisms/transactions/spanner/descriptors.h"
#include "mechanisms/transactions/spanner/invariants.h"

namespace catalog {

void add_spanner(KindList& list) { add<spanner::Spanner>(list, descriptors::kSpanner); }

}  // namespace catalog
