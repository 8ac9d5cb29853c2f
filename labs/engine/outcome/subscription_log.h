// Follows each message of a topic from its publisher to one subscribing group.
//
// No broker reports that it has lost a message. So a message counts as lost once it has waited for
// kLostAfter while the subscriber has gone on with new messages, and has touched no old one. If it
// arrives after all, it counts as processed instead.
#pragma once
#include <deque>
#include <map>
#include <string>
#include <unordered_map>

#include "labs/engine/outcome/members.h"
#include "labs/engine/outcome/totals.h"
#include "labs/engine/record/tally.h"
#include "mechanisms/core/topic_fact.h"

namespace outcome {

// The highest points of a message's age, which the totals lose when their old ticks are thinned out.
class AgePeaks {
 public:
  void on_tick(core::Time tick, core::Duration age);
  // What the next peak shows the age to have been, at least.
  core::Duration age_at(core::Time at) const;
  std::size_t size() const { return peaks_.size(); }

 private:
  void add(core::Time at, core::Duration age);

  std::map<core::Time, core::Duration> peaks_;
  std::pair<core::Time, core::Duration> last_{};
};

class SubscriptionLog {
 public:
  static constexpr core::Duration kLostAfter = std::chrono::seconds(10);

  // `names` has nothing but its names.
  SubscriptionLog(Subscription names, Totals& totals);

  // Tells apart at most that many waiting messages. Of further ones it knows only the number.
  void set_capacity(std::size_t messages) { capacity_ = messages; }
  void on_fact(const core::TopicFact& fact, core::Time now, Totals& totals);
  // In place of all facts, for a run that is restored from its plain tables.
  void on_tally(const record::MessageTally& tally, Totals& totals);
  void on_tick(core::Time tick, Totals& totals);

  const Subscription& names() const { return names_; }
  Backlog backlog_at(core::Time at, core::Time now, const Totals& totals) const;
  Subscription between(core::Time from, core::Time until, core::Time now,
                       const Totals& totals) const;
  std::size_t memory_usage() const;

 private:
  enum Column : std::size_t {
    kPublished,
    kProcessed,
    kFailedAttempts,
    kDoubled,
    kLost,
    kWaiting,
    kOldestMs,  // Only as of the last tick.
    kHiddenMs,  // Likewise.
    kColumns
  };
  enum class State : std::uint8_t { waiting, processed, lost };
  struct Message {
    State state{};
    std::uint64_t place = 0;        // In `waiting_` or in `overtaken_`.
    core::Time since = kEndOfTime;  // Unless it was anonymous.
  };
  struct WaitingMessage {
    std::uint64_t identity = 0;
    core::Time since{};
  };
  struct Batch {
    core::Time since{};
    std::uint64_t count = 0;
  };

  double& total(Totals& totals, Column which) const { return totals[first_column_ + which]; }
  void add(std::uint64_t identity, core::Time now, Totals& totals);
  void on_processed(const core::TopicFact& fact, core::Time now, Totals& totals);
  void on_attempt(core::Time published, core::Time now);
  void finish(std::uint64_t identity, State state);
  void give_up_on_old_messages(core::Time now, Totals& totals);
  core::Duration oldest_age(core::Time now) const;

  Subscription names_;
  std::size_t first_column_;
  std::size_t capacity_ = 0;
  std::unordered_map<std::uint64_t, Message> messages_;  // By identity.
  std::map<std::uint64_t, WaitingMessage> waiting_;      // In the order of publication.
  std::map<std::uint64_t, core::Time>
      overtaken_;  // By the same places: the oldest of the lost messages.
  std::uint64_t next_place_ = 0;
  std::deque<Batch> anonymous_;         // The waiting messages beyond the capacity.
  std::deque<std::uint64_t> finished_;  // They are forgotten in this order.
  core::Time last_old_attempt_{};       // When the subscriber last worked on its backlog.
  core::Duration longest_wait_{};       // Of the messages that were handled since the last tick.
  std::optional<core::Duration> tallied_age_;
  AgePeaks oldest_peaks_, hidden_peaks_;
};

}  // namespace outcome
