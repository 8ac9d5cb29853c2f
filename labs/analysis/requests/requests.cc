#include "labs/analysis/requests/requests.h"

#include <algorithm>
#include <numeric>
#include <set>

#include "labs/analysis/requests/critical_path.h"
#include "labs/analysis/requests/focus.h"
#include "labs/analysis/requests/queue_waits.h"
#include "labs/analysis/requests/relays.h"
#include "labs/engine/catalog/body_text.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/timeline/text_tree.h"
#include "labs/text/format.h"
#include "mechanisms/caching/metrics.h"
#include "mechanisms/core/codec.h"
#include "mechanisms/core/step.h"
#include "mechanisms/core/text.h"
#include "mechanisms/core/topic_fact.h"

namespace requests {

using record::EventKind;

bool RequestIndex::scan_more_rows(const record::Recording& run, std::size_t rows,
                                  std::size_t at_most) {
  const std::size_t begin = read_, end = std::min({rows, run.size(), read_ + at_most});
  std::size_t row = begin;
  run.visit(begin, end, [&](const record::Event& e, core::BytesView) {
    const std::size_t here = row++;
    if (e.kind == EventKind::invoke) {
      open_[e.ref] = requests_.size();
      requests_.push_back({here, timeline::kNone, e.at, {}, core::Outcome::unknown});
    } else if (e.kind == EventKind::complete) {
      const auto it = open_.find(e.ref);
      if (it == open_.end()) return;
      Request& request = requests_[it->second];
      request.end = here;
      request.took = e.at - request.at;
      core::parse(run.name(e.type), request.outcome);
      open_.erase(it);
    }
  });
  read_ = end;
  return read_ == std::min(rows, run.size());
}

namespace {

// At any time, the request is at its deepest point: a node that has been called and has not replied
// yet. Side branches take none of its time.
const Hop* active_hop_at(const Trace& trace, core::Time at) {
  const Hop* found = nullptr;
  for (const Hop& hop : trace.hops) {
    if (hop.is_side_branch || (!hop.message.empty() && hop.depth > 0)) continue;
    if (hop.arrived <= at && at < std::min(hop.replied, hop.ended) &&
        (found == nullptr || hop.depth >= found->depth))
      found = &hop;
  }
  return found;
}

Activity activity_of(const Stall& stall) {
  const std::string words = !stall.awaited.empty()
                                ? "waiting for " + std::string(stall.awaited) + " at"
                            : stall.cause == Cause::lock ? "waiting for a lock at"
                            : stall.cause == Cause::disk ? "at the disk of"
                            : stall.awaits_core          ? "waiting for the CPU of"
                                                         : "on the CPU of";
  return {.cause = stall.cause,
          .words = words,
          .node = stall.node,
          .is_contended =
              stall.awaits_core || stall.cause == Cause::lock || stall.cause == Cause::queue,
          .callee = stall.callee};
}

// What a request is doing at this time. `there`: see active_hop_at().
Activity activity_at(const Trace& trace, const Hop* there, core::Time at) {
  if (there != nullptr && at < there->arrived + there->waited)
    return {
        .cause = Cause::queue, .words = "in the queue of", .node = there->to, .is_contended = true};
  for (const Stall& stall : trace.stalls)
    if (stall.delivery == timeline::kNone && stall.from <= at && at < stall.until)
      return activity_of(stall);
  const core::NodeId node = there == nullptr ? trace.client : there->to;
  bool is_under_way = there == nullptr;
  for (const Hop& hop : trace.hops) {
    if (hop.is_side_branch || at < hop.asked - hop.held || at >= hop.ended) continue;
    const bool own_call = hop.from == node && hop.message.empty();
    if (at < hop.asked && own_call)
      return {.cause = Cause::callee, .words = "backing off", .node = hop.to, .names_node = false};
    const bool in_vain =
        own_call && (hop.end == Hop::HopOutcome::silent || hop.end == Hop::HopOutcome::lost);
    if (at < hop.asked) continue;
    if (in_vain || (hop.awaited && hop.arrived <= at && at < hop.replied))
      return {Cause::callee, "waiting for", hop.to};
    is_under_way = is_under_way || own_call || hop.awaited;
  }
  if (is_under_way)
    return {.cause = Cause::network, .words = "in the network", .names_node = false};
  return {Cause::callee, "at", node};
}

template <class Key>
std::vector<std::pair<Key, core::Duration>> sort_by_duration(
    const std::map<Key, core::Duration>& times) {
  std::vector<std::pair<Key, core::Duration>> sorted(times.begin(), times.end());
  std::stable_sort(sorted.begin(), sorted.end(),
                   [](const auto& a, const auto& b) { return a.second > b.second; });
  return sorted;
}

// Where the time between two moments has gone.
struct Breakdown {
  Trace::Division division{};
  std::map<core::NodeId, core::Duration> places{};
  std::map<Activity, core::Duration> activities{};

