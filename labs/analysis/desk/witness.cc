#include "labs/analysis/desk/witness.h"

#include <algorithm>

#include "mechanisms/core/codec.h"

namespace desk {

Witness::Witness(const Script& script, std::vector<record::NodeInfo> nodes)
    : script_(script), nodes_(std::move(nodes)), own_(script.transactions()) {
  for (std::size_t i = 0; i < script.steps.size(); ++i) own_[script.steps[i].who].push_back(i);
  result_.steps.resize(script.steps.size());
  result_.transactions.resize(own_.size());
}

void Witness::on_name(record::NameId id, std::string_view name) {
  if (name == "TransactionReply") reply_ = id;
}

void Witness::on_event(const record::Event& event, core::BytesView body) {
  if (start_ == core::Time{}) return;
  const auto moments = (event.at - start_ + kMoment / 2) / kMoment;
  now_ = moments < 1 ? 0 : std::min(static_cast<std::size_t>(moments) - 1, script_.steps.size() - 1);
  if (event.kind == record::EventKind::invoke) writers_[event.ref] = name_of(who(event.node));
  if (event.kind == record::EventKind::show && event.node == nodes_[0].id) take(core::decode<transactions::Insides>(body));
  if (event.kind == record::EventKind::send && event.type == reply_)
    take(who(event.peer), core::decode<transactions::TransactionReply>(body));
}

std::string Witness::named(const std::string& name) const {
  const auto it = names_.find(name.substr(0, name.find(' ')));
  return it == names_.end() ? name : it->second + name.substr(std::min(name.find(' '), name.size()));
}

void Witness::take(const transactions::Insides& shown) {
  for (const auto& one : shown.transactions)
    for (std::size_t i = 0; i < own_.size(); ++i)
      if (nodes_[i + 1].name == one.client) names_[one.name] = name_of(i);
  for (const auto& one : shown.transactions)
    for (std::size_t i = 0; i < own_.size(); ++i)
      if (nodes_[i + 1].name == one.client) take(i, one);
  last_ = shown;
}

// The client waits before each step, so there are two entries per step.
void Witness::take(std::size_t who, const transactions::TransactionInsides& shown) {
  for (std::size_t i = 0; i < own_[who].size() && shown.steps.size() > 2 * i; ++i) {
    StepResult& step = result_.steps[own_[who][i]];
    if (step.state == StepResult::State::done) continue;
    if (step.state == StepResult::State::not_run) step.state = StepResult::State::waiting, step.began = now_;
    if (shown.steps.size() == 2 * i + 1) {
      if (!shown.waits_for.empty()) step.waited_for = named(shown.waits_for.front());
      continue;
    }
    step.state = StepResult::State::done, step.ended = now_;
    for (const auto& row : shown.steps[2 * i + 1].found) {
      const auto writer = writers_.find(row.writer);
      step.found.push_back({row.key, row.value, writer == writers_.end() ? "" : writer->second});
    }
  }
}

void Witness::take(std::size_t who, const transactions::TransactionReply& reply) {
  TransactionResult& transaction = result_.transactions[who];
  if (reply.ending == transactions::Ending::restarted || transaction.state != TransactionResult::State::open) return;
  const bool committed = reply.ending == transactions::Ending::committed;
  transaction = {committed ? TransactionResult::State::committed : TransactionResult::State::aborted, now_, reply.why};
  for (const std::size_t i : own_[who]) {
    StepResult& step = result_.steps[i];
    if (step.state == StepResult::State::done) continue;
    // The step was in progress, or is the one that ends the transaction.
    const bool now = step.state == StepResult::State::waiting || i <= now_;
    if (!now) return;
    if (step.state == StepResult::State::not_run) step.began = now_;
    step.state = committed || script_.steps[i].words == "rollback" ? StepResult::State::done : StepResult::State::aborted;
    step.ended = now_;
    return;
  }
}

void Witness::end_moment() {
  Moment moment{last_.locks, last_.keys};
  for (auto& lock : moment.locks)
    for (auto* all : {&lock.held, &lock.waiting})
      for (auto& one : *all) one = named(one);
  result_.moments.push_back(std::move(moment));
}

Result Witness::result() {
  result_.history = history_of(script_, result_);
  return std::move(result_);
}

}  // namespace desk
