#include "mechanisms/membership/gossip/gossiper.h"

#include <algorithm>

#include "mechanisms/core/abbreviate.h"

namespace gossip {
namespace {

constexpr std::size_t kMaxAtOnce = 64;  // Rumors per message. The rest go with the next exchange.
constexpr std::size_t kLastLines = 5;

std::string encode_rumor(const Rumor& rumor) {
  const core::Bytes bytes = core::encode(rumor);
  return {bytes.begin(), bytes.end()};
}
Rumor decode_rumor(const std::string& value) {
  return core::decode<Rumor>(core::Bytes(value.begin(), value.end()));
}

}  // namespace

Gossiper::Gossiper(const core::Roster& roster, const Settings& settings, Durable durable)
    : id_(roster.self), names_(roster.names), others_(roster.peers), settings_(settings) {
  std::erase(others_, id_);
  if (settings_.flaws.forget_sequence) durable.rumors.clear();
  for (const Rumor& rumor : durable.rumors) store_rumor(rumor);
}

void Gossiper::start(Step& step) {
  flood_ = Broadcast(step.rng->next(), settings_.interval);
  on_settings(step, settings_);
}

void Gossiper::on_settings(Step& step, const Settings& settings) {
  settings_ = settings;
  std::erase_if(spreading_, [&](const auto& entry) {
    return settings_.spread != SpreadMethod::rumors || entry.second >= settings_.stop_after;
  });
  if (settings_.spread == SpreadMethod::flood) {
    flood_.set_neighbors(others_);
    for (const auto& [id, rumor] : rumors_) flood_.add_value(encode_rumor(rumor));
  }
  send_due_batches(step);
  // All nodes start their rounds together, as the paper's formulas assume.
  step.set_timer(TimerKind::round, settings_.interval);
  if (settings_.update_interval > core::Duration{})
    step.set_timer(TimerKind::news, step.rng->exponential(settings_.update_interval));
  else step.cancel_timer(TimerKind::news);
}

void Gossiper::on_timer(Step& step, core::Timer<TimerKind> timer) {
  switch (timer.kind) {
    case TimerKind::round:
      step.set_timer(TimerKind::round, settings_.interval);
      ++rounds_;
      if (settings_.spread == SpreadMethod::flood) return;
      for (const core::NodeId partner : pick_peers(step)) exchange_rumors(step, partner);
      return;
    case TimerKind::news:
      step.set_timer(TimerKind::news, step.rng->exponential(settings_.update_interval));
      return start_rumor(step, "news " + std::to_string(next_));
    case TimerKind::resend:
      return send_due_batches(step);
  }
}

std::string Gossiper::on_admin_command(Step& step, std::string_view command_line) {
  if (!command_line.starts_with("say ") || command_line.size() < 5) return "expected: say WORDS";
  start_rumor(step, std::string(command_line.substr(4, kMaxWords)));
  return "";
}

void Gossiper::start_rumor(Step& step, std::string text) {
  const Rumor rumor{{id_, next_}, step.now, std::move(text)};
  learn_rumor(step, rumor, id_);
  if (settings_.spread == SpreadMethod::flood) flood_.add_value(encode_rumor(rumor));
  send_due_batches(step);
}

bool Gossiper::is_valid(const Rumor& rumor) const {
  const core::NodeId author = rumor.id.author;
  return rumor.id.number != 0 && rumor.text.size() <= kMaxWords &&
         (author == id_ || std::ranges::contains(others_, author));
}

bool Gossiper::learn_rumor(Step& step, const Rumor& rumor, core::NodeId from) {
  if (rumors_.count(rumor.id) != 0) {
    step.count(kInVain);
    return false;
  }
  store_rumor(rumor);
  step.persist(SaveRumor{rumor});
  step.report_stored("news", rumor.text);  // The last that it has heard.
  if (settings_.spread == SpreadMethod::rumors) spreading_.emplace(rumor.id, 0);
  step.gauge(kKnown, static_cast<double>(rumors_.size()));
  step.gauge(kSpreading, static_cast<double>(spreading_.size()));
  if (from != id_) step.timing(kAge, std::max(0.0, core::to_ms(step.now - rumor.born)));
  return true;
}

void Gossiper::store_rumor(const Rumor& rumor) {
  const core::NodeId author = rumor.id.author;
  rumors_.emplace(rumor.id, rumor);
  order_.push_back(rumor.id);
  if (author == id_) next_ = std::max(next_, rumor.id.number + 1);
  while (rumors_.count({author, up_to_.of(author) + 1}) != 0) up_to_.tick(author);
}

// Picks this round's peers at random.
std::vector<core::NodeId> Gossiper::pick_peers(Step& step) {
  const std::size_t count = std::min<std::size_t>(settings_.fanout, others_.size());
  for (std::size_t i = 0; i < count; ++i)
    std::swap(others_[i], others_[i + step.rng->below(others_.size() - i)]);
  return {others_.begin(), others_.begin() + static_cast<std::ptrdiff_t>(count)};
}

void Gossiper::exchange_rumors(Step& step, core::NodeId with) {
  if (settings_.spread == SpreadMethod::anti_entropy) return send_digest(step, with);
  if (settings_.exchange != ExchangeMode::pull) send_rumors(step, with);
  if (settings_.exchange != ExchangeMode::push) send(step, with, PullRumors{});
  if (settings_.backup != 0 && rounds_ % settings_.backup == 0) send_digest(step, with);
}

void Gossiper::send_digest(Step& step, core::NodeId with) {
  send(step, with,
       Digest{.have = up_to_,
              .wants = settings_.exchange != ExchangeMode::push,
              .offers = settings_.exchange != ExchangeMode::pull});
}

void Gossiper::on_message(Step& step, core::NodeId from, const Digest& m) {
  if (m.wants) {
    News missing;
    for (auto it = rumors_.begin(); it != rumors_.end() && missing.rumors.size() < kMaxAtOnce;) {
      const core::NodeId author = it->first.author;
      it = rumors_.lower_bound({author, std::max(it->first.number, m.have.of(author) + 1)});
      for (;
           it != rumors_.end() && it->first.author == author && missing.rumors.size() < kMaxAtOnce;
           ++it)
        missing.rumors.push_back(it->second);
    }
    step.count(kCopies, static_cast<double>(missing.rumors.size()));
    if (!missing.rumors.empty()) send(step, from, missing);
  }
  if (m.offers && !up_to_.covers(m.have))
    send(step, from, Digest{.have = up_to_, .wants = true, .offers = false});
}

void Gossiper::send_rumors(Step& step, core::NodeId to) {
  News news;
  for (const auto& [id, in_vain] : spreading_)
    if (news.rumors.size() < kMaxAtOnce) news.rumors.push_back(rumors_.at(id));
  if (news.rumors.empty()) return;
  step.count(kCopies, static_cast<double>(news.rumors.size()));
  send(step, to, news);
  if (!settings_.feedback)
    for (const Rumor& rumor : news.rumors) count_redundant_send(step, rumor.id);
}

void Gossiper::on_message(Step& step, core::NodeId from, const PullRumors&) {
  if (settings_.spread == SpreadMethod::rumors) send_rumors(step, from);
}

void Gossiper::on_message(Step& step, core::NodeId from, const News& m) {
  AlreadyKnown old;
  for (const Rumor& rumor : m.rumors)
    if (is_valid(rumor) && !learn_rumor(step, rumor, from)) old.rumors.push_back(rumor.id);
  if (settings_.spread == SpreadMethod::rumors && settings_.feedback && !old.rumors.empty())
    send(step, from, old);
}

void Gossiper::on_message(Step& step, core::NodeId, const AlreadyKnown& m) {
  for (const RumorId& id : m.rumors) count_redundant_send(step, id);
}

// Section 1.4: a node loses interest in a rumor after k redundant sends, or with probability 1/k
// after each.
void Gossiper::count_redundant_send(Step& step, RumorId id) {
  const auto it = spreading_.find(id);
  if (it == spreading_.end()) return;
  ++it->second;
  const bool tired = settings_.stop_rule == StopRule::counter
                         ? it->second >= settings_.stop_after
                         : step.rng->chance(1.0 / settings_.stop_after);
  if (!tired || settings_.flaws.spread_forever) return;
  spreading_.erase(it);
  step.gauge(kSpreading, static_cast<double>(spreading_.size()));
  if (settings_.flaws.forget_old_rumors) {
    rumors_.erase(id);
    std::erase(order_, id);
  }
}

void Gossiper::send_due_batches(Step& step) {
  if (settings_.spread != SpreadMethod::flood) return;
  for (auto& parcel : flood_.take_due_batches(step.now)) {
    step.count(kCopies, static_cast<double>(parcel.values.size()));
    send(step, parcel.to, FloodBatch{.number = parcel.number, .values = std::move(parcel.values)});
  }
  if (flood_.next_deadline() != core::Time::max())
    step.set_timer(TimerKind::resend,
                   std::max(flood_.next_deadline() - step.now, core::Duration{}));
  else step.cancel_timer(TimerKind::resend);
}

void Gossiper::on_message(Step& step, core::NodeId from, const FloodBatch& m) {
  // Throws Malformed before anything has changed.
  for (const std::string& value : m.values) decode_rumor(value);
  send(step, from, FloodAck{m.number});
  for (const std::string& value : m.values)
    if (const Rumor rumor = decode_rumor(value); is_valid(rumor)) {
      learn_rumor(step, rumor, from);
      if (settings_.spread == SpreadMethod::flood) flood_.add_value(value, from);
    }
  send_due_batches(step);
}

void Gossiper::on_message(Step& step, core::NodeId from, const FloodAck& m) {
  flood_.on_ack(from, m.number);
  send_due_batches(step);
}

Gossiper::Insides Gossiper::insides() const {
  Insides shown{rumors_.size(), spreading_.size(), {}};
  for (std::size_t i = order_.size() - std::min(order_.size(), kLastLines); i < order_.size(); ++i)
    shown.last.push_back(names_.of(order_[i].author) + ": " +
                         core::abbreviate(rumors_.at(order_[i]).text));
  return shown;
}

}  // namespace gossip