  void add(const Activity& activity, core::NodeId place, core::Duration time) {
    division[static_cast<std::size_t>(activity.cause)] += time;
    places[place] += time;
    activities[activity] += time;
  }

  // The three largest: ": 61 % in the queue of S2, 18 % on the CPU of S2".
  std::string text(const core::NodeNames& names) const {
    std::map<std::string, core::Duration> phrases;
    for (const auto& [activity, time] : activities)
      phrases[activity.words + (activity.names_node ? " " + names.of(activity.node) : "")] += time;
    const double whole =
        core::to_ms(std::accumulate(division.begin(), division.end(), core::Duration{}));
    std::string text;
    std::size_t listed = 0;
    for (const auto& [activity, time] : sort_by_duration(phrases)) {
      const int percent = whole > 0 ? static_cast<int>(100 * (core::to_ms(time) / whole)) : 0;
      if (listed == 3 || percent < 1) break;
      text += (listed++ == 0 ? ": " : ", ") + std::to_string(percent) + " % " + activity;
    }
    return text;
  }
};

Breakdown break_down(const Trace& trace, core::Time from, core::Time until) {
  std::set<core::Time> moments{from, until};
  const auto add_moments = [&](std::initializer_list<core::Time> times) {
    for (const core::Time at : times)
      if (at > from && at < until) moments.insert(at);
  };
  for (const Hop& hop : trace.hops)
    add_moments({hop.asked - hop.held, hop.asked, hop.arrived,
                 hop.arrived == kNever ? kNever : hop.arrived + hop.waited, hop.replied,
                 hop.ended});
  for (const Stall& stall : trace.stalls) add_moments({stall.from, stall.until});
  Breakdown breakdown;
  for (auto at = moments.begin(), next = std::next(at); next != moments.end(); at = next++) {
    const Hop* const hop = active_hop_at(trace, *at);
    breakdown.add(activity_at(trace, hop, *at), hop == nullptr ? core::kNobody : hop->to,
                  *next - *at);
  }
  return breakdown;
}

// A subscriber's work on a message is like that on a request, which the topic has made.
Breakdown break_down_delivery(const Trace& trace, std::size_t delivery) {
  const Hop& first = trace.hops[delivery];
  Trace part{.request = {},
             .client = first.from,
             .asked = {},
             .hops = {first},
             .shares = {},
             .sentence = ""};
  part.hops.front().message.clear();
  std::set<std::size_t> inside{delivery};
  for (std::size_t i = delivery + 1; i < trace.hops.size(); ++i) {
    if (!inside.contains(trace.hops[i].parent)) continue;
    inside.insert(i);
    part.hops.push_back(trace.hops[i]);
  }
  for (const Stall& stall : trace.stalls)
    if (stall.delivery == delivery) part.stalls.emplace_back(stall).delivery = timeline::kNone;
  Breakdown breakdown = break_down(part, first.arrived, first.ended);
  breakdown.add({.cause = Cause::queue, .words = "in the topic", .names_node = false}, first.from,
                first.held);
  return breakdown;
}

bool is_topic(const record::Recording& run, core::NodeId id) {
  const record::NodeInfo* const node = run.node(id);
  const world::Kind* const kind = node == nullptr ? nullptr : catalog::find_kind(node->kind);
  return kind != nullptr && kind->descriptor.provides.contains(core::Interface::topic);
}

bool is_hedge_timer(const record::Recording& run, const record::Event& timer) {
  const record::NodeInfo* const node = run.node(timer.node);
  const world::Kind* const kind = node == nullptr ? nullptr : catalog::find_kind(node->kind);
  return kind != nullptr && kind->is_hedge_timer(run.name(timer.type));
}

// Its parent is the last hop that has brought the request to its caller.
void link_to_parent(const std::vector<Hop>& hops, Hop& hop) {
  for (std::size_t i = 0; i < hops.size(); ++i) {
    if (hops[i].to != hop.from || hops[i].arrived > hop.asked) continue;
    hop.parent = i;
    hop.depth = hops[i].depth + 1;
    hop.outlasts_request = hops[i].outlasts_request;
  }
}

// Sets the shares, the divisions and the sentence.
void compute_time_breakdown(Trace& trace, const core::NodeNames& names) {
  mark_side_branches(trace);
  const Breakdown own = break_down(trace, trace.request.at, trace.request.at + trace.request.took);
  trace.shares = sort_by_duration(own.places);
  trace.activities = own.activities;
  trace.division = own.division;
  trace.sentence = strings::format_duration(trace.request.took) + own.text(names);
  const Hop* last = nullptr;
  for (const Hop& hop : trace.hops)
    if (hop.end == Hop::HopOutcome::processed && (last == nullptr || hop.ended > last->ended))
      last = &hop;
  if (last != nullptr)
    trace.sentence += "; " + names.of(last->to) + " processed it after " +
                      strings::format_duration(last->ended - trace.request.at);
  if (last != nullptr && last->is_delivery) {
    const Breakdown later = break_down_delivery(trace, last - trace.hops.data());
    trace.message_division = later.division;
    trace.sentence += later.text(names);
  }
  if (!trace.reason.empty()) trace.sentence += "; it failed: " + trace.reason;
}

}  // namespace

// --- Tracing while a run is read.

std::optional<Trace> RequestTracer::process_event(std::size_t row, const record::Event& e,
                                                  core::BytesView body) {
  if (e.kind == EventKind::invoke) begin(row, e, body);
  if (e.kind == EventKind::complete && open_.count(e.ref) != 0) {
    on_completion(row, e, body);
    if (!follows_messages_) return finish_trace(e.ref, e.at);
  }
  if (e.kind == EventKind::child) on_child(row, e, body);
  if (e.kind == EventKind::topic && follows_messages_) on_topic_fact(e, body);
  if (e.kind == EventKind::arm && !open_.empty()) on_timer_set(e, body);
  if (e.kind == EventKind::send && !open_.empty())
    if (const auto call = decode_call_ids(line_.recording(), e, body))
      call->answer ? on_reply(row, e, *call) : on_call(row, e, *call);
  return {};
}

std::optional<Trace> RequestTracer::partial_trace(std::uint64_t operation, core::Time at) {
  if (open_.count(operation) == 0) return {};
  const Request& request = open_.at(operation).request;
  return finish_trace(operation, request.end == timeline::kNone ? at : request.at + request.took);
}

void RequestTracer::on_completion(std::size_t row, const record::Event& e, core::BytesView body) {
  Trace& trace = open_.at(e.ref);
  trace.request.end = row;
  trace.request.took = e.at - trace.request.at;
  core::parse(line_.recording().name(e.type), trace.request.outcome);
  try {
    trace.reason = core::decode<core::Completion>(body).reason;
  } catch (const core::Malformed&) {}
}

// A client library has begun an operation for the request, or a service has received its message.
void RequestTracer::on_child(std::size_t row, const record::Event& e, core::BytesView body) {
  std::uint64_t parent = 0;
  try {
    parent = core::decode<std::uint64_t>(body);
  } catch (const core::Malformed&) {}
  const auto found = open_.find(parent);
  if (found == open_.end()) return;
  if (e.ref != parent) {
    parents_[e.ref] = parent;
    children_.emplace(parent, e.ref);
    return;
  }
  std::vector<Hop>& hops = found->second.hops;
  for (std::size_t i = hops.size(); i-- > 0;) {
    if (!hops[i].message.empty() || hops[i].arrived > e.at ||
        !is_topic(line_.recording(), hops[i].to))
      continue;
    hops.push_back({.from = hops[i].to,
                    .to = e.node,
                    .row = row,
                    .parent = i,
                    .depth = hops[i].depth + 1,
                    .asked = e.at,
                    .arrived = e.at,
                    .replied = e.at,
                    .ended = e.at,
                    .end = Hop::HopOutcome::delivered,
                    .message = "message",
                    .held = e.at - hops[i].arrived,
                    .call = row,
                    .is_delivery = true,
                    .outlasts_request = true});
    return;
  }
}

// A subscriber is done with a message.
void RequestTracer::on_topic_fact(const record::Event& e, core::BytesView body) try {
  using Stage = core::TopicFact::Stage;
  const auto fact = core::decode<core::TopicFact>(body);
  const auto parent = parents_.find(fact.message);
  if (parent == parents_.end() || (fact.stage != Stage::processed && fact.stage != Stage::failed))
    return;
  for (Hop& hop : open_.at(parent->second).hops) {
    if (!hop.is_delivery || hop.to != e.node || hop.end != Hop::HopOutcome::delivered) continue;
    hop.replied = hop.ended = e.at;
    hop.end = fact.stage == Stage::processed ? Hop::HopOutcome::processed : Hop::HopOutcome::failed;
    return;
  }
} catch (const core::Malformed&) {}

void RequestTracer::begin(std::size_t row, const record::Event& e, core::BytesView body) {
  // In a damaged file two may have the same id; the first one is kept.
  if ((only_ && *only_ != e.ref) || open_.count(e.ref) != 0) return;
  Trace trace;
  trace.request.row = row;
  trace.request.at = e.at;
  trace.client = e.node;
  try {
    trace.asked = core::decode<core::Invocation>(body);
  } catch (const core::Malformed&) {
    return;
  }
  if (trace.asked.function == core::Function::send && !carriers_) {
    if (only_ && value_.empty()) value_ = trace.asked.value.substr(0, trace.asked.value.find(' '));
    carriers_.emplace(line_, row, value_);
  }
  open_[e.ref] = std::move(trace);
}

// When a message arrived; kNever if it was lost or is still in flight.
core::Time RequestTracer::arrival_time(std::size_t send) const {
  const std::size_t end = line_.delivery_or_drop_row(send);
  if (end >= line_.rows()) return kNever;
  const auto event = line_.recording().at(end).event;
  return event.kind == EventKind::deliver ? event.at : kNever;
}

// Whether both are attempts by the same node at nodes of the same group. Filling a cache is no
// second attempt to read it.
bool RequestTracer::same_target_group(const Hop& a, const Hop& b) const {
  const record::NodeInfo *const node_info = line_.recording().node(a.to), *const other =
                                                                              line_.recording()
                                                                                  .node(b.to);
  return a.from == b.from && node_info != nullptr && other != nullptr &&
         node_info->group == other->group && a.note == b.note && a.call == b.call;
}

std::optional<record::Event> RequestTracer::triggering_timer(const record::Event& question) const {
  const std::size_t cause = line_.row_of(question.ref);
  if (cause >= line_.rows()) return {};
  const auto event = line_.recording().at(cause).event;
  return event.kind == EventKind::timer ? std::optional(event) : std::nullopt;
}

bool RequestTracer::is_retry_timer(record::NameId type) {
  if (type >= retry_names_.size()) retry_names_.resize(line_.recording().names());
  if (type >= retry_names_.size()) return false;
  if (!retry_names_[type]) {
    const std::string timer = line_.recording().name(type);
    retry_names_[type] =
        std::ranges::any_of(line_.recording().header().nodes, [&](const record::NodeInfo& node) {
          const world::Kind* const kind = catalog::find_kind(node.kind);
          return kind != nullptr && kind->is_retry_timer(timer);
        });
  }
  return *retry_names_[type];
}

void RequestTracer::on_timer_set(const record::Event& e, core::BytesView body) {
  if (!is_retry_timer(e.type)) return;
  try {
    if (const core::Time due = core::decode<record::TimerSetting>(body).due; due != core::kStart)
      retry_timers_[{e.node, due}] = e.at;
  } catch (const core::Malformed&) {}
}

// A back-off lasts from when its timer was set. A caller without such a timer pauses from a refusal
// until its timeout.
core::Duration RequestTracer::backoff_duration(const record::Event& timer, const Hop& previous,
                                               core::Time asked) {
  core::Time since = previous.ended;
  auto set = retry_timers_.upper_bound({timer.node, timer.at});
  if (is_retry_timer(timer.type) && set != retry_timers_.begin() &&
      (--set)->first.first == timer.node) {
    since = set->second;
    retry_timers_.erase(retry_timers_.lower_bound({timer.node, core::Time::min()}), set);
  }
  return asked - std::clamp(since, std::min(previous.asked, asked), asked);
}

// Whether the step that sent the reply counted a hit. A step's metrics are recorded shortly before
// its messages.
bool RequestTracer::is_cache_hit(const Hop& hop) const {
  const record::Recording& run = line_.recording();
  const std::uint64_t step = run.at(hop.reply).event.ref;
  for (std::size_t row = hop.reply; row-- > 0;) {
    const record::Event e = run.at(row).event;
    if (e.node != hop.to || e.id <= step || (e.kind == EventKind::metric && e.ref != step)) break;
    if (e.kind == EventKind::metric && run.name(e.type) == caching::kHits.name) return true;
  }
  return false;
}

void RequestTracer::note_cache_results(Trace& trace) const {
  for (Hop& hop : trace.hops) {
    const record::NodeInfo* const node = line_.recording().node(hop.to);
    const auto* const kind = node == nullptr ? nullptr : catalog::find_kind(node->kind);
    if (kind == nullptr ||
        std::ranges::count(kind->metrics, caching::kHits.name, &core::Metric::name) == 0)
      continue;
    if (hop.end != Hop::HopOutcome::answered || !hop.note.empty()) continue;
    if (hop.function == core::Function::get) hop.note = is_cache_hit(hop) ? "hit" : "miss";
  }
}

// Of two parallel attempts, the first reply counts.
void RequestTracer::mark_overtaken_hops(std::vector<Hop>& hops) {
  for (std::size_t i = 0; i < hops.size(); ++i) {
    if (hops[i].beside == timeline::kNone) continue;
    Hop &first = hops[hops[i].beside], &second = hops[i];
    Hop& winner = second.end == Hop::HopOutcome::answered &&
                          (first.end != Hop::HopOutcome::answered || second.ended < first.ended)
                      ? second
                      : first;
    Hop& loser = &winner == &first ? second : first;
    if (winner.end != Hop::HopOutcome::answered || loser.ended < winner.ended) continue;
    loser.ended = winner.ended;
    loser.end = Hop::HopOutcome::overtaken;
  }
}

// A handler may call one group several times. A retry belongs to the last of those calls.
void RequestTracer::number_call(const std::vector<Hop>& hops, Hop& hop, bool is_retry) const {
  for (const Hop& earlier : hops) {
    Hop as_attempt = hop;
    as_attempt.call = earlier.call;
    if (earlier.parent == hop.parent && same_target_group(earlier, as_attempt))
      hop.call = std::max(hop.call, earlier.call + (is_retry ? 0 : 1));
  }
}

void RequestTracer::on_call(std::size_t row, const record::Event& e, const core::CallIds& call) {
  const auto parent = parents_.find(call.operation);
  const auto found = open_.find(parent == parents_.end() ? call.operation : parent->second);
  if (found == open_.end()) return;
  auto& hops = found->second.hops;
  Hop hop;
  if (parent != parents_.end()) hop.call = call.operation;
  hop.from = e.node;
  hop.to = e.peer;
  hop.row = row;
  hop.number = call.number;
  hop.asked = e.at;
  hop.arrived = arrival_time(row);
  hop.replied = hop.ended = kNever;
  hop.end = hop.arrived == kNever ? Hop::HopOutcome::lost : Hop::HopOutcome::silent;
  const auto first = std::find_if(hops.begin(), hops.end(), [&](const Hop& earlier) {
    return same_target_group(earlier, hop);
  });
  hop.function = call.function;
  hop.name = call.name.empty() ? line_.recording().name(e.type) : call.name;
  hop.key = call.key;
  if (first != hops.end() && hop.function && hop.function != first->function)
    hop.note = core::name_of(*hop.function);
  link_to_parent(hops, hop);
  const bool is_retry = e.value == static_cast<double>(core::TrafficClass::again);
  if (hop.function && parent == parents_.end()) number_call(hops, hop, is_retry);
  hop.outlasts_request =
      hop.outlasts_request || (parent != parents_.end() && is_topic(line_.recording(), hop.to));
  std::size_t previous = timeline::kNone;
  for (std::size_t i = 0; i < hops.size(); ++i) {
    if (!same_target_group(hops[i], hop)) continue;
    ++hop.attempt;
    previous = i;
  }
  if (const auto timer = previous == timeline::kNone ? std::nullopt : triggering_timer(e)) {
    if (is_hedge_timer(line_.recording(), *timer)) hop.beside = previous;
    else if (hops[previous].parent == hop.parent)
      hop.held = backoff_duration(*timer, hops[previous], e.at);
  }
  unanswered_[{e.node, call.number, e.peer}] = {found->first, hops.size()};
  hops.push_back(hop);
}

void RequestTracer::on_reply(std::size_t row, const record::Event& e, const core::CallIds& call) {
  auto asked = unanswered_.find({e.peer, call.number, e.node});
  // A node that the call was forwarded to may reply instead. The callee's own reply takes
  // precedence, if there is one.
  const bool matched = asked != unanswered_.end();
  if (!matched) asked = unanswered_.lower_bound({e.peer, call.number, core::kNobody});
  if (asked == unanswered_.end() || std::get<0>(asked->first) != e.peer ||
      std::get<1>(asked->first) != call.number)
    return;
  Hop& hop = open_.at(asked->second.first).hops[asked->second.second];
  if (matched) unanswered_.erase(asked);
  else if (hop.reply != timeline::kNone || hop.arrived > e.at) return;
  hop.reply = row;
  hop.replied = e.at;
  hop.ended = arrival_time(row);
  const bool failed = e.value == static_cast<double>(core::TrafficClass::failed);
  hop.end = hop.ended == kNever ? Hop::HopOutcome::lost
            : failed            ? Hop::HopOutcome::refused
                                : Hop::HopOutcome::answered;
}

// No wait outlasts the request. A retry abandons the previous attempt, whatever its later result.
Trace RequestTracer::finish_trace(std::uint64_t operation, core::Time end) {
  const auto found = open_.find(operation);
  Trace trace = std::move(found->second);
  open_.erase(found);
  for (auto [child, last] = children_.equal_range(operation); child != last; ++child)
    parents_.erase(child->second);
  children_.erase(operation);
  trace.request.took = end - trace.request.at;
  for (std::size_t i = 0; i < trace.hops.size(); ++i) {
    Hop& hop = trace.hops[i];
    unanswered_.erase({hop.from, hop.number, hop.to});
    if (!hop.outlasts_request || hop.ended == kNever)
      hop.ended = std::max(hop.asked, std::min(hop.ended, end));
    for (std::size_t j = i + 1; j < trace.hops.size(); ++j) {
      const Hop& next = trace.hops[j];
      if (!same_target_group(hop, next) || next.beside == i || next.asked - next.held >= hop.ended)
        continue;
      hop.ended = next.asked - next.held;
      if (hop.end != Hop::HopOutcome::lost) hop.end = Hop::HopOutcome::silent;
    }
  }
  mark_overtaken_hops(trace.hops);
  note_cache_results(trace);
  const bool sends = trace.asked.function == core::Function::send;
  const MessageRoute carried =
      sends ? carriers_->take_route(operation, trace.request.row + kTracedRows) : MessageRoute{};
  add_relay_hops(line_, trace, sends ? &carried : nullptr);
  trace.until = end;
  for (const Hop& hop : trace.hops) trace.until = std::max(trace.until, hop.ended);
  compute_time_breakdown(trace, line_.recording().node_names());
  return trace;
}

Trace trace_request(const timeline::Timeline& line, const Request& request) {
  const record::Recording& run = line.recording();
  PollOrigin origin;
  core::Function function{};
  if (core::parse(run.name(run.at(request.row).event.type), function) &&
      function == core::Function::poll)
    origin = origin_of_poll(line, request.row, request.end, kTracedRows);
  const bool is_origin = origin.row == timeline::kNone;
  const std::size_t first = is_origin ? request.row : origin.row;
  const std::uint64_t operation = run.at(first).event.ref;
  const std::size_t stop = std::min(first + kTracedRows, line.rows());
  RequestTracer follower(line, operation, origin.value);
  const auto& nodes = run.header().nodes;
  if (!core::is_message_function(function) &&
      std::ranges::any_of(nodes,
                          [&](const record::NodeInfo& node) { return is_topic(run, node.id); }))
    follower.follow_messages();
  std::optional<Trace> trace;
  constexpr std::size_t kPiece = 512;
  for (std::size_t row = first; row < stop && !trace;)
    run.visit(row, std::min(stop, row + kPiece), [&](const record::Event& e, core::BytesView body) {
      if (auto ended = follower.process_event(row++, e, body)) trace = std::move(ended);
    });
  if (!trace)
    trace = follower.partial_trace(operation, is_origin && request.end != timeline::kNone
                                                  ? request.at + request.took
                                                  : line.end());
  if (!trace)
    return Trace{request, run.at(request.row).event.node, {}, {}, request.at + request.took, {},
                 {}};
  find_queue_waits(line, *trace);
  find_stalls(line, *trace);
  compute_time_breakdown(*trace, run.node_names());
  return std::move(*trace);
}

}  // namespace requests
