#include "labs/analysis/check/messages/messages.h"

#include <algorithm>
#include <charconv>
#include <map>
#include <optional>
#include <set>
#include <string_view>

#include "mechanisms/core/text.h"

namespace check {
namespace {

using Answer = Verdict::Answer;
using Offset = std::uint64_t;
using Partition = std::string;
using Group = std::string;

std::optional<Offset> parse_offset(std::string_view text) {
  Offset offset = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), offset);
  return error == std::errc() && end == text.data() + text.size() && !text.empty()
             ? std::optional(offset)
             : std::nullopt;
}

template <class Visit>
void for_each_word(std::string_view text, const Visit& visit) {
  while (!text.empty()) {
    const auto end = std::min(text.find(' '), text.size());
    if (end > 0) visit(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
}

struct SentMessage {
  std::size_t operation = 0;
  std::string value;
  std::optional<Offset> offset;  // The offset reported to the producer.
  core::Outcome outcome{};
};
struct PolledMessage {
  std::size_t operation = 0;
  std::string value;
  Offset offset = 0;
};

// The history by partition, message by message.
struct MessageIndex {
  explicit MessageIndex(const History& whole) : history(whole) {
    const auto& operations = whole.operations();
    for (std::size_t i = 0; i < operations.size(); ++i) {
      const Operation& o = operations[i];
      if (o.function == core::Function::send) {
        auto offset = o.outcome == core::Outcome::ok ? parse_offset(o.version) : std::nullopt;
        for_each_word(o.value, [&](std::string_view value) {
          sent[o.key].push_back({i, std::string(value), offset, o.outcome});
          if (offset) ++*offset;
        });
      } else if (o.function == core::Function::poll && o.outcome == core::Outcome::ok && o.result) {
        for_each_word(*o.result, [&](std::string_view word) {
          const auto equals = word.find('=');
          const auto offset = parse_offset(word.substr(0, equals));
          if (!offset || equals == word.npos)
            throw BadHistory("a poll has " + core::text(std::string(word)) +
                             ", not OFFSET=MESSAGE");
          polled[{o.value, o.key}].push_back({i, std::string(word.substr(equals + 1)), *offset});
        });
      }
    }
  }
  const Operation& operation_at(std::size_t operation) const {
    return history.operations()[operation];
  }

  const History& history;
  std::map<Partition, std::vector<SentMessage>> sent;
  std::map<std::pair<Group, Partition>, std::vector<PolledMessage>> polled;
};

std::string process_name(const Operation& o) { return "process " + std::to_string(o.process); }
std::string format_position(const Partition& partition, Offset offset) {
  return partition + " at offset " + std::to_string(offset);
}
std::string format_group(const Group& group) {
  return group.empty() ? "the consumers" : "group " + group;
}

MessageFinding make_broken_finding(std::vector<std::size_t> operations, std::string reason) {
  std::sort(operations.begin(), operations.end());
  operations.erase(std::unique(operations.begin(), operations.end()), operations.end());
  return {Answer::broken, std::move(operations), std::move(reason)};
}

// A group reads a partition in offset order, so it will never get a message that it has skipped. A
// message without an offset counts as skipped once a later one from its producer has been polled.
MessageFinding check_lossless(const MessageIndex& index) {
  MessageFinding found;
  for (const auto& [reader, polls] : index.polled) {
    const auto& [group, partition] = reader;
    if (index.operation_at(polls.front().operation).expected == "unordered") {
      found = {Answer::unknown,
               {},
               "jobs finish in any order, so a gap proves no loss: check caught-up instead"};
      continue;
    }
    std::map<std::string_view, const PolledMessage*> got;
    const PolledMessage *first = &polls.front(), *last = first;
    for (const PolledMessage& polled_message : polls) {
      got[polled_message.value] = &polled_message;
      if (polled_message.offset < first->offset) first = &polled_message;
      if (polled_message.offset > last->offset) last = &polled_message;
    }
    const auto sent = index.sent.find(partition);
    if (sent == index.sent.end()) continue;
    // Per process, a polled message; scanned from the last one backwards.
    std::map<std::uint64_t, const PolledMessage*> later;
    for (auto item = sent->second.rbegin(); item != sent->second.rend(); ++item) {
      const Operation& o = index.operation_at(item->operation);
      if (const auto it = got.find(item->value); it != got.end()) {
        later[o.process] = it->second;
        continue;
      }
      if (item->outcome != core::Outcome::ok) continue;
      const PolledMessage* past =
          item->offset
              ? (*item->offset < last->offset && *item->offset >= first->offset ? last : nullptr)
          : first->offset == 0 && later.contains(o.process) ? later[o.process]
                                                            : nullptr;
      if (past == nullptr) continue;
      return make_broken_finding(
          {item->operation, past->operation},
          "lost-write: " + process_name(o) + " sent " + core::text(item->value) + " to " +
              partition +
              (item->offset ? ", acknowledged at offset " + std::to_string(*item->offset)
                            : ", which was acknowledged") +
              "; " + format_group(group) + " got the message at offset " +
              std::to_string(past->offset) + ", but never this one");
    }
  }
  return found;
}

MessageFinding check_no_duplicates(const MessageIndex& index) {
  for (const auto& [reader, polls] : index.polled) {
    std::map<std::string_view, const PolledMessage*> got;
    for (const PolledMessage& polled_message : polls) {
      const auto [before, fresh] = got.emplace(polled_message.value, &polled_message);
      if (fresh) continue;
      const bool same = before->second->offset == polled_message.offset;
      if (same && index.operation_at(before->second->operation).expected == "transactional") {
        before->second = &polled_message;
        continue;
      }
      return make_broken_finding(
          {before->second->operation, polled_message.operation},
          "duplicate: " + format_group(reader.first) + " processed " +
              core::text(polled_message.value) + " of " + reader.second + " twice, " +
              (same ? "both times from offset " + std::to_string(polled_message.offset)
                    : "from offsets " + std::to_string(before->second->offset) + " and " +
                          std::to_string(polled_message.offset)));
    }
  }
  return {};
}

// Each offset holds one message, for all readers and for all time.
MessageFinding check_consistent_offsets(const MessageIndex& index) {
  std::map<std::pair<Partition, Offset>, std::pair<std::string_view, std::size_t>> first_seen;
  const auto other = [&](const Partition& partition, Offset offset, const std::string& value,
                         std::size_t operation) {
    const auto [it, fresh] = first_seen.emplace(std::pair(partition, offset),
                                                std::pair(std::string_view(value), operation));
    if (fresh || it->second.first == value) return MessageFinding{};
    return make_broken_finding({it->second.second, operation},
                               "inconsistent-offsets: in " + format_position(partition, offset) +
                                   " was " + core::text(std::string(it->second.first)) +
                                   ", and then " + core::text(value));
  };
  MessageFinding found;
  for (const auto& [partition, sent] : index.sent)
    for (const SentMessage& sent_message : sent)
      if (found.answer == Answer::kept && sent_message.offset)
        found = other(partition, *sent_message.offset, sent_message.value, sent_message.operation);
  for (const auto& [reader, polls] : index.polled)
    for (const PolledMessage& polled_message : polls)
      if (found.answer == Answer::kept)
        found = other(reader.second, polled_message.offset, polled_message.value,
                      polled_message.operation);
  return found;
}

// A process's sends, and its polls, follow log order.
template <class Lists>
MessageFinding check_monotonic(const MessageIndex& index, const Lists& lists,
                               const std::string& name, const std::string& verb) {
  for (const auto& [key, list] : lists) {
    std::map<std::uint64_t, std::pair<Offset, std::size_t>> last;  // Per process.
    for (const auto& item : list) {
      const std::optional<Offset> offset = item.offset;
      if (!offset) continue;
      const Operation& o = index.operation_at(item.operation);
      const auto [before, fresh] = last.emplace(o.process, std::pair(*offset, item.operation));
      if (!fresh && before->second.first >= *offset)
        return make_broken_finding({before->second.second, item.operation},
                                   name + ": " + process_name(o) + " " + verb + " offset " +
                                       std::to_string(before->second.first) + " of " + o.key +
                                       ", and then offset " + std::to_string(*offset));
      before->second = {*offset, item.operation};
    }
  }
  return {};
}

MessageFinding check_ordered(const MessageIndex& index) {
  MessageFinding found = check_consistent_offsets(index);
  if (found.answer == Answer::kept)
    found = check_monotonic(index, index.polled, "nonmonotonic-poll", "polled");
  if (found.answer == Answer::kept)
    found = check_monotonic(index, index.sent, "nonmonotonic-send", "sent to");
  return found;
}

MessageFinding check_no_phantoms(const MessageIndex& index) {
  for (const auto& [reader, polls] : index.polled) {
    std::map<std::string_view, const SentMessage*> sent_by_value;
    if (const auto sent = index.sent.find(reader.second); sent != index.sent.end())
      for (const SentMessage& sent_message : sent->second)
        if (const auto [it, fresh] = sent_by_value.emplace(sent_message.value, &sent_message);
            !fresh && sent_message.outcome != core::Outcome::failed)
          it->second = &sent_message;
    for (const PolledMessage& polled_message : polls) {
      const auto it = sent_by_value.find(polled_message.value);
      if (it == sent_by_value.end())
        return make_broken_finding({polled_message.operation},
                                   "phantom: " + format_group(reader.first) + " got " +
                                       core::text(polled_message.value) + " from " +
                                       format_position(reader.second, polled_message.offset) +
                                       ", but it was never sent there");
      if (it->second->outcome == core::Outcome::failed)
        return make_broken_finding({it->second->operation, polled_message.operation},
                                   "aborted-read: " + format_group(reader.first) + " got " +
                                       core::text(polled_message.value) + " from " +
                                       format_position(reader.second, polled_message.offset) +
                                       ", although its send was reported as failed");
    }
  }
  return {};
}

MessageFinding check_caught_up(const MessageIndex& index) {
  const auto quiet = index.history.quiescent_since();
  if (!quiet)
    return {
        Answer::unknown,
        {},
        "no quiet period is marked: use `mark quiet` once all messages have had time to arrive"};
  const auto topic_of = [](const Partition& partition) {
    return partition.substr(0, partition.find('/') + 1);
  };
  std::map<std::string, std::set<Group>> groups;  // By topic.
  std::set<Group> subscribers;
  for (const auto& [reader, polls] : index.polled) {
    groups[topic_of(reader.second)].insert(reader.first);
    if (index.operation_at(polls.front().operation).expected == "subscription")
      subscribers.insert(reader.first);
  }
  for (const auto& [partition, sent] : index.sent)
    for (const Group& group : groups[topic_of(partition)]) {
      std::set<std::string_view> got;
      std::optional<Offset> first;
      if (const auto polls = index.polled.find({group, partition}); polls != index.polled.end()) {
        first = polls->second.front().offset;
        for (const PolledMessage& polled_message : polls->second) got.insert(polled_message.value);
      }
      const auto owed = [&](const SentMessage& sent_message) {
        return !subscribers.contains(group) || (first && sent_message.offset >= first);
      };
      for (const SentMessage& sent_message : sent)
        if (sent_message.outcome == core::Outcome::ok &&
            index.operation_at(sent_message.operation).end <= *quiet &&
            !got.contains(sent_message.value) && owed(sent_message))
          return make_broken_finding(
              {sent_message.operation},
              "unseen: " + process_name(index.operation_at(sent_message.operation)) + " sent " +
                  core::text(sent_message.value) + " to " + partition + ", and " +
                  format_group(group) + " still has not received it");
    }
  return {};
}

}  // namespace

bool has_messages(const History& history) {
  const auto& operations = history.operations();
  // Users who publish record a call, and their library the message.
  const auto first = std::ranges::find_if(
      operations, [](const Operation& o) { return o.function != core::Function::call; });
  return first != operations.end() && core::is_message_function(first->function);
}

MessageFinding check_messages(const History& history, Promise promise) {
  if (!is_message_promise(promise))
    return {Answer::unknown,
            {},
            "this is a history of messages: check lossless, duplicate-free, ordered, phantom-free "
            "or caught-up"};
  const MessageIndex index(history);
  if (index.polled.empty()) return {Answer::unknown, {}, "no message has been polled yet"};
  switch (promise) {
    case Promise::lossless:
      return check_lossless(index);
    case Promise::duplicate_free:
      return check_no_duplicates(index);
    case Promise::ordered:
      return check_ordered(index);
    case Promise::phantom_free:
      return check_no_phantoms(index);
    default:
      return check_caught_up(index);
  }
}

}  // namespace check
