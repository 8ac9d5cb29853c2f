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

std::optional<Offset> offset_of(std::string_view text) {
  Offset offset = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), offset);
  return error == std::errc() && end == text.data() + text.size() && !text.empty() ? std::optional(offset) : std::nullopt;
}

template <class Visit>
void each_word(std::string_view text, const Visit& visit) {
  while (!text.empty()) {
    const auto end = std::min(text.find(' '), text.size());
    if (end > 0) visit(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
}

struct Sent {
  std::size_t operation = 0;
  std::string value;
  std::optional<Offset> offset;  // The offset reported to the producer.
  core::Outcome outcome{};
};
struct Polled {
  std::size_t operation = 0;
  std::string value;
  Offset offset = 0;
};

// The history by partition, message by message.
struct Messages {
  explicit Messages(const History& whole) : history(whole) {
    const auto& all = whole.operations();
    for (std::size_t i = 0; i < all.size(); ++i) {
      const Operation& o = all[i];
      if (o.function == core::Function::send) {
        auto offset = o.outcome == core::Outcome::ok ? offset_of(o.version) : std::nullopt;
        each_word(o.value, [&](std::string_view value) {
          sent[o.key].push_back({i, std::string(value), offset, o.outcome});
          if (offset) ++*offset;
        });
      } else if (o.function == core::Function::poll && o.outcome == core::Outcome::ok && o.result) {
        each_word(*o.result, [&](std::string_view word) {
          const auto equals = word.find('=');
          const auto offset = offset_of(word.substr(0, equals));
          if (!offset || equals == word.npos)
            throw BadHistory("a poll has " + core::text(std::string(word)) + ", not OFFSET=MESSAGE");
          polled[{o.value, o.key}].push_back({i, std::string(word.substr(equals + 1)), *offset});
        });
      }
    }
  }
  const Operation& at(std::size_t operation) const { return history.operations()[operation]; }

  const History& history;
  std::map<Partition, std::vector<Sent>> sent;
  std::map<std::pair<Group, Partition>, std::vector<Polled>> polled;
};

std::string who(const Operation& o) { return "process " + std::to_string(o.process); }
std::string where(const Partition& partition, Offset offset) { return partition + " at offset " + std::to_string(offset); }
std::string in_words(const Group& group) { return group.empty() ? "the consumers" : "group " + group; }

MessageFinding broken(std::vector<std::size_t> operations, std::string reason) {
  std::sort(operations.begin(), operations.end());
  operations.erase(std::unique(operations.begin(), operations.end()), operations.end());
  return {Answer::broken, std::move(operations), std::move(reason)};
}

// A group reads a partition in offset order, so it will never get a message that it has skipped. A message without an offset
// counts as skipped once a later one from its producer has been polled.
MessageFinding lossless(const Messages& all) {
  MessageFinding found;
  for (const auto& [reader, polls] : all.polled) {
    const auto& [group, partition] = reader;
    if (all.at(polls.front().operation).expected == "unordered") {
      found = {Answer::unknown, {}, "jobs finish in any order, so a gap proves no loss: check caught-up instead"};
      continue;
    }
    std::map<std::string_view, const Polled*> got;
    const Polled *first = &polls.front(), *last = first;
    for (const Polled& one : polls) {
      got[one.value] = &one;
      if (one.offset < first->offset) first = &one;
      if (one.offset > last->offset) last = &one;
    }
    const auto sent = all.sent.find(partition);
    if (sent == all.sent.end()) continue;
    std::map<std::uint64_t, const Polled*> later;  // Per process, a polled message; scanned from the last one backwards.
    for (auto one = sent->second.rbegin(); one != sent->second.rend(); ++one) {
      const Operation& o = all.at(one->operation);
      if (const auto it = got.find(one->value); it != got.end()) {
        later[o.process] = it->second;
        continue;
      }
      if (one->outcome != core::Outcome::ok) continue;
      const Polled* past = one->offset ? (*one->offset < last->offset && *one->offset >= first->offset ? last : nullptr)
                           : first->offset == 0 && later.contains(o.process) ? later[o.process]
                                                                             : nullptr;
      if (past == nullptr) continue;
      return broken({one->operation, past->operation},
                    "lost-write: " + who(o) + " sent " + core::text(one->value) + " to " + partition +
                        (one->offset ? ", acknowledged at offset " + std::to_string(*one->offset) : ", which counted as sent") +
                        "; " + in_words(group) + " got the message at offset " + std::to_string(past->offset) +
                        ", but never this one");
    }
  }
  return found;
}

MessageFinding duplicate_free(const Messages& all) {
  for (const auto& [reader, polls] : all.polled) {
    std::map<std::string_view, const Polled*> got;
    for (const Polled& one : polls) {
      const auto [before, fresh] = got.emplace(one.value, &one);
      if (fresh) continue;
      const bool same = before->second->offset == one.offset;
      if (same && all.at(before->second->operation).expected == "transactional") {
        before->second = &one;
        continue;
      }
      return broken({before->second->operation, one.operation},
                    "duplicate: " + in_words(reader.first) + " processed " + core::text(one.value) + " of " + reader.second +
                        " twice, " +
                        (same ? "both times from offset " + std::to_string(one.offset)
                              : "from offsets " + std::to_string(before->second->offset) + " and " + std::to_string(one.offset)));
    }
  }
  return {};
}

// Each offset holds one message, for all readers and for all time.
MessageFinding same_offsets(const Messages& all) {
  std::map<std::pair<Partition, Offset>, std::pair<std::string_view, std::size_t>> known;
  const auto other = [&](const Partition& partition, Offset offset, const std::string& value, std::size_t operation) {
    const auto [it, fresh] = known.emplace(std::pair(partition, offset), std::pair(std::string_view(value), operation));
    if (fresh || it->second.first == value) return MessageFinding{};
    return broken({it->second.second, operation}, "inconsistent-offsets: in " + where(partition, offset) + " was " +
                                                      core::text(std::string(it->second.first)) + ", and then " +
                                                      core::text(value));
  };
  MessageFinding found;
  for (const auto& [partition, sent] : all.sent)
    for (const Sent& one : sent)
      if (found.answer == Answer::kept && one.offset) found = other(partition, *one.offset, one.value, one.operation);
  for (const auto& [reader, polls] : all.polled)
    for (const Polled& one : polls)
      if (found.answer == Answer::kept) found = other(reader.second, one.offset, one.value, one.operation);
  return found;
}

// A process's sends, and its polls, follow log order.
template <class Lists>
MessageFinding monotonic(const Messages& all, const Lists& lists, const std::string& name, const std::string& verb) {
  for (const auto& [key, list] : lists) {
    std::map<std::uint64_t, std::pair<Offset, std::size_t>> last;  // Per process.
    for (const auto& one : list) {
      const std::optional<Offset> offset = one.offset;
      if (!offset) continue;
      const Operation& o = all.at(one.operation);
      const auto [before, fresh] = last.emplace(o.process, std::pair(*offset, one.operation));
      if (!fresh && before->second.first >= *offset)
        return broken({before->second.second, one.operation}, name + ": " + who(o) + " " + verb + " offset " +
                                                                  std::to_string(before->second.first) + " of " + o.key +
                                                                  ", and then offset " + std::to_string(*offset));
      before->second = {*offset, one.operation};
    }
  }
  return {};
}

MessageFinding ordered(const Messages& all) {
  MessageFinding found = same_offsets(all);
  if (found.answer == Answer::kept) found = monotonic(all, all.polled, "nonmonotonic-poll", "polled");
  if (found.answer == Answer::kept) found = monotonic(all, all.sent, "nonmonotonic-send", "sent to");
  return found;
}

MessageFinding phantom_free(const Messages& all) {
  for (const auto& [reader, polls] : all.polled) {
    std::map<std::string_view, const Sent*> known;
    if (const auto sent = all.sent.find(reader.second); sent != all.sent.end())
      for (const Sent& one : sent->second)
        if (const auto [it, fresh] = known.emplace(one.value, &one); !fresh && one.outcome != core::Outcome::failed)
          it->second = &one;
    for (const Polled& one : polls) {
      const auto it = known.find(one.value);
      if (it == known.end())
        return broken({one.operation}, "phantom: " + in_words(reader.first) + " got " + core::text(one.value) + " from " +
                                           where(reader.second, one.offset) + ", but it was never sent there");
      if (it->second->outcome == core::Outcome::failed)
        return broken({it->second->operation, one.operation},
                      "aborted-read: " + in_words(reader.first) + " got " + core::text(one.value) + " from " +
                          where(reader.second, one.offset) + ", although its send was reported as failed");
    }
  }
  return {};
}

MessageFinding caught_up(const Messages& all) {
  const auto quiet = all.history.quiet_since();
  if (!quiet)
    return {Answer::unknown, {}, "no quiet period is marked: use `mark quiet` once all messages have had time to arrive"};
  const auto topic_of = [](const Partition& partition) { return partition.substr(0, partition.find('/') + 1); };
  std::map<std::string, std::set<Group>> groups;  // By topic.
  std::set<Group> subscribers;
  for (const auto& [reader, polls] : all.polled) {
    groups[topic_of(reader.second)].insert(reader.first);
    if (all.at(polls.front().operation).expected == "subscription") subscribers.insert(reader.first);
  }
  for (const auto& [partition, sent] : all.sent)
    for (const Group& group : groups[topic_of(partition)]) {
      std::set<std::string_view> got;
      std::optional<Offset> first;
      if (const auto polls = all.polled.find({group, partition}); polls != all.polled.end()) {
        first = polls->second.front().offset;
        for (const Polled& one : polls->second) got.insert(one.value);
      }
      const auto owed = [&](const Sent& one) { return !subscribers.contains(group) || (first && one.offset >= first); };
      for (const Sent& one : sent)
        if (one.outcome == core::Outcome::ok && all.at(one.operation).end <= *quiet && !got.contains(one.value) && owed(one))
          return broken({one.operation}, "unseen: " + who(all.at(one.operation)) + " sent " + core::text(one.value) + " to " +
                                             partition + ", and " + in_words(group) + " still has not received it");
    }
  return {};
}

}  // namespace

bool has_messages(const History& history) {
  const auto& all = history.operations();
  return !all.empty() && core::is_message_function(all.front().function);
}

MessageFinding check_messages(const History& history, Promise promise) {
  if (!is_of_messages(promise))
    return {
        Answer::unknown, {}, "this is a history of messages: check lossless, duplicate-free, ordered, phantom-free or caught-up"};
  const Messages all(history);
  if (all.polled.empty()) return {Answer::unknown, {}, "no message has been polled yet"};
  switch (promise) {
    case Promise::lossless:
      return lossless(all);
    case Promise::duplicate_free:
      return duplicate_free(all);
    case Promise::ordered:
      return ordered(all);
    case Promise::phantom_free:
      return phantom_free(all);
    default:
      return caught_up(all);
  }
}

}  // namespace check
