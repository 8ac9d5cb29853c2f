#include "labs/catalog/kinds/families.h"
#include "mechanisms/messaging/pubsub/descriptors.h"
#include "mechanisms/messaging/pubsub/topic_broker.h"
#include "mechanisms/messaging/pubsub/topic_client.h"
#include "mechanisms/messaging/relay/descriptors.h"
#include "mechanisms/messaging/relay/log_relay.h"

namespace catalog {

void add_pubsub_kinds(KindList& list) {
  add<pubsub::TopicBroker>(list, descriptors::kTopicBroker);
  add<pubsub::TopicClient>(list, descriptors::kTopicClient);
  add<messaging::LogRelay>(list, descriptors::kLogRelay);
}

}  // namespace catalog
