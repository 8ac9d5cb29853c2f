#include "mechanisms/serving/users.h"

#include <algorithm>
#include <bit>

#include "mechanisms/core/text.h"
#include "mechanisms/serving/unused_lease.h"

namespace serving {
namespace {

constexpr std::uint64_t kFlooding = 1;  // Key of TimerKind::arrival: the next request of a flood.

clients::LoadSettings make_load(const UsersSettings& settings) {
  clients::LoadSettings load;
  load.active = settings.active;
  load.rate = settings.rate;
  load.arrive = settings.arrive;
  load.sessions = settings.sessions;
  load.think = settings.think;
  load.give_up = {};  // Their calls end by themselves, after `deadline`.
  return load;
}

// The first operation of an action.
core::Function function_of(workload::OperationType action) {
  using workload::OperationType;
  if (action == OperationType::update || action == OperationType::insert)
    return core::Function::put;
  if (action == OperationType::append) return core::Function::append;
  return action == OperationType::remove ? core::Function::del : core::Function::get;
}

// The store operations that the mix can draw.
core::Operations operations_of(const workload::MixSettings& mix) {
  using workload::MixPreset;
  core::Operations used{Function::get, Function::put};
  const bool own = mix.mix == MixPreset::own;
  if (own && mix.appends > 0) used.insert(Function::append);
  if (own && mix.deletes > 0) used.insert(Function::del);
  if (own && mix.cas > 0) used = used | core::Operations{Function::cas, Function::create};
  if (own ? mix.scans > 0 : mix.mix == MixPreset::ycsb_e) used.insert(Function::scan);
  if (mix.counters > 0) used.insert(Function::add);
  if (mix.sets > 0) used.insert(Function::insert);
  if (mix.transactions > 0) used.insert(Function::txn);
  return used;
}

std::string parse_put_many(const std::vector<std::string>& words, clients::KvOperation& into) {
  std::uint64_t count = 0, bytes = 0;
  if (!core::parse(words[1], count) || !core::parse(words[2], bytes) || count < 1 ||
      count > 10000 || bytes > 64 * 1024 || count * bytes > 16 * 1024 * 1024)
    return "a transaction must have 1 to 10000 keys of at most 64 KiB each, and at most 16 MiB in "
           "total";
  std::vector<clients::Access> puts;
  for (std::uint64_t i = 0; i < count; ++i)
    puts.push_back({true, "batch-" + std::to_string(i), std::string(bytes, '-')});
  into = {Function::txn, "", clients::format_accesses(puts), ""};
  return "";
}

std::string mix_error(const UsersSettings& settings, const core::Offer& offer) {
  const std::vector<std::string> served = request_names(offer);
  for (const auto& [name, weight] : settings.request)
    if (std::ranges::count(served, name) == 0) {
      const std::string near = core::closest_match(name, served);
      return "nothing that it is connected to serves `" + name + "`" +
             (near.empty() ? "" : ", did you mean `" + near + "`?");
    }
  if (!served.empty() &&
      std::ranges::none_of(served, [&](const auto& name) { return settings.weight_of(name) > 0; }))
    return "every request has the weight 0";
  if (!offer.is_store()) return "";
  const core::Operations wanted = operations_of(settings.mix);
  core::Operations missing;
  for (std::size_t i = 0; i < names(Function{}).size(); ++i)
    if (const auto function = static_cast<Function>(i);
        wanted.contains(function) && !offer.operations.contains(function))
      missing.insert(function);
  if (missing.empty()) return "";
  return "its mix needs " + missing.to_text() + ", but the store has only " +
         (offer.operations & core::kStoreOperations).to_text();
}

}  // namespace

core::Contract UsersSettings::contract(const core::GroupContext& group) const {
  core::Contract result = routing.forwarding_contract(group);
  if (result.error.empty()) result.error = mix_error(*this, result.offer);
  if (const auto served = request_names(result.offer); served.size() > 1)
    for (const std::string& name : served)
      result.default_entries.emplace_back("request." + name, "1");
  for (const core::Connection& connection : group.connections)
    if (connection.offer.is_topic() && !connection.offer.has_one_topic)
      result.references.push_back({.group = connection.group, .topic = std::string(kDefaultTopic)});
  if (own.on)
    revoke_guarantee(result.offer, core::Property::linearizable,
                     "`" + group.name + "` cache what they read");
  result.offer = {.guarantees = std::move(result.offer.guarantees)};  // Nobody calls users.
  return result;
}

// --- The protocol.

UsersProtocol::UsersProtocol(const core::Roster& roster, const Settings& s)
    : settings(s),
      id_(roster.self),
      load_(make_load(s)),
      upstreams_(roster, {.one_pool = s.routing.one_pool, .flaws = s.routing.flaws}),
      offer_(s.routing.forwarding_contract({.name = "", .connections = roster.upstream}).offer),
      request_names_(request_names(offer_)),
      local_cache_(s.own.read, s.own.keep),
      keys_(s.keys) {
  if (request_names_.empty()) request_names_.emplace_back(core::kStoreRequests);
}

void UsersProtocol::set(Step& step, const Settings& now) {
  if (now.keys != settings.keys) keys_ = workload::KeyGenerator(now.keys);
  settings = now;
  load_ = make_load(now);
  upstreams_.set_flaws(step, settings.routing.flaws);
  local_cache_.reconfigure(settings.own.read, settings.own.keep, step.now);
  if (!settings.own.on) local_cache_.clear();
}

const std::string& UsersProtocol::draw_request_name(core::Rng& rng) const {
  if (request_names_.size() == 1) return request_names_[0];
  double total = 0;
  for (const std::string& name : request_names_) total += settings.weight_of(name);
  double left = rng.uniform01() * total;
  for (const std::string& name : request_names_) {
    left -= settings.weight_of(name);
    if (left < 0) return name;
  }
  return request_names_.back();
}

clients::KvOperation UsersProtocol::draw_store_operation(Step& step,
                                                         clients::OperationGenerator& source,
                                                         Session& session, std::uint64_t life) {
  using workload::OperationType;
  core::Rng& rng = *step.rng;
  const workload::MixSettings& mix = settings.mix;
  clients::KvOperation wants;
  if (rng.chance(mix.transactions)) {
    wants = source.draw_transaction(rng, keys_, mix.reads, life, settings.value_bytes);
  } else {
    const OperationType action = workload::draw_action(rng, mix);
    std::string key = action == OperationType::insert          ? keys_.add()
                      : mix.mix == workload::MixPreset::ycsb_d ? keys_.pick_latest(rng)
                                                               : keys_.pick(rng);
    const core::Function update =
        clients::OperationGenerator::draw_data_type(rng, mix.counters, mix.sets, key);
    core::Function function = function_of(action);
    if (update != core::Function::put && action != OperationType::read &&
        action != OperationType::scan)
      function = update;
    else if (action == OperationType::read_modify_write) session.own.then = core::Function::put;
    else if (action == OperationType::compare_and_swap) session.own.then = core::Function::cas;
    wants = source.make_operation(rng, function, std::move(key), life, settings.value_bytes);
    if (action == OperationType::scan) wants.value = wants.key + "~";
  }
  return wants;
}

clients::KvOperation UsersProtocol::draw(const Settings&, Step& step,
                                         clients::OperationGenerator& source, Session& session,
                                         std::uint64_t life) {
  core::Rng& rng = *step.rng;
  if (std::exchange(session.own.reads_back, false))
    return {Function::get, session.wants.key, "", ""};
  clients::KvOperation wants;
  if (const std::string& name = draw_request_name(rng); name == core::kStoreRequests) {
    wants = draw_store_operation(step, source, session, life);
  } else {
    wants.function = Function::call;
    wants.endpoint = name;
    wants.key = keys_.pick(rng);
    wants.value = source.value(life, settings.value_bytes);
  }
  if (settings.rate > 0) session.own.user = rng.below(settings.users) + 1;
  const double at = rng.uniform01();
  if (at < settings.critical_share)
    session.own.criticality = resilience::Criticality::critical_plus;
  else if (at < settings.critical_share + settings.sheddable)
    session.own.criticality = resilience::Criticality::sheddable;
  return wants;
}

std::optional<std::string> UsersProtocol::parse_command(const std::vector<std::string>& words,
                                                        clients::KvOperation& into) const {
  if (words.size() >= 2 && words.size() <= 4 && words[0] == "call") {
    if (!offer_.has_endpoint(words[1]))
      return "nothing that it is connected to has an endpoint `" + words[1] + "`";
    into = {.function = Function::call,
            .key = words.size() > 2 ? words[2] : keys_.name(0),
            .value = words.size() > 3 ? words[3] : "1",
            .expected = "",
            .endpoint = words[1]};
    return "";
  }
  if (words.size() == 3 && words[0] == "put-many")
    return offer_.operations.contains(Function::txn) ? parse_put_many(words, into)
                                                     : "the store has no transactions";
  if (words.size() != 3 || words[0] != "scan") return std::nullopt;
  into = {core::Function::get, words[1], words[2], ""};
  return "";
}

bool UsersProtocol::supports(const clients::KvOperation& operation) const {
  return is_valid_request(operation) && offer_.operations.contains(operation.function);
}

std::string UsersProtocol::recorded_value(const Session& session) {
  return session.wants.function == Function::call ? session.wants.endpoint
                                                  : ProtocolBase::recorded_value(session);
}

bool UsersProtocol::can_start_session(Step& step, const clients::OperationCounts& counts) {
  if (counts.open < kMaxOpen) return true;
  step.count(kAsked);
  step.count(kTurnedAway);
  return false;
}

std::uint64_t UsersProtocol::number(Step& step) const {
  return static_cast<std::uint64_t>(id_) << 40 | step.numbers->take();
}

void UsersProtocol::begin(Step& step, Session& session) {
  step.count(kAsked);
  if (session.process == 0) session.process = number(step);
  session.operation = number(step);
  const auto told = newest_versions_.find(session.wants.key);
  session.own.told = told == newest_versions_.end() ? 0 : told->second;
  session.own.lease = 0;
}

Request UsersProtocol::request(const Session& session) const {
  Request request = to_request(session.wants);
  if (is_scan(session.wants)) request.function = Function::scan;
  // In the history it stays a call: the checkers of messages need offsets, which users never see.
  if (request.endpoint == kPublishRequests) {
    request.function = Function::send;
    request.endpoint = kDefaultTopic;
  }
  request.operation = session.operation;
  request.criticality = session.own.criticality;
  // Different user groups are different people and share no connections.
  const std::uint64_t group = static_cast<std::uint64_t>(id_) << 32;
  const std::uint64_t user = session.own.user != 0 ? session.own.user : session.slot + 1;
  request.user = group | user;
  request.connection = group | user % settings.connections;
  return request;
}

void UsersProtocol::send(Step& step, Session& session) {
  Request asked = request(session);
  if (settings.own.on && asked.function == Function::get) {
    const auto found = local_cache_.lookup(asked.key, step.now, *step.rng);
    session.own.lease = found.lease;
    // A value that is expired or nearly so is requested as if it were not cached.
    if (found.answer == caching::ReadPath::LookupStatus::hit) {
      step.count(kOwnHits);
      Reply& reply = hit_.emplace(session.slot, Reply{}).second;
      reply.value = found.kept->value;
      reply.version = found.kept->version;
      reply.age = found.kept->age_at(step.now);
      return;
    }
  }
  const auto connection =
      settings.routing.connection_for(request_name(asked), upstreams_.connections());
  if (!connection) {
    hit_.emplace(session.slot, unsupported_reply("no connection serves this request"));
    return;
  }
  upstreams_[*connection].call(step, session.slot, std::move(asked), step.now + settings.deadline);
}

// Cache what was read. Anything that was or may have been written is dropped, so the next read
// fetches it.
void UsersProtocol::keep(Step& step, const Session& session, const Reply& reply) {
  if (settings.own.on && to_outcome(reply.status) != core::Outcome::failed) {
    const Request asked = request(session);
    const bool misled = had_no_effect(asked, reply);  // Perhaps by a value from this cache.
    for (const std::string& key : misled ? keys_of(asked) : written_keys(asked))
      local_cache_.invalidate(key, misled ? 0 : reply.version, step.now);
  }
  const std::string& key = session.wants.key;
  if (session.own.lease == 0) return;
  if (reply.status == Status::ok && reply.siblings.empty())
    local_cache_.fill(key, session.own.lease, reply.value, reply.version, step.now - session.began,
                      step.now, *step.rng, reply.age);
  else local_cache_.fail_fetch(key, session.own.lease);
}

void UsersProtocol::count(Step& step, core::Outcome outcome) {
  const bool ok = outcome == core::Outcome::ok;
  last_ = last_ << 1 | (ok ? 1 : 0);
  last_count_ = std::min<std::uint64_t>(last_count_ + 1, 64);
  step.gauge(kSuccess, std::popcount(last_) * 100.0 / static_cast<double>(last_count_));
  step.count(ok ? kServed : kLeft);
}

void UsersProtocol::record_staleness(Step& step, const Session& session, const Reply& reply) {
  if (is_scan(session.wants) || session.wants.function >= core::Function::txn) return;
  const bool reads = session.wants.function == core::Function::get;
  if (reads) step.timing(kAge, core::to_ms(reply.age));
  if (reply.version == 0 || reply.status == Status::mismatch) return;
  if (reads && reply.version < session.own.told) step.count(kStale);
  if (newest_versions_.size() >= kMaxTold) newest_versions_.clear();
  std::uint64_t& told = newest_versions_[session.wants.key];
  told = std::max(told, reply.version);
}

// --- The node.

void Users::start(Step& step) {
  protocol_.upstreams_.start(step);
  on_settings(step, protocol_.settings);
}

void Users::on_settings(Step& step, const Settings& settings) {
  protocol_.set(step, settings);
  drain_upstream_results(step);
  Client::on_settings(step, settings);
}

void Users::drain_upstream_results(Step& step) {
  if (const auto hit = std::exchange(protocol_.hit_, std::nullopt))
    finish(step, hit->first, hit->second);
  while (const auto result = protocol_.upstreams_.take_result()) {
    return_unused_lease(step, sessions_.at(result->tag).wants.key, *result);
    protocol_.keep(step, sessions_.at(result->tag), result->reply);
    finish(step, result->tag, result->reply, result->position);
  }
}

void Users::finish(Step& step, std::size_t slot, const Reply& reply, std::string position) {
  Session& session = sessions_[slot];
  core::Completion result = to_completion(session.wants.function, reply);
  result.version = std::move(position);
  complete(step, slot, std::move(result), to_outcome(reply.status));
  if (is_answered(reply.status)) protocol_.record_staleness(step, session, reply);
  const auto then = std::exchange(session.own.then, std::nullopt);
  if (!then || !is_answered(reply.status)) {
    const Settings& settings = protocol_.settings;
    session.own = {.reads_back = settings.read_back && settings.rate <= 0 &&
                                 slot < settings.sessions && reply.status == Status::ok &&
                                 session.wants.function == Function::put};
    return continue_session(step, slot);
  }
  clients::KvOperation write{*then, session.wants.key,
                             source_.value(step.numbers->next(), protocol_.settings.value_bytes),
                             ""};
  if (*then == core::Function::cas && reply.status == Status::absent)
    write.function = core::Function::create;
  if (write.function == core::Function::cas) write.expected = reply.value;
  begin(step, slot, std::move(write));
}

void Users::on_timer(Step& step, core::Timer<TimerKind> timer) {
  if (timer.kind == TimerKind::arrival && timer.key == kFlooding) return send_flood_request(step);
  Client::on_timer(step, timer);
  drain_upstream_results(step);
}

void Users::on_timer(Step& step, UpstreamClient::Timer timer) {
  protocol_.upstreams_.on_timer(step, timer);
  drain_upstream_results(step);
}

void Users::send_flood_request(Step& step) {
  if (flood_rate_ <= 0) return;
  step.set_timer(TimerKind::arrival, kFlooding,
                 clients::next_arrival_delay(*step.rng, flood_rate_));
  Session nobody;
  nobody.wants = protocol_.draw(protocol_.settings, step, source_, nobody, step.numbers->next());
  nobody.own.user = step.rng->below(protocol_.settings.users) + 1;
  nobody.operation = protocol_.number(step);
  // Its ID 0 belongs to no call, so any reply is ignored.
  Request request = protocol_.request(nobody);
  request.patience = protocol_.settings.deadline;
  step.send(flooded_, std::move(request));
}

std::string Users::set_flood(Step& step, const std::vector<std::string>& words) {
  if (words.size() == 2 && words[1] == "off") {
    flood_rate_ = 0;
    return "";
  }
  double rate = 0;
  if (words.size() != 3 || !core::parse(words[2], rate) || rate <= 0 || rate > 1e6)
    return "expected `flood NODE RATE` or `flood off`";
  const core::NodeId node = names_.find(words[1]);
  if (node == core::kNobody || node == protocol_.id_)
    return "there is no other node `" + words[1] + "`";
  flooded_ = node;
  flood_rate_ = rate;
  send_flood_request(step);
  return "";
}

std::string Users::on_admin_command(Step& step, std::string_view line) {
  if (const auto words = core::split_words(line); !words.empty() && words[0] == "flood")
    return set_flood(step, words);
  const std::string refused = Client::on_admin_command(step, line);
  drain_upstream_results(step);
  return refused;
}

std::uint64_t Users::on_operation(Step& step, clients::KvOperation wants) {
  const std::uint64_t number = Client::on_operation(step, std::move(wants));
  drain_upstream_results(step);
  return number;
}

}  // namespace serving
