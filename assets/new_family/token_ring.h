// A lock that is passed around a ring as a token. At most one node holds it. While a node is
// down, the others wait for it.
#pragma once
#include <algorithm>
#include <array>
#include <span>
#include <string>

#include "mechanisms/core/settings.h"
#include "mechanisms/core/step.h"

namespace token_ring {

struct Token {
  std::uint64_t number{};  // Grows with each hop, so that a duplicate can be recognized.
  FIELDS(Token, number)
};

enum class TimerKind : std::uint8_t { pass };
constexpr auto names(TimerKind) { return std::array<std::string_view, 1>{"pass"}; }

struct Flaws {
  bool new_token_on_restart = false;
  FIELDS(Flaws, new_token_on_restart)
  static constexpr auto kDeclared = std::array{core::Setting{
      "new_token_on_restart", "", "", "", "The first node creates a token at every start."}};
};

struct Settings {
  core::Duration hold = std::chrono::milliseconds(500);
  Flaws flaws;
  FIELDS(Settings, hold, flaws)
  static constexpr auto kDeclared =
      std::array{core::Setting{"hold", "1ms", "10s", "", "How long a node holds the lock."}};
};

inline constexpr core::Metric kAcquired{"ring_acquired_total", core::Metric::Kind::counter, "",
                                        "Times the lock was acquired."};

class Node {
 public:
  using Messages = core::Types<Token>;
  using Timers = core::Types<TimerKind>;
  using Settings = token_ring::Settings;
  using Insides = Token;
  static constexpr std::array kMetrics{&kAcquired};

  struct Durable {
    Token last;  // The newest token that this node has held.
    using Writes = core::Types<Token>;
    void apply(const Token& token) { last = token; }
    void write_snapshot(core::Step& step) const { step.persist(last); }
  };

  struct Invariants {
    std::string after(std::span<const Node* const> all, std::size_t /*stepped*/) {
      const auto holds = [](const Node* node) { return node != nullptr && node->holding_; };
      return std::count_if(all.begin(), all.end(), holds) > 1 ? "two nodes hold the lock" : "";
    }
  };

  Node(const core::Roster& roster, const Settings& settings, Durable durable)
      : roster_(roster), settings_(settings), last_(durable.last) {}

  void start(core::Step& step) {
    const bool first = roster_.self == roster_.peers.front();
    const bool create = last_.number == 0 || settings_.flaws.new_token_on_restart;
    if (first && create) acquire(step, Token{.number = last_.number + 1});
    step.set_timer(TimerKind::pass, settings_.hold);
  }

  void on_message(core::Step& step, core::NodeId /*from*/, const Token& token) {
    if (token.number > last_.number) acquire(step, token);
  }

  // The token may be lost on the way, so it is sent again until it comes back.
  void on_timer(core::Step& step, core::Timer<TimerKind>) {
    holding_ = false;
    ++turns_waited_;
    if (last_.number > 0) step.send(successor(), Token{.number = last_.number + 1});
    step.set_timer(TimerKind::pass, settings_.hold);
  }

  void on_settings(core::Step&, const Settings& settings) { settings_ = settings; }
  Insides insides() const { return last_; }

  core::RoleInfo role_info() const {
    if (holding_) return {"holder", last_.number};
    const bool starved = turns_waited_ > 2 * roster_.peers.size();
    return {starved ? "starved" : "waiter", last_.number};
  }

 private:
  void acquire(core::Step& step, const Token& token) {
    holding_ = true;
    turns_waited_ = 0;
    last_ = token;
    step.persist(token);
    step.count(kAcquired);
    step.set_timer(TimerKind::pass, settings_.hold);
  }

  core::NodeId successor() const {
    const auto next = std::find(roster_.peers.begin(), roster_.peers.end(), roster_.self) + 1;
    return next == roster_.peers.end() ? roster_.peers.front() : *next;
  }

  core::Roster roster_;
  Settings settings_;
  Token last_;
  bool holding_ = false;
  std::size_t turns_waited_ = 0;  // Since this node last held the lock. A turn lasts `hold`.
};

}  // namespace token_ring
