#include "mechanisms/serving/users.h"

#include <algorithm>
#include <bit>

#include "mechanisms/core/text.h"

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

}  // namespace

// --- The protocol.

UsersProtocol::UsersProtocol(const core::Roster& roster, const Settings& s)
    : settings(s),
      id_(roster.self),
      load_(make_load(s)),
      upstream_(0, kUpstream, roster.servers(), s.call),
      local_cache_(s.own.read, s.own.keep),
      keys_(s.keys) {}

void UsersProtocol::set(Step& step, const Settings& now) {
  if (now.keys != settings.keys) keys_ = workload::KeyGenerator(now.keys);
  settings = now;
  load_ = make_load(now);
  upstream_.set(step, settings.call);
  local_cache_.reconfigure(settings.own.read, settings.own.keep, step.now);
  if (!settings.own.on) local_cache_.clear();
}

clients::KvOperation UsersProtocol::draw(const Settings&, Step& step,
                                         clients::OperationGenerator& source, Session& session,
                                         std::uint64_t life) {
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
  session.own.user = rng.below(settings.users) + 1;
  const double at = rng.uniform01();
  if (at < settings.critical_share)
    session.own.criticality = resilience::Criticality::critical_plus;
  else if (at < settings.critical_share + settings.sheddable)
    session.own.criticality = resilience::Criticality::sheddable;
  return wants;
}

std::optional<std::string> UsersProtocol::parse_command(const std::vector<std::string>& words,
                                                        clients::KvOperation& into) const {
  if (words.size() != 3 || words[0] != "scan") return std::nullopt;
  into = {core::Function::get, words[1], words[2], ""};
  return "";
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
  if (idle_.empty()) idle_.push_back(number(step));
  session.process = idle_.back();
  idle_.pop_back();
  session.operation = number(step);
  const auto told = newest_versions_.find(session.wants.key);
  session.own.told = told == newest_versions_.end() ? 0 : told->second;
  session.own.lease = 0;
}

Request UsersProtocol::request(const Session& session) const {
  Request request = to_request(session.wants);
  if (is_scan(session.wants)) request.function = Function::scan;
  request.operation = session.operation;
  request.criticality = session.own.criticality;
  // Different user groups are different people and share no connections.
  const std::uint64_t group = static_cast<std::uint64_t>(id_) << 32;
  request.user = group | session.own.user;
  request.connection = group | session.own.user % settings.connections;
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
  upstream_.call(step, session.slot, std::move(asked), step.now + settings.deadline);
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
  if (reply.status == Status::ok)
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
  if (is_scan(session.wants) || session.wants.function == core::Function::txn) return;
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
  protocol_.upstream_.start(step);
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
  while (const auto result = protocol_.upstream_.take_result()) {
    protocol_.keep(step, sessions_.at(result->tag), result->reply);
    finish(step, result->tag, result->reply);
  }
}

void Users::finish(Step& step, std::size_t slot, const Reply& reply) {
  Session& session = sessions_[slot];
  core::Completion result = to_completion(session.wants.function, reply);
  if (result.outcome != core::Outcome::unknown) protocol_.idle_.push_back(session.process);
  complete(step, slot, std::move(result), to_outcome(reply.status));
  if (is_answered(reply.status)) protocol_.record_staleness(step, session, reply);
  const auto then = std::exchange(session.own.then, std::nullopt);
  if (!then || !is_answered(reply.status)) {
    session.own = {};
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

void Users::on_message(Step& step, core::NodeId from, const Reply& m) {
  protocol_.upstream_.on_reply(step, from, m);
  drain_upstream_results(step);
}

void Users::on_timer(Step& step, core::Timer<TimerKind> timer) {
  if (timer.kind == TimerKind::arrival && timer.key == kFlooding) return send_flood_request(step);
  Client::on_timer(step, timer);
  drain_upstream_results(step);
}

void Users::on_timer(Step& step, UpstreamClient::Timer timer) {
  protocol_.upstream_.on_timer(step, timer);
  drain_upstream_results(step);
}

void Users::send_flood_request(Step& step) {
  if (flood_rate_ <= 0) return;
  step.set_timer(TimerKind::arrival, kFlooding,
                 clients::next_arrival_delay(*step.rng, flood_rate_));
  Session nobody;
  nobody.wants = protocol_.draw(protocol_.settings, step, source_, nobody, step.numbers->next());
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
