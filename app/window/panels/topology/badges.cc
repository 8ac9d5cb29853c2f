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

using Figure = DrawnBadge::IconKind;

DrawnBadge hash_ring_badge(core::NodeId node, const std::vector<core::KeySpaceShare>& shares) {
  DrawnBadge badge{Figure::ring, "", false, {}};
  std::set<core::NodeId> owners;
  float from = 0, owned_share = 0;
  for (const core::KeySpaceShare& share : shares) {
    const float until = static_cast<float>(share.until) / core::KeySpaceShare::kWhole;
    if (share.owner == node) {
      badge.spans.emplace_back(from, until);
      owned_share += until - from;
    }
    owners.insert(share.owner);
    from = until;
  }
  badge.words = owned_share > 0 ? "owns " + strings::format_percent(owned_share, 0)
                                : strings::format_count(owners.size(), "owner");
  return badge;
}

// Of the upstream with the largest share of failures. Nothing while all calls succeed, and nothing
// of a client's totals, which would go on warning of a fault that is long over.
void add_recent_failures_badge(const std::vector<core::BreakerCallStats>& breakers,
                               std::vector<DrawnBadge>& badges) {
  const auto share = [](const core::BreakerCallStats& stats) {
    return static_cast<float>(stats.failed) / static_cast<float>(std::max(1u, stats.calls));
  };
  const auto worst =
      std::max_element(breakers.begin(), breakers.end(),
                       [&](const auto& a, const auto& b) { return share(a) < share(b); });
  if (worst == breakers.end() || worst->failed == 0 || worst->to == core::kNobody) return;
  badges.push_back({Figure::results,
                    strings::format_percent(share(*worst), 0) + " failed",
                    share(*worst) >= 0.1f,
                    {{0, share(*worst)}}});
}

DrawnBadge locks_badge(const std::vector<core::LockRow>& locks) {
  std::size_t waiting = 0;
  for (const core::LockRow& lock : locks) waiting += lock.waiting.size();
  DrawnBadge badge{Figure::locks, strings::format_count(locks.size(), "lock"), waiting > 0, {}};
  if (const core::LockRow& only = locks.front(); locks.size() == 1 && !only.key.empty())
    badge.words = only.key + ": " +
                  (!only.held.empty() ? (only.held[0].empty() ? "held" : only.held[0])
                   : waiting > 0      ? "waiting"
                                      : "none");
  else if (waiting > 0) badge.words += ", " + std::to_string(waiting) + " waiting";
  return badge;
}

// The true value is in the middle of the figure.
DrawnBadge estimate_badge(const core::ErrorBar& bar) {
  const auto part = [&](double value) {
    return static_cast<float>(std::clamp(value / std::max(2 * bar.truth, 1e-9), 0.0, 1.0));
  };
  const auto rounded = [](double value) {
    return strings::format_count(value < 10 ? std::round(value * 10) / 10 : std::round(value));
  };
  return {Figure::estimate,
          rounded(bar.value) + " \u00b1 " + rounded(bar.error) + " " + bar.unit,
          std::abs(bar.value - bar.truth) > bar.error,
          {{part(bar.value - bar.error), part(bar.value + bar.error)}}};
}

float badge_icon_width(const DrawnBadge& badge) {
  return px(badge.figure == Figure::results || badge.figure == Figure::estimate ? 26 : 14);
}

void paint_badge_icon(ImDrawList& list, const DrawnBadge& badge, Point at) {
  const Theme& t = theme();
  const Color ink = badge.bad ? t.warn : t.accent, track = faded(t.strong_line, 0.6f);
  const float width = badge_icon_width(badge);
  const auto point = [&](float x, float y) { return ImVec2{at.x + px(x), at.y + px(y)}; };
  const auto paint_spans = [&](Color color) {
    for (const auto& [from, to] : badge.spans)
      list.AddRectFilled({at.x + width * from, at.y + px(4)},
                         {at.x + std::max(width * to, width * from + px(2)), at.y + px(10)}, color,
                         px(2));
  };
  switch (badge.figure) {
    case Figure::ring:
      list.AddCircle(point(7, 7), px(5.5f), track, 20, px(3));
      for (const auto& [from, to] : badge.spans) {
        const auto angle = [](float part) { return (part * 2 - 0.5f) * std::numbers::pi_v<float>; };
        list.PathArcTo(point(7, 7), px(5.5f), angle(from), angle(to),
                       1 + static_cast<int>((to - from) * 20));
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
std::string fitting_badge_text(const DrawnBadge& badge, float room) {
  const bool fits = badge_icon_width(badge) + px(5) + text_size(badge.words, ui().fonts.small).x <=
                    room + px(0.5f);
  return fits ? badge.words : badge.words.substr(0, badge.words.find(" \u00b7 "));
}

}  // namespace

std::vector<DrawnBadge> make_badges(core::NodeId node, const core::Picture& picture,
                                    const std::vector<core::KeySpaceShare>& shares) {
  std::vector<DrawnBadge> badges;
  if (!picture.locks.empty()) badges.push_back(locks_badge(picture.locks));
  add_recent_failures_badge(picture.results, badges);
  if (picture.estimate) badges.push_back(estimate_badge(*picture.estimate));
  if (picture.tree && picture.tree->keys > 0)
    badges.push_back({Figure::tree, strings::format_count(picture.tree->keys, "key"), false, {}});
  if (shares.empty()) return badges;
  // A node with workers that owns nothing only routes by the ring; its lines show that.
  if (DrawnBadge ring = hash_ring_badge(node, shares); !ring.spans.empty() || !picture.workers)
    badges.push_back(std::move(ring));
  return badges;
}

float badge_width(const DrawnBadge& badge, float room) {
  return std::min(room, badge_icon_width(badge) + px(5) +
                            text_size(fitting_badge_text(badge, room), ui().fonts.small).x);
}

void paint_badge(ImDrawList& list, const DrawnNode& node, const DrawnBadge& badge, Point at,
                 float room) {
  const float figure = badge_icon_width(badge) + px(5);
  if (room < figure + px(24)) return;
  paint_badge_icon(list, badge, at);
  draw_text(list, {at.x + figure, at.y},
            ellipsize_to_width(fitting_badge_text(badge, room), room - figure + px(0.5f),
                               ui().fonts.small),
            badge.bad ? theme().warn : theme().muted, ui().fonts.small);
  if (ui().probes != nullptr)
    add_test_probe("badge:" + node.name + ":" + badge.words, to_imvec(at),
                   {at.x + badge_width(badge, room), at.y + px(14)});
}

}  // namespace window
