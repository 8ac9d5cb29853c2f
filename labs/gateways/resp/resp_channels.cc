#include "labs/gateways/resp/resp_channels.h"

#include "labs/gateways/message_text.h"
#include "labs/gateways/resp/resp3.h"
#include "labs/gateways/resp/resp_session.h"

namespace gateways {
namespace {

// Redis' channels have no wildcards.
std::string topic_of_channel(const std::string& channel) { return escape_message(channel, "+#"); }

std::string channel_message(const pubsub::Publication& message, std::uint16_t) {
  return resp_array(
      {resp_bulk("message"), resp_bulk(unescape_message(message.topic)), resp_bulk(unescape_message(message.value))});
}

std::string channel_push(const pubsub::Publication& message, std::uint16_t id) {
  return resp3::pushes(channel_message(message, id));
}

std::string channel_change(const RespCall& c, const std::optional<std::string>& channel) {
  return resp_array({resp_bulk(c.command.name), resp_bulk(channel), resp_integer(std::ssize(c.session.channels.names))});
}

void change_channels(const RespCall& c, pubsub::Filters add, std::vector<std::string> remove, const std::string& reply) {
  c.answer.finish_first();
  c.session.channels.feed->change(
      std::move(add), std::move(remove),
      [reply, answer = c.answer, line = c.session.line()](const pubsub::SubscriptionReply* done) {
        if (!done) line->hang_up();
        answer(done ? reply : resp_error("ERR the broker is unavailable, or has too many subscriptions or channels"));
      });
}

}  // namespace

void resp::publish(const RespCall& c) {
  if (c.words[1].empty() || c.words[1].size() > kLongestName)
    return c.answer(resp_error("ERR the channel name is empty or too long"));
  c.gateway().topics->publish(
      c.session.id, {.topic = topic_of_channel(c.words[1]), .messages = {escape_message(c.words[2])}},
      [answer = c.answer](const pubsub::PublishReply* done) {
        answer(done ? resp_integer(done->receivers)
                    : resp_error("ERR no acknowledgement: the message may or may not have been published"));
      });
}

void resp::subscribe(const RespCall& c) {
  for (const std::string& word : c.words)
    if (word.size() > kLongestName) return c.answer(resp_error("ERR the channel name is too long"));
  RespChannels& channels = c.session.channels;
  if (!channels.feed)
    channels.feed = std::make_shared<TopicFeed>(c.gateway().topics->relay, c.session.line(), "",
                                                c.session.protocol == 3 ? channel_push : channel_message);
  pubsub::Filters add;
  std::string reply;
  for (std::size_t i = 1; i < c.words.size(); ++i) {
    channels.names.insert(c.words[i]);
    add[topic_of_channel(c.words[i])] = false;
    reply += channel_change(c, c.words[i]);
  }
  change_channels(c, std::move(add), {}, reply);
}

void resp::unsubscribe(const RespCall& c) {
  RespChannels& channels = c.session.channels;
  if (c.words.size() == 1) c.words.insert(c.words.end(), channels.names.begin(), channels.names.end());
  std::vector<std::string> remove;
  std::string reply = c.words.size() == 1 ? channel_change(c, std::nullopt) : "";
  for (std::size_t i = 1; i < c.words.size(); ++i) {
    if (channels.names.erase(c.words[i]) > 0) remove.push_back(topic_of_channel(c.words[i]));
    reply += channel_change(c, c.words[i]);
  }
  if (!channels.names.empty()) return change_channels(c, {}, std::move(remove), reply);
  channels.feed.reset();
  c.answer(reply);
}

}  // namespace gateways
