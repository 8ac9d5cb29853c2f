#include "labs/gateways/resp/resp_streams.h"

#include <charconv>

#include "labs/gateways/message_escaping.h"
#include "labs/gateways/resp/resp_session.h"
#include "labs/text/strings.h"
#include "mechanisms/core/fingerprint.h"

namespace gateways {
namespace {

std::string encode_entry_id(messaging::Offset offset) {
  return resp_bulk(std::to_string(offset + 1) + "-0");
}
std::string stream_group_name(const std::string& stream, const std::string& name) {
  return "redis:" + escape_message(stream, ":") + ":" + name;
}

}  // namespace

std::optional<messaging::Offset> offset_after_id(std::string_view id) {
  if (id.ends_with("-0")) id.remove_suffix(2);
  messaging::Offset offset = 0;
  const auto [end, error] = std::from_chars(id.data(), id.data() + id.size(), offset);
  return error == std::errc() && end == id.data() + id.size() ? std::optional(offset)
                                                              : std::nullopt;
}

// Fields are stored as `a=1&b=2`. What other producers wrote appears as a field called `value`.
std::string encode_stream_entry(const messaging::Record& record) {
  std::vector<std::string> fields;
  for (std::string_view rest = record.value; !rest.empty();) {
    const std::string_view pair = rest.substr(0, rest.find('&'));
    const auto equals = pair.find('=');
    fields.push_back(
        resp_bulk(equals == pair.npos ? "value" : unescape_message(pair.substr(0, equals))));
    fields.push_back(
        resp_bulk(unescape_message(equals == pair.npos ? pair : pair.substr(equals + 1))));
    rest.remove_prefix(std::min(rest.size(), pair.size() + 1));
  }
  return resp_array({encode_entry_id(record.offset), resp_array(fields)});
}

messaging::Partition RespStreams::partition(const std::string& stream) const {
  return static_cast<messaging::Partition>(1 + core::fingerprint(0, stream) %
                                                   std::max(log.relay.partition_count(), 1u));
}

void RespStreams::find_group(const std::string& stream, const std::string& name,
                             std::function<void(StreamGroup*, const std::string&)> then) {
  if (std::max(stream.size(), name.size()) > kMaxName)
    return then(nullptr, resp_error("ERR the name is too long"));
  const std::string key = stream_group_name(stream, name);
  if (groups.contains(key)) return then(&groups[key], "");
  log.committed_offsets(key, [=, this](const LogClient::Positions* positions) {
    if (!positions) return then(nullptr, kLogUnavailable);
    const auto it = positions->find(partition(stream));
    if (it == positions->end())
      return then(nullptr, resp_error("NOGROUP No such consumer group '" + name + "' for key '" +
                                      stream + "'"));
    then(&groups.try_emplace(key, StreamGroup{it->second.offset, {}}).first->second, "");
  });
}

void RespStreams::commit(const std::string& stream, const std::string& name,
                         const StreamGroup& group, std::function<void(bool)> then) {
  log.commit(stream_group_name(stream, name), partition(stream),
             group.pending.empty() ? group.next : group.pending.begin()->first, false,
             std::move(then));
}

void resp::xadd(const RespCall& c) {
  if (c.words[2] != "*")
    return c.answer(
        resp_error("ERR the log assigns IDs and trims automatically: use XADD KEY * FIELD VALUE"));
  if (c.words.size() % 2 == 0) return c.answer(resp_arity_error("xadd"));
  std::vector<messaging::Message> batch(1);
  batch[0].key = c.words[1];
  for (std::size_t i = 3; i < c.words.size(); ++i)
    batch[0]
        .value.append(i == 3       ? ""
                      : i % 2 == 0 ? "="
                                   : "&")
        .append(escape_message(c.words[i], "=&"));
  RespStreams& streams = *c.gateway().streams;
  streams.log.append(streams.partition(c.words[1]), std::move(batch), messaging::Acks::all,
                     [answer = c.answer](const messaging::ProduceReply* done) {
                       answer(done ? encode_entry_id(done->offset) : kLogUnavailable);
                     });
}

void resp::xgroup_create(const RespCall& c) {
  const auto from = offset_after_id(c.words[4]);
  if (!from && c.words[4] != "$") return c.answer(kBadStreamId);
  if (c.words.size() > 6 || (c.words.size() == 6 && strings::to_lower(c.words[5]) != "mkstream"))
    return c.answer(resp_error("ERR syntax error"));
  RespStreams* const streams = &*c.gateway().streams;
  const std::string stream = c.words[2], name = c.words[3];
  const Reply answer = c.answer;
  answer.pause_until_answered();
  streams->find_group(stream, name, [=](StreamGroup* group, const std::string& error) {
    if (group) return answer(resp_error("BUSYGROUP Consumer Group name already exists"));
    if (!error.starts_with("-NOGROUP")) return answer(error);
    streams->log.get_offset_range(
        streams->partition(stream), [=](const messaging::PollReply* bounds) {
          if (!bounds) return answer(kLogUnavailable);
          streams->commit(stream, name, {from.value_or(bounds->watermark), {}},
                          [answer](bool ok) { answer(ok ? resp_simple("OK") : kLogUnavailable); });
        });
  });
}

void resp::xack(const RespCall& c) {
  for (std::size_t i = 3; i < c.words.size(); ++i)
    if (!offset_after_id(c.words[i])) return c.answer(kBadStreamId);
  RespStreams* const streams = &*c.gateway().streams;
  c.answer.pause_until_answered();
  streams->find_group(c.words[1], c.words[2],
                      [streams, arguments = c.words, answer = c.answer](StreamGroup* group,
                                                                        const std::string& error) {
                        if (!group)
                          return answer(error.starts_with("-NOGROUP") ? resp_integer(0) : error);
                        long long removed = 0;
                        for (std::size_t i = 3; i < arguments.size(); ++i)
                          removed += group->pending.erase(*offset_after_id(arguments[i]) - 1);
                        streams->commit(arguments[1], arguments[2], *group,
                                        [answer, removed](bool ok) {
                                          answer(ok ? resp_integer(removed) : kLogUnavailable);
                                        });
                      });
}

}  // namespace gateways
