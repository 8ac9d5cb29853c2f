#include "mechanisms/coordination/server.h"

#include <algorithm>

namespace coordination {

void Server::start(Step& step) {
  agreement_.start(step);
  drain_notifications(step);
}

void Server::on_timer(Step& step, core::Timer<TimerKind> timer) {
  service_.on_timer(step, timer);
  drain_notifications(step);
}

void Server::on_settings(Step& step, const Settings& settings) {
  service_.on_settings(step, settings.service);
  agreement_.with_part(step, 0,
                       [&](Agreement& item) { item.on_settings(step, settings.agreement); });
}

std::string Server::on_admin_command(Step& step, std::string_view command_line) {
  std::string refused;
  if (command_line == "compact") refused = service_.propose_locally(step, CommandType::compact);
  else if (command_line == "disarm") refused = service_.propose_locally(step, CommandType::disarm);
  else
    agreement_.with_part(
        step, 0, [&](Agreement& item) { refused = item.on_admin_command(step, command_line); });
  drain_notifications(step);
  return refused;
}

Insides Server::insides() const {
  Insides shown = make_insides(service_);
  const auto log = agreement().insides();
  shown.leader = agreement().leader();
  shown.last = log.last;
  shown.commit = log.commit;
  shown.epochs.assign(log.newest.begin(), log.newest.end());
  for (Index i = log.last + 1 - log.newest.size(); i <= log.last; ++i)
    shown.entries.push_back(lines_[i % kLines].text);
  return shown;
}

// Exchanges the protocol's output and the service's requests until neither has any left.
void Server::drain_notifications(Step& step) {
  for (bool more = true; more;) {
    service_.on_leader_changed(step, agreement().leader());
    const auto news = agreement_.find(0)->drain_notifications();
    for (const consensus::Notification& notification : news)
      std::visit([&](const auto& event) { on_notification(step, event); }, notification);
    const Service::AgreementRequests requests = service_.take_agreement_requests();
    for (const Command& command : requests.proposals) {
      bool taken = false;
      agreement_.with_part(step, 0, [&](Agreement& item) {
        taken = static_cast<bool>(item.propose(step, command));
      });
      if (!taken) service_.on_proposal_rejected(step, command);
    }
    for (const std::uint64_t read : requests.reads)
      agreement_.with_part(step, 0, [&](Agreement& item) { item.read(step, read); });
    more = !news.empty() || !requests.proposals.empty() || !requests.reads.empty();
  }
  if (agreement().wants_snapshot(step))
    agreement_.with_part(
        step, 0, [&](Agreement& item) { item.compact(step, core::encode(service_.state())); });
  decode_log_tail();
  const State& state = service_.state();
  step.gauge(metrics::kSessions, static_cast<double>(state.sessions().size()));
  step.gauge(metrics::kWatches, static_cast<double>(service_.watches()));
  step.gauge(metrics::kSpace, static_cast<double>(state.tree().used_bytes()));
  step.gauge(metrics::kAlarm, state.has_space_alarm() ? 1 : 0);
}

// Clients and watchers on other servers hear of a decision only with the leader's next message. If
// no later entry is under way, that would be the next heartbeat, so start a round now by reading.
void Server::on_notification(Step& step, const consensus::DecidedCommand& news) {
  constexpr std::uint64_t kNobodysRead = 0;  // The service numbers its reads from 1.
  service_.apply(step, news.index, news.command);
  if (agreement().is_leader() && news.index == agreement().last())
    agreement_.with_part(step, 0, [&](Agreement& item) { item.read(step, kNobodysRead); });
}

// The last entries are shown after every step, but decoded only once.
void Server::decode_log_tail() {
  const Index last = agreement().last();
  for (Index i = std::max(agreement().compacted(), last < kLines ? 0 : last - kLines) + 1;
       i <= last; ++i) {
    LogLine& line = lines_[i % kLines];
    if (line.index == i && line.epoch == agreement().epoch(i)) continue;
    line = {i, agreement().epoch(i), format_command(agreement().command(i))};
  }
}

}  // namespace coordination
