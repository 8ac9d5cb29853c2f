#include "labs/analysis/desk/script_observer.h"

#include <algorithm>

#include "mechanisms/core/codec.h"

namespace desk {

ScriptObserver::ScriptObserver(const Script& script, std::vector<record::NodeInfo> nodes)
    : script_(script), nodes_(std::move(nodes)), steps_by_transaction_(script.transaction_count()) {
  for (std::size_t i = 0; i < script.steps.size(); ++i)
    steps_by_transaction_[script.steps[i].who].push_back(i);
  result_.steps.resize(script.steps.size());
  result_.transactions.resize(steps_by_transaction_.size());
}

void ScriptObserver::on_name(record::NameId id, std::string_view name) {
  if (name == transactions::TransactionReply::kTypeName) reply_ = id;
}

void ScriptObserver::on_event(const record::Event& event, core::BytesView body) {
  if (start_ == core::Time{}) return;
  const auto moments = (event.at - start_ + kMoment / 2) / kMoment;
  current_step_ =
      moments < 1 ? 0 : std::min(static_cast<std::size_t>(moments) - 1, script_.steps.size() - 1);
  if (event.kind == record::EventKind::invoke)
    writers_[event.ref] = transaction_name(transaction_index(event.node));
  if (event.kind == record::EventKind::show && event.node == nodes_[0].id)
    observe(core::decode<transactions::Insides>(body));
  if (event.kind == record::EventKind::send && event.type == reply_)
    observe(transaction_index(event.peer), core::decode<transactions::TransactionReply>(body));
}

std::string ScriptObserver::to_script_transaction_name(const std::string& name) const {
  const auto it = names_.find(name.substr(0, name.find(' ')));
  return it == names_.end() ? name
                            : it->second + name.substr(std::min(name.find(' '), name.size()));
}

void ScriptObserver::observe(const transactions::Insides& shown) {
  for (const auto& transaction : shown.transactions)
    for (std::size_t i = 0; i < steps_by_transaction_.size(); ++i)
      if (nodes_[i + 1].name == transaction.client) names_[transaction.name] = transaction_name(i);
  for (const auto& transaction : shown.transactions)
    for (std::size_t i = 0; i < steps_by_transaction_.size(); ++i)
      if (nodes_[i + 1].name == transaction.client) observe(i, transaction);
  last_ = shown;
}

// The client waits before each step, so there are two entries per step.
void ScriptObserver::observe(std::size_t who, const transactions::TransactionInsides& shown) {
  for (std::size_t i = 0; i < steps_by_transaction_[who].size() && shown.steps.size() > 2 * i;
       ++i) {
    StepResult& step = result_.steps[steps_by_transaction_[who][i]];
    if (step.state == StepResult::State::done) continue;
    if (step.state == StepResult::State::not_run) {
      step.state = StepResult::State::waiting;
      step.began = current_step_;
    }
    if (shown.steps.size() == 2 * i + 1) {
      if (!shown.waits_for.empty())
        step.waited_for = to_script_transaction_name(shown.waits_for.front());
      continue;
    }
    step.state = StepResult::State::done;
    step.ended = current_step_;
    for (const auto& row : shown.steps[2 * i + 1].found) {
      const auto writer = writers_.find(row.writer);
      step.found.push_back({row.key, row.value, writer == writers_.end() ? "" : writer->second});
    }
  }
}

void ScriptObserver::observe(std::size_t who, const transactions::TransactionReply& reply) {
  TransactionResult& transaction = result_.transactions[who];
  if (reply.ending == transactions::TransactionStatus::restarted ||
      transaction.state != TransactionResult::State::open)
    return;
  const bool committed = reply.ending == transactions::TransactionStatus::committed;
  transaction = {
      committed ? TransactionResult::State::committed : TransactionResult::State::aborted,
      current_step_, reply.why};
  for (const std::size_t i : steps_by_transaction_[who]) {
    StepResult& step = result_.steps[i];
    if (step.state == StepResult::State::done) continue;
    // The step was in progress, or is the one that ends the transaction.
    const bool now = step.state == StepResult::State::waiting || i <= current_step_;
    if (!now) return;
    if (step.state == StepResult::State::not_run) step.began = current_step_;
    step.state = committed || script_.steps[i].words == "rollback" ? StepResult::State::done
                                                                   : StepResult::State::aborted;
    step.ended = current_step_;
    return;
  }
}

void ScriptObserver::finish_step() {
  DatabaseSnapshot moment{last_.locks, last_.keys};
  for (auto& lock : moment.locks)
    for (auto* requests : {&lock.held, &lock.waiting})
      for (auto& item : *requests) item = to_script_transaction_name(item);
  result_.moments.push_back(std::move(moment));
}

ScriptResult ScriptObserver::result() {
  result_.history = history_of(script_, result_);
  return std::move(result_);
}

}  // namespace desk
