#include "labs/engine/outcome/subscription_log.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace outcome {

void AgePeaks::on_tick(core::Time tick, core::Duration age) {
  if (age < last_.second) add(last_.first, last_.second);
  last_ = {tick, age};
}

void AgePeaks::add(core::Time at, core::Duration age) {
  constexpr std::size_t kMaxPeaks = 32;
  peaks_[at] = std::max(peaks_[at], age);
  if (peaks_.size() > kMaxPeaks)
    peaks_.erase(
        std::ranges::min_element(peaks_, {}, [](const auto& peak) { return peak.second; }));
}

core::Duration AgePeaks::age_at(core::Time at) const {
  const auto peak = peaks_.lower_bound(at);
  if (peak == peaks_.end() || at < peak->first - peak->second) return {};
  return peak->second - (peak->first - at);
}

SubscriptionLog::SubscriptionLog(Subscription names, Totals& totals)
    : names_(std::move(names)), first_column_(totals.add_columns(kColumns)) {}

void SubscriptionLog::on_fact(const core::TopicFact& fact, core::Time now, Totals& totals) {
  using Stage = core::TopicFact::Stage;
  if (fact.stage == Stage::subscribed) return;
  // A message may reach its subscriber before, or without, the acknowledgement to its publisher.
  const bool may_be_anonymous = fact.stage != Stage::published && !anonymous_.empty();
  if (!messages_.contains(fact.message) && !may_be_anonymous) add(fact.message, now, totals);
  if (fact.stage == Stage::processed) on_processed(fact, now, totals);
  if (fact.stage != Stage::failed) return;
  ++total(totals, kFailedAttempts);
  const auto message = messages_.find(fact.message);
  if (message != messages_.end() && message->second.state == State::waiting)
    on_attempt(waiting_.at(message->second.place).since, now);
}

void SubscriptionLog::on_tally(const record::MessageTally& tally, Totals& totals) {
  constexpr core::Duration kOldest = std::chrono::hours(24 * 365);
  for (const auto& [column, more] : {std::pair{kPublished, tally.published},
                                     {kProcessed, tally.processed},
                                     {kFailedAttempts, tally.failed},
                                     {kDoubled, tally.doubled},
                                     {kLost, tally.lost}})
    total(totals, column) = std::max(0.0, total(totals, column) + bounded_count(more));
  total(totals, kWaiting) = std::max(0.0, bounded_count(tally.waiting));
  tallied_age_ = std::clamp(tally.oldest_age, core::Duration{}, kOldest);
}

void SubscriptionLog::add(std::uint64_t identity, core::Time now, Totals& totals) {
  constexpr std::size_t kMaxBatches = 4096;
  ++total(totals, kPublished);
  ++total(totals, kWaiting);
  if (waiting_.size() < capacity_) {
    messages_[identity] = {.state = State::waiting, .place = next_place_, .since = now};
    waiting_.emplace_hint(waiting_.end(), next_place_++, WaitingMessage{identity, now});
    return;
  }
  if (anonymous_.empty() ||
      (now - anonymous_.back().since > kTick && anonymous_.size() < kMaxBatches))
    anonymous_.push_back({.since = now});
  ++anonymous_.back().count;
}

void SubscriptionLog::on_processed(const core::TopicFact& fact, core::Time now, Totals& totals) {
  const auto found = messages_.find(fact.message);
  if (found != messages_.end() && found->second.state == State::processed) {
    if (!fact.to_all_members) ++total(totals, kDoubled);
    // The first member has ended its wait in the backlog, but the slowest decides its lag.
    else longest_wait_ = std::max(longest_wait_, now - found->second.since);
    return;
  }
  ++total(totals, kProcessed);
  if (found != messages_.end() && found->second.state == State::lost) {
    --total(totals, kLost);
    found->second.state = State::processed;
    if (overtaken_.erase(found->second.place) > 0) finish(fact.message, State::processed);
    last_old_attempt_ = now;
    return;
  }
  --total(totals, kWaiting);
  if (found == messages_.end()) {
    on_attempt(anonymous_.front().since, now);
    if (--anonymous_.front().count == 0) anonymous_.pop_front();
  } else {
    on_attempt(waiting_.extract(found->second.place).mapped().since, now);
  }
  finish(fact.message, State::processed);
  if (now - last_old_attempt_ > kLostAfter / 2) give_up_on_old_messages(now, totals);
}

