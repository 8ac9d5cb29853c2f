#include "labs/analysis/requests/critical_path.h"

#include <algorithm>
#include <map>
#include <set>

#include "labs/analysis/requests/armed_timers.h"
#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/codec.h"

namespace requests {
namespace {

using record::Event;
using record::EventKind;

// A disk may have been busy since before the request began.
constexpr std::size_t kEarlierRows = 5'000;

// Nodes measure waits in fractional milliseconds.
constexpr core::Duration kRounding = std::chrono::microseconds(2);

// A damaged file may have any number here.
core::Duration length_of(const Event& e) {
  const double ms = e.value > 0 ? std::min(e.value, 3600e3) : 0;
  return core::Duration(static_cast<core::Duration::rep>(ms * 1e6 + 0.5));
}

class PathWalker {
 public:
  PathWalker(const timeline::Timeline& line, Trace& trace)
      : line_(line), run_(line.recording()), trace_(trace) {}

  void find() {
    const std::size_t first = trace_.request.row - std::min(trace_.request.row, kEarlierRows);
    const std::size_t last = std::min({run_.first_at_or_after(trace_.until + core::Duration(1)),
                                       line_.rows(), first + kTracedRows});
    std::size_t row = first;
    if (first < last)
      run_.visit(first, last,
                 [&](const Event& e, core::BytesView body) { note_event(row++, e, body); });
    add_pool_waits();
    if (last_client_step_)
      walk_back(*last_client_step_, trace_.request.at + trace_.request.took, trace_.request.at);
    for (const auto& [hop, cause] : last_subscriber_steps_) {
      delivery_ = hop;
      if (const auto step = event_with_id(cause))
        walk_back(*step, trace_.hops[hop].ended, trace_.hops[hop].arrived);
    }
  }

 private:
  struct Arrival {
    core::Time at;
    std::uint64_t send = 0;
  };

  void note_event(std::size_t row, const Event& e, core::BytesView body) try {
    if (e.kind == EventKind::arm) {
      armed_.note(e, body);
    } else if (e.kind == EventKind::timer) {
      if (const auto set = armed_.take(e)) rung_[e.id] = *set;
    } else if (e.kind == EventKind::busy) {
      const bool is_cpu = run_.name(e.type) == core::name_of(core::Resource::cpu);
      if (is_cpu) computing_[e.ref] = length_of(e);
      else disk_times_[e.node].push_back(e);
    } else if (e.kind == EventKind::deliver) {
      Arrival& first = last_arrivals_[{e.peer, e.node}];
      if (first.send != 0 && first.at == e.at - length_of(e)) held_behind_[e.id] = first.send;
      else first = {.at = e.at - length_of(e), .send = e.ref};
    } else if (e.kind == EventKind::topic) {
      for (std::size_t i = 0; i < trace_.hops.size(); ++i)
        if (const Hop& hop = trace_.hops[i];
            hop.is_delivery && hop.to == e.node && hop.ended == e.at)
          last_subscriber_steps_[i] = e.ref;
    } else if (e.kind == EventKind::metric) {
      note_wait(e);
    }
    const bool is_step = e.kind == EventKind::deliver || e.kind == EventKind::timer;
    if (is_step && e.node == trace_.client && row < trace_.request.end &&
        trace_.request.end != timeline::kNone)
      last_client_step_ = e;
  } catch (const core::Malformed&) {}

  // A step may end the waits of several requests. The longest that can be of this one counts.
  void note_wait(const Event& sample) {
    const auto [entry, is_new] = metrics_.try_emplace(sample.type);
    if (is_new) entry->second = catalog::find_metric(run_.name(sample.type));
    const core::Metric* const metric = entry->second;
    const bool is_lock = metric != nullptr && metric->meaning == core::Metric::Meaning::lock_wait;
    if (metric == nullptr || (!is_lock && metric->meaning != core::Metric::Meaning::pool_wait))
      return;
    const Stall wait{.from = sample.at - length_of(sample),
                     .until = sample.at,
                     .node = sample.node,
                     .cause = is_lock ? Cause::lock : Cause::queue,
                     .awaited = metric->awaited,
                     .callee = is_lock ? core::kNobody : sample.peer};
    if (wait.from < trace_.request.at) return;
    Stall& longest =
        (is_lock ? lock_waits_ : pool_waits_).try_emplace(sample.ref, wait).first->second;
    if (wait.from < longest.from) longest = wait;
  }

