// A gossiping node: updates spread quickly through the group, although each node talks to only a few peers. Based on Demers et
// al., Epidemic Algorithms for Replicated Database Maintenance (1987).
//
//   anti_entropy  In each round, each node compares everything it knows with a random peer (section 1.3). Reaches every node, but
//                 never stops: it sends messages even when nothing is new.
//   rumours       A node spreads a rumour until enough of its sends were redundant (section 1.4). Stops by itself, but may miss
//                 some nodes; `backup` finds them.
//   flood         Every node tells every other (broadcast.h). The fastest, at n^2 messages per rumour.
//
// Guarantees
//   1. A rumour is identical on all nodes, and rumour ids are unique.
//   2. A node never forgets a rumour, so it never learns one twice, and every rumour eventually stops spreading.
//   3. With anti-entropy (alone or as backup) or flooding, every rumour reaches every node that is not permanently cut off.
//
// Not implemented: garbage collection, deletion (death certificates, section 2), and spatial distributions (section 3).
#pragma once
#include <array>
#include <map>
#include <string>
#include <vector>

#include "mechanisms/core/picture.h"
#include "mechanisms/core/step.h"
#include "mechanisms/membership/gossip/broadcast.h"
#include "mechanisms/membership/gossip/messages.h"
#include "mechanisms/membership/gossip/metrics.h"
#include "mechanisms/membership/gossip/settings.h"

namespace gossip {

inline constexpr std::size_t kMostWords = 200;  // Bytes of a rumour.

class Invariants;  // invariants.h

class Gossiper {
 public:
  enum class Alarm : std::uint8_t {
    round,   // The next exchange.
    news,    // Start a new rumour.
    resend,  // Flooding: a parcel was not acknowledged.
  };
  friend constexpr auto names(Alarm) { return std::array<std::string_view, 3>{"round", "news", "resend"}; }
  struct Keep {
    Rumour rumour{};
    FIELDS(Keep, rumour)
  };
  struct Durable {
    std::vector<Rumour> rumours;  // In arrival order.
    using Writes = core::Types<Keep>;
    void apply(const Keep& write) { rumours.push_back(write.rumour); }
    void image(core::Step& step) const {
      for (const Rumour& rumour : rumours) step.persist(Keep{rumour});
    }
    friend bool operator==(const Durable&, const Durable&) = default;
  };
  struct Insides {
    std::uint64_t known{}, spreading{};
    std::vector<std::string> last;  // The most recent rumours.
    FIELDS(Insides, known, spreading, last)
    // Rumours that it still spreads are drawn as not yet committed.
    friend core::Picture picture(const Insides& shown) {
      return {.log = core::Entries{shown.known, shown.known - shown.spreading, {}, shown.last}};
    }
  };
  using Messages = core::Types<News, OldNews, AnyNews, Digest, Parcel, Received>;
  using Alarms = core::Types<Alarm>;
  using Settings = gossip::Settings;
  using Step = core::Step;
  using Invariants = gossip::Invariants;
  static constexpr std::array kAdminCommands{core::AdminCommand{"say WORDS", "Start a rumour."}};
  static constexpr std::array kMetrics{&kKnown, &kSpreading, &kMessages, &kCopies, &kInVain, &kAge};

  Gossiper(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const News& m);
  void on_message(Step& step, core::NodeId from, const OldNews& m);
  void on_message(Step& step, core::NodeId from, const AnyNews& m);
  void on_message(Step& step, core::NodeId from, const Digest& m);
  void on_message(Step& step, core::NodeId from, const Parcel& m);
  void on_message(Step& step, core::NodeId from, const Received& m);
  void on_timer(Step& step, core::Timer<Alarm> timer);
  void on_settings(Step& step, const Settings& settings);
  std::string on_admin_command(Step& step, std::string_view words);
  Insides insides() const;
  core::RoleInfo role_info() const { return {spreading_.empty() ? "quiet" : "spreading", 0}; }

  const Settings& settings() const { return settings_; }
  const std::map<RumourId, Rumour>& known() const { return known_; }
  const std::vector<RumourId>& order() const { return order_; }                      // Arrival order.
  const std::map<RumourId, std::uint32_t>& spreading() const { return spreading_; }  // With each one's count of redundant sends.

 private:
  void begin_rumour(Step& step, std::string text);
  bool could_be(const Rumour& rumour) const;
  // Returns false if the rumour was already known.
  bool learn(Step& step, const Rumour& rumour, core::NodeId from);
  void remember(const Rumour& rumour);

  void exchange(Step& step, core::NodeId with);
  void compare(Step& step, core::NodeId with);
  void send_rumours(Step& step, core::NodeId to);
  void was_in_vain(Step& step, RumourId id);
  void flood(Step& step);
  std::vector<core::NodeId> partners(Step& step);
  template <class M>
  void send(Step& step, core::NodeId to, const M& message) {
    step.count(kMessages);
    step.send(to, message);
  }

  core::NodeId id_;
  core::Names names_;
  std::vector<core::NodeId> others_;  // Reshuffled by each draw.
  Settings settings_;
  std::map<RumourId, Rumour> known_;
  std::vector<RumourId> order_;
  clocks::VectorClock up_to_;  // Per author, all rumours up to this number are known.
  std::uint64_t next_ = 1;     // The number of its own next rumour.
  std::map<RumourId, std::uint32_t> spreading_;
  std::uint64_t rounds_ = 0;
  Broadcast flood_{0};  // Only used by flooding.
};

}  // namespace gossip
