#include "mechanisms/replication/leaderless/library.h"

#include <algorithm>
#include <bit>
#include <set>

#include "mechanisms/core/text.h"

namespace leaderless {

using interfaces::CallResult;
using interfaces::CallStatus;

namespace {

// Operation numbers are unique within a run, because the client's id is in the high
// bits.
constexpr unsigned kNumberBits = 40;

// The live values, latest stamp first, so that the order does not depend on which nodes responded.
std::vector<Value> live_values(const Versions& versions) {
  std::vector<Value> values;
  for (const Value& value : versions.values())
    if (!value.gone) values.push_back(value);
  std::stable_sort(values.begin(), values.end(), [](const Value& a, const Value& b) {
    return std::tie(b.stamp, b.text) < std::tie(a.stamp, a.text);
  });
  return values;
}

std::string join_words(const std::set<std::string>& elements) {
  std::string text;
  for (const auto& word : elements) text += (text.empty() ? "" : " ") + word;
  return text;
}

std::set<std::string> union_of(const std::vector<Value>& values) {
  std::set<std::string> elements;
  for (const Value& value : values)
    for (auto& word : core::split_words(value.text)) elements.insert(std::move(word));
  return elements;
}

interfaces::SessionToken token_for(const std::string& key, core::NodeId store,
                                   const Versions& versions) {
  interfaces::SessionToken token;
  interfaces::SessionToken::Counters& counters = token.contexts[key][store];
  for (const auto& [node, count] : versions.context().counts) counters[{.replica = node}] = count;
  return token;
}

}  // namespace

void LibraryProtocol::start_call(Session& session) {
  const interfaces::Call& call = session.call;
  session.own = {};
  session.wants = {.function = core::Function::get, .key = call.key, .value = "", .expected = ""};
  if (call.function == core::Function::get) return;
  // Reading again would replace what others have written since the request's own read. A set is
  // safe from that, because its write includes what it replaces.
  const auto* const context = call.session.context_of(call.key, servers_.front());
  if (context != nullptr && settings_.merge != SiblingMerge::set) {
    Base::start_call(session);
    for (const auto& [id, count] : *context) session.own.context.counts[id.replica] = count;
  } else if (!settings_.read_first) {
    start_write(session, seen_[{call.user, call.key}]);
  }
}

void LibraryProtocol::start_write(Session& session, const Versions& seen) const {
  Base::start_call(session);
  session.own.context = seen.context();
  if (settings_.merge != SiblingMerge::set || session.call.function != core::Function::put) return;
  std::vector<Value> values = live_values(seen);
  values.emplace_back().text = session.call.value;
  session.wants.value = join_words(union_of(values));
}

void LibraryProtocol::begin(core::Step& step, Session& session) const {
  session.operation = static_cast<std::uint64_t>(id_) << kNumberBits | step.numbers->take();
}

core::NodeId LibraryProtocol::pinned_server(const Session& session,
                                            core::NodeId only_server) const {
  const bool has_own = !may_write(session) && settings_.read_server != 0;
  return has_own ? core::NodeId(settings_.read_server) : only_server;
}

// A write cannot be retried, so it goes to a node that has just proved to be alive.
core::NodeId LibraryProtocol::target(core::Step& step, const Session& session) const {
  if (session.own.coordinator != core::kNobody) return session.own.coordinator;
  std::vector<core::NodeId> others = servers_;
  std::erase(others, session.target);
  // Another region's quorum may lack the user's writes, so a first attempt leaves a silent region
  // only if there is no time for a second.
  if (session.call.timeout < 2 * settings_.library.attempt_timeout)
    others = silent_servers.remove_from(std::move(others));
  // After a timeout any will do, for the whole region may be down.
  if (session.target == core::kNobody) others = step.locations.nearest(step.here, others);
  others = silent_servers.remove_from(std::move(others));
  return others.empty() ? session.target : others[step.rng->below(others.size())];
}

Request LibraryProtocol::request(const Session& session) const {
  Request request;
  request.id = session.operation;
  core::parse(core::name_of(session.wants.function), request.function);
  request.key = session.wants.key;
  request.value = session.wants.value;
  request.n = settings_.n;
  request.r = settings_.r;
  request.w = settings_.w;
  request.context = session.own.context;
  return request;
}

clients::ReplyAction LibraryProtocol::on_receive(core::Step&, core::NodeId from, const Reply&,
                                                 Session& session) {
  session.own.coordinator = from;
  return clients::ReplyAction::end(core::Outcome::ok);
}

std::optional<CallResult> LibraryProtocol::end_operation(core::Step& step, Session& session,
                                                         const Reply& m, const core::Completion&) {
  if (m.status == Status::refused)
    return CallResult{.status = CallStatus::unavailable, .reason = "refuses requests: " + m.why};
  if (m.status != Status::ok)
    return CallResult{.status = may_write(session) ? CallStatus::unknown : CallStatus::unavailable,
                      .reason = "has too few replicas that answer"};
  const interfaces::Call& call = session.call;
  step.timing(may_write(session) ? kWriteLatency : kReadLatency,
              core::to_ms(step.now - session.began));
  if (!settings_.read_first) seen_[{call.user, call.key}] = m.versions;
  if (may_write(session)) {
    last_writes_[call.user] = {.key = call.key, .context = m.versions.context()};
    // The request's next write may replace this one, but not a sibling that it has not read.
    if (!call.session.contexts.contains(call.key) || m.versions.values().size() > 1)
      return CallResult{};
    return CallResult{.session = token_for(call.key, servers_.front(), m.versions)};
  }
  if (m.versions.values().size() > 1) step.count(kSiblingReads);
  if (call.function == core::Function::get) {
    check_read_back(step, call, m.versions);
    CallResult result = merge_siblings(m.versions);
    result.session = token_for(call.key, servers_.front(), m.versions);
    return result;
  }
  if (call.function == core::Function::del && live_values(m.versions).empty())
    return CallResult{.status = CallStatus::absent};
  start_write(session, m.versions);
  return std::nullopt;
}

// If a user reads the key that it has just written, counts whether it sees that write.
void LibraryProtocol::check_read_back(core::Step& step, const interfaces::Call& call,
                                      const Versions& found) {
  const LastWrite last = std::exchange(last_writes_[call.user], {});
  if (last.key.empty() || last.key != call.key) return;
  const bool stale = !found.context().covers(last.context);
  step.count(kProbes);
  if (stale) step.count(kStale);
  stale_ = stale_ << 1 | (stale ? 1 : 0);
  step.gauge(kStaleShare, std::popcount(stale_) * 100.0 / 64);
}

CallResult LibraryProtocol::merge_siblings(const Versions& versions) const {
  const std::vector<Value> values = live_values(versions);
  if (values.empty()) return {.status = CallStatus::absent};
  if (settings_.merge == SiblingMerge::set) return {.value = join_words(union_of(values))};
  CallResult result{.value = values.front().text};
  if (settings_.merge == SiblingMerge::all)
    for (std::size_t i = 1; i < values.size(); ++i) result.siblings.push_back(values[i].text);
  return result;
}

}  // namespace leaderless
