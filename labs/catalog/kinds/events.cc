#include "labs/catalog/kinds/families.h"
#include "mechanisms/messaging/actors/descriptors.h"
#include "mechanisms/messaging/actors/host.h"
#include "mechanisms/messaging/events/descriptors.h"
#include "mechanisms/messaging/events/ledger.h"
#include "mechanisms/messaging/events/order_service.h"
#include "mechanisms/messaging/fanout/descriptors.h"
#include "mechanisms/messaging/fanout/feed.h"
#include "mechanisms/messaging/fanout/fork_join.h"

namespace catalog {

void add_event_kinds(KindList& list) {
  add<events::OrderService>(list, descriptors::kOrderService);
  add<events::Ledger>(list, descriptors::kLedger);
  add<fanout::Feed>(list, descriptors::kFeed);
  add<fanout::ForkJoin>(list, descriptors::kForkJoin);
  add<actors::Host>(list, descriptors::kActorHost);
}

}  // namespace catalog
