#include "mechanisms/membership/gossip/gossiper.h"

#include <algorithm>

#include "mechanisms/core/brief.h"

namespace gossip {
namespace {

constexpr std::size_t kMostAtOnce = 64;  // Rumours per message. The rest go with the next exchange.
constexpr std::size_t kLastLines = 5;

std::string packed(const Rumour& rumour) {
  const core::Bytes bytes = core::encode(rumour);
  return {bytes.begin(), bytes.end()};
}
Rumour unpacked(const std::string& value) { return core::decode<Rumour>(core::Bytes(value.begin(), value.end())); }

}  // namespace

Gossiper::Gossiper(const core::Roster& roster, const Settings& settings, Durable durable)
    : id_(roster.self), names_(roster.names), others_(roster.peers), settings_(settings) {
  std::erase(others_, id_);
  if (settings_.flaws.forget_numbers) durable.rumours.clear();
  for (const Rumour& rumour : durable.rumours) remember(rumour);
}

void Gossiper::start(Step& step) {
  flood_ = Broadcast(step.rng->next(), settings_.interval);
  on_settings(step, settings_);
}

void Gossiper::on_settings(Step& step, const Settings& settings) {
  settings_ = settings;
  std::erase_if(spreading_,
                [&](const auto& one) { return settings_.spread != Spread::rumours || one.second >= settings_.interest; });
  if (settings_.spread == Spread::flood) {
    flood_.connect(others_);
    for (const auto& [id, rumour] : known_) flood_.learn(packed(rumour));
  }
  flood(step);
  // All nodes start their rounds together, as the paper's formulas assume.
  step.set_timer(Alarm::round, settings_.interval);
  if (settings_.news_every > core::Duration{}) step.set_timer(Alarm::news, step.rng->exponential(settings_.news_every));
  else step.cancel_timer(Alarm::news);
}

void Gossiper::on_timer(Step& step, core::Timer<Alarm> timer) {
  switch (timer.kind) {
    case Alarm::round:
      step.set_timer(Alarm::round, settings_.interval);
      ++rounds_;
      if (settings_.spread == Spread::flood) return;
      for (const core::NodeId partner : partners(step)) exchange(step, partner);
      return;
    case Alarm::news:
      step.set_timer(Alarm::news, step.rng->exponential(settings_.news_every));
      return begin_rumour(step, "news " + std::to_string(next_));
    case Alarm::resend:
      return flood(step);
  }
}

std::string Gossiper::on_admin_command(Step& step, std::string_view words) {
  if (!words.starts_with("say ") || words.size() < 5) return "expected: say WORDS";
  begin_rumour(step, std::string(words.substr(4, kMostWords)));
  return "";
}

void Gossiper::begin_rumour(Step& step, std::string text) {
  const Rumour rumour{{id_, next_}, step.now, std::move(text)};
  learn(step, rumour, id_);
  if (settings_.spread == Spread::flood) flood_.learn(packed(rumour));
  flood(step);
}

bool Gossiper::could_be(const Rumour& rumour) const {
  const core::NodeId author = rumour.id.author;
  return rumour.id.number != 0 && rumour.text.size() <= kMostWords &&
         (author == id_ || std::find(others_.begin(), others_.end(), author) != others_.end());
}

bool Gossiper::learn(Step& step, const Rumour& rumour, core::NodeId from) {
  if (known_.count(rumour.id) != 0) {
    step.count(kInVain);
    return false;
  }
  remember(rumour);
  step.persist(Keep{rumour});
  if (settings_.spread == Spread::rumours) spreading_.emplace(rumour.id, 0);
  step.gauge(kKnown, static_cast<double>(known_.size()));
  step.gauge(kSpreading, static_cast<double>(spreading_.size()));
  if (from != id_) step.timing(kAge, std::max(0.0, core::in_ms(step.now - rumour.born)));
  return true;
}

void Gossiper::remember(const Rumour& rumour) {
  const core::NodeId author = rumour.id.author;
  known_.emplace(rumour.id, rumour);
  order_.push_back(rumour.id);
  if (author == id_) next_ = std::max(next_, rumour.id.number + 1);
  while (known_.count({author, up_to_.of(author) + 1}) != 0) up_to_.tick(author);
}

// Picks this round's peers at random.
std::vector<core::NodeId> Gossiper::partners(Step& step) {
  const std::size_t count = std::min<std::size_t>(settings_.fanout, others_.size());
  for (std::size_t i = 0; i < count; ++i) std::swap(others_[i], others_[i + step.rng->below(others_.size() - i)]);
  return {others_.begin(), others_.begin() + static_cast<std::ptrdiff_t>(count)};
}

void Gossiper::exchange(Step& step, core::NodeId with) {
  if (settings_.spread == Spread::anti_entropy) return compare(step, with);
  if (settings_.exchange != Exchange::pull) send_rumours(step, with);
  if (settings_.exchange != Exchange::push) send(step, with, AnyNews{});
  if (settings_.backup != 0 && rounds_ % settings_.backup == 0) compare(step, with);
}

void Gossiper::compare(Step& step, core::NodeId with) {
  send(step, with, Digest{up_to_, settings_.exchange != Exchange::push, settings_.exchange != Exchange::pull});
}

void Gossiper::on_message(Step& step, core::NodeId from, const Digest& m) {
  if (m.wants) {
    News missing;
    for (auto it = known_.begin(); it != known_.end() && missing.rumours.size() < kMostAtOnce;) {
      const core::NodeId author = it->first.author;
      it = known_.lower_bound({author, std::max(it->first.number, m.have.of(author) + 1)});
      for (; it != known_.end() && it->first.author == author && missing.rumours.size() < kMostAtOnce; ++it)
        missing.rumours.push_back(it->second);
    }
    step.count(kCopies, static_cast<double>(missing.rumours.size()));
    if (!missing.rumours.empty()) send(step, from, missing);
  }
  if (m.offers && !up_to_.covers(m.have)) send(step, from, Digest{up_to_, true, false});
}

void Gossiper::send_rumours(Step& step, core::NodeId to) {
  News news;
  for (const auto& [id, in_vain] : spreading_)
    if (news.rumours.size() < kMostAtOnce) news.rumours.push_back(known_.at(id));
  if (news.rumours.empty()) return;
  step.count(kCopies, static_cast<double>(news.rumours.size()));
  send(step, to, news);
  if (!settings_.feedback)
    for (const Rumour& rumour : news.rumours) was_in_vain(step, rumour.id);
}

void Gossiper::on_message(Step& step, core::NodeId from, const AnyNews&) {
  if (settings_.spread == Spread::rumours) send_rumours(step, from);
}

void Gossiper::on_message(Step& step, core::NodeId from, const News& m) {
  OldNews old;
  for (const Rumour& rumour : m.rumours)
    if (could_be(rumour) && !learn(step, rumour, from)) old.rumours.push_back(rumour.id);
  if (settings_.spread == Spread::rumours && settings_.feedback && !old.rumours.empty()) send(step, from, old);
}

void Gossiper::on_message(Step& step, core::NodeId, const OldNews& m) {
  for (const RumourId& id : m.rumours) was_in_vain(step, id);
}

// Section 1.4: a node loses interest in a rumour after k redundant sends, or with probability 1/k after each.
void Gossiper::was_in_vain(Step& step, RumourId id) {
  const auto it = spreading_.find(id);
  if (it == spreading_.end()) return;
  ++it->second;
  const bool tired =
      settings_.tiring == Tiring::counter ? it->second >= settings_.interest : step.rng->chance(1.0 / settings_.interest);
  if (!tired || settings_.flaws.never_tired) return;
  spreading_.erase(it);
  step.gauge(kSpreading, static_cast<double>(spreading_.size()));
  if (settings_.flaws.forget_old_rumours) known_.erase(id), std::erase(order_, id);
}

void Gossiper::flood(Step& step) {
  if (settings_.spread != Spread::flood) return;
  for (auto& parcel : flood_.due(step.now)) {
    step.count(kCopies, static_cast<double>(parcel.values.size()));
    send(step, parcel.to, Parcel{parcel.number, std::move(parcel.values)});
  }
  if (flood_.next() != core::Time::max()) step.set_timer(Alarm::resend, std::max(flood_.next() - step.now, core::Duration{}));
  else step.cancel_timer(Alarm::resend);
}

void Gossiper::on_message(Step& step, core::NodeId from, const Parcel& m) {
  for (const std::string& value : m.values) unpacked(value);  // Throws Malformed before anything has changed.
  send(step, from, Received{m.number});
  for (const std::string& value : m.values)
    if (const Rumour rumour = unpacked(value); could_be(rumour)) {
      learn(step, rumour, from);
      if (settings_.spread == Spread::flood) flood_.learn(value, from);
    }
  flood(step);
}

void Gossiper::on_message(Step& step, core::NodeId from, const Received& m) {
  flood_.on_received(from, m.number);
  flood(step);
}

Gossiper::Insides Gossiper::insides() const {
  Insides shown{known_.size(), spreading_.size(), {}};
  for (std::size_t i = order_.size() - std::min(order_.size(), kLastLines); i < order_.size(); ++i)
    shown.last.push_back(names_.of(order_[i].author) + ": " + core::in_brief(known_.at(order_[i]).text));
  return shown;
}

}  // namespace gossip
