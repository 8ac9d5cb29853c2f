#include "mechanisms/messaging/events/ledger.h"

#include "mechanisms/messaging/arrivals.h"

namespace events {

void Ledger::start(core::Step& step) {
  replay(step);
  on_settings(step, settings_);
}

void Ledger::on_settings(core::Step& step, const Settings& settings) {
  settings_ = settings;
  if (is_command_side())
    return messaging::schedule_arrival(step, TimerKind::command, settings_.rate);
  if (std::exchange(table_.view, settings_.view) != settings_.view && !settings_.flaws.skip_rebuild)
    rebuild_projection(step);
}

void Ledger::on_timer(core::Step& step, core::Timer<TimerKind> timer) {
  if (timer.kind == TimerKind::apply) return apply_next(step);
  const std::string account = "a" + std::to_string(1 + step.rng->below(settings_.accounts));
  const auto amount = static_cast<std::int64_t>(1 + step.rng->below(50));
  execute(step, account, step.rng->chance(0.4) ? -amount : amount);
  messaging::schedule_arrival(step, TimerKind::command, settings_.rate);
}

std::string Ledger::on_admin_command(core::Step& step, std::string_view text) {
  if (text == "rebuild") {
    rebuild_projection(step);
    return "";
  }
  const auto tokens = core::split_words(text);
  std::int64_t amount = 0;
  if (tokens.size() != 3 || (tokens[0] != "deposit" && tokens[0] != "withdraw") ||
      !core::parse(tokens[2], amount))
    return "expected `deposit K N`, `withdraw K N` or `rebuild`";
  if (amount < 1 || amount > AccountEvent::kMaxAmount)
    return "the amount must be from 1 to 1,000,000";
  return execute(step, tokens[1], tokens[0] == "deposit" ? amount : -amount);
}

// --- Commands.

// If the balance that was checked is out of date, so is the version, and every reader ignores the
// event.
std::string Ledger::execute(core::Step& step, const std::string& account, std::int64_t amount) {
  if (!is_command_side())
    return "commands go to " + roster_.names.display_name(roster_.peers.front());
  if (replaying_ || command_) return "it is waiting for the log; try again";
  const AccountRow row = table_.row(account);
  if (row.value + amount < 0) {
    step.count(kRejected);
    step.log("rejects a withdrawal: " + account + " has only " + std::to_string(row.value));
  } else {
    command_ = AccountEvent{account, row.version + 1, amount};
    log_.append(step, {command_->to_message()});
  }
  return "";
}

void Ledger::confirm_command(core::Step& step, const AccountEvent& event) {
  if (!command_ || command_->account != event.account || command_->version != event.version) return;
  if (std::exchange(command_, std::nullopt) != event) return step.count(kRejected);
  step.count(kCommands);
  if (roster_.peers.size() == 1) return;
  open_queries_[table_.next] = step.now;
  if (open_queries_.size() > kMaxQueries) open_queries_.erase(open_queries_.begin());
  step.send(roster_.peers[1 + table_.next % (roster_.peers.size() - 1)],
            ViewQuery{.account = event.account, .written = table_.next});
}

// --- Following the log.

void Ledger::rebuild_projection(core::Step& step) {
  table_ = {table_.view};
  fetched_.clear();
  step.persist(table_);
  replay(step);
}

void Ledger::replay(core::Step& step) {
  replaying_ = true;
  replay_from_ = snapshot_at_ = table_.next;
  step.log("replays the log from offset " + std::to_string(table_.next));
  log_.seek(step, table_.next);
}

void Ledger::on_message(core::Step& step, core::NodeId, const messaging::PollReply& m) {
  if (!log_.accept_reply(step, m)) return;
  log_start_ = m.start;
  log_end_ = m.watermark;
  fetched_.assign(m.records.begin(), m.records.end());
  advance_projection(step);
}

void Ledger::apply_next(core::Step& step) {
  if (fetched_.empty()) return;
  const auto event = AccountEvent::from_record(fetched_.front());
  table_.next = fetched_.front().offset + 1;
  log_.record_processed(step, {&fetched_.front(), 1});
  fetched_.pop_front();
  if (event && (event->version == table_.row(event->account).version + 1 ||
                settings_.flaws.ignore_versions)) {
    table_.apply(*event);
    confirm_command(step, *event);
  }
  if (settings_.snapshot_every > 0 && table_.next - snapshot_at_ >= settings_.snapshot_every)
    save_snapshot(step);
  answer_queries(step);
  advance_projection(step);
}

void Ledger::advance_projection(core::Step& step) {
  step.gauge(kLag, static_cast<double>(log_end_ - std::min(log_end_, table_.next)));
  step.gauge(kTotal, static_cast<double>(table_.total()));
  if (replaying_) step.gauge(kReplayed, static_cast<double>(table_.next - replay_from_));
  if (table_.next >= log_end_ && std::exchange(replaying_, false)) step.log("has caught up");
  if (fetched_.empty()) log_.read(step, table_.next);
  else if (is_command_side()) step.set_timer(TimerKind::apply, {});
  else step.work(TimerKind::apply, 0, settings_.work.draw(*step.rng));
}

void Ledger::save_snapshot(core::Step& step) {
  Projection snapshot = table_;
  if (settings_.flaws.snapshot_ahead) snapshot.next += fetched_.size();
  step.persist(snapshot);
  step.count(kSnapshots);
  snapshot_at_ = table_.next;
}

// --- Queries.

void Ledger::on_message(core::Step& step, core::NodeId, const ViewQuery& m) {
  queries_.push_back(m);
  if (queries_.size() > kMaxQueries) queries_.pop_front();
  answer_queries(step);
}

void Ledger::answer_queries(core::Step& step) {
  std::erase_if(queries_, [&](const ViewQuery& query) {
    if (settings_.read_your_writes && table_.next < query.written) return false;
    step.send(roster_.peers.front(), ViewReply{.query = query,
                                               .applied = table_.next,
                                               .value = table_.row(query.account).value});
    return true;
  });
}

void Ledger::on_message(core::Step& step, core::NodeId, const ViewReply& m) {
  const auto asked = open_queries_.extract(m.query.written);
  if (!asked) return;
  step.timing(kQueryTime, core::to_ms(step.now - asked.mapped()));
  if (m.applied < m.query.written) step.count(kStale);
}

Ledger::Insides Ledger::insides() const {
  const Offset end = std::max(log_end_, table_.next);
  Insides shown{
      table_.view,
      table_.rows.size(),
      {"events", log_start_, end, end, {{"snapshot", snapshot_at_}, {"applied", table_.next}}}};
  for (const auto& [account, row] : table_.rows) {
    shown.rows.push_back(
        {account, row.version, {{std::to_string(row.value), core::kNobody, row.version}}});
    if (shown.rows.size() == 4) break;
  }
  return shown;
}

}  // namespace events
