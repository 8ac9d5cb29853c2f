#include "mechanisms/serving/upstreams.h"

#include <algorithm>

#include "mechanisms/serving/routing.h"

namespace serving {
namespace {

ConnectionSettings with_flaws(ConnectionSettings settings, const ConnectionFlaws& flaws) {
  settings.outliers.flaws = {.unlimited_ejection = flaws.unlimited_ejection};
  settings.breaker.flaws = {.half_open_unlimited = flaws.half_open_unlimited,
                            .count_rejections = flaws.count_rejections};
  return settings;
}

ConnectionSettings settings_of(const core::Connection& connection, const ConnectionFlaws& flaws) {
  return with_flaws(ConnectionSettings::of(connection), flaws);
}

}  // namespace

Upstreams::Upstreams(const core::Roster& roster, Options options)
    : names_(roster.names), one_pool_(options.one_pool), connections_(roster.upstream) {
  if (one_pool_ && !connections_.empty()) {
    clients_.emplace_back(0, kUpstream,
                          Callee{.name = connections_[0].group,
                                 .nodes = roster.servers(),
                                 .initial_data = connections_[0].offer.initial_data,
                                 .read_only_endpoints = read_only_endpoints(connections_),
                                 .caller = connections_.size() == 1 ? roster.self : core::kNobody},
                          settings_of(connections_[0], options.flaws));
    clients_.back().set_flaws(options.flaws);
    return;
  }
  const auto is_cache = [&](const core::Connection& connection) {
    return options.has_cache_metrics && connection.offer.is_side_cache && connections_.size() > 1;
  };
  for (const core::Connection& connection : connections_) {
    const auto shares_metrics = [&](const core::Connection& other) {
      return other.calls && is_cache(other) == is_cache(connection);
    };
    const bool is_alone = std::ranges::count_if(connections_, shares_metrics) == 1;
    clients_.emplace_back(static_cast<std::uint8_t>(clients_.size()),
                          is_cache(connection) ? kCacheUpstream : kUpstream,
                          Callee{.name = connection.group,
                                 .nodes = connection.nodes,
                                 .libraries = connection.libraries,
                                 .initial_data = connection.offer.initial_data,
                                 .read_only_endpoints = connection.offer.read_only_endpoints,
                                 .shards = connection.offer.shards,
                                 .has_only_statements = !connection.offer.is_store(),
                                 .caller = roster.self,
                                 .metrics_part = is_alone ? "" : "to " + connection.group},
                          settings_of(connection, options.flaws));
    clients_.back().set_flaws(options.flaws);
  }
}

void Upstreams::start(Step& step) {
  for (UpstreamClient& client : clients_) client.start(step);
}

void Upstreams::set(Step& step, std::size_t connection, std::string_view setting,
                    std::string_view value) {
  UpstreamClient& client = (*this)[connection];
  ConnectionSettings settings = client.settings();
  core::set_setting(settings, setting, value);
  client.set(step, settings);
}

void Upstreams::set_flaws(Step& step, const ConnectionFlaws& flaws) {
  for (UpstreamClient& client : clients_) {
    client.set_flaws(flaws);
    const ConnectionSettings settings = with_flaws(client.settings(), flaws);
    if (settings != client.settings()) client.set(step, settings);
  }
}

UpstreamClient* Upstreams::owner_of(std::uint64_t id) {
  for (UpstreamClient& client : clients_)
    if (client.owns_id(id)) return &client;
  return nullptr;
}

void Upstreams::on_message(Step& step, core::NodeId from, const Reply& m) {
  if (UpstreamClient* const client = owner_of(m.id)) client->on_reply(step, from, m);
}

void Upstreams::on_message(Step& step, core::NodeId from, const interfaces::CallResult& m) {
  if (UpstreamClient* const client = owner_of(m.id)) client->on_library_result(step, from, m);
}

void Upstreams::on_message(Step& step, core::NodeId from, const ProbeReply& m) {
  if (UpstreamClient* const client = owner_of(m.id)) client->on_probe_reply(step, from, m);
}

void Upstreams::on_message(Step&, core::NodeId from, const partitioning::Table& m) {
  for (UpstreamClient& client : clients_)
    if (clients_.size() == 1 || std::ranges::count(client.targets(), from) > 0) client.on_table(m);
}

void Upstreams::on_message(Step& step, core::NodeId from, const Instances& m) {
  for (UpstreamClient& client : clients_) client.on_instances(step, from, m);
}

void Upstreams::on_timer(Step& step, UpstreamClient::Timer timer) {
  if (UpstreamClient* const client = owner_of(timer.key)) client->on_timer(step, timer);
}

std::string Upstreams::on_admin_command(Step& step, std::string_view line) {
  std::vector<UpstreamClient*> clients;
  for (UpstreamClient& client : clients_) clients.push_back(&client);
  return UpstreamClient::run_admin_command(step, line, names_, clients);
}

std::optional<UpstreamClient::Result> Upstreams::take_result() {
  for (UpstreamClient& client : clients_)
    if (auto result = client.take_result()) return result;
  return std::nullopt;
}

bool Upstreams::reachable(core::Time now) {
  bool all_reachable = true;
  for (std::size_t i = 0; i < clients_.size(); ++i)
    if (clients_.size() == 1 || !connections_[i].offer.is_side_cache)
      all_reachable = clients_[i].reachable(now) && all_reachable;
  return all_reachable;
}

void Upstreams::add_to_insides(core::Time now, std::vector<core::BreakerView>& breakers,
                               UpstreamInsides& insides) {
  // Only one can show which node has which keys: the first, which is usually a cache.
  for (auto client = clients_.rbegin(); client != clients_.rend(); ++client)
    client->add_to_insides(now, breakers, insides);
}

}  // namespace serving