// Half the time, so that a backlog that grows slowly is seen as one before it could seem lost.
void SubscriptionLog::on_attempt(core::Time published, core::Time now) {
  longest_wait_ = std::max(longest_wait_, now - published);
  if (now - published > kLostAfter / 2) last_old_attempt_ = now;
}

void SubscriptionLog::finish(std::uint64_t identity, State state) {
  messages_[identity].state = state;
  finished_.push_back(identity);
  while (finished_.size() > capacity_ / 4) {
    messages_.erase(finished_.front());
    finished_.pop_front();
  }
}

void SubscriptionLog::give_up_on_old_messages(core::Time now, Totals& totals) {
  constexpr std::size_t kMaxOvertaken = 100;
  double lost = 0;
  for (; !waiting_.empty() && now - waiting_.begin()->second.since > kLostAfter; ++lost) {
    const auto oldest = waiting_.extract(waiting_.begin());
    messages_.at(oldest.mapped().identity).state = State::lost;
    if (overtaken_.size() < kMaxOvertaken) overtaken_[oldest.key()] = oldest.mapped().since;
    else finish(oldest.mapped().identity, State::lost);
  }
  for (; !anonymous_.empty() && now - anonymous_.front().since > kLostAfter; anonymous_.pop_front())
    lost += static_cast<double>(anonymous_.front().count);
  total(totals, kLost) += lost;
  total(totals, kWaiting) -= lost;
}

core::Duration SubscriptionLog::oldest_age(core::Time now) const {
  if (tallied_age_) return *tallied_age_;
  core::Time oldest = now;
  if (!waiting_.empty()) oldest = std::min(oldest, waiting_.begin()->second.since);
  if (!anonymous_.empty()) oldest = std::min(oldest, anonymous_.front().since);
  return now - oldest;
}

void SubscriptionLog::on_tick(core::Time tick, Totals& totals) {
  core::Duration hidden = std::exchange(longest_wait_, {});
  if (!overtaken_.empty()) hidden = std::max(hidden, tick - overtaken_.begin()->second);
  total(totals, kOldestMs) = core::to_ms(oldest_age(tick));
  total(totals, kHiddenMs) = core::to_ms(hidden);
  if (tallied_age_) return;
  oldest_peaks_.on_tick(tick, oldest_age(tick));
  hidden_peaks_.on_tick(tick, hidden);
}

Backlog SubscriptionLog::backlog_at(core::Time at, core::Time now, const Totals& totals) const {
  const Totals::Reading reading = totals.read(at, now);
  const auto saved_age = [&](Column column, const AgePeaks& peaks) {
    return std::max(core::Duration(std::llround(reading[first_column_ + column] * 1e6)),
                    peaks.age_at(at));
  };
  return {.waiting = reading.count(first_column_ + kWaiting),
          .oldest_age = at > totals.last_tick() ? oldest_age(std::min(at, now + kTick))
                                                : saved_age(kOldestMs, oldest_peaks_),
          .hidden_age = saved_age(kHiddenMs, hidden_peaks_)};
}

Subscription SubscriptionLog::between(core::Time from, core::Time until, core::Time now,
                                      const Totals& totals) const {
  const Totals::Reading before = totals.read(from, now), after = totals.read(until, now);
  const Backlog backlog = backlog_at(until, now, totals);
  Subscription result = names_;
  result.published = after.count_since(before, first_column_ + kPublished);
  result.processed = after.count_since(before, first_column_ + kProcessed);
  result.failed = after.count_since(before, first_column_ + kFailedAttempts);
  result.doubled = after.count_since(before, first_column_ + kDoubled);
  result.lost = after.count_since(before, first_column_ + kLost);
  result.waiting = backlog.waiting;
  result.oldest_age = backlog.oldest_age;
  return result;
}

std::size_t SubscriptionLog::memory_usage() const {
  constexpr std::size_t kMessageBytes = 64, kWaitingBytes = 64;
  return sizeof(*this) + messages_.size() * kMessageBytes +
         (waiting_.size() + overtaken_.size() + oldest_peaks_.size() + hidden_peaks_.size()) *
             kWaitingBytes +
         anonymous_.size() * sizeof(Batch) + finished_.size() * sizeof(std::uint64_t);
}

}  // namespace outcome
