#include "mechanisms/replication/leaderless/client.h"

#include <algorithm>
#include <bit>
#include <set>

#include "mechanisms/core/text.h"

namespace leaderless {
namespace {

// Operation and session numbers are unique within a run, because the client's id is in the high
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

}  // namespace

clients::KvOperation ClientProtocol::draw(const Settings&, core::Step& step,
                                          clients::OperationGenerator& source,
                                          const Session& session, std::uint64_t life) const {
  clients::KvOperation kv_operation;
  if (session.own.probes) {  // Probe for the value it has just written.
    kv_operation.key = session.wants.key;
    return kv_operation;
  }
  kv_operation.key = source.draw_key(*step.rng, settings.load);
  if (!settings.probe && step.rng->chance(settings.load.reads)) return kv_operation;
  if (step.rng->chance(settings.load.deletes)) {
    kv_operation.function = core::Function::del;
    return kv_operation;
  }
  kv_operation.function = core::Function::put;
  kv_operation.value = source.value(life, settings.load.value_bytes);
  const auto last_read = session.own.read.find(kv_operation.key);
  if (settings.merge == SiblingMerge::set && last_read != session.own.read.end()) {
    auto elements = union_of(live_values(last_read->second));
    elements.insert(std::move(kv_operation.value));
    kv_operation.value = join_words(elements);
  }
  return kv_operation;
}

bool ClientProtocol::supports(const clients::KvOperation& wants) const {
  Function function{};
  return core::parse(core::name_of(wants.function), function);
}

void ClientProtocol::begin(core::Step& step, Session& session) const {
  const auto take = [&] {
    return static_cast<std::uint64_t>(id_) << kNumberBits | step.numbers->take();
  };
  if (session.process == 0) session.process = take();
  session.operation = take();
}

core::NodeId ClientProtocol::target(core::Step& step, const Session& session) const {
  const bool reads = session.wants.function == core::Function::get;
  if (reads && settings.read_server != 0) return settings.read_server;
  if (settings.load.only_server != 0) return settings.load.only_server;
  std::vector<core::NodeId> others;
  for (const core::NodeId server : servers_)
    if (server != session.target) others.push_back(server);
  return others.empty() ? session.target : others[step.rng->below(others.size())];
}

Request ClientProtocol::request(const Session& session) const {
  Request request;
  request.id = session.operation;
  core::parse(core::name_of(session.wants.function), request.function);
  request.key = session.wants.key;
  request.value = session.wants.value;
  request.n = settings.n;
  request.r = settings.r;
  request.w = settings.w;
  if (const auto last_read = session.own.read.find(request.key);
      last_read != session.own.read.end() && request.function != Function::get)
    request.context = last_read->second.context();
  return request;
}

core::Outcome ClientProtocol::give_up_outcome(Session& session) const {
  session.own.probes = false;
  // A read has no effect, so its outcome is never in doubt.
  return session.wants.function == core::Function::get ? core::Outcome::failed
                                                       : core::Outcome::unknown;
}

clients::ReplyAction ClientProtocol::on_receive(core::Step& step, core::NodeId, const Reply& m,
                                                Session& session) {
  const core::Function function = session.wants.function;
  if (m.status != Status::ok) {
    session.own.probes = false;
    // A checker takes a failed delete to mean that the key was absent. This one was rejected, so it
    // says nothing about the key (seed 702283).
    const bool done_nothing = function == core::Function::get ||
                              (m.status == Status::refused && function != core::Function::del);
    return clients::ReplyAction::end(done_nothing ? core::Outcome::failed : core::Outcome::unknown);
  }
  session.own.read[session.wants.key] = m.versions;
  if (function != core::Function::get) return clients::ReplyAction::end(core::Outcome::ok);
  if (m.versions.values().size() > 1) {
    ++sibling_reads_;
    step.count(kSiblingReads);
  }
  return {clients::ReplyAction::Next::end, core::kNobody, merge_siblings(m.versions)};
}

void ClientProtocol::on_answered(core::Step& step, Session& session) {
  const bool reads = session.wants.function == core::Function::get;
  step.timing(reads ? kReadLatency : kWriteLatency, core::to_ms(step.now - session.began));
  SessionState& state = session.own;
  const clocks::VectorClock context = state.read[session.wants.key].context();
  if (!reads) {
    state.probes = settings.probe;
    state.written = context;
  } else if (state.probes) {
    step.count(kProbes);
    const bool stale = !context.covers(state.written);
    if (stale) step.count(kStale);
    stale_ = stale_ << 1 | (stale ? 1 : 0);
    step.gauge(kStaleShare, std::popcount(stale_) * 100.0 / 64);
    state.probes = false;
  }
}

// The result reported to the application, according to the merge rule.
core::Completion ClientProtocol::merge_siblings(const Versions& versions) const {
  core::Completion result{0, core::Outcome::ok};
  const auto values = live_values(versions);
  if (values.empty()) return result;
  if (settings.merge == SiblingMerge::set) {
    result.value = join_words(union_of(values));
    return result;
  }
  result.value = values.front().text;
  if (settings.merge == SiblingMerge::all)
    for (std::size_t i = 1; i < values.size(); ++i) result.siblings.push_back(values[i].text);
  return result;
}

}  // namespace leaderless
