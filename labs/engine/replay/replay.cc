#include "labs/engine/replay/replay.h"

#include <algorithm>
#include <cmath>

#include "labs/engine/catalog/body_text.h"

namespace replay {
namespace {

using record::Event;
using record::Recording;

// A file has a single NaN, which equals itself here.
bool same_value(double a, double b) { return a == b || (std::isnan(a) && std::isnan(b)); }

// Listens to the replay, and compares each event with the recorded one at the same position.
class Comparison : public record::Listener {
 public:
  explicit Comparison(const Recording& recorded) : recorded_(recorded), gaps_(recorded.gaps()), names_(recorded.header()) {}

  void on_name(record::NameId id, std::string_view name) override { names_.on_name(id, name); }

  void on_event(const Event& event, core::BytesView body) override {
    if (over() || !recorded_.keeps(event.kind)) return;
    const record::Row was = next();
    if (event.id < was.event.id && is_missing(event.id)) return;
    Event is = event;
    is.value = record::plain_value(is.value);
    const core::BytesView kept = recorded_.keeps_body(event.kind) ? body : core::BytesView();
    const std::string differs = difference(was, is, kept);
    if (differs.empty()) {
      ++row_;
      return;
    }
    parting_ = {row_, catalog::event_text(recorded_, was.event, was.body), catalog::event_text(names_, is, kept), differs};
  }

  // Everything was compared, or the runs have diverged.
  bool over() const { return parting_ || row_ == recorded_.size(); }
  std::size_t same() const { return row_; }
  const std::optional<Parting>& parting() const { return parting_; }
  // The next recorded event did not occur.
  void nothing_came(const std::string& why) {
    const record::Row was = next();
    parting_ = {row_, catalog::event_text(recorded_, was.event, was.body), why, ""};
  }

 private:
  record::Row next() {
    if (!chunk_ || row_ >= chunk_->first_row + record::kChunkRows) chunk_ = recorded_.chunk_of(row_);
    const std::size_t i = row_ - chunk_->first_row;
    return {chunk_->event(i), chunk_->body_of(i), chunk_};
  }

  // The recording had no room for it, so there is nothing to compare it with.
  bool is_missing(std::uint64_t id) const {
    return std::any_of(gaps_.begin(), gaps_.end(), [&](const record::Gap& gap) { return gap.first <= id && id <= gap.last; });
  }

  std::string difference(const record::Row& row, const Event& is, core::BytesView body) const {
    const Event& was = row.event;
    std::string all;
    const auto add = [&](bool same, const char* what) {
      if (!same) all += (all.empty() ? "" : ", ") + std::string(what);
    };
    add(was.at == is.at, "time");
    add(was.id == is.id, "number");
    add(was.kind == is.kind, "kind");
    add(was.node == is.node, "node");
    add(was.peer == is.peer, "peer");
    // Both assign name ids in order of first use, but a file from elsewhere may number them differently.
    add(recorded_.name(was.type) == names_.name(is.type), "name");
    add(was.ref == is.ref, "reference");
    add(same_value(was.value, is.value), "value");
    add(was.stamp == is.stamp, "stamp");
    add(std::ranges::equal(row.body, body), "body");
    return all;
  }

  const Recording& recorded_;
  const record::Gaps gaps_;
  Recording names_;                             // Holds no events, only the replay's names.
  std::shared_ptr<const record::Chunk> chunk_;  // The chunk of the next row.
  std::size_t row_ = 0;
  std::optional<Parting> parting_;
};

// Replays the run, and stops where it diverges from the recording.
class Again {
 public:
  Again(const Recording& recording, const Progress& progress)
      : recording_(recording), progress_(progress), recipe_(recipe_of(recording)), making_(recipe_), comparison_(recording) {
    making_.world().listen(&comparison_);
  }

  Result run() {
    for (auto command = recipe_.commands.begin(); command != recipe_.commands.end() && !comparison_.over(); ++command)
      if (!pass(command->at)) break;
    if (!comparison_.over()) pass(recipe_.end);
    if (!comparison_.over() && !stopped_) comparison_.nothing_came("no further events up to that time");
    if (progress_) progress_(1);
    return {comparison_.same(), comparison_.parting()};
  }

 private:
  // False: there is no more to compare.
  bool pass(core::Time end) {
    try {
      making_.pass(end, [this] { return comparison_.over() || !wanted(); });
    } catch (const world::BadCommand& bad) {
      if (!comparison_.over()) comparison_.nothing_came(bad.what());
    }
    if (!making_.refused().empty() && !comparison_.over()) comparison_.nothing_came(making_.refused().front());
    return !comparison_.over() && !stopped_;
  }

  bool wanted() {
    constexpr unsigned kSeldom = 1024;
    if (progress_ && ++done_ % kSeldom == 0 &&
        !progress_(static_cast<double>(comparison_.same()) / static_cast<double>(recording_.size())))
      stopped_ = true;
    return !stopped_;
  }

  const Recording& recording_;
  const Progress& progress_;
  const Recipe recipe_;
  Making making_;
  Comparison comparison_;
  unsigned done_ = 0;
  bool stopped_ = false;
};

}  // namespace

Result replay(const Recording& recording, const Progress& progress) { return Again(recording, progress).run(); }

std::string not_compared(const record::RunHeader& header) {
  switch (header.level) {
    case record::Level::bodies:
      break;
    case record::Level::events:
      return "the bodies of messages and writes, which its recording level omits";
    case record::Level::outline:
      return "messages, timers and writes, which its recording level omits";
  }
  return "";
}

}  // namespace replay
