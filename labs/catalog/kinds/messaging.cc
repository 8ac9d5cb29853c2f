#include "labs/catalog/kinds/families.h"
#include "mechanisms/consensus/paxos/invariants.h"
#include "mechanisms/consensus/raft/invariants.h"
#include "mechanisms/messaging/clients/consumer.h"
#include "mechanisms/messaging/clients/descriptors.h"
#include "mechanisms/messaging/clients/producer.h"
#include "mechanisms/messaging/log/controller.h"
#include "mechanisms/messaging/log/descriptors.h"
#include "mechanisms/messaging/log/invariants.h"
#include "mechanisms/messaging/queue/descriptors.h"
#include "mechanisms/messaging/queue/queue.h"
#include "mechanisms/messaging/queue/worker.h"

namespace catalog {

KindList messaging_kinds() {
  KindList list;
  add<messaging::Broker>(list, descriptors::kBroker);
  add<messaging::Controller>(list, descriptors::kController);
  add<messaging::Producer>(list, descriptors::kProducer);
  add<messaging::Consumer>(list, descriptors::kConsumer);
  add<messaging::Queue>(list, descriptors::kQueue);
  add<messaging::Worker>(list, descriptors::kWorker);
  add_event_kinds(list);
  add_pubsub_kinds(list);
  return list;
}

}  // namespace catalog
