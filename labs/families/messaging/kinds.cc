#include "labs/engine/catalog/family.h"
#include "mechanisms/consensus/paxos/invariants.h"
#include "mechanisms/consensus/raft/invariants.h"
#include "mechanisms/messaging/actors/descriptors.h"
#include "mechanisms/messaging/actors/host.h"
#include "mechanisms/messaging/actors/library.h"
#include "mechanisms/messaging/clients/consumer.h"
#include "mechanisms/messaging/clients/descriptors.h"
#include "mechanisms/messaging/clients/log_library.h"
#include "mechanisms/messaging/clients/producer.h"
#include "mechanisms/messaging/events/descriptors.h"
#include "mechanisms/messaging/events/ledger.h"
#include "mechanisms/messaging/fanout/descriptors.h"
#include "mechanisms/messaging/fanout/fork_join.h"
#include "mechanisms/messaging/log/controller.h"
#include "mechanisms/messaging/log/descriptors.h"
#include "mechanisms/messaging/log/invariants.h"
#include "mechanisms/messaging/pubsub/descriptors.h"
#include "mechanisms/messaging/pubsub/topic_broker.h"
#include "mechanisms/messaging/pubsub/topic_library.h"
#include "mechanisms/messaging/queue/descriptors.h"
#include "mechanisms/messaging/queue/queue.h"
#include "mechanisms/messaging/queue/queue_library.h"

void add_replicated_kinds(catalog::KindList& kinds);  // replicated.cc

void faultline_kinds(catalog::KindList& kinds) {
  catalog::add<messaging::Broker, messaging::LogLibrary>(kinds, descriptors::kBroker);
  catalog::add<messaging::Controller>(kinds, descriptors::kController);
  catalog::add<messaging::Producer>(kinds, descriptors::kProducer);
  catalog::add<messaging::Consumer>(kinds, descriptors::kConsumer);
  catalog::add<messaging::Queue, messaging::QueueLibrary>(kinds, descriptors::kQueue);
  catalog::add<events::Ledger>(kinds, descriptors::kLedger);
  catalog::add<fanout::ForkJoin>(kinds, descriptors::kForkJoin);
  catalog::add<actors::Host, actors::Library>(kinds, descriptors::kActorHost);
  catalog::add<pubsub::TopicBroker, pubsub::TopicLibrary>(kinds, descriptors::kTopicBroker);
  add_replicated_kinds(kinds);
}