  // The end of another call lets this one through, so the chain of causes leaves the request there.
  void add_pool_waits() {
    for (const Hop& hop : trace_.hops)
      if (const auto wait = hop.outlasts_request || hop.is_side_branch
                                ? pool_waits_.end()
                                : pool_waits_.find(run_.at(hop.row).event.ref);
          wait != pool_waits_.end())
        add(wait->second);
  }

  std::optional<Event> event_with_id(std::uint64_t id) const {
    const std::size_t row = line_.row_of(id);
    return row < line_.rows() ? std::optional(run_.at(row).event) : std::nullopt;
  }

  // `released`: when the effects of this step took place.
  void walk_back(Event step, core::Time released, core::Time stop) {
    inside_.clear();
    for (std::set<std::uint64_t> walked; released > stop && walked.insert(step.id).second;) {
      add_step(step, released);
      const std::optional<Event> before = back_to_request(step, add_arrival(step));
      const std::optional<Event> cause = before ? event_with_id(before->ref) : std::nullopt;
      if (!cause) return;
      step = *cause;
      released = before->at;
    }
  }

  // The chain passes to another request wherever this one has waited for it: for a worker, a lock, a free session or
  // a batch. It returns to this request's own messages once it has gone back to the beginning of that wait.
  std::optional<Event> back_to_request(const Event& step, std::optional<Event> before) {
    for (const auto* const waits : {&lock_waits_, &pool_waits_})
      if (const auto wait = waits->find(step.id); wait != waits->end())
        if (const std::size_t row = last_own_message(wait->second); row != timeline::kNone)
          before = run_.at(row).event;
    if (!inside_.empty() && (!before || before->at < inside_.back()->arrived))
      before = run_.at(inside_.back()->row).event;
    if (!before) return before;
    const std::size_t row = line_.row_of(before->id);
    if (!inside_.empty() && row == inside_.back()->row) inside_.pop_back();
    else if (const auto hop = std::ranges::find(trace_.hops, row, &Hop::reply);
             hop != trace_.hops.end() && hop->message.empty() && hop->arrived != kNever)
      inside_.push_back(&*hop);
    return before;
  }

  // The row of the last call or reply that has reached that node before the wait. kNone if there is none.
  std::size_t last_own_message(const Stall& wait) const {
    std::optional<std::size_t> last;
    for (const Hop& hop : trace_.hops) {
      if (hop.is_side_branch || !hop.message.empty()) continue;
      if (hop.to == wait.node && hop.arrived <= wait.from + kRounding)
        last = std::max(last, std::optional(hop.row));
      if (hop.from == wait.node && hop.ended <= wait.from + kRounding &&
          hop.reply != timeline::kNone)
        last = std::max(last, std::optional(hop.reply));
    }
    return last.value_or(timeline::kNone);
  }

  void add_step(const Event& step, core::Time released) {
    if (const auto lock = lock_waits_.find(step.id); lock != lock_waits_.end()) add(lock->second);
    if (const auto cpu = computing_.find(step.id); cpu != computing_.end())
      add({step.at, step.at + cpu->second, step.node, Cause::cpu});
    // Its effects wait for the disk or, on a node that has been slowed down, for the step itself.
    const auto& syncs = disk_times_[step.node];
    const bool uses_disk = std::ranges::any_of(
        syncs, [&](const Event& sync) { return sync.at >= step.at && sync.at < released; });
    add({step.at, released, step.node, uses_disk ? Cause::disk : Cause::cpu});
  }

