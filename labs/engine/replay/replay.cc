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
class EventComparator : public record::Listener {
 public:
  explicit EventComparator(const Recording& recorded)
      : recorded_(recorded), gaps_(recorded.gaps()), names_(recorded.header()) {}

  void on_name(record::NameId id, std::string_view name) override { names_.on_name(id, name); }

  void on_event(const Event& event, core::BytesView body) override {
    if (is_finished() || !recorded_.records_kind(event.kind)) return;
    const record::Row was = next_recorded();
    if (event.id < was.event.id && is_in_gap(event.id)) return;
    Event is = event;
    is.value = record::canonical_double(is.value);
    const core::BytesView recorded_body =
        recorded_.records_body(event.kind) ? body : core::BytesView();
    const std::string differs = differing_fields(was, is, recorded_body);
    if (differs.empty()) {
      ++row_;
      return;
    }
    parting_ = {row_, catalog::event_text(recorded_, was.event, was.body),
                catalog::event_text(names_, is, recorded_body), differs};
  }

  // Everything was compared, or the runs have diverged.
  bool is_finished() const { return parting_ || row_ == recorded_.size(); }
  std::size_t matched_rows() const { return row_; }
  const std::optional<Divergence>& divergence() const { return parting_; }
  // The next recorded event did not occur.
  void report_missing_event(const std::string& why) {
    const record::Row was = next_recorded();
    parting_ = {row_, catalog::event_text(recorded_, was.event, was.body), why, ""};
  }

 private:
  record::Row next_recorded() {
    if (!chunk_ || row_ >= chunk_->first_row + record::kChunkRows)
      chunk_ = recorded_.chunk_of(row_);
    const std::size_t i = row_ - chunk_->first_row;
    return {chunk_->event(i), chunk_->body_of(i), chunk_};
  }

  // The recording had no room for it, so there is nothing to compare it with.
  bool is_in_gap(std::uint64_t id) const {
    return std::any_of(gaps_.begin(), gaps_.end(),
                       [&](const record::Gap& gap) { return gap.first <= id && id <= gap.last; });
  }

  std::string differing_fields(const record::Row& row, const Event& is,
                               core::BytesView body) const {
    const Event& was = row.event;
    std::string text;
    const auto add = [&](bool same, const char* field) {
      if (!same) text += (text.empty() ? "" : ", ") + std::string(field);
    };
    add(was.at == is.at, "time");
    add(was.id == is.id, "number");
    add(was.kind == is.kind, "kind");
    add(was.node == is.node, "node");
    add(was.peer == is.peer, "peer");
    // Both assign name ids in order of first use, but a file from elsewhere may number them
    // differently.
    add(recorded_.name(was.type) == names_.name(is.type), "name");
    add(was.ref == is.ref, "reference");
    add(same_value(was.value, is.value), "value");
    add(was.stamp == is.stamp, "stamp");
    add(std::ranges::equal(row.body, body), "body");
    return text;
  }

  const Recording& recorded_;
  const record::Gaps gaps_;
  Recording names_;                             // Holds no events, only the replay's names.
  std::shared_ptr<const record::Chunk> chunk_;  // The chunk of the next row.
  std::size_t row_ = 0;
  std::optional<Divergence> parting_;
};

// Replays the run, and stops where it diverges from the recording.
class Replayer {
 public:
  Replayer(const Recording& recording, const Progress& progress)
      : recording_(recording),
        progress_(progress),
        recipe_(recipe_of(recording)),
        making_(recipe_),
        comparison_(recording) {
    making_.world().add_listener(&comparison_);
  }

  Result run() {
    for (auto command = recipe_.commands.begin();
         command != recipe_.commands.end() && !comparison_.is_finished(); ++command)
      if (!advance_to(command->at)) break;
    if (!comparison_.is_finished()) advance_to(recipe_.end);
    if (!comparison_.is_finished() && !stopped_)
      comparison_.report_missing_event("no further events up to that time");
    if (progress_) progress_(1);
    return {comparison_.matched_rows(), comparison_.divergence()};
  }

 private:
  // False: there is no more to compare.
  bool advance_to(core::Time end) {
    try {
      making_.advance_to(end, [this] { return comparison_.is_finished() || !should_continue(); });
    } catch (const world::BadCommand& bad) {
      if (!comparison_.is_finished()) comparison_.report_missing_event(bad.what());
    }
    // A node's refusal is an event, and is compared like any other.
    if (!making_.first_ungiven_command().empty() && !comparison_.is_finished())
      comparison_.report_missing_event(making_.first_ungiven_command());
    return !comparison_.is_finished() && !stopped_;
  }

  bool should_continue() {
    constexpr unsigned kSeldom = 1024;
    if (progress_ && ++done_ % kSeldom == 0 &&
        !progress_(static_cast<double>(comparison_.matched_rows()) /
                   static_cast<double>(recording_.size())))
      stopped_ = true;
    return !stopped_;
  }

  const Recording& recording_;
  const Progress& progress_;
  const Recipe recipe_;
  RecipeRunner making_;
  EventComparator comparison_;
  unsigned done_ = 0;
  bool stopped_ = false;
};

}  // namespace

Result replay(const Recording& recording, const Progress& progress) {
  if (recording.is_restored()) throw NotReproducible(record::kOnlyTables);
  return Replayer(recording, progress).run();
}

std::string describe_unrecorded(const record::RunHeader& header) {
  switch (header.level) {
    case record::DetailLevel::bodies:
      break;
    case record::DetailLevel::events:
      return "the bodies of messages and writes, which its recording level omits";
    case record::DetailLevel::outline:
      return "messages, timers and writes, which its recording level omits";
  }
  return "";
}

}  // namespace replay
