#include "mechanisms/storage/feed/feed_reader.h"

#include <algorithm>

namespace feed {
namespace {

// A node that restarts has forgotten the request, and an answer may be lost.
constexpr core::Duration kAskAgain = std::chrono::milliseconds(500);
constexpr core::Duration kWaitBeforeCopy = std::chrono::seconds(1);

storage::FeedCursor cursor_of(const Cursors& cursors, core::NodeId source) {
  const auto found = cursors.find(source);
  return found == cursors.end() ? storage::FeedCursor{} : found->second;
}

}  // namespace

std::size_t find_store(std::span<const core::Connection> connections) {
  const auto store = std::ranges::find_if(connections, [](const core::Connection& connection) {
    return connection.offer.has_local_store;
  });
  return static_cast<std::size_t>(store - connections.begin());
}

std::string store_error(std::span<const core::Connection> connections) {
  std::size_t stores = 0;
  for (const core::Connection& connection : connections) {
    if (connection.offer.is_store() && !connection.offer.has_local_store)
      return "`" + connection.group + "` has no change feed. Connect it to the store behind `" +
             connection.group + "` instead";
    if (connection.offer.operations.contains(core::Function::statements) &&
        !connection.offer.is_store())
      return "`" + connection.group +
             "` only runs transfers among its own accounts, and has no keys to read or restore. "
             "Keep the data in a database";
    stores += connection.offer.has_local_store;
  }
  return stores == 1 ? "" : "it reads the change feed of one store. Connect it to exactly one";
}

FeedReader::FeedReader(const std::vector<core::NodeId>& sources, FeedState saved)
    : state_(std::move(saved)) {
  for (const core::NodeId source : sources) saved_[source] = cursor_of(state_.cursors(), source);
}

void FeedReader::read_until(core::Step& step, std::optional<Cursors> limits) {
  const std::optional<Cursors> before = std::exchange(limits_, std::move(limits));
  for (const auto& [source, cursor] : saved_) {
    const bool is_same = before && limits_
                             ? cursor_of(*before, source) == cursor_of(*limits_, source)
                             : before == limits_;
    if (!is_same) ask(step, source);
  }
}

void FeedReader::ask(core::Step& step, core::NodeId source) {
  if (limits_ && !limits_->contains(source))
    return step.cancel_timer(ReaderTimer::ask_again, source);
  storage::ReadChanges request{.after = cursor_of(state_.cursors(), source),
                               .saved = saved_.at(source),
                               .sent_at = step.now};
  if (limits_) request.until = limits_->at(source);
  step.send(source, request);
  step.set_timer(ReaderTimer::ask_again, source, kAskAgain);
}

void FeedReader::on_timer(core::Step& step, core::Timer<ReaderTimer> timer) {
  ask(step, core::NodeId(timer.key));
}

// A replica that has caught up by a snapshot knows only the result of the writes that it missed. The
// other replicas get some time to tell them one by one.
bool FeedReader::must_wait(core::Step& step, core::NodeId source,
                           const storage::ChangeBatch& batch) {
  const auto skips_writes = [&](const storage::FeedEntry& entry) {
    return entry.change.origin == storage::Origin::copied &&
           state_.is_news(source, Mark::of(entry.change));
  };
  if (saved_.size() > 1 && batch.after.log != 0 &&
      std::ranges::any_of(batch.entries, skips_writes)) {
    const core::Time since = waiting_since_.try_emplace(source, step.now).first->second;
    if (since <= step.now && step.now - since < kWaitBeforeCopy) return true;
  }
  if (batch.entries.empty() || batch.entries.back().change.origin != storage::Origin::copied)
    waiting_since_.erase(source);
  return false;
}

std::optional<FeedReader::News> FeedReader::on_batch(core::Step& step, core::NodeId from,
                                                     const storage::ChangeBatch& m) {
  const bool is_next = saved_.contains(from) && m.after == cursor_of(state_.cursors(), from);
  // It may answer a request from before the limit was set.
  const bool is_too_far = limits_ && (cursor_of(*limits_, from).log != m.end.log ||
                                      cursor_of(*limits_, from).number < m.end.number);
  if (!is_next || is_too_far || must_wait(step, from, m)) return std::nullopt;
  News news{.entries = {}, .messages = {}, .progress = {.source = from, .cursor = m.end}};
  state_.advance(from, m.end);
  for (const storage::FeedEntry& entry : m.entries) {
    news.progress.marks.push_back(Mark::of(entry.change));
    if (state_.add(from, news.progress.marks.back())) news.entries.push_back(entry);
    if (!entry.change.outbox.empty() && state_.has_forgotten(entry.change)) continue;
    for (const storage::OutboxMessage& message : entry.change.outbox) {
      if (!state_.add_message(message.id)) continue;
      news.progress.messages.push_back(message.id);
      news.messages.push_back(message);
    }
  }
  ask(step, from);
  return news;
}

void FeedReader::save(core::Step& step, const FeedProgress& progress) {
  step.persist(progress);
  saved_.at(progress.source) = progress.cursor;
}

}  // namespace feed
