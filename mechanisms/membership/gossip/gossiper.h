// A gossiping node: updates spread quickly through the group, although each node talks to only a
// few peers. Based on Demers et al., Epidemic Algorithms for Replicated Database Maintenance
// (1987).
//
//   anti_entropy  In each round, each node compares everything it knows with a random peer
//                 (section 1.3). Reaches every node, but never stops: it sends messages even when
//                 nothing is new.
//   rumors        A node spreads a rumor until enough of its sends were redundant (section 1.4).
//                 Stops by itself, but may miss some nodes; `backup` finds them.
//   flood         Every node tells every other (broadcast.h). The fastest, at n^2 messages per
//                 rumor.
//
// Guarantees
//   1. A rumor is identical on all nodes, and rumor ids are unique.
//   2. A node never forgets a rumor, so it never learns one twice, and every rumor eventually stops
//      spreading.
//   3. With anti-entropy (alone or as backup) or flooding, every rumor reaches every node that is
//      not permanently cut off.
//
// Not implemented: garbage collection, deletion (death certificates, section 2), and spatial
// distributions (section 3).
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

inline constexpr std::size_t kMaxWords = 200;  // Bytes of a rumor.

class Invariants;  // invariants.h

class Gossiper {
 public:
  enum class TimerKind : std::uint8_t {
    round,   // The next exchange.
    news,    // Start a new rumor.
    resend,  // Flooding: a parcel was not acknowledged.
  };
  friend constexpr auto names(TimerKind) {
    return std::array<std::string_view, 3>{"round", "news", "resend"};
  }
  struct SaveRumor {
    Rumor rumor{};
    FIELDS(SaveRumor, rumor)
  };
  struct Durable {
    std::vector<Rumor> rumors;  // In arrival order.
    using Writes = core::Types<SaveRumor>;
    void apply(const SaveRumor& write) { rumors.push_back(write.rumor); }
    void write_snapshot(core::Step& step) const {
      for (const Rumor& rumor : rumors) step.persist(SaveRumor{rumor});
    }
    friend bool operator==(const Durable&, const Durable&) = default;
  };
  struct Insides {
    std::uint64_t known{}, spreading{};
    std::vector<std::string> last;  // The most recent rumors.
    FIELDS(Insides, known, spreading, last)
    // Rumors that it still spreads are drawn as not yet committed.
    friend core::Picture picture(const Insides& shown) {
      return {.log = core::LogTail{shown.known, shown.known - shown.spreading, {}, shown.last}};
    }
  };
  using Messages = core::Types<News, AlreadyKnown, PullRumors, Digest, FloodBatch, FloodAck>;
  using Timers = core::Types<TimerKind>;
  using Settings = gossip::Settings;
  using Step = core::Step;
  using Invariants = gossip::Invariants;
  static constexpr std::array kAdminCommands{core::AdminCommand{"say WORDS", "Start a rumor."}};
  static constexpr std::array kMetrics{&kKnown, &kSpreading, &kMessages, &kCopies, &kInVain, &kAge};

  Gossiper(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const News& m);
  void on_message(Step& step, core::NodeId from, const AlreadyKnown& m);
  void on_message(Step& step, core::NodeId from, const PullRumors& m);
  void on_message(Step& step, core::NodeId from, const Digest& m);
  void on_message(Step& step, core::NodeId from, const FloodBatch& m);
  void on_message(Step& step, core::NodeId from, const FloodAck& m);
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_settings(Step& step, const Settings& settings);
  std::string on_admin_command(Step& step, std::string_view command_line);
  Insides insides() const;
  core::RoleInfo role_info() const { return {spreading_.empty() ? "quiet" : "spreading", 0}; }

  const Settings& settings() const { return settings_; }
  const std::map<RumorId, Rumor>& known_rumors() const { return rumors_; }
  const std::vector<RumorId>& arrival_order() const { return order_; }  // Arrival order.
  // With each one's count of redundant sends.
  const std::map<RumorId, std::uint32_t>& hot_rumors() const { return spreading_; }

 private:
  void start_rumor(Step& step, std::string text);
  bool is_valid(const Rumor& rumor) const;
  // Returns false if the rumor was already known.
  bool learn_rumor(Step& step, const Rumor& rumor, core::NodeId from);
  void store_rumor(const Rumor& rumor);

  void exchange_rumors(Step& step, core::NodeId with);
  void send_digest(Step& step, core::NodeId with);
  void send_rumors(Step& step, core::NodeId to);
  void count_redundant_send(Step& step, RumorId id);
  void send_due_batches(Step& step);
  std::vector<core::NodeId> pick_peers(Step& step);
  template <class M>
  void send(Step& step, core::NodeId to, const M& message) {
    step.count(kMessages);
    step.send(to, message);
  }

  core::NodeId id_;
  core::NodeNames names_;
  std::vector<core::NodeId> others_;  // Reshuffled by each draw.
  Settings settings_;
  std::map<RumorId, Rumor> rumors_;
  std::vector<RumorId> order_;
  clocks::VectorClock up_to_;  // Per author, all rumors up to this number are known.
  std::uint64_t next_ = 1;     // The number of its own next rumor.
  std::map<RumorId, std::uint32_t> spreading_;
  std::uint64_t rounds_ = 0;
  Broadcast flood_{0};  // Only used by flooding.
};

}  // namespace gossip
