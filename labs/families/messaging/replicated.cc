// Apart from the other kinds, because together they take too much memory to compile.
#include "labs/engine/catalog/family.h"
#include "mechanisms/consensus/paxos/invariants.h"
#include "mechanisms/consensus/raft/invariants.h"
#include "mechanisms/consensus/replicated/invariants.h"
#include "mechanisms/consensus/store/ranges_invariants.h"
#include "mechanisms/messaging/queue/descriptors.h"
#include "mechanisms/messaging/queue/queue.h"
#include "mechanisms/messaging/queue/queue_library.h"

void add_replicated_kinds(catalog::KindList& kinds) {
  catalog::add_replicated<replicated::Server<messaging::Queue>, messaging::QueueLibrary>(
      kinds, descriptors::kQueue);
}