  // Returns the send or the setting of a timer that has led to this step.
  std::optional<Event> add_arrival(const Event& step) {
    if (step.kind == EventKind::deliver) {
      add_inbox_wait(step, step.at - length_of(step));
      const std::optional<Event> send = event_with_id(step.ref);
      if (send) add_wait_behind(step, *send);
      return send;
    }
    const auto set = rung_.find(step.id);
    if (set == rung_.end()) return std::nullopt;
    const auto& [arm, due] = set->second;
    for (Hop& hop : trace_.hops)
      if (hop.from == step.node && hop.end == Hop::HopOutcome::answered && hop.message.empty() &&
          hop.asked >= arm.at && hop.ended < due)
        hop.is_side_branch = true;
    if (arm.value > 0) {
      add({due - length_of(arm), due, step.node, Cause::cpu});
      add({arm.at, due - length_of(arm), step.node, Cause::cpu, true});
    }
    add_inbox_wait(step, due);
    return arm;
  }

  // A link keeps its order, so a message waits for an earlier one that is still being computed.
  void add_wait_behind(const Event& delivery, const Event& send) {
    const auto held = held_behind_.find(delivery.id);
    const auto earlier = held == held_behind_.end() ? std::nullopt : event_with_id(held->second);
    const auto cpu = earlier ? computing_.find(earlier->ref) : computing_.end();
    if (cpu != computing_.end())
      add({send.at, earlier->at + cpu->second, send.node, Cause::cpu, true});
  }

  void add_inbox_wait(const Event& step, core::Time since) {
    for (const Event& sync : disk_times_[step.node])
      add({std::max(since, sync.at), std::min(step.at, sync.at + length_of(sync)), step.node,
           Cause::disk});
    add({since, step.at, step.node, Cause::cpu, true});
  }

  void add(Stall stall) {
    if (!inside_.empty()) stall.from = std::max(stall.from, inside_.back()->asked);
    if (stall.from < stall.until) trace_.stalls.emplace_back(stall).delivery = delivery_;
  }

  const timeline::Timeline& line_;
  const record::Recording& run_;
  Trace& trace_;
  std::optional<Event> last_client_step_;                       // It has ended the request.
  std::map<std::size_t, std::uint64_t> last_subscriber_steps_;  // By delivery.
  std::size_t delivery_ = timeline::kNone;                      // The one that is being walked.
  std::vector<const Hop*>
      inside_;  // The calls whose reply the walk has passed, and not yet their beginning.
  ArmedTimers armed_;
  // By the event that began a step.
  std::map<std::uint64_t, ArmedTimers::Armed> rung_;
  std::map<std::uint64_t, core::Duration> computing_;
  std::map<std::uint64_t, Stall> lock_waits_, pool_waits_;
  std::map<std::pair<core::NodeId, core::NodeId>, Arrival> last_arrivals_;  // By link.
  std::map<std::uint64_t, std::uint64_t> held_behind_;  // A delivery, and the send that led it.
  std::map<core::NodeId, std::vector<Event>> disk_times_;
  std::map<record::NameId, const core::Metric*> metrics_;
};

// A node that needs only a quorum replies without the rest.
bool is_awaited(const Trace& trace, const Hop& hop) {
  if (hop.parent != timeline::kNone) return hop.ended <= trace.hops[hop.parent].replied;
  return hop.reply != timeline::kNone || trace.request.outcome != core::Outcome::ok;
}

// The attempts of a hedged call share its time, so neither hides the other.
bool hides(const Trace& trace, const Hop& slow, const Hop& hop) {
  if (slow.parent != hop.parent || slow.from != hop.from || !slow.message.empty() ||
      slow.outlasts_request != hop.outlasts_request || slow.asked > hop.asked ||
      slow.ended <= hop.asked || !is_awaited(trace, slow) || hop.beside != timeline::kNone)
    return false;
  return slow.ended > hop.ended || !is_awaited(trace, hop);
}

}  // namespace

void mark_side_branches(Trace& trace) {
  for (Hop& hop : trace.hops) {
    if (hop.is_delivery) continue;  // Its time is divided by itself.
    const auto hides_it = [&](const Hop& other) { return hides(trace, other, hop); };
    if ((hop.parent != timeline::kNone && trace.hops[hop.parent].is_side_branch) ||
        (hop.message.empty() && std::ranges::any_of(trace.hops, hides_it)))
      hop.is_side_branch = true;
  }
}

void find_stalls(const timeline::Timeline& line, Trace& trace) { PathWalker(line, trace).find(); }

}  // namespace requests
