#include "mechanisms/serving/service/handler_run.h"

#include "mechanisms/interfaces/store/transaction.h"
#include "mechanisms/serving/gateway/body.h"

namespace serving {

using handlers::Placeholder;

namespace {

// Short enough for a key: the node that began the operation, and its number there.
std::string format_trace_id(std::uint64_t trace) {
  constexpr int kNumberBits = 40;
  return std::to_string(trace >> kNumberBits) + "." +
         std::to_string(trace & ((1ull << kNumberBits) - 1));
}

bool may_have_happened(Status status) {
  return status == Status::ok || status == Status::timed_out;
}

std::string step_too_large(const std::string& verb) {
  return "a step of a handler " + verb + " more than " +
         std::to_string(HandlerRun::kMaxStepBytes >> 20) + " MiB";
}

bool is_over_limit(const handlers::Action& action, const Reply& reply) {
  std::uint64_t count = 0;
  return action.limit && reply.status == Status::ok && core::parse(reply.value, count) &&
         count > *action.limit;
}

}  // namespace

HandlerRun::HandlerRun(std::shared_ptr<const Plan> plan, Request request, core::Time now,
                       std::string holder, std::size_t shard)
    : plan_(std::move(plan)), request_(std::move(request)), holder_(std::move(holder)) {
  binding(Placeholder::id) = format_trace_id(request_.trace_id());
  binding(Placeholder::key) = request_.key;
  binding(Placeholder::value) = request_.value;
  binding(Placeholder::user) = std::to_string(request_.user & 0xffffffff);
  binding(Placeholder::tenant) = std::to_string(request_.tenant());
  binding(Placeholder::second) = std::to_string(now.time_since_epoch() / std::chrono::seconds(1));
  binding(Placeholder::shard) = std::to_string(shard + 1);
  if (plan_->trigger.type == handlers::Trigger::Type::timer)
    binding(Placeholder::tick) = std::to_string(now.time_since_epoch() / plan_->trigger.period);
}

const std::string& HandlerRun::fencing_token() const {
  return bindings_[static_cast<std::size_t>(Placeholder::token)];
}

const std::vector<HandlerRun::Task>& HandlerRun::begin_next_step() {
  tasks_.clear();
  for (const PlannedAction& action : plan_->steps[next_step_]) {
    if (!action.source.each) {
      if (!action.source.runs_with(bindings_)) continue;
      for (std::uint32_t shard = action.source.scatters; shard <= action.shards; ++shard)
        tasks_.push_back({.action = &action, .shard = shard});
      continue;
    }
    for (std::string& item : core::split_words(binding(Placeholder::result))) {
      binding(Placeholder::item) = item;
      if (action.source.runs_with(bindings_))
        tasks_.push_back({.action = &action, .item = std::move(item)});
    }
    binding(Placeholder::item).clear();
  }
  ++next_step_;
  if (std::string error = step_error(); !error.empty()) {
    tasks_.clear();
    stopped_ = make_reply(Status::failed, std::move(error));
  }
  received_bytes_ = 0;
  waiting_ = tasks_.size();
  return tasks_;
}

// Why the current step must not begin. A handler that stores twice what it has read would fill the
// memory within forty requests.
std::string HandlerRun::step_error() {
  if (tasks_.size() > kMaxItems)
    return "a fan-out has more than " + std::to_string(kMaxItems) + " items";
  std::size_t largest = 0, total = 0;
  const auto measure = [&](std::string_view text) {
    const std::size_t size = handlers::substituted_size(text, bindings_);
    largest = std::max(largest, size);
    total += size;
  };
  const auto measure_call = [&](const PlannedCall& call) {
    if (call.forwards) return;
    measure(call.key);
    if (call.function != Function::get && call.function != Function::del) measure(call.value);
  };
  for (const Task& task : tasks_) {
    const PlannedAction& action = *task.action;
    binding(Placeholder::item) = task.item;
    measure_call(action.call);
    if (action.undo) measure_call(*action.undo);
    if (action.source.fallback) measure(*action.source.fallback);
  }
  binding(Placeholder::item).clear();
  for (const PlannedAction* action : next_outbox_actions()) measure_call(action->call);
  if (largest > std::max({kMaxValueBytes, request_.key.size(), request_.value.size()}))
    return "a handler builds a key or a value of more than " +
           std::to_string(kMaxValueBytes >> 10) + " KiB";
  return total > kMaxStepBytes ? step_too_large("sends") : "";
}

Request HandlerRun::request_for(const PlannedCall& call, const std::string& item) const {
  if (call.forwards) return request_;
  handlers::Bindings bindings = bindings_;
  bindings[static_cast<std::size_t>(Placeholder::item)] = item;
  Request request;
  request.trace = request_.trace_id();
  request.user = request_.user;
  request.connection = request_.connection;
  request.criticality = request_.criticality;
  request.function = call.function;
  request.endpoint = call.endpoint;
  request.headers = request_.headers;
  request.headers.erase("path");  // It named this endpoint, not the next.
  const bool passes_value_on = request_.function == Function::call && call.value == "{value}";
  if (call.function == Function::call && !passes_value_on) declare_body(request.headers);
  request.key = handlers::substitute(call.key, bindings);
  // An endpoint may write any key. In a fan-out, that would copy each context for each item.
  const bool has_one_key = call.function != Function::call || !item.empty();
  request.session = has_one_key ? request_.session.for_key(request.key) : request_.session;
  // If that value came from a cache or a fallback, the put must replace no version at all.
  if (call.modifies_read) request.session.contexts[request.key].try_emplace(core::kNobody);
  if (call.function == Function::acquire) {
    request.value = holder_;
  } else if (call.function == Function::txn || call.function == Function::statements) {
    for (const std::string& word : clients::parse_words(call.value))
      request.value += (request.value.empty() ? "" : " ") +
                       clients::quote_word(handlers::substitute(word, bindings));
  } else if (call.function != Function::get && call.function != Function::del) {
    request.value = handlers::substitute(call.value, bindings);
  }
  return request;
}

std::vector<const PlannedAction*> HandlerRun::next_outbox_actions() const {
  std::vector<const PlannedAction*> actions;
  if (next_step_ == plan_->steps.size()) return actions;
  for (const PlannedAction& action : plan_->steps[next_step_])
    if (action.uses_outbox()) actions.push_back(&action);
  return actions;
}

const PlannedAction* HandlerRun::next_message() const {
  for (std::size_t step = next_step_; step < plan_->steps.size(); ++step) {
    bool writes = false;
    for (const PlannedAction& action : plan_->steps[step]) {
      if (action.source.is_work()) continue;
      const Function function = action.call.function;
      if (function == Function::send && !action.source.each && !action.source.is_conditional())
        return &action;
      writes = writes || action.call.forwards ||
               (core::is_store_function(function) && is_write(function));
    }
    if (writes) break;
  }
  return nullptr;
}

void HandlerRun::on_reply(std::size_t task, Reply reply) {
  received_bytes_ += reply.value.size();
  if (received_bytes_ > kMaxStepBytes) {
    std::string().swap(reply.value);
    stopped_ = make_reply(Status::failed, step_too_large("receives"));
  }
  tasks_[task].reply = std::move(reply);
  if (--waiting_ == 0) end_step();
}

// What must be taken back or released later.
void HandlerRun::note_effects(const Task& task) {
  const PlannedAction& action = *task.action;
  if (!may_have_happened(task.reply->status)) return;
  may_have_written_ = may_have_written_ || (action.call.forwards && is_write(request_.function));
  if (action.undo)
    undo_.push_back({*action.undo->connection, request_for(*action.undo, task.item)});
  if (action.call.function != Function::acquire) return;
  releases_.push_back({*action.call.connection, request_for(action.call, task.item)});
  releases_.back().request.function = Function::release;
}

void HandlerRun::end_step() {
  for (const Task& task : tasks_) seen_.join(task.reply->session);
  request_.session.join(seen_);
  for (const Task& task : tasks_) note_effects(task);
  std::optional<std::string> result;
  std::optional<Reply> unmet, last_forward;
  for (Task& task : tasks_) {
    const PlannedAction& action = *task.action;
    Reply& reply = *task.reply;
    const bool has_fallen_back = !is_answered(reply.status) && action.source.fallback;
    if (is_over_limit(action.source, reply)) {
      reply =
          make_reply(Status::limited, "the limit of " + std::to_string(*action.source.limit) +
                                          " that `" + action.source.group + "` counts is reached");
    } else if (has_fallen_back) {
      reply = {};
      reply.value = handlers::substitute(*action.source.fallback, bindings_);
    }
    if (!is_answered(reply.status) && !stopped_) stopped_ = reply;
    // Of several stores that get the same request, the last one decides.
    if (action.call.forwards) forwarded_ = last_forward.emplace(reply);
    else if (reply.status == Status::mismatch) unmet = reply;
    if (action.source.is_work()) continue;
    if (action.is_blind && !has_fallen_back) reply.value.clear();
    if (!reply.siblings.empty()) reply.value = action.merge.apply(reply.value, reply.siblings);
    if (action.call.function == Function::scan)
      for (const auto& [key, value] : reply.items)
        reply.value += (reply.value.empty() ? "" : " ") + key;
    has_read_ = has_read_ || action.call.function == Function::get;
    if (action.call.function == Function::acquire) binding(Placeholder::token) = reply.value;
    else if (action.source.scatters && task.shard == 1) result = reply.value;
    else if (action.source.fans_out() && result)
      *result += reply.value.empty() || result->empty() ? reply.value : " " + reply.value;
    else if (core::is_lookup(action.call.function) || !reply.value.empty()) result = reply.value;
  }
  if (result) binding(Placeholder::result) = std::move(*result);
  if (!unmet && last_forward && last_forward->status == Status::mismatch) unmet = last_forward;
  if (!stopped_) stopped_ = std::move(unmet);
}

Reply HandlerRun::final_reply() const {
  Reply reply = stopped_ ? *stopped_ : forwarded_.value_or(Reply{});
  reply.session = seen_;
  if (!stopped_ && forwarded_) return reply;
  if (!stopped_) reply.value = bindings_[static_cast<std::size_t>(Placeholder::result)];
  if (!stopped_ && request_.function == Function::get && has_read_ && reply.value.empty())
    reply.status = Status::absent;
  // Any other failure would tell the caller that its write has not happened.
  if (!is_answered(reply.status) && may_have_written_) reply.status = Status::timed_out;
  return reply;
}

std::vector<HandlerRun::FollowUp> HandlerRun::compensations() const {
  if (!stopped_) return {};
  return {undo_.rbegin(), undo_.rend()};
}

}  // namespace serving
