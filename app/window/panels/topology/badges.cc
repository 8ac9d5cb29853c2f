#include "app/window/panels/topology/badges.h"

#include <algorithm>
#include <cmath>
#include <numbers>
#include <set>

#include "app/window/panels/topology/paint/paint.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"

namespace window {
namespace {

using Figure = DrawnBadge::Figure;

DrawnBadge ring_badge(core::NodeId node, const std::vector<core::Share>& shares) {
  DrawnBadge badge{Figure::ring, "", false, {}};
  std::set<core::NodeId> owners;
  float from = 0, own = 0;
  for (const core::Share& share : shares) {
    const float until = static_cast<float>(share.until) / core::Share::kWhole;
    if (share.owner == node) badge.spans.emplace_back(from, until), own += until - from;
    owners.insert(share.owner), from = until;
  }
  badge.words = own > 0 ? "owns " + strings::format_percent(own, 0) : strings::format_count(owners.size(), "owner");
  return badge;
}

// Of the upstream with the largest share of failures. Nothing while all calls succeed, and nothing of a client's totals,
// which would go on warning of a fault that is long over.
void add_results_badge(const std::vector<core::Results>& all, std::vector<DrawnBadge>& badges) {
  const auto share = [](const core::Results& one) {
    return static_cast<float>(one.failed) / static_cast<float>(std::max(1u, one.calls));
  };
  const auto worst = std::max_element(all.begin(), all.end(), [&](const auto& a, const auto& b) { return share(a) < share(b); });
  if (worst == all.end() || worst->failed == 0 || worst->to == core::kNobody) return;
  badges.push_back(
      {Figure::results, strings::format_percent(share(*worst), 0) + " failed", share(*worst) >= 0.1f, {{0, share(*worst)}}});
}

DrawnBadge locks_badge(const std::vector<core::Lock>& locks) {
  std::size_t waiting = 0;
  for (const core::Lock& lock : locks) waiting += lock.waiting.size();
  DrawnBadge badge{Figure::locks, strings::format_count(locks.size(), "lock"), waiting > 0, {}};
  if (const core::Lock& only = locks.front(); locks.size() == 1 && !only.key.empty())
    badge.words = only.key + ": " + (!only.held.empty() ? only.held.front() : waiting > 0 ? "waiting" : "none");
  else if (waiting > 0) badge.words += ", " + std::to_string(waiting) + " waiting";
  return badge;
}

// The true value is in the middle of the figure.
DrawnBadge estimate_badge(const core::ErrorBar& bar) {
  const auto part = [&](double value) { return static_cast<float>(std::clamp(value / std::max(2 * bar.truth, 1e-9), 0.0, 1.0)); };
  const auto rounded = [](double value) {
    return strings::format_count(value < 10 ? std::round(value * 10) / 10 : std::round(value));
  };
  return {Figure::estimate,
          rounded(bar.value) + " \u00b1 " + rounded(bar.error) + " " + bar.unit,
          std::abs(bar.value - bar.truth) > bar.error,
          {{part(bar.value - bar.error), part(bar.value + bar.error)}}};
}

float width_of_figure(const DrawnBadge& badge) {
  return px(badge.figure == Figure::results || badge.figure == Figure::estimate ? 26 : 14);
}

void paint_figure(ImDrawList& list, const DrawnBadge& badge, Point at) {
  const Theme& t = theme();
  const Colour ink = badge.bad ? t.warn : t.accent, track = faded(t.strong_line, 0.6f);
  const float width = width_of_figure(badge);
  const auto point = [&](float x, float y) { return ImVec2{at.x + px(x), at.y + px(y)}; };
  const auto paint_spans = [&](Colour colour) {
    for (const auto& [from, to] : badge.spans)
      list.AddRectFilled({at.x + width * from, at.y + px(4)}, {at.x + std::max(width * to, width * from + px(2)), at.y + px(10)},
                         colour, px(2));
  };
  switch (badge.figure) {
    case Figure::ring:
      list.AddCircle(point(7, 7), px(5.5f), track, 20, px(3));
      for (const auto& [from, to] : badge.spans) {
        const auto angle = [](float part) { return (part * 2 - 0.5f) * std::numbers::pi_v<float>; };
        list.PathArcTo(point(7, 7), px(5.5f), angle(from), angle(to), 1 + static_cast<int>((to - from) * 20));
        list.PathStroke(ink, 0, px(3));
      }
      return;
    case Figure::results:
      list.AddRectFilled(point(0, 4), point(26, 10), faded(t.accent, 0.6f), px(2));
      return paint_spans(t.bad);
    case Figure::locks:
      list.AddRect(point(4, 1), point(10, 10), ink, px(3), 0, px(1.4f));
      return list.AddRectFilled(point(2, 6), point(12, 13), ink, px(1.5f));
    case Figure::tree:
      for (const float x : {2.0f, 7.0f, 12.0f}) {
        list.AddLine(point(7, 3), point(x, 11), t.muted, px(1));
        list.AddCircleFilled(point(x, 11), px(2), ink, 8);
      }
      return list.AddCircleFilled(point(7, 3), px(2), t.muted, 8);
    case Figure::estimate:
      list.AddLine(point(0, 7), point(26, 7), track, px(1));
      paint_spans(ink);
      return list.AddLine(point(13, 1), point(13, 13), t.text, px(1.2f));
  }
}

// Leaves out the second statement rather than cutting it off.
std::string words_that_fit(const DrawnBadge& badge, float room) {
  const bool fits = width_of_figure(badge) + px(5) + text_size(badge.words, look().fonts.small).x <= room + px(0.5f);
  return fits ? badge.words : badge.words.substr(0, badge.words.find(" \u00b7 "));
}

}  // namespace

std::vector<DrawnBadge> badges_of(core::NodeId node, const core::Picture& picture, const std::vector<core::Share>& shares) {
  std::vector<DrawnBadge> badges;
  if (!picture.locks.empty()) badges.push_back(locks_badge(picture.locks));
  add_results_badge(picture.results, badges);
  if (picture.estimate) badges.push_back(estimate_badge(*picture.estimate));
  if (picture.tree && picture.tree->keys > 0)
    badges.push_back({Figure::tree, strings::format_count(picture.tree->keys, "key"), false, {}});
  if (shares.empty()) return badges;
  // A node with workers that owns nothing only routes by the ring; its lines show that.
  if (DrawnBadge ring = ring_badge(node, shares); !ring.spans.empty() || !picture.workers) badges.push_back(std::move(ring));
  return badges;
}

float width_of_badge(const DrawnBadge& badge, float room) {
  return std::min(room, width_of_figure(badge) + px(5) + text_size(words_that_fit(badge, room), look().fonts.small).x);
}

void paint_badge(ImDrawList& list, const DrawnNode& node, const DrawnBadge& badge, Point at, float room) {
  const float figure = width_of_figure(badge) + px(5);
  if (room < figure + px(24)) return;
  paint_figure(list, badge, at);
  draw_text(list, {at.x + figure, at.y}, shortened(words_that_fit(badge, room), room - figure + px(0.5f), look().fonts.small),
            badge.bad ? theme().warn : theme().muted, look().fonts.small);
  if (look().probes != nullptr)
    probe("badge:" + node.name + ":" + badge.words, im(at), {at.x + width_of_badge(badge, room), at.y + px(14)});
}

}  // namespace window
