#include "labs/gateways/resp/resp_channels.h"

#include "labs/gateways/message_escaping.h"
#include "labs/gateways/resp/resp3.h"
#include "labs/gateways/resp/resp_session.h"

namespace gateways {
namespace {

// Redis' channels have no wildcards.
std::string topic_of_channel(const std::string& channel) { return escape_message(channel, "+#"); }

std::string encode_resp2_message(const pubsub::Publication& message, std::uint16_t) {
  return resp_array({resp_bulk("message"), resp_bulk(unescape_message(message.topic)),
                     resp_bulk(unescape_message(message.value))});
}

std::string encode_resp3_push(const pubsub::Publication& message, std::uint16_t id) {
  return resp3::to_resp3_push(encode_resp2_message(message, id));
}

std::string subscription_reply(const RespCall& c, const std::optional<std::string>& channel) {
  return resp_array({resp_bulk(c.command.name), resp_bulk(channel),
                     resp_integer(std::ssize(c.session.channels.names))});
}

void update_subscriptions(const RespCall& c, pubsub::Filters add, std::vector<std::string> remove,
                          const std::string& reply) {
  c.answer.pause_until_answered();
  c.session.channels.feed->update_filters(
      std::move(add), std::move(remove),
      [reply, answer = c.answer,
       line = c.session.reply_channel()](const pubsub::SubscriptionReply* done) {
        if (!done) line->close_after_replies();
        answer(
            done ? reply
                 : resp_error(
                       "ERR the broker is unavailable, or has too many subscriptions or channels"));
      });
}

}  // namespace

void resp::publish(const RespCall& c) {
  if (c.words[1].empty() || c.words[1].size() > kMaxName)
    return c.answer(resp_error("ERR the channel name is empty or too long"));
  c.gateway().topics->publish(
      c.session.id,
      {.topic = topic_of_channel(c.words[1]), .messages = {escape_message(c.words[2])}},
      [answer = c.answer](const pubsub::PublishReply* done) {
        answer(done
                   ? resp_integer(done->receivers)
                   : resp_error(
                         "ERR no acknowledgement: the message may or may not have been published"));
      });
}

void resp::subscribe(const RespCall& c) {
  for (const std::string& word : c.words)
    if (word.size() > kMaxName) return c.answer(resp_error("ERR the channel name is too long"));
  RespChannels& channels = c.session.channels;
  if (!channels.feed)
    channels.feed = std::make_shared<TopicFeed>(
        c.gateway().topics->relay, c.session.reply_channel(), "",
        c.session.protocol == 3 ? encode_resp3_push : encode_resp2_message);
  pubsub::Filters add;
  std::string reply;
  for (std::size_t i = 1; i < c.words.size(); ++i) {
    channels.names.insert(c.words[i]);
    add[topic_of_channel(c.words[i])] = false;
    reply += subscription_reply(c, c.words[i]);
  }
  update_subscriptions(c, std::move(add), {}, reply);
}

void resp::unsubscribe(const RespCall& c) {
  RespChannels& channels = c.session.channels;
  if (c.words.size() == 1)
    c.words.insert(c.words.end(), channels.names.begin(), channels.names.end());
  std::vector<std::string> remove;
  std::string reply = c.words.size() == 1 ? subscription_reply(c, std::nullopt) : "";
  for (std::size_t i = 1; i < c.words.size(); ++i) {
    if (channels.names.erase(c.words[i]) > 0) remove.push_back(topic_of_channel(c.words[i]));
    reply += subscription_reply(c, c.words[i]);
  }
  if (!channels.names.empty()) return update_subscriptions(c, {}, std::move(remove), reply);
  channels.feed.reset();
  c.answer(reply);
}

}  // namespace gateways
