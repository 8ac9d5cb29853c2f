// Kept out of the header, so that each test does not have to recompile the cluster.
#include "tests/mechanisms/consensus/raft/cluster.h"

#include "mechanisms/core/codec.h"

namespace raft {

std::string ClusterInvariants::after(std::span<const StoreServer* const> all, std::size_t stepped) {
  std::vector<const Server*> servers;
  for (const StoreServer* node : all)
    servers.push_back(node != nullptr ? &node->server() : nullptr);
  const std::string violation = raft.after(servers, stepped);
  return violation.empty() ? store.after(all, stepped) : violation;
}

Cluster::Cluster(std::size_t servers, const raft::Settings& settings, std::uint64_t seed,
                 StoreSettings store)
    : Group(servers, {settings, store}, seed,
            {.rng_stream = "server", .cut_on_arrival = true, .stop_at_violation = true}),
      weather_rng_(core::derive_seed(seed, "weather")) {
  for (const core::NodeId id : ids) member(id).disk.server.all.try_emplace(0);
}

core::NodeId Cluster::leader() const {
  core::NodeId best = core::kNobody;
  for (const core::NodeId id : ids)
    if (up(id) && (*this)[id].is_leader() &&
        (best == core::kNobody || (*this)[id].term() > (*this)[best].term()))
      best = id;
  return best;
}

std::vector<Message> Cluster::sent(core::NodeId from, core::NodeId to) const {
  std::vector<Message> all;
  for (const Packet& packet : in_flight())
    if (packet.from == from && packet.to == to) all.push_back(packet.decode<Message>());
  return all;
}

void Cluster::send(core::NodeId from, core::NodeId to, const Message& message) {
  std::visit([&](const auto& m) { World::send(from, to, m); }, message);
}

void Cluster::settings_after_restart(const raft::Settings& settings) {
  node_settings.agreement = settings;
}

std::optional<ClientReply> Cluster::answer(std::uint64_t session, std::uint64_t serial) const {
  for (auto it = replies_.rbegin(); it != replies_.rend(); ++it)
    if (it->session == session && it->serial == serial) return *it;
  return {};
}

bool Cluster::done(std::uint64_t serial) const {
  const auto reply = answer(1, serial);
  return reply && reply->result.status == Status::ok;
}

void Cluster::set(core::NodeId id, const raft::Settings& settings, StoreSettings store) {
  step(id, [&](StoreServer& server, core::Step& s) { server.on_settings(s, {settings, store}); });
}

void Cluster::beat(core::NodeId id, int times) {
  for (; times > 0; --times) {
    fire(id, TimerKind::heartbeat);
    deliver();
  }
}

bool Cluster::elect(core::NodeId id) {
  pass(node_settings.agreement.election_timeout.high);
  fire(id, TimerKind::election);
  deliver();
  return (*this)[id].is_leader();
}

void Cluster::ask(core::NodeId to, Command command, core::NodeId client) {
  send(client, to, ClientRequest{std::move(command)});
}

std::uint64_t Cluster::begin(core::NodeId to, Function function, std::string key, std::string value,
                             std::string expected) {
  ask(to, {1, ++serial_, function, std::move(key), std::move(value), std::move(expected)});
  deliver(kClient, to);
  return serial_;
}

std::uint64_t Cluster::put(core::NodeId to, std::string key, std::string value) {
  const auto serial = begin(to, Function::put, std::move(key), std::move(value));
  deliver();
  return serial;
}

void Cluster::replace_disk(core::NodeId id, raft::Durable disk) {
  crash(id);
  member(id).disk.server.all[0] = std::move(disk);
  restart(id);
}

void Cluster::transmit(const Packet& packet) {
  const bool client = packet.from >= kClient || packet.to >= kClient;
  for (int copies = !client && weather_rng_.chance(weather.duplicate) ? 2 : 1; copies > 0;
       --copies) {
    if (!client && weather_rng_.chance(weather.loss)) continue;
    post(packet, weather_rng_.within(weather.delay));
  }
}

void Cluster::receive_outside(const Packet& packet) {
  replies_.push_back(std::get<ClientReply>(packet.decode<Message>()));
}

Durable disk_with_log(Term term, const std::vector<Term>& terms, core::NodeId voted_for) {
  Durable disk;
  disk.apply(SaveVote{term, voted_for});
  SaveEntries save{1, {}};
  for (const Term t : terms) {
    const std::string value = std::to_string(t) + "." + std::to_string(save.entries.size() + 1);
    save.entries.push_back(
        {t, Command{1000 + save.entries.size(), 1, Function::put, "k", value, ""}});
  }
  if (!terms.empty()) disk.apply(save);
  return disk;
}

std::vector<Term> terms_of(const Log& log) {
  std::vector<Term> terms;
  for (Index i = log.first(); i <= log.last(); ++i) terms.push_back(log.term(i));
  return terms;
}

AppendEntries appending(Term term, Index prev, Term prev_term, const std::vector<Entry>& entries,
                        Index commit) {
  return {term, prev, prev_term, commit, 0, entries};
}

Settings plain() {
  Settings settings;
  settings.pre_vote = false;
  settings.check_quorum = false;
  return settings;
}

Settings with_voters(std::uint32_t voters, Settings settings) {
  settings.voters = voters;
  return settings;
}

}  // namespace raft
