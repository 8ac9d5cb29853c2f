#include "mechanisms/serving/range_store.h"

#include "labs/catalog/kinds/families.h"
#include "mechanisms/consensus/paxos/invariants.h"
#include "mechanisms/consensus/raft/invariants.h"
#include "mechanisms/consensus/store/invariants.h"
#include "mechanisms/consensus/store/ranges_invariants.h"
#include "mechanisms/serving/descriptors.h"

namespace catalog {

void add_range_store(KindList& list) { add<serving::RangeStore>(list, descriptors::kRanges); }

}  // namespace catalog
