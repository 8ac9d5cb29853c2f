#include "mechanisms/transactions/spanner/tablet.h"

#include "mechanisms/transactions/spanner/settings.h"

namespace spanner {

std::string Tablet::on_admin_command(Step& step, std::string_view command_line) {
  std::string refused;
  server_.with_part(step, 0, [&](consensus::AnyServer& server) {
    refused = server.on_admin_command(step, command_line);
  });
  drain_notifications(step);
  return refused;
}

bool Tablet::propose(Step& step, const core::Packed& command) {
  consensus::ProposeResult taken;
  const Sequence next = last_proposed_.next_in_ballot(server().term());
  server_.with_part(step, 0, [&](consensus::AnyServer& server) {
    taken = server.propose(step, server.runs_raft() ? command
                                                    : core::Packed(SequencedCommand{
                                                          .sequence = next, .command = command}));
  });
  if (taken) last_proposed_ = next;
  drain_notifications(step);
  return static_cast<bool>(taken);
}

void Tablet::propose_range_change(Step& step, const core::Packed& change) {
  // An Absorb never waits: transactions that are prepared here may need a decision that the frozen
  // neighbor holds.
  if (change.as<consensus::Absorb>()) propose(step, change);
  else wanted_ = change;
}

core::Bytes Tablet::snapshot() const {
  return server().runs_raft()
             ? state_.write_snapshot()
             : core::encode(SequencedSnapshot{last_applied_, state_.write_snapshot()});
}

void Tablet::restore(const core::Bytes& snapshot) {
  const auto decoded = server().runs_raft() ? SequencedSnapshot{{}, snapshot}
                                            : core::decode<SequencedSnapshot>(snapshot);
  state_ = TabletState::from_snapshot(decoded.state);
  last_applied_ = decoded.last;
}

// Unwraps a numbered command. False: it is to be skipped.
bool Tablet::unwrap_if_in_order(core::Packed& command) {
  const auto numbered = command.as<SequencedCommand>();
  if (!numbered) return true;
  if (!numbered->sequence.follows(last_applied_)) return false;
  last_applied_ = numbered->sequence;
  command = numbered->command;
  return true;
}

// True: the command was about the range's shape.
bool Tablet::apply(const consensus::DecidedCommand& decided) {
  const core::Packed& command = decided.command;
  Commands::find(command.type(), [&]<class C>(std::type_identity<C>) {
    if constexpr (requires(C item) { state_.apply(item); }) state_.apply(*command.as<C>());
  });
  if (const auto split = command.as<consensus::Split>(); split && shape().can_split(split->at))
    if (const auto nodes = server().members_as_of(decided.index))
      made_.push_back({split->right, *nodes, state_.split_off(split->at).write_snapshot()});
  if (const auto begin = command.as<consensus::InitRange>())
    state_ = TabletState::from_snapshot(begin->state);
  if (command.as<consensus::Freeze>()) state_.freeze();
  if (const auto absorb = command.as<consensus::Absorb>())
    if (const auto right = TabletState::from_snapshot(absorb->state);
        shape().can_absorb(absorb->right, right.shape()))
      state_.absorb(absorb->right, right);
  return consensus::ShapeCommands::find(command.type(), []<class C>(std::type_identity<C>) {});
}

void Tablet::drain_notifications(Step& step) {
  if (!server().is_leader()) wanted_.reset();
  bool reshaped = false;
  for (auto& news : server_.find(0)->drain_notifications()) {
    if (const auto* const restored = std::get_if<consensus::RestoredSnapshot>(&news)) {
      try {
        restore(restored->state);
        storage::reload(step);
      } catch (const core::Malformed&) {
        step.refuse("the snapshot cannot be read: starts with an empty range");
      }
    }
    auto* const decided = std::get_if<consensus::DecidedCommand>(&news);
    if (decided == nullptr) continue;
    try {
      if (!unwrap_if_in_order(decided->command)) continue;
      const std::size_t versions = state_.version_store().version_count();
      reshaped = apply(*decided) || reshaped;
      for (const TabletState::Installed& installed : state_.take_installed()) {
        for (const auto& [key, value] : installed.writes) step.report_stored(key, value);
        transactions::commit_rows(step, installed.writes, installed.at, installed.outbox);
      }
      if (decided->command.type() == core::type_id<CollectGarbage>)
        step.count(metrics::kCollected,
                   static_cast<double>(versions - state_.version_store().version_count()));
      applied_.push_back(std::move(decided->command));
    } catch (const core::Malformed&) {
      step.refuse("entry " + std::to_string(decided->index) + " cannot be read");
    }
  }
  if (reshaped) storage::reload(step);
  // A copy that restarts must not split again: the new range may have moved away by then.
  if (reshaped || server().wants_snapshot(step))
    server_.with_part(step, 0,
                      [&](consensus::AnyServer& server) { server.compact(step, snapshot()); });
}

Tablet::Insides Tablet::insides() const {
  Insides shown = server().insides();
  shown.keys = key_count();
  return shown;
}

}  // namespace spanner
