// Client requests and their paths through the nodes, derived from the recording of either kind of
// world.
#pragma once
#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <unordered_map>
#include <utility>
#include <vector>

#include "labs/analysis/requests/message_tracker.h"
#include "labs/engine/timeline/timeline.h"
#include "mechanisms/core/operation.h"

namespace requests {

struct Request {
  std::size_t row = 0;                // Where it began.
  std::size_t end = timeline::kNone;  // Where it ended; kNone: it has not.
  core::Time at{};
  core::Duration took{};  // Up to its end, or the end of what is known.
  core::Outcome outcome = core::Outcome::unknown;
};

// All requests of a run, updated as it grows.
class RequestIndex {
 public:
  // Reads up to the given number of further rows; false: there are more.
  bool scan_more_rows(const record::Recording& run, std::size_t rows,
                      std::size_t at_most = 200'000);
  // In the order in which they began.
  const std::vector<Request>& all() const { return requests_; }

 private:
  std::vector<Request> requests_;
  std::unordered_map<std::uint64_t, std::size_t> open_;  // By operation.
  std::size_t read_ = 0;
};

// A message from one node to another on behalf of a request, and its reply. It is either a call,
// which names the request, or a relay, which is found by its causes or its contents (relays.h).
struct Hop {
  enum class HopOutcome : unsigned char {
    answered,
    refused,    // The reply reported a failure.
    silent,     // No reply arrived before the request ended.
    lost,       // The call or its reply was lost in transit.
    overtaken,  // A parallel attempt was answered first.
    delivered,  // A relay arrived, and got no reply.
    processed,  // A consumer processed the message,
    failed,     // or failed to.
  };
  core::NodeId from{}, to{};
  std::size_t row = 0;       // The call's row.
  std::uint64_t number = 0;  // Identifies the reply.
  // The hop that brought the request to `from`; kNone: `from` is the client.
  std::size_t parent = timeline::kNone;
  std::size_t depth = 0;      // 0: the client's own.
  std::uint32_t attempt = 1;  // The attempt number of `from`, at this node or others in its group.
  std::size_t beside = timeline::kNone;  // For a hedge: the slow hop that it duplicates.
  core::Time asked{}, arrived{};         // `arrived` is kNever if it never did.
  // When the reply was sent, and when `from` received it or stopped waiting.
  core::Time replied{}, ended{};
  core::Duration waited{};  // The part of the time at `to` spent in its queue.
  std::optional<core::Function> function{};
  HopOutcome end = HopOutcome::silent;
  std::size_t reply = timeline::kNone;  // The reply's row.
  std::string message{};                // A relay's message type; empty for a call.
  // "hit" or "miss" at a cache; or the function, if it is not that of an earlier call.
  std::string note{};
  // Before `asked`: a retry's back-off, or how long `from` stored a relayed message.
  core::Duration held{};
  bool awaited = false;  // A relay that a call's reply had to wait for.
  // Tells apart the calls that one handler makes to one group. All attempts of a call share it.
  std::uint64_t call = 0;
  bool is_delivery = false;       // From a topic to the service that subscribes to it.
  bool outlasts_request = false;  // It publishes a message, or follows from one.
  // It runs beside something that takes longer, so the request would be no quicker without it.
  bool is_side_branch = false;
  // A call's endpoint or operation, or else its message type; and its key, if it names one.
  std::string name{}, key{};
};
inline constexpr core::Time kNever = core::Time::max();

// Where the time of a request goes. `callee` is the rest of the time at another node, or waiting for one.
enum class Cause : std::uint8_t { cpu, disk, network, queue, lock, callee };
constexpr auto names(Cause) {
  return std::array<std::string_view, 6>{"CPU", "disk", "network", "queue", "lock", "callee"};
}

// A stretch in which a request is held up by one resource of one node.
struct Stall {
  core::Time from{}, until{};
  core::NodeId node{};
  Cause cause{};
  bool awaits_core = false;                // For the CPU: it does not have it yet.
  std::size_t delivery = timeline::kNone;  // The hop whose message it holds up, if not the request.
  // For a call that waits for its turn at the caller: "a free session", and a node of its callee.
  std::string_view awaited{};
  core::NodeId callee{};
};

// One way in which a request spends its time.
struct Activity {
  Cause cause{};
  std::string words{};                // "in the queue of", "in the network"
  core::NodeId node = core::kNobody;  // That it waits for.
  bool names_node = true;             // After the words.
  bool is_contended = false;          // Other requests are in its way.
  core::NodeId callee{};              // As in Stall.
  friend auto operator<=>(const Activity&, const Activity&) = default;
};

struct Trace {
  Request request;
  core::NodeId client{};
  core::Invocation asked;
  // The calls in the order in which they began, then the relays. Parents come before children.
  std::vector<Hop> hops;
  core::Time until{};  // When the last hop ended. Relays may outlast the request.
  // Time spent per node, largest first; kNobody: the network, and the client's own waiting.
  std::vector<std::pair<core::NodeId, core::Duration>> shares;
  std::string
      sentence;  // "1.52 s: 61 % in the queue of S2, 18 % on the CPU of S2, 12 % backing off"
  std::string reason{};                             // Where and why it failed, if it did.
  std::map<Activity, core::Duration> activities{};  // The same time as in `shares`.
  // Only from trace_request(). Where they overlap, the first counts.
  std::vector<Stall> stalls{};
  // By Cause. Each adds up to its time: the request's, and that from its message's arrival at
  // the topic until the last subscriber has processed it.
  using Division = std::array<core::Duration, names(Cause{}).size()>;
  Division division{}, message_division{};
};

// Traces requests while a run is read. The cost per request is proportional to its messages,
// however many are concurrent.
class RequestTracer {
 public:
  // `only`: trace just the request with this operation id; `value`: if it is a `send`, the one of
  // its values to follow.
  explicit RequestTracer(const timeline::Timeline& line, std::optional<std::uint64_t> only = {},
                         std::string value = "")
      : line_(line), only_(only), value_(std::move(value)) {}
  // With `only`: the request's trace goes on after it has ended, through the topics that it
  // published to. Ask partial_trace() for it.
  void follow_messages() { follows_messages_ = true; }
  // Call for every event, in order. Returns a request's trace when it ends.
  std::optional<Trace> process_event(std::size_t row, const record::Event& e, core::BytesView body);
  // The trace of a request that has not ended by then.
  std::optional<Trace> partial_trace(std::uint64_t operation, core::Time at);

