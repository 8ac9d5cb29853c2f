#include "mechanisms/time/board/board.h"

#include <algorithm>

#include "mechanisms/core/check.h"
#include "mechanisms/core/text.h"

namespace board {
namespace {

// Posts per sync reply. Must exceed what is posted between syncs, or catching up takes very long.
constexpr std::size_t kPostsAtOnce = 256;
constexpr std::size_t kMaxWords = 200;    // Bytes of a post.
constexpr std::size_t kKeptPosts = 1000;  // The newest posts are not deleted.
// Further posts are dropped, and recovered by a later sync.
constexpr std::size_t kMaxWaiting = 10000;
constexpr std::size_t kLastLines = 8;

std::uint64_t sum(const clocks::VectorClock& vector) {
  std::uint64_t total = 0;
  for (const auto& [author, count] : vector.counts) total += count;
  return total;
}

// A timer key for a post, assuming fewer than 2^40 posts per board.
std::uint64_t to_timer_key(PostId id) { return std::uint64_t{id.author} << 40 | id.number; }
PostId from_timer_key(std::uint64_t key) {
  return {static_cast<core::NodeId>(key >> 40), key & ((std::uint64_t{1} << 40) - 1)};
}

}  // namespace

bool sorts_before(const Post& a, const Post& b, SortBy by) {
  // Ties are broken by the author's id, identically on all boards (Lamport 1978, "Ordering the
  // Events Totally").
  const auto less = [&](const auto& x, const auto& y) { return x != y ? x < y : a.id < b.id; };
  switch (by) {
    case SortBy::physical:
      return less(a.physical, b.physical);
    case SortBy::lamport:
      return less(a.lamport, b.lamport);
    case SortBy::hybrid:
      return less(a.hybrid, b.hybrid);
    case SortBy::vector:
      return less(sum(a.vector), sum(b.vector));
  }
  return false;
}

Board::Board(const core::Roster& roster, const Settings& settings, Durable durable)
    : id_(roster.self), peers_(roster.peers), names_(roster.names), settings_(settings) {
  if (settings_.flaws.forget_posts) durable = {};
  shown_up_to_ = deleted_ = durable.trim.up_to;
  lamport_.time = durable.trim.lamport;
  hybrid_.last = durable.trim.hybrid;
  vector_ = durable.trim.vector;
  for (const Post& post : durable.posts) {
    store_post(post);
    lamport_.time = std::max(lamport_.time, post.lamport);
    hybrid_.last = std::max(hybrid_.last, post.hybrid);
    vector_.merge(post.vector);
  }
  resort_posts();
}

void Board::start(Step& step) { on_settings(step, settings_); }

void Board::on_settings(Step& step, const Settings& settings) {
  settings_ = settings;
  resort_posts();
  step.gauge(kMisplaced, static_cast<double>(misplaced_));
  show_ready(step);
  schedule_question(step);
  step.set_timer(TimerKind::sync, settings_.sync);
}

void Board::schedule_question(Step& step) {
  if (settings_.active)
    step.set_timer(TimerKind::question, step.rng->exponential(settings_.question_every));
  else step.cancel_timer(TimerKind::question);
}

void Board::on_timer(Step& step, core::Timer<TimerKind> timer) {
  switch (timer.kind) {
    case TimerKind::question:
      schedule_question(step);
      if (settings_.active) write_post(step, {}, "question " + std::to_string(vector_.of(id_) + 1));
      return;
    case TimerKind::answer:
      if (const auto it = posts_.find(from_timer_key(timer.key));
          it != posts_.end() && settings_.active)
        write_post(step, it->first, "to " + it->second.text);
      return;
    case TimerKind::sync: {
      step.set_timer(TimerKind::sync, settings_.sync);
      delete_old_posts(step);
      if (peers_.size() < 2) return;
      core::NodeId other = peers_[step.rng->below(peers_.size() - 1)];
      if (other == id_) other = peers_.back();
      PostCounts have{.posts = shown_up_to_, .shown = shown_up_to_};
      for (const core::NodeId author : peers_)
        for (std::uint64_t next = have.posts.of(author) + 1;
             posts_.count({author, next}) + waiting_.count({author, next}) != 0; ++next)
          have.posts.counts[author] = next;
      step.send(other, have);
      return;
    }
  }
}

void Board::on_message(Step& step, core::NodeId from, const PostCounts& m) {
  reported_[from] = m.shown;
  std::size_t sent = 0;
  for (const core::NodeId author : peers_)
    for (auto it = posts_.lower_bound({author, m.posts.of(author) + 1});
         it != posts_.end() && it->first.author == author && sent < kPostsAtOnce; ++it, ++sent)
      step.send(from, it->second);
}

void Board::on_message(Step& step, core::NodeId, const Post& m) {
  if (!std::ranges::contains(peers_, m.id.author) || m.id.number == 0) return;
  if (is_deleted(m.id) || posts_.contains(m.id) || waiting_.contains(m.id)) return;  // A duplicate.
  if (waiting_.size() >= kMaxWaiting && !may_show(m)) return;
  waiting_.emplace(m.id, PendingPost{m, step.now});
  show_ready(step);
}

// Protocol CBCAST, step 2: it must be its author's next post, and everything its author had seen
// must be shown.
bool Board::may_show(const Post& post) const {
  if (!settings_.wait_for_causes) return true;
  if (settings_.flaws.no_wait) return true;
  for (const auto& [author, count] : post.vector.counts)
    if (shown_up_to_.of(author) < (author == post.id.author ? post.id.number - 1 : count))
      return false;
  return true;
}

void Board::show_ready(Step& step) {
  for (auto it = waiting_.begin(); it != waiting_.end();) {
    if (!may_show(it->second.post)) {
      ++it;
      continue;
    }
    const PendingPost ready = std::move(it->second);
    waiting_.erase(it);
    if (step.now > ready.since) step.timing(kWait, core::to_ms(step.now - ready.since));
    update_clocks(step.now, ready.post);
    show_post(step, ready.post);
    it = waiting_.begin();  // Others may have waited for this one.
  }
  step.gauge(kWaiting, static_cast<double>(waiting_.size()));
}

// The clocks merge a post's stamps when it is shown, since only then can local users have read it.
void Board::update_clocks(core::Time now, const Post& post) {
  if (!settings_.flaws.lamport_without_max) lamport_.on_receive(post.lamport);
  if (!settings_.flaws.hybrid_without_merge)
    hybrid_.on_receive(now, post.hybrid, core::Duration::max());
  vector_.merge(post.vector);
}

void Board::write_post(Step& step, std::optional<PostId> answers, std::string text) {
  vector_.tick(id_);
  Post post{.id = {id_, vector_.of(id_)},
            .answers = answers,
            .text = std::move(text),
            .physical = step.now,
            .lamport = lamport_.tick(),
            .hybrid = hybrid_.tick(step.now),
            .vector = vector_};
  if (post.text.size() > kMaxWords) post.text.resize(kMaxWords);
  step.count(kPosted);
  ahead_ = post.hybrid.time - step.now;
  step.gauge(kAhead, core::to_ms(ahead_));
  for (const core::NodeId other : peers_)
    if (other != id_) step.send(other, post);
  if (!answers) begin_question(step, post);
  show_post(step, std::move(post));
}

void Board::begin_question(Step& step, const Post& question) {
  // Random rather than sequential: a board that forgot its posts would reuse an operation number.
  const std::uint64_t operation = step.rng->next() >> 8;
  open_[question.id] = {operation, step.now};
  step.invoke({operation, operation, core::Function::put,
               names_.of(id_) + "/" + std::to_string(question.id.number), question.text, ""});
}

void Board::end_question(Step& step, const Post& answer) {
  const auto open = open_.find(*answer.answers);
  if (open == open_.end()) return;
  step.complete({open->second.operation, core::Outcome::ok, {}});
  if (step.now > open->second.since)
    step.timing(kAnswered, core::to_ms(step.now - open->second.since));
  open_.erase(open);
}

void Board::show_post(Step& step, Post post) {
  step.persist(SavePost{post});
  step.count(kShown);
  if (!shown_.empty() && clocks::compare(posts_.at(shown_.back()).vector, post.vector) ==
                             clocks::CausalOrder::concurrent)
    step.count(kConcurrent);
  store_post(post);
  const auto by_order = [&](const PostId& a, const PostId& b) {
    return sorts_before(posts_.at(a), posts_.at(b), settings_.sort_by);
  };
  order_.insert(std::upper_bound(order_.begin(), order_.end(), post.id, by_order), post.id);
  if (post.answers) {
    log_if_misplaced(step, post);
    end_question(step, post);
  } else if (post.id.author != id_ && settings_.active &&
             step.rng->chance(settings_.answer_share)) {
    step.set_timer(TimerKind::answer, to_timer_key(post.id),
                   step.rng->exponential(settings_.answer_after));
  }
  // A question that arrives after its answer may fix that answer's position.
  if (misplaced_ != 0 && !post.answers) resort_posts();
  step.gauge(kMisplaced, static_cast<double>(misplaced_));
}

void Board::delete_old_posts(Step& step) {
  if (shown_.size() < kKeptPosts + kKeptPosts / 4) return;
  const clocks::VectorClock before = deleted_;
  for (const PostId id : std::span(shown_).first(shown_.size() - kKeptPosts)) {
    const auto has_it = [&](core::NodeId board) {
      return id.number <= (board == id_ ? shown_up_to_ : reported_[board]).of(id.author);
    };
    if (!is_deleted(id) && std::ranges::all_of(peers_, has_it))
      deleted_.counts[id.author] = id.number;
  }
  if (deleted_ == before) return;
  step.persist(TrimPosts{
      .up_to = deleted_, .lamport = lamport_.time, .hybrid = hybrid_.last, .vector = vector_});
  for (const auto& [id, question] : open_)
    if (is_deleted(id)) step.complete({question.operation, core::Outcome::unknown, {}});
  std::erase_if(open_, [&](const auto& question) { return is_deleted(question.first); });
  std::erase_if(posts_, [&](const auto& post) { return is_deleted(post.first); });
  std::erase_if(shown_, [&](PostId id) { return is_deleted(id); });
  resort_posts();
}

void Board::store_post(const Post& post) {
  posts_.emplace(post.id, post);
  shown_.push_back(post.id);
  const core::NodeId author = post.id.author;
  while (posts_.count({author, shown_up_to_.of(author) + 1}) != 0) shown_up_to_.tick(author);
}

bool Board::is_misplaced(const Post& answer) const {
  const auto question = posts_.find(*answer.answers);
  if (question == posts_.end()) return !is_deleted(*answer.answers);
  return sorts_before(answer, question->second, settings_.sort_by);
}

void Board::log_if_misplaced(Step& step, const Post& answer) {
  if (!is_misplaced(answer)) return;
  ++misplaced_;
  step.count(kBefore);
  const auto question = posts_.find(*answer.answers);
  if (question == posts_.end())
    return step.log(describe_post(answer) +
                    " appears without its question, which has not arrived yet");
  if (settings_.sort_by != SortBy::physical)
    return step.log(describe_post(answer) +
                    " appears before its question: its timestamp is not later");
  step.log(describe_post(answer) + " appears before its question: its author's clock showed " +
           core::text(core::Duration(std::chrono::round<std::chrono::milliseconds>(
               question->second.physical - answer.physical))) +
           " less");
}

void Board::resort_posts() {
  order_ = shown_;
  std::sort(order_.begin(), order_.end(), [&](const PostId& a, const PostId& b) {
    return sorts_before(posts_.at(a), posts_.at(b), settings_.sort_by);
  });
  misplaced_ = static_cast<std::uint64_t>(std::count_if(
      posts_.begin(), posts_.end(),
      [&](const auto& entry) { return entry.second.answers && is_misplaced(entry.second); }));
}

const Post* Board::last_question() const {
  for (auto it = shown_.rbegin(); it != shown_.rend(); ++it)
    if (const Post& post = posts_.at(*it); !post.answers) return &post;
  return nullptr;
}

std::string Board::on_admin_command(Step& step, std::string_view line) {
  const auto cut = std::min(line.find(' '), line.size());
  const std::string_view verb = line.substr(0, cut);
  std::string text(line.substr(std::min(cut + 1, line.size())));
  if ((verb != "ask" && verb != "answer") || text.empty())
    return "expected one of: ask WORDS, answer WORDS";
  if (verb == "ask") {
    write_post(step, {}, std::move(text));
    return "";
  }
  const Post* question = last_question();
  if (question == nullptr) return "no question has been shown here";
  write_post(step, question->id, std::move(text));
  return "";
}

std::string Board::describe_post(const Post& post) const {
  return std::string(post.answers ? "answer" : "question") + " \"" + post.text + "\" of " +
         names_.of(post.id.author);
}

std::string Board::format_post(const Post& post) const {
  std::string stamp;
  switch (settings_.sort_by) {
    case SortBy::physical:
      stamp = core::text(core::Duration(
          std::chrono::floor<std::chrono::milliseconds>(post.physical.time_since_epoch())));
      break;
    case SortBy::lamport:
      stamp = std::to_string(post.lamport);
      break;
    case SortBy::hybrid:
      stamp = core::text(core::Duration(std::chrono::floor<std::chrono::milliseconds>(
                  post.hybrid.time.time_since_epoch()))) +
              " +" + std::to_string(post.hybrid.count);
      break;
    case SortBy::vector:
      stamp = core::text(post.vector.counts);
      break;
  }
  return stamp + "  " + describe_post(post);
}

Board::Insides Board::insides() const {
  Insides shown{posts_.size() + sum(deleted_), waiting_.size(), misplaced_, {}, ahead_};
  const std::size_t from = order_.size() - std::min(order_.size(), kLastLines);
  for (std::size_t i = from; i < order_.size(); ++i)
    shown.last.push_back(format_post(posts_.at(order_[i])));
  return shown;
}

}  // namespace board
