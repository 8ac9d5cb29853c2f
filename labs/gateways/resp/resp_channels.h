// Redis' publish and subscribe in front of a topic broker. A channel is a topic, and a connection
// has one subscription that is not durable.
#pragma once
#include "labs/gateways/topic_feed.h"

namespace gateways {

struct RespCall;

struct RespChannels {
  std::set<std::string> names;
  std::shared_ptr<TopicFeed> feed;  // Null while there are none.
};

namespace resp {
void publish(const RespCall& c);
void subscribe(const RespCall& c);
void unsubscribe(const RespCall& c);
}  // namespace resp

}  // namespace gateways
