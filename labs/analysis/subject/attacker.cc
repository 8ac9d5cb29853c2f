// `attacker`: what it has read, stolen and forged.
#include <algorithm>
#include <deque>

#include "labs/analysis/subject/event_fold.h"
#include "labs/engine/world/attacker/capture.h"
#include "labs/text/format.h"

namespace subject {
namespace {

using world::Exposure;

struct TimedCapture {
  record::Event event;
  world::Capture capture;
};

Row capture_row(const Scene& scene, const TimedCapture& item) {
  constexpr std::array kTones{Tone::good, Tone::plain, Tone::bad, Tone::bad, Tone::good};
  const auto& [event, capture] = item;
  const std::string name = scene.name_of(event.node);
  return {.name = event.peer == core::kNobody ? "from " + name
                                              : name + " to " + scene.name_of(event.peer),
          .note = "at " + strings::format_seconds(event.at - core::kStart, 2),
          .node = event.node,
          .tiles = {{.text = capture.text,
                     .tone = kTones[static_cast<std::size_t>(capture.exposure)],
                     .caption = capture.what,
                     .tooltip = capture.text}}};
}

class LatestCaptures {
 public:
  void apply(const Scene&, const record::Event& event, core::BytesView body) {
    if (event.kind != record::EventKind::capture) return;
    const auto capture = core::decode<world::Capture>(body);
    auto& latest = latest_[static_cast<std::size_t>(capture.exposure)];
    if (latest.size() == kShown) latest.pop_back();
    latest.push_front({.event = event, .capture = capture});
    last_at_ = event.at;
  }

  // Picks one of each sort, the worst first, and lists them by time.
  // What is a second older than the latest capture makes room.
  Board board(const Scene& scene) const {
    static const std::array<std::tuple<Exposure, std::string, Tone>, 5> kWorstFirst{
        {{Exposure::served, "The attacker's requests are served.", Tone::bad},
         {Exposure::secret, "The attacker can read secrets.", Tone::bad},
         {Exposure::rejected, "The attacker's attempts are rejected.", Tone::good},
         {Exposure::unreadable, "The attacker sees only who talks, when, and how much.",
          Tone::good},
         {Exposure::readable, "The attacker has found no secret.", Tone::plain}}};
    const core::Time since = std::max(scene.since, last_at_ - std::chrono::seconds(1));
    Board board{.columns = {{.text = "what the attacker has"}}};
    std::vector<const TimedCapture*> shown;
    for (std::size_t age = 0; age < kShown; ++age)
      for (const auto& [exposure, sentence, tone] : kWorstFirst) {
        const auto& latest = latest_[static_cast<std::size_t>(exposure)];
        if (age >= latest.size()) continue;
        const TimedCapture& item = latest[age];
        if (item.event.at < since || shown.size() == kShown) continue;
        if (shown.empty()) board.summarize(sentence, tone);
        shown.push_back(&item);
      }
    std::ranges::stable_sort(shown, std::greater{},
                             [](const TimedCapture* item) { return item->event.at; });
    for (const TimedCapture* item : shown) board.rows.push_back(capture_row(scene, *item));
    return board.rows.empty() ? Board{.summary = "The attacker has nothing yet."} : board;
  }

 private:
  static constexpr std::size_t kShown = 3;
  std::array<std::deque<TimedCapture>, names(Exposure{}).size()> latest_;
  core::Time last_at_{};
};

}  // namespace

BoardBuilder attacker_builder() { return EventFold<LatestCaptures>(); }

}  // namespace subject
