// Ties the protocol together: client requests, their execution, the two timers, and the displayed
// state.
#include <set>

#include "mechanisms/consensus/pbft/pbft.h"
#include "mechanisms/interfaces/store/key_facts.h"
#include "mechanisms/interfaces/store/perform.h"

namespace pbft {
namespace {

// The store evicts a session after this many newer ones, and its last reply is then useless.

}  // namespace

Replica::Replica(const core::Roster& roster, const Settings& settings, Durable durable)
    : id_(roster.self),
      replicas_(roster.peers),
      names_(roster.names),
      settings_(settings),
      signer_(roster.self),
      view_(durable.view.view),
      changing_(durable.view.changing),
      stable_(std::move(durable.stable)) {
  store_ = consensus::Store({}, roster.initial_data);
  if (stable_.state.sequence > 0) store_ = core::decode<consensus::Store>(stable_.data);
  executed_ = last_ = stable_.state.sequence;
  began_ = std::move(durable.began);
  for (auto& [sequence, proposal] : durable.accepted) {
    Slot& slot = slots_[last_ = sequence];
    slot.digest = digest_of(proposal.requests);
    const Proposal restored{proposal.view, sequence, slot.digest};
    if (primary_of(proposal.view) != id_) slot.prepares[id_] = {restored, signer_.sign(restored)};
    slot.accepted = std::move(proposal);
  }
  for (auto& [sequence, proof] : durable.prepared) {
    slots_[sequence].commits[id_] = proof.proposal;
    slots_[sequence].prepared = std::move(proof);
  }
}

void Replica::start(Step& step) {
  if (changing_) start_view_change(step, view_);
  step.gauge(kView, static_cast<double>(view_));
  step.gauge(kCommitIndex, static_cast<double>(executed_));
  arm_timers(step);
}

std::size_t Replica::quorum_size() const {
  if (settings_.flaws.small_quorums) return max_faulty() + 1;
  return (replicas_.size() + max_faulty()) / 2 + 1;  // 2f + 1 of 3f + 1.
}

// Whether a quorum has signed this state.
bool Replica::is_checkpoint_proven(const StateDigest& state,
                                   const std::vector<Signature>& proof) const {
  std::set<core::NodeId> signers;
  for (const Signature& signature : proof)
    if (is_replica(signature.signer) && verify_signature(signature, state))
      signers.insert(signature.signer);
  return signers.size() >= quorum_size();
}

// --- Requests. A client sends to the primary, and to all replicas after a timeout (section 4.1).

void Replica::on_message(Step& step, core::NodeId from, const Request& m) {
  if (!has_valid_signature(m)) throw core::Malformed("not signed by a client");
  if (const auto* const done = answers_.find(m.command.session);
      done != nullptr && done->serial >= m.command.serial) {
    if (done->serial == m.command.serial) step.send(m.signature.signer, done->reply);
    return;
  }
  track_request(step, m);
  if (is_primary()) propose_queued_requests(step);
  else if (!is_replica(from) && !changing_) step.send(primary_of(view_), m);
}

void Replica::track_request(Step& step, const Request& request) {
  const std::uint64_t session = request.command.session;
  // Its client will retry.
  if (waiting_.size() >= clients::kMaxSessions && !waiting_.contains(session)) return;
  const auto [it, fresh] = waiting_.try_emplace(session, request);
  if (!fresh && it->second.command.serial >= request.command.serial) return arm_timers(step);
  it->second = request;
  if (is_primary()) queue_.push_back(session);
  arm_timers(step);
}

// Executes committed requests in order, skipping those already executed in an earlier view.
void Replica::execute_committed(Step& step) {
  const Sequence before = executed_;
  for (auto next = slots_.find(executed_ + 1); next != slots_.end() && next->second.committed;
       next = slots_.find(executed_ + 1)) {
    ++executed_;
    for (const Request& request : next->second.accepted->requests) reply_to_client(step, request);
    if (executed_ % settings_.checkpoint_every == 0 || executed_bytes_ >= consensus::kLogBytes)
      make_checkpoint(step);
  }
  if (executed_ == before) return;
  attempts_ = 0;
  if (!changing_) reset_view_timer(step);
  step.gauge(kCommitIndex, static_cast<double>(executed_));
  arm_timers(step);
  if (is_primary()) propose_queued_requests(step);
}

void Replica::reply_to_client(Step& step, const Request& request) {
  const consensus::Command& command = request.command;
  const Reply reply{.view = view_,
                    .session = command.session,
                    .serial = command.serial,
                    .result = store_.apply(step, command, false)};
  clients::report_applied(step, command, store_.rows());
  step.send(request.signature.signer, reply);
  answers_.record_reply(command.session, command.serial, reply);
  executed_bytes_ += command.key.size() + command.value.size() + command.expected.size();
  const auto waits = waiting_.find(command.session);
  if (waits != waiting_.end() && waits->second.command.serial <= command.serial)
    waiting_.erase(waits);
}

// --- Time.

// Progress was made: restart the timeout.
void Replica::reset_view_timer(Step& step) {
  if (std::exchange(patient_, false)) step.cancel_timer(TimerKind::patience);
}

// Arms the timers while anything is pending. Only backups time out the primary (section 4.4).
void Replica::arm_timers(Step& step) {
  const bool behind =
      missed_ > executed_ || (!slots_.empty() && slots_.rbegin()->first > executed_);
  if (!watching_ && (behind || changing_ || !waiting_.empty())) {
    watching_ = true;
    watched_ = executed_;
    step.set_timer(TimerKind::resend, settings_.resend);
  }
  if (patient_ || changing_ || waiting_.empty() || is_primary()) return;
  patient_ = true;
  step.set_timer(TimerKind::patience, view_change_timeout());
}

void Replica::on_timer(Step& step, core::Timer<TimerKind> timer) {
  if (timer.kind == TimerKind::patience) {
    patient_ = false;
    if (changing_ || !waiting_.empty()) start_view_change(step, view_ + 1);
    return;
  }
  watching_ = false;
  fetching_ = 0;
  if (executed_ == watched_) {
    missed_ = 0;
    send_to_peers(step, Status{.view = view_, .executed = executed_});
    if (changing_) send_to_peers(step, changes_.at(id_));
    else if (!is_primary()) forward_to_primary(step);
  }
  arm_timers(step);
}

// Forwards some of the waiting requests; the rest follow once these are executed.
void Replica::forward_to_primary(Step& step) const {
  std::size_t left = 16;
  for (auto entry = waiting_.begin(); entry != waiting_.end() && left > 0; ++entry, --left)
    step.send(primary_of(view_), entry->second);
}

void Replica::on_settings(Step& step, const Settings& settings) {
  settings_ = settings;
  arm_timers(step);
}

std::string Replica::on_admin_command(Step& step, std::string_view command_line) {
  if (command_line != "change-view") return "expected change-view";
  start_view_change(step, view_ + 1);
  return "";
}

// --- Displayed state.

Insides Replica::insides() const {
  constexpr Sequence kShown = 8;
  const Sequence last = slots_.empty() ? executed_ : std::max(executed_, slots_.rbegin()->first);
  Insides shown{view_, primary_of(view_), stable_.state.sequence, last, executed_, {},
                {},    store_.key_count()};
  for (Sequence i = std::max(stable_.state.sequence, last < kShown ? 0 : last - kShown) + 1;
       i <= last; ++i) {
    const auto slot = slots_.find(i);
    const bool accepted = slot != slots_.end() && slot->second.accepted;
    shown.newest.push_back(accepted ? slot->second.accepted->view + 1 : 0);
    std::string& text = shown.text.emplace_back();
    if (!accepted) continue;
    for (const Request& request : slot->second.accepted->requests) {
      // Built after every step, and a batch may have thousands of requests.
      if (text.size() > 60) {
        text += " ..";
        break;
      }
      const consensus::Command& command = request.command;
      text += (text.empty() ? "" : " ") +
              clients::format_write(command.function, command.key, command.value);
    }
  }
  return shown;
}

core::RoleInfo Replica::role_info() const {
  if (changing_) return {"changing view", view_};
  return {is_primary() ? "primary" : "backup", view_};
}

}  // namespace pbft
