// A story is one or two requests for the same key, which are sent to an idle system. It is short enough to be run
// again for each step of the work that it causes (trials/interruptions.h).
#pragma once
#include "labs/analysis/review/histories/ledger.h"

namespace review {

struct StoryRequest {
  std::string users, endpoint;
  friend auto operator<=>(const StoryRequest&, const StoryRequest&) = default;
};
using Story = std::vector<StoryRequest>;

struct Interruption {
  enum class Type : std::uint8_t {
    crash,        // Just after the step. The node is back a second later.
    cut,          // Just before the step, which therefore fails. The node keeps its memory.
    short_pause,  // Just before the step, until the rest of the story is answered.
    long_pause,   // Likewise, and until other nodes have taken over its work.
  };
  Type type{};
  Access step{};  // As it was in the run without a fault.

  core::Time moment() const;
};

// The experiment must have audits (with_visible_accesses), and its users must be off.
class StoryRun {
 public:
  StoryRun(const Experiment& ready, const Story& story);

  // Each of these three sends the whole story.
  // Each request has a turn of its own, and all timers are started in the middle of that turn.
  void play_in_turns();
  // Each request follows the answer to the one before, so that a timer finds them together.
  void play_at_once();
  // In turns up to the interruption, and from there at once. It ends with the repair.
  void play_with(const Interruption& interruption);

  // Lets subscribers and timers finish their work.
  void settle();
  // A lease may yet run out, or a slow timer make up for a loss.
  void wait_for_leases();

  bool is_acknowledged() const;
  // The calls to stores that no user waits for: in each turn, the first one of each step.
  Accesses background_steps() const;
  bool has_request_after(const Access& step) const;

  // What each endpoint that only reads now answers for the story's key, with empty caches. One that fails is left out.
  std::map<std::string, std::string> ask_readers();
  // How many keys were written for the story in the background, by their pattern: "`order:*` in `db`".
  std::map<std::string, std::size_t> written_keys() const;
  std::vector<Period> finished_timers() const;  // In the last round of settle().

  Experiment& experiment() { return experiment_; }

 private:
  void play_until(core::Time end);
  void send(const StoryRequest& request, std::string_view value);
  void send_next();
  void await_answers();
  void start_timers();
  bool is_in_background(const Access& call) const;
  std::int64_t turn_at(core::Time time) const { return (time - start_) / turn_; }
  core::Time end_of_turns() const;

  Experiment experiment_;
  Ledger ledger_;
  const Story story_;
  const core::Time start_;
  const core::Duration turn_;
  std::size_t sent_ = 0;  // Of the story's requests.
  core::Time last_round_{};
};

}  // namespace review
