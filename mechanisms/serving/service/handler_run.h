// One execution of a handler. It says which calls are due, takes their replies, and knows at the end
// what to answer and what to undo. It sends nothing itself.
//
// A step ends when all its actions have. The handler ends after its last step, or after a step in
// which an action failed or found that its condition does not hold.
#pragma once
#include <memory>
#include <optional>
#include <vector>

#include "mechanisms/serving/messages.h"
#include "mechanisms/serving/service/plan.h"

namespace serving {

class HandlerRun {
 public:
  // One action of the current step; with `each`, one for each item.
  struct Task {
    const PlannedAction* action = nullptr;
    std::string item{};
    std::uint32_t shard = 0;  // As in Request.
    std::optional<Reply> reply{};
    friend bool operator==(const Task&, const Task&) = default;
  };
  // A request that is owed to a connection after the handler has ended.
  struct FollowUp {
    std::size_t connection = 0;
    Request request;
    friend bool operator==(const FollowUp&, const FollowUp&) = default;
  };
  static constexpr std::size_t kMaxItems = 10'000;
  // For a key or a value that it builds. One that came with the request may be larger.
  static constexpr std::size_t kMaxValueBytes = 256 << 10;
  // For all that one step sends, and again for all that it receives.
  static constexpr std::size_t kMaxStepBytes = 16 << 20;

  // `holder`: a name for this run in the locks that it takes. `shard`: the node's, counted from 0.
  HandlerRun(std::shared_ptr<const Plan> plan, Request request, core::Time now, std::string holder,
             std::size_t shard);

  bool is_waiting() const { return waiting_ > 0; }
  bool has_next_step() const { return !stopped_ && next_step_ < plan_->steps.size(); }
  bool has_finished() const { return !stopped_ && next_step_ > 0 && !has_next_step(); }
  bool was_stopped_in_step() const { return stopped_ && next_step_ > 0; }
  // Whether the current step or a later one has work to do.
  bool needs_worker() const { return next_step_ <= plan_->working_steps; }
  const std::vector<Task>& begin_next_step();
  const std::vector<PlannedAction>& current_step() const { return plan_->steps[next_step_ - 1]; }
  std::size_t task_count() const { return tasks_.size(); }
  const Task& task(std::size_t index) const { return tasks_[index]; }
  // Without an operation number, unless it is the forwarded request.
  Request request_for(const PlannedCall& call, const std::string& item = "") const;
  // The actions of the next step that publish through the outbox.
  std::vector<const PlannedAction*> next_outbox_actions() const;
  // The first that publishes after the current step, unless a later write comes before it. May be null.
  const PlannedAction* next_message() const;
  const std::string& fencing_token() const;
  const Request& request() const { return request_; }
  bool handles_message() const { return plan_->trigger.type == handlers::Trigger::Type::message; }
  const std::string& holder() const { return holder_; }
  void on_reply(std::size_t task, Reply reply);
  // It fails with this reply once the current step has ended.
  void stop(Reply reply) { stopped_ = std::move(reply); }

  // Once it neither waits nor has a next step:
  Reply final_reply() const;
  std::vector<FollowUp> compensations() const;  // The latest first.
  const std::vector<FollowUp>& lock_releases() const { return releases_; }
  friend bool operator==(const HandlerRun&, const HandlerRun&) = default;

 private:
  std::string& binding(handlers::Placeholder placeholder) {
    return bindings_[static_cast<std::size_t>(placeholder)];
  }
  std::string step_error();
  void end_step();
  void note_effects(const Task& task);

  std::shared_ptr<const Plan> plan_;
  Request request_;
  std::string holder_;
  handlers::Bindings bindings_;
  std::size_t next_step_ = 0;
  std::vector<Task> tasks_;
  std::size_t waiting_ = 0;         // Tasks without a reply.
  std::size_t received_bytes_ = 0;  // In the current step.
  std::optional<Reply> stopped_;    // The reply that ended it early.
  std::optional<Reply> forwarded_;  // The last reply to the request itself.
  bool may_have_written_ = false;   // The forwarded request may have taken effect somewhere.
  bool has_read_ = false;           // One of its actions was a get.
  interfaces::SessionToken seen_;   // What the replies so far have added to the session.
  std::vector<FollowUp> undo_, releases_;
};

}  // namespace serving