 private:
  // Caller, call number and callee.
  using CallKey = std::tuple<core::NodeId, std::uint64_t, core::NodeId>;

  void begin(std::size_t row, const record::Event& e, core::BytesView body);
  void on_child(std::size_t row, const record::Event& e, core::BytesView body);
  void on_topic_fact(const record::Event& e, core::BytesView body);
  void on_completion(std::size_t row, const record::Event& e, core::BytesView body);
  void on_call(std::size_t row, const record::Event& e, const core::CallIds& call);
  void on_reply(std::size_t row, const record::Event& e, const core::CallIds& call);
  void number_call(const std::vector<Hop>& hops, Hop& hop, bool is_retry) const;
  void on_timer_set(const record::Event& e, core::BytesView body);
  bool same_target_group(const Hop& a, const Hop& b) const;
  std::optional<record::Event> triggering_timer(const record::Event& question) const;
  core::Duration backoff_duration(const record::Event& timer, const Hop& previous,
                                  core::Time asked);
  bool is_retry_timer(record::NameId type);
  bool is_cache_hit(const Hop& hop) const;
  void note_cache_results(Trace& trace) const;
  static void mark_overtaken_hops(std::vector<Hop>& hops);
  core::Time arrival_time(std::size_t send) const;
  Trace finish_trace(std::uint64_t operation, core::Time end);

  const timeline::Timeline& line_;
  std::optional<std::uint64_t> only_;
  std::string value_;
  bool follows_messages_ = false;
  // The open request that each operation of a client library serves.
  std::unordered_map<std::uint64_t, std::uint64_t> parents_;
  std::unordered_multimap<std::uint64_t, std::uint64_t> children_;  // The same, the other way.
  std::optional<MessageTracker> carriers_;                          // From the first `send` on.
  // When each was set, by node and due time.
  std::map<std::pair<core::NodeId, core::Time>, core::Time> retry_timers_;
  std::vector<std::optional<bool>> retry_names_;   // By name id.
  std::unordered_map<std::uint64_t, Trace> open_;  // By operation.
  // The operation, and which of its hops.
  std::map<CallKey, std::pair<std::uint64_t, std::size_t>> unanswered_;
};

// How many rows after a request's start are searched for its messages.
inline constexpr std::size_t kTracedRows = 400'000;

// One request, with the time that it waited in queues. For a `poll`, this is the trace of the
// `send` that it is the end of.
Trace trace_request(const timeline::Timeline& line, const Request& request);

}  // namespace requests
