#include "mechanisms/serving/users.h"

#include <algorithm>

#include "mechanisms/core/text.h"
#include "mechanisms/interfaces/store/access.h"
#include "mechanisms/serving/gateway/body.h"
#include "mechanisms/serving/unused_lease.h"

namespace serving {
namespace {

constexpr std::uint64_t kFlooding = 1;  // Key of TimerKind::arrival: the next request of a flood.
constexpr std::uint64_t kSurging = 2;   // Likewise, of a surge.

core::Invocation to_invocation(std::uint64_t id, std::uint64_t process,
                               const clients::KvOperation& wants,
                               const storage::InitialData& initial_data) {
  Request request = to_request(wants);
  request.operation = id;
  core::Invocation invocation = to_invocation(request, initial_data);
  invocation.id = id;
  invocation.process = process;
  invocation.key = wants.key;
  if (wants.function == Function::call) invocation.value = wants.endpoint;
  return invocation;
}

}  // namespace

Users::Users(const core::Roster& roster, const Settings& settings, Durable)
    : id_(roster.self),
      identity_(roster.identity),
      names_(roster.names),
      settings_(settings),
      upstreams_(roster, {.one_pool = settings.routing.one_pool, .flaws = settings.routing.flaws}),
      spans_(roster),
      mix_(roster, settings),
      local_cache_(settings.own.read, settings.own.keep) {}

const storage::InitialData& Users::initial_data() const {
  static const storage::InitialData kNone;
  const auto store =
      settings_.routing.connection_for(core::kStoreRequests, upstreams_.connections());
  return store ? upstreams_.connections()[*store].offer.initial_data : kNone;
}

void Users::start(Step& step) {
  upstreams_.start(step);
  on_settings(step, settings_);
}

void Users::on_settings(Step& step, const Settings& settings) {
  mix_.set(settings_, settings);
  settings_ = settings;
  // Sessions with an open request stay until it ends.
  if (sessions_.size() < settings.sessions) sessions_.resize(settings.sessions);
  upstreams_.set_flaws(step, settings.routing.flaws);
  local_cache_.reconfigure(settings.own.read, settings.own.keep, step.now);
  if (!settings.own.on) local_cache_.clear();
  drain_results(step);
  load_began_ = step.now;
  spare_.clear();
  for (std::size_t slot = settings.sessions; slot < sessions_.size(); ++slot)
    if (!sessions_[slot].open) spare_.insert(slot);
  step.cancel_timer(TimerKind::arrival);
  if (!is_closed_loop())
    for (Session& session : sessions_) session.resting = false;
  if (!settings.active) return;
  if (settings.rate > 0) return schedule_arrival(step);
  for (std::size_t slot = 0; slot < settings.sessions; ++slot)
    if (!sessions_[slot].open && !sessions_[slot].resting) rest(step, slot, {});
}

void Users::on_connection_setting(Step& step, std::size_t connection, std::string_view setting,
                                  std::string_view value) {
  upstreams_.set(step, connection, setting, value);
  drain_results(step);
}

// --- When requests begin.

void Users::on_timer(Step& step, core::Timer<TimerKind> timer) {
  if (timer.kind == TimerKind::think) {
    Session& session = sessions_[timer.key];
    session.resting = false;
    if (settings_.active && timer.key < settings_.sessions && !session.open &&
        (settings_.rate <= 0 || session.looks_back))
      begin(step, timer.key, draw(step, session));
  } else if (timer.key == kSurging) {
    begin_surge_request(step);
  } else if (timer.key == kFlooding) {
    send_flood_request(step);
  } else {
    on_arrival(step);
  }
  drain_results(step);
}

void Users::schedule_arrival(Step& step) {
  const workload::Arrivals arrivals(settings_.arrive, settings_.rate, load_began_);
  step.set_timer(TimerKind::arrival, arrivals.next_delay(*step.rng, step.now));
}

void Users::on_arrival(Step& step) {
  if (!settings_.active || settings_.rate <= 0) return;
  schedule_arrival(step);
  if (!has_room(step)) return;
  const std::size_t slot = allocate_extra_session();
  begin(step, slot, draw(step, sessions_[slot]));
}

void Users::rest(Step& step, std::size_t slot, core::Duration time) {
  sessions_[slot].resting = true;
  step.set_timer(TimerKind::think, slot, time);
}

void Users::continue_session(Step& step, std::size_t slot) {
  Session& session = sessions_[slot];
  if (slot >= settings_.sessions) {
    spare_.insert(slot);
    std::string().swap(session.wants.value);  // It may be from outside, and large.
    session.wants.headers.clear();
  } else if (session.looks_back) {
    rest(step, slot, settings_.read_back_after);
  } else if (is_closed_loop()) {
    // A local hit takes no time, so without a minimum a user would loop forever at one instant.
    const core::Duration least = std::chrono::milliseconds(session.began == step.now ? 1 : 0);
    rest(step, slot, std::max(settings_.think, least));
  }
}

bool Users::has_room(Step& step) const {
  if (counts_.open < kMaxOpen) return true;
  step.count(kAsked);
  step.count(kTurnedAway);
  return false;
}

std::size_t Users::allocate_extra_session() {
  if (!spare_.empty()) return spare_.extract(spare_.begin()).value();
  sessions_.emplace_back();
  return sessions_.size() - 1;
}

clients::KvOperation Users::draw(Step& step, Session& session) {
  if (std::exchange(session.looks_back, false)) {
    if (settings_.find_back) return {Function::find, session.wants.key, session.wants.value, ""};
    return {Function::get, session.wants.key, "", ""};
  }
  RequestMix::Draw drawn = mix_.draw(step, settings_);
  if (settings_.regional_keys && step.here.region != core::Region::none)
    drawn.operation.key = std::string(core::name_of(step.here.region)) + "/" + drawn.operation.key;
  session.intent = {.then = drawn.then};
  if (settings_.rate > 0) session.intent.user = step.rng->below(settings_.users) + 1;
  const double at = step.rng->uniform01();
  if (at < settings_.critical_share)
    session.intent.criticality = resilience::Criticality::critical_plus;
  else if (at < settings_.critical_share + settings_.sheddable)
    session.intent.criticality = resilience::Criticality::sheddable;
  return std::move(drawn.operation);
}

std::string Users::on_admin_command(Step& step, std::string_view line) {
  const auto words = core::split_words(line);
  if (!words.empty() && words[0] == "flood") return set_flood(step, words);
  if (!words.empty() && words[0] == "surge") return set_surge(step, words);
  clients::KvOperation wants;
  const std::string error = mix_.parse(words, wants);
  if (error.empty() && has_room(step)) begin(step, allocate_extra_session(), std::move(wants));
  drain_results(step);
  return error;
}

std::uint64_t Users::on_operation(Step& step, clients::KvOperation operation) {
  if (!mix_.supports(operation) || !has_room(step)) return 0;
  if (operation.function == Function::call) declare_body(operation.headers);
  const std::size_t slot = allocate_extra_session();
  begin(step, slot, std::move(operation));
  const std::uint64_t id = sessions_[slot].operation;
  drain_results(step);
  return id;
}

// --- A request.

std::uint64_t Users::new_number(Step& step) const {
  return static_cast<std::uint64_t>(id_) << 40 | step.numbers->take();
}

void Users::begin(Step& step, std::size_t slot, clients::KvOperation wants) {
  Session& session = sessions_[slot];
  session.wants = std::move(wants);
  session.open = true;
  session.resting = false;
  session.began = step.now;
  if (!session.intent.theft) step.count(kAsked);
  if (settings_.secret_values && is_write(session.wants.function))
    step.report_secret("card number", session.wants.value);
  session.process = std::exchange(idle_processes_[user_of(session, slot)], 0);
  if (session.process == 0) session.process = new_number(step);
  session.operation = new_number(step);
  const auto known = newest_versions_.find(session.wants.key);
  session.known_version = known == newest_versions_.end() ? 0 : known->second;
  session.lease = 0;
  ++counts_.open;
  step.invoke(to_invocation(session.operation, session.process, session.wants, initial_data()));
  if (identity_ == core::kNobody) return send(step, slot);
  session.brings_token = session.wants.headers.contains(interfaces::kAuthorization);
  if (session.brings_token) send(step, slot);
  else step.send(identity_, interfaces::GetToken{.id = slot, .user = user_of(session, slot)});
}

std::uint64_t Users::user_of(const Session& session, std::size_t slot) const {
  return session.intent.user != 0 ? session.intent.user : slot + 1;
}

Request Users::request_of(const Session& session, std::size_t slot) const {
  Request request = to_request(session.wants);
  // In the history it stays a call: the checkers of messages need offsets, which users never see.
  if (request.endpoint == kPublishRequests) {
    request.function = Function::send;
    request.endpoint = kDefaultTopic;
  }
  for (const auto& [name, value] : settings_.header)
    if (!value.empty()) request.headers.emplace(name, value);
  std::erase_if(request.headers, [](const auto& header) { return header.second.empty(); });
  request.operation = session.operation;
  request.criticality = session.intent.criticality;
  // Different user groups are different people and share no connections.
  const std::uint64_t group = static_cast<std::uint64_t>(id_) << 32;
  const std::uint64_t user = user_of(session, slot);
  request.user = group | user;
  request.connection = group | user % settings_.connections;
  return request;
}

void Users::send(Step& step, std::size_t slot) {
  Request request = request_of(sessions_[slot], slot);
  if (!sessions_[slot].intent.theft) spans_.begin(step, slot, request, /*is_own=*/false);
  if (settings_.own.on && request.function == Function::get && !sessions_[slot].brings_token) {
    const auto found = local_cache_.lookup(request.key, step.now, *step.rng);
    sessions_[slot].lease = found.lease;
    // A value that is expired or nearly so is requested as if it were not cached.
    if (found.answer == caching::ReadPath::LookupStatus::hit) {
      step.count(kOwnHits);
      Reply& reply = local_answer_.emplace(slot, Reply{}).second;
      reply.value = found.kept->value;
      reply.version = found.kept->version;
      reply.age = found.kept->age_at(step.now);
      return;
    }
  }
  if (!session_tokens_.empty()) request.session = session_tokens_[user_of(sessions_[slot], slot)];
  const auto connection =
      settings_.routing.connection_for(request_name(request), upstreams_.connections());
  if (connection)
    upstreams_[*connection].call(step, slot, std::move(request),
                                 sessions_[slot].began + settings_.deadline);
  else local_answer_.emplace(slot, unsupported_reply("no connection serves this request"));
}

void Users::on_timer(Step& step, UpstreamClient::Timer timer) {
  upstreams_.on_timer(step, timer);
  drain_results(step);
}

void Users::drain_results(Step& step) {
  if (const auto answer = std::exchange(local_answer_, std::nullopt))
    finish(step, answer->first, answer->second);
  while (const auto result = upstreams_.take_result()) {
    return_unused_lease(step, sessions_.at(result->tag).wants.key, *result);
    update_local_cache(step, result->tag, result->reply);
    finish(step, result->tag, result->reply, result->position);
  }
}

void Users::finish(Step& step, std::size_t slot, const Reply& reply, std::string position) {
  Session& session = sessions_[slot];
  const Function function = session.wants.function;
  spans_.end(step, slot, reply);
  if (!reply.session.positions.empty())
    session_tokens_[user_of(session, slot)].join_positions(reply.session);
  core::Completion completion = to_completion(function, reply);
  completion.id = session.operation;
  completion.version = std::move(position);
  if (reply.status == Status::unauthenticated) on_token_refused(step, slot, completion);
  // To turn a thief away is the right answer, and no user's failure.
  if (session.intent.theft && is_denied(reply.status)) completion.declined = true;
  // A request that may still take effect at any time is the last one of its process.
  if (completion.outcome != core::Outcome::unknown)
    idle_processes_[user_of(session, slot)] = session.process;
  step.complete(std::move(completion));
  if (function == Function::find && session.wants.key.empty() && reply.status == Status::ok)
    step.log("found " + std::to_string(core::split_words(reply.value).size()) + " rows with " +
             session.wants.value);
  session.open = false;
  --counts_.open;
  if (const auto theft = session.intent.theft)
    step.send(identity_,
              interfaces::ThiefResult{
                  .theft = *theft, .is_served = is_answered(reply.status), .reason = reply.reason});
  else count_outcome(step, session, to_outcome(reply.status));
  if (is_answered(reply.status)) record_staleness(step, session, reply);
  const auto then = std::exchange(session.intent.then, std::nullopt);
  if (!then || !is_answered(reply.status)) {
    session.intent = {};
    session.looks_back = (settings_.read_back || settings_.find_back) && settings_.rate <= 0 &&
                         slot < settings_.sessions && reply.status == Status::ok &&
                         function == Function::put;
    return continue_session(step, slot);
  }
  clients::KvOperation write{*then, session.wants.key, mix_.new_value(step, settings_), ""};
  if (*then == Function::cas && reply.status == Status::absent) write.function = Function::create;
  if (write.function == Function::cas) write.expected = reply.value;
  begin(step, slot, std::move(write));
}

void Users::count_outcome(Step& step, const Session& session, core::Outcome outcome) {
  const bool ok = outcome == core::Outcome::ok;
  ++(ok ? counts_.answered : outcome == core::Outcome::failed ? counts_.failed : counts_.unknown);
  step.count(ok ? kServed : kLeft);
  if (ok) step.timing(kUserLatency, core::to_ms(step.now - session.began));
  measure_outage(step, session, ok);
}

// An outage begins with a request that fails after the last success, and ends with the next one.
void Users::measure_outage(Step& step, const Session& session, bool ok) {
  if (!ok && !outage_began_ && session.began >= last_success_) outage_began_ = session.began;
  if (outage_began_) {
    longest_outage_ = std::max(longest_outage_, step.now - *outage_began_);
    step.gauge(kOutage, core::to_ms(longest_outage_));
  }
  if (!ok) return;
  last_success_ = step.now;
  outage_began_.reset();
}

// Cache what was read. Anything that was or may have been written is dropped, so the next read
// fetches it.
void Users::update_local_cache(Step& step, std::size_t slot, const Reply& reply) {
  const Session& session = sessions_[slot];
  if (settings_.own.on && to_outcome(reply.status) != core::Outcome::failed) {
    const Request request = request_of(session, slot);
    const bool misled = had_no_effect(request, reply);  // Perhaps by a value from this cache.
    for (const std::string& key : misled ? keys_of(request) : written_keys(request))
      local_cache_.invalidate(key, misled ? 0 : reply.version, step.now);
    if (request.function == Function::statements) local_cache_.clear();
  }
  const std::string& key = session.wants.key;
  if (session.lease == 0) return;
  if (reply.status == Status::ok && reply.siblings.empty())
    local_cache_.fill(key, session.lease, reply.value, reply.version, step.now - session.began,
                      step.now, *step.rng, reply.age);
  else local_cache_.fail_fetch(key, session.lease);
}

void Users::record_staleness(Step& step, const Session& session, const Reply& reply) {
  if (session.wants.function >= Function::txn) return;  // It is not about one key.
  const bool reads = session.wants.function == Function::get;
  if (reads) step.timing(kAge, core::to_ms(reply.age));
  if (reply.version == 0 || reply.status == Status::mismatch) return;
  if (reads && reply.version < session.known_version) step.count(kStale);
  if (newest_versions_.size() >= kMaxVersions) newest_versions_.clear();
  std::uint64_t& newest = newest_versions_[session.wants.key];
  newest = std::max(newest, reply.version);
}

// --- Tokens.

// Even without a token: the request may be public.
void Users::on_message(Step& step, core::NodeId from, const interfaces::UserToken& m) {
  if (from != identity_ || m.id >= sessions_.size()) return;
  sessions_[m.id].wants.headers[interfaces::kAuthorization] = m.authorization;
  sessions_[m.id].sign_in_error = m.error;
  send(step, m.id);
  drain_results(step);
}

void Users::on_token_refused(Step& step, std::size_t slot, core::Completion& completion) const {
  const Session& session = sessions_[slot];
  if (identity_ == core::kNobody || session.brings_token) return;
  if (session.sign_in_error.empty())
    step.send(identity_, interfaces::DiscardToken{.user = user_of(session, slot)});
  else completion.reason = session.sign_in_error + ", so users cannot sign in";
}

void Users::on_message(Step& step, core::NodeId from, const interfaces::ThiefRequest& m) {
  if (from != identity_ || !has_room(step)) return;
  const std::size_t slot = allocate_extra_session();
  clients::KvOperation wants = draw(step, sessions_[slot]);
  wants.headers[interfaces::kAuthorization] = m.authorization;
  sessions_[slot].intent = {.theft = m.theft};
  begin(step, slot, std::move(wants));
  drain_results(step);
}

// --- A surge.

void Users::begin_surge_request(Step& step) {
  if (surge_.rate <= 0) return;
  step.set_timer(TimerKind::arrival, kSurging, clients::next_arrival_delay(*step.rng, surge_.rate));
  if (!has_room(step)) return;
  const std::size_t slot = allocate_extra_session();
  clients::KvOperation wants = draw(step, sessions_[slot]);
  if (wants.function == Function::get && surge_.only_puts && !sessions_[slot].intent.then) {
    wants.function = Function::put;
    wants.value = mix_.new_value(step, settings_);
  }
  // Other operations have several keys, or need a key that holds their type of value.
  const bool takes_any_key = wants.function == Function::get || wants.function == Function::put ||
                             wants.function == Function::call;
  if (takes_any_key && !surge_.keys.empty())
    wants.key = surge_.keys[step.rng->below(surge_.keys.size())];
  begin(step, slot, std::move(wants));
}

std::string Users::set_surge(Step& step, const std::vector<std::string>& words) {
  if (words.size() == 2 && words[1] == "off") {
    surge_ = Surge{};
    return "";
  }
  double rate = 0;
  if (words.size() < 2 || !core::parse(words[1], rate) || !(rate >= 1 && rate <= 1e6))
    return "expected `surge RATE KEY ..` with a rate from 1 to 1000000, or `surge off`";
  surge_.rate = rate;
  surge_.only_puts = words.size() > 2 && words[2] == "put";
  // What follows `on` says what the surge is aimed at, for those who read the run.
  const auto first_key = words.begin() + (surge_.only_puts ? 3 : 2);
  surge_.keys.assign(first_key, std::find(first_key, words.end(), "on"));
  step.set_timer(TimerKind::arrival, kSurging, core::Duration{});
  return "";
}

// --- A flood.

void Users::send_flood_request(Step& step) {
  if (flood_rate_ <= 0) return;
  step.set_timer(TimerKind::arrival, kFlooding,
                 clients::next_arrival_delay(*step.rng, flood_rate_));
  Session nobody;
  nobody.wants = draw(step, nobody);
  nobody.intent.user = step.rng->below(settings_.users) + 1;
  nobody.operation = new_number(step);
  // Its ID 0 belongs to no call, so any reply is ignored.
  Request request = request_of(nobody, 0);
  request.patience = settings_.deadline;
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
  if (node == core::kNobody || node == id_) return "there is no other node `" + words[1] + "`";
  flooded_ = node;
  flood_rate_ = rate;
  send_flood_request(step);
  return "";
}

}  // namespace serving
