#include "labs/output/charts/marks/fault_tracker.h"

#include <algorithm>
#include <iterator>

#include "labs/engine/world/command.h"
#include "labs/output/charts/overloaded.h"
#include "labs/output/charts/wall_time.h"
#include "labs/text/format.h"

namespace charts {
namespace {

using core::Duration;
using core::Time;
using timeline::Mark;

std::string body_of(const timeline::Timeline& line, std::size_t row) {
  const record::Row event = line.recording().at(row);
  return {reinterpret_cast<const char*>(event.body.data()), event.body.size()};
}

std::string node_name(const timeline::Timeline& line, core::NodeId id) {
  const record::NodeInfo* const node = line.recording().node(id);
  return node != nullptr ? node->name : "node " + std::to_string(id);
}

const std::string kCut = "cut";
const std::string kComposite = "composite";

// What a command starts or ends. Both use the same key.
struct FaultTransition {
  std::string key;  // Empty: it does not last.
  bool ends = false;
  FaultBand::Kind what = FaultBand::Kind::disturbed;
  Duration length{};  // Set if it ends by itself.
};

FaultTransition fault_transition_of(const world::Command& command) {
  const auto text = [](auto plain) { return world::command_text(plain); };
  return std::visit(
      Overloaded{[](const world::Partition&) {
                   return FaultTransition{kCut, false, FaultBand::Kind::cut, {}};
                 },
                 [](const world::Heal&) {
                   return FaultTransition{kCut, true, FaultBand::Kind::cut, {}};
                 },
                 [&](world::LinkFaultCommand d) {
                   const bool ends = d.duration == Duration{} && d.probability == 0 &&
                                     d.amount == 0 && d.distribution.empty();
                   d.duration = {};
                   d.probability = 0;
                   d.amount = 0;
                   d.distribution.clear();
                   return FaultTransition{text(d), ends, FaultBand::Kind::disturbed, {}};
                 },
                 [&](world::SlowCommand s) {
                   const bool ends = s.is_off();
                   s = {.who = s.who};
                   return FaultTransition{text(s), ends, FaultBand::Kind::disturbed, {}};
                 },
                 [&](world::ClockCommand c) {
                   if (c.fault == world::ClockFault::jump) return FaultTransition{};
                   const bool ends = c.by == Duration{} && c.ppm == 0;
                   c.by = {};
                   c.ppm = 0;
                   return FaultTransition{text(c), ends, FaultBand::Kind::disturbed, {}};
                 },
                 [&](world::DiskCommand d) {
                   const bool ends = d.fault == world::DiskFault::ok;
                   d.fault = world::DiskFault::ok;
                   d.slow = {};
                   d.probability = 0;
                   return FaultTransition{text(d), ends, FaultBand::Kind::disturbed, {}};
                 },
                 [&](world::LieCommand l) {
                   const bool ends = l.how == world::ByzantineMode::off;
                   l.how = world::ByzantineMode::off;
                   return FaultTransition{text(l), ends, FaultBand::Kind::disturbed, {}};
                 },
                 [](const world::CompositeFault& c) {
                   return FaultTransition{kComposite, false, FaultBand::Kind::cut, c.length};
                 },
                 [](const world::Stop&) {
                   return FaultTransition{kComposite, true, FaultBand::Kind::cut, {}};
                 },
                 [](const auto&) { return FaultTransition{}; }},
      command);
}

}  // namespace

void FaultTracker::end(const std::string& key, Time at) {
  for (OngoingFault& ongoing_fault : lasting_)
    if (ongoing_fault.key == key && ongoing_fault.band.to > at) ongoing_fault.band.to = at;
}

void FaultTracker::track_command(const timeline::Timeline& line, const Mark& mark) {
  const std::string text = body_of(line, mark.row);
  FaultTransition effect;
  try {
    effect = fault_transition_of(world::parse_command(text));
  } catch (const world::BadCommand&) {
    return;  // From an untrusted file.
  }
  if (effect.key.empty()) return;
  if (effect.key == kCut) return track_partition(line, mark, text, effect.ends);
  if (effect.key != kComposite) end(effect.key, mark.at);
  if (effect.ends) return end(effect.key, mark.at);
  OngoingFault& lasting = lasting_.emplace_back();
  lasting.key = effect.key;
  lasting.band = {effect.what, mark.at, Time::max(), text, core::kNobody};
  if (effect.length > Duration{}) lasting.band.to = mark.at + effect.length;
}

// A heal may be partial: each partition lasts until the last of its links is healed.
void FaultTracker::track_partition(const timeline::Timeline& line, const Mark& mark,
                                   const std::string& text, bool heals) {
  Links now, some;
  for (const auto& link : line.snapshot_at(mark.at).links)
    if (link.faults.cut) now.emplace_back(link.from, link.to);
  std::sort(now.begin(), now.end());
  if (heals) {
    for (OngoingFault& ongoing_fault : lasting_) {
      if (ongoing_fault.key != kCut || ongoing_fault.band.to <= mark.at) continue;
      some.clear();
      std::set_intersection(ongoing_fault.links.begin(), ongoing_fault.links.end(), now.begin(),
                            now.end(), std::back_inserter(some));
      if (some.empty()) {
        ongoing_fault.band.to = mark.at;
        ongoing_fault.links = {};
      }
    }
    // Links that are cut again at the same instant belong to the next command.
    some.clear();
    std::set_intersection(cut_.begin(), cut_.end(), now.begin(), now.end(),
                          std::back_inserter(some));
    cut_ = std::move(some);
    return;
  }
  std::set_difference(now.begin(), now.end(), cut_.begin(), cut_.end(), std::back_inserter(some));
  // A command that cuts only links that were already cut starts nothing. For a file without link
  // events, trust the command.
  if (!some.empty() || now.empty())
    lasting_.push_back(
        {{FaultBand::Kind::cut, mark.at, Time::max(), text, core::kNobody}, kCut, std::move(some)});
  cut_ = std::move(now);
}

void FaultTracker::catch_up(const timeline::Timeline& line) {
  if (line.unique_id() != line_) {
    *this = {};
    line_ = line.unique_id();
  }
  const auto& marks = line.marks();
  // Wait until all events at the command's instant are known.
  for (; read_ < marks.size() && marks[read_].at < line.end(); ++read_)
    if (marks[read_].kind == Mark::Kind::command) track_command(line, marks[read_]);
}

std::vector<FaultBand> FaultTracker::bands(const timeline::Timeline& line, const TimeAxis& time,
                                           Time until) const {
  std::vector<FaultBand> bands;
  const auto is_visible = [&](Time from, Time to) {
    return from < time.shown.to && to > time.shown.from && from <= until;
  };
  for (const OngoingFault& ongoing_fault : lasting_)
    if (is_visible(ongoing_fault.band.from, ongoing_fault.band.to))
      bands.push_back(ongoing_fault.band);
  const Duration pixel = time.duration_of(1);
  for (const auto& node : line.recording().header().nodes) {
    const auto& spells = line.state_intervals(node.id);
    auto spell =
        std::upper_bound(spells.begin(), spells.end(), time.shown.from,
                         [](Time at, const timeline::StateInterval& s) { return at < s.since; });
    if (spell != spells.begin()) --spell;
    for (; spell != spells.end() && spell->since < time.shown.to; ++spell) {
      if (spell->up && !spell->paused) continue;
      const Time to = spell + 1 == spells.end() ? Time::max() : (spell + 1)->since;
      const FaultBand::Kind kind = spell->up ? FaultBand::Kind::paused : FaultBand::Kind::down;
      const bool goes_on = !bands.empty() && bands.back().node == node.id &&
                           bands.back().what == kind && spell->since - bands.back().to < pixel;
      if (goes_on) bands.back().to = to;
      else if (is_visible(spell->since, to))
        bands.push_back({kind, spell->since, to,
                         node_name(line, node.id) + (spell->up ? " is paused" : " is down"),
                         node.id});
    }
  }
  return bands;
}

std::vector<MarkGlyph> merge_marks_into_glyphs(const std::vector<Mark>& marks, const TimeAxis& time,
                                               float apart) {
  std::vector<MarkGlyph> glyphs;
  const auto first_from = [&](Time at) {
    return static_cast<std::size_t>(
        std::lower_bound(marks.begin(), marks.end(), at,
                         [](const Mark& m, Time t) { return m.at < t; }) -
        marks.begin());
  };
  constexpr std::size_t kLooks = 24;
  const auto worse = [](Mark::Kind a, Mark::Kind b) {
    const auto rank = [](Mark::Kind k) {
      return k == Mark::Kind::violation ? 5
             : k == Mark::Kind::alert   ? 4
             : k == Mark::Kind::crash   ? 3
             : k == Mark::Kind::command ? 2
                                        : 0;
    };
    return rank(a) > rank(b);
  };
  const std::size_t end = first_from(time.shown.to);
  for (std::size_t i = first_from(time.shown.from); i < end;) {
    const std::size_t next = std::min(
        end,
        std::max(i + 1, first_from(marks[i].at + std::max(time.duration_of(apart), Duration(1)))));
    MarkGlyph glyph{marks[i].kind, marks[i].at, time.x(marks[i].at), i, next - i};
    for (std::size_t k = i; k < std::min(next, i + kLooks); ++k)
      if (worse(marks[k].kind, glyph.kind)) glyph.kind = marks[k].kind;
    glyphs.push_back(glyph);
    i = next;
  }
  return glyphs;
}

std::string glyph_text(const timeline::Timeline& line, const MarkGlyph& glyph,
                       std::size_t at_most) {
  std::string text;
  const auto& marks = line.marks();
  for (std::size_t i = glyph.first; i < std::min(glyph.first + glyph.count, marks.size()); ++i) {
    if (i - glyph.first == at_most)
      return text + "\nand " + std::to_string(glyph.count - at_most) + " more";
    const Mark& mark = marks[i];
    const std::string node = node_name(line, line.recording().at(mark.row).event.node);
    const std::string body = body_of(line, mark.row);
    std::string fragment;
    switch (mark.kind) {
      case Mark::Kind::command:
      case Mark::Kind::alert:
        fragment = body;
        break;
      case Mark::Kind::crash:
        fragment = node + " crashed" + (body.empty() ? "" : ": " + body);
        break;
      case Mark::Kind::restart:
        fragment = node + " restarted";
        break;
      case Mark::Kind::violation:
        fragment = "A guarantee was broken: " + body;
        break;
    }
    text += (text.empty() ? "" : "\n") + strings::format_time(mark.at) + "  " + fragment;
  }
  if (glyph.count > 0 && glyph.first < marks.size())
    text += wall_time_tooltip(line.recording(), marks[glyph.first].at);
  return text;
}

std::string band_text(const FaultBand& band, Time now) {
  const bool lasts = band.to == Time::max();
  const std::string length =
      strings::format_duration((lasts ? std::max(now, band.from) : band.to) - band.from);
  return band.text + "\nThis began at " + strings::format_time(band.from) +
         (lasts ? " and has lasted " : " and lasted ") + length + ".";
}

std::vector<FaultBand> merge_bands(std::vector<FaultBand> bands) {
  std::sort(bands.begin(), bands.end(), [](const FaultBand& a, const FaultBand& b) {
    return std::pair(a.what, a.from) < std::pair(b.what, b.from);
  });
  std::vector<FaultBand> merged;
  for (const FaultBand& band : bands) {
    if (!merged.empty() && merged.back().what == band.what && band.from <= merged.back().to)
      merged.back().to = std::max(merged.back().to, band.to);
    else merged.push_back({band.what, band.from, band.to, {}, core::kNobody});
  }
  return merged;
}

}  // namespace charts
