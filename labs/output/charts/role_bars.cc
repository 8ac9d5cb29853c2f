#include "labs/output/charts/role_bars.h"

#include <algorithm>
#include <functional>
#include <map>
#include <span>

#include "labs/engine/catalog/kinds.h"
#include "labs/output/charts/plot_data.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace charts {
namespace {

using core::Time;
using timeline::StateInterval;

struct RoleBarContext {
  const timeline::Timeline& line;
  record::NameId usual = 0;
  std::string_view kind;
};

RoleBar bar_of(const RoleBarContext& c, const StateInterval& spell, Time to) {
  RoleBar bar;
  bar.from = spell.since;
  bar.to = to;
  bar.epoch = spell.epoch;
  bar.row = spell.row;
  bar.role = c.line.recording().name(spell.role);
  using Kind = RoleBar::Kind;
  bar.kind = !spell.up                                  ? Kind::down
             : spell.paused                             ? Kind::paused
             : is_leader_role(c.kind, bar.role)         ? Kind::leading
             : spell.role == c.usual || spell.role == 0 ? Kind::usual
                                                        : Kind::other;
  return bar;
}

// A sequence of states: spells, or samples of a gauge.
struct StateSequence {
  std::size_t size = 0;
  std::function<Time(std::size_t)> since;
  std::function<std::size_t(Time)> after;  // The first that began later; size if there is none.
  std::function<RoleBar(std::size_t, Time to)> bar;
};

// One bar per state. States that share a pixel merge into one bar, and the search continues after
// that pixel.
std::vector<RoleBar> bars_of(const TimeAxis& time, Time until, const StateSequence& course) {
  std::vector<RoleBar> bars;
  std::size_t at = course.after(time.shown.from);
  if (at > 0) --at;
  const core::Duration pixel = std::max(time.duration_of(1), core::Duration(1));
  while (at < course.size && course.since(at) < time.shown.to && course.since(at) <= until) {
    const Time since = course.since(at);
    const std::size_t next = at + 1;
    const Time to = next == course.size ? until : std::min(course.since(next), until);
    const std::size_t later =
        next < course.size && to - since < pixel ? course.after(since + pixel) : next;
    if (later - at <= 2) {
      RoleBar bar = course.bar(at, std::max(to, since));
      const bool goes_on = !bars.empty() && bars.back().kind == bar.kind &&
                           bars.back().role == bar.role && bars.back().epoch == bar.epoch &&
                           bars.back().to == bar.from;
      if (goes_on) bars.back().to = bar.to;
      else bars.push_back(std::move(bar));
      at = next;
      continue;
    }
    RoleBar bar;
    bar.kind = RoleBar::Kind::changing;
    bar.from = since;
    bar.row = course.bar(at, to).row;
    bar.to = later == course.size ? std::min(since + pixel, until)
                                  : std::min(course.since(later), until);
    bar.role = std::to_string(later - at) + " changes";
    bars.push_back(std::move(bar));
    // The last of them lasts until the next pixel's first.
    at = later - 1;
    if (course.since(at) - bars.back().from < pixel) {
      bars.back().to = std::max(bars.back().from, course.since(at));
      if (next == later) ++at;
    }
  }
  return bars;
}

StateSequence state_sequence(const RoleBarContext& c, const std::vector<StateInterval>& spells) {
  return {spells.size(), [&spells](std::size_t i) { return spells[i].since; },
          [&spells](Time at) {
            const auto it =
                std::upper_bound(spells.begin(), spells.end(), at,
                                 [](Time t, const StateInterval& s) { return t < s.since; });
            return static_cast<std::size_t>(it - spells.begin());
          },
          [&c, &spells](std::size_t i, Time to) { return bar_of(c, spells[i], to); }};
}

StateSequence state_sequence(const timeline::MinMaxPyramid& samples,
                             const std::vector<std::string>& states) {
  return {samples.size(), [&samples](std::size_t i) { return samples.time(i); },
          [&samples](Time at) { return samples.first_at_or_after(at + core::Duration(1)); },
          [&samples, &states](std::size_t i, Time to) {
            RoleBar bar;
            bar.from = samples.time(i);
            bar.to = to;
            const auto state = static_cast<std::size_t>(std::max(0.0, samples.value(i)));
            bar.role = state < states.size() ? states[state] : value_text(samples.value(i));
            bar.kind = state == 0                  ? RoleBar::Kind::usual
                       : state + 1 < states.size() ? RoleBar::Kind::other
                                                   : RoleBar::Kind::worst;
            return bar;
          }};
}

StateSequence state_sequence(const timeline::Timeline& line,
                             const std::vector<LeaderHistory::Tenure>& tenures) {
  return {tenures.size(), [&tenures](std::size_t i) { return tenures[i].since; },
          [&tenures](Time at) {
            const auto later =
                std::ranges::upper_bound(tenures, at, {}, &LeaderHistory::Tenure::since);
            return static_cast<std::size_t>(later - tenures.begin());
          },
          [&line, &tenures](std::size_t i, Time to) {
            // Amber and red are left out, since they mean trouble.
            constexpr std::array<std::size_t, 6> kHues{0, 2, 3, 5, 7, 4};
            RoleBar bar{.from = tenures[i].since, .to = to, .role = "", .epoch = tenures[i].epoch};
            if (const record::NodeInfo* const leader = line.recording().node(tenures[i].leader)) {
              bar.kind = RoleBar::Kind::leading;
              bar.role = leader->name;
              bar.hue = kHues[(leader->id - line.first_peer(leader->id)) % kHues.size()];
            }
            return bar;
          }};
}

// Splits a leader's bar wherever another node leads with a higher epoch.
void mark_stale_leaders(std::span<RoleRow> rows) {
  struct Edge {
    Time at;
    bool begins;
    std::size_t row;
    double epoch;
  };
  std::vector<Edge> edges;
  for (std::size_t r = 0; r < rows.size(); ++r)
    for (const RoleBar& bar : rows[r].bars)
      if (bar.kind == RoleBar::Kind::leading) {
        edges.push_back({bar.from, true, r, bar.epoch});
        edges.push_back({bar.to, false, r, bar.epoch});
      }
  std::stable_sort(edges.begin(), edges.end(), [](const Edge& a, const Edge& b) {
    return a.at != b.at ? a.at < b.at : a.begins < b.begins;
  });
  std::vector<double> epochs(rows.size(), -1);  // The epochs of the current leaders.
  std::vector<std::vector<RoleBar>> cut(rows.size());
  std::vector<Time> since(rows.size());
  const auto best = [&] { return *std::max_element(epochs.begin(), epochs.end()); };
  const auto put = [&](std::size_t r, Time to, bool outdated) {
    if (to <= since[r]) return;
    RoleBar bar;
    bar.from = since[r];
    bar.to = to;
    bar.epoch = epochs[r];
    bar.kind = outdated ? RoleBar::Kind::outdated : RoleBar::Kind::leading;
    auto& bars = cut[r];
    if (!bars.empty() && bars.back().kind == bar.kind && bars.back().epoch == bar.epoch &&
        bars.back().to == bar.from)
      bars.back().to = to;
    else bars.push_back(bar);
  };
  for (const Edge& edge : edges) {
    const double before = best();
    for (std::size_t r = 0; r < rows.size(); ++r)
      if (epochs[r] >= 0) {
        put(r, edge.at, epochs[r] < before);
        since[r] = edge.at;
      }
    epochs[edge.row] = edge.begins ? edge.epoch : -1;
    since[edge.row] = edge.at;
  }
  for (std::size_t r = 0; r < rows.size(); ++r) {
    std::vector<RoleBar> bars;
    auto part = cut[r].begin();
    for (RoleBar& bar : rows[r].bars) {
      if (bar.kind != RoleBar::Kind::leading || bar.from == bar.to) {
        bars.push_back(std::move(bar));
        continue;
      }
      for (; part != cut[r].end() && part->from < bar.to; ++part) {
        part->role = bar.role;
        part->row = bar.row;
        bars.push_back(*part);
      }
    }
    rows[r].bars = std::move(bars);
  }
}

}  // namespace

bool is_leader_role(std::string_view kind, std::string_view role) {
  const world::Kind* const kind_info = catalog::find_kind(kind);
  return kind_info != nullptr && !role.empty() && role == kind_info->leading_role;
}

std::string epoch_noun(std::string_view kind) {
  const world::Kind* const kind_info = catalog::find_kind(kind);
  return std::string(kind_info != nullptr ? kind_info->epoch_word : "epoch");
}

std::vector<RoleRow> role_rows(const timeline::Timeline& line, const std::string& group,
                               const TimeAxis& time, Time until) {
  std::vector<RoleRow> rows;
  RoleBarContext context{line, 0, {}};
  for (const auto& node : line.recording().header().nodes) {
    if (node.group != group) continue;
    const world::Kind* const kind = catalog::find_kind(node.kind);
    const std::string_view declared = kind != nullptr ? kind->descriptor.usual_role : "";
    for (const StateInterval& spell : line.state_intervals(node.id)) {
      if (context.usual != 0) break;
      const std::string role = line.recording().name(spell.role);
      if (declared.empty() ? !is_leader_role(node.kind, role) : role == declared)
        context.usual = spell.role;
    }
  }
  for (const auto& node : line.recording().header().nodes)
    if (node.group == group) {
      context.kind = node.kind;
      rows.push_back({node.id, node.name,
                      bars_of(time, until, state_sequence(context, line.state_intervals(node.id))),
                      epoch_noun(node.kind)});
    }
  for (auto shard = rows.begin(); shard != rows.end();) {
    const auto end = std::find_if(shard, rows.end(), [&](const RoleRow& row) {
      return line.first_peer(row.node) != line.first_peer(shard->node);
    });
    mark_stale_leaders(std::span<RoleRow>(shard, end));
    shard = end;
  }
  return rows;
}

std::vector<RoleRow> state_gauge_rows(const timeline::Timeline& line, const PlotSpec& spec,
                                      const MetricInfo& info, const TimeAxis& time, Time until) {
  std::vector<RoleRow> rows;
  const record::NameId name = series_id(line, spec);
  for (const core::NodeId node : plotted_nodes(line, spec, info))
    if (const timeline::Series* const series = line.find(node, name))
      rows.push_back({node, line.recording().node(node)->name,
                      bars_of(time, until, state_sequence(series->samples, info.states)), ""});
  return rows;
}

RoleRow worst_state_row(const timeline::Timeline& line, const std::vector<RoleRow>& rows) {
  struct Edge {
    Time at;
    const RoleBar* bar;
    int change;  // 1 where the bar begins, -1 where it ends.
  };
  std::vector<Edge> edges;
  for (const RoleRow& row : rows)
    for (const RoleBar& bar : row.bars) {
      // A crash ends a state, though only the next sample replaces it.
      const auto downs = downtimes_of(line, row.node, bar.from, bar.to);
      const Time to = downs.empty() ? bar.to : downs.front().from;
      if (to > bar.from) edges.insert(edges.end(), {{bar.from, &bar, 1}, {to, &bar, -1}});
    }
  std::ranges::sort(edges, {}, &Edge::at);
  RoleRow worst{.node = core::kNobody, .name = "", .bars = {}, .epoch_word = ""};
  std::map<std::pair<RoleBar::Kind, std::string>, int> current;  // The worst comes last.
  for (std::size_t i = 0; i + 1 < edges.size(); ++i) {
    const std::pair state(edges[i].bar->kind, edges[i].bar->role);
    if ((current[state] += edges[i].change) == 0) current.erase(state);
    const Time from = edges[i].at, to = edges[i + 1].at;
    if (current.empty() || from == to) continue;
    const auto& [kind, role] = current.rbegin()->first;
    if (!worst.bars.empty() && worst.bars.back().role == role && worst.bars.back().to == from)
      worst.bars.back().to = to;
    else
      worst.bars.push_back({.kind = kind, .from = from, .to = to, .role = role, .is_named = true});
  }
  return worst;
}

std::vector<RoleRow> leader_rows(const timeline::Timeline& line, const LeaderHistory& leaders,
                                 const TimeAxis& time, Time until) {
  std::vector<RoleRow> rows;
  for (const LeaderHistory::Shard& shard : leaders.shards())
    rows.push_back({.node = core::kNobody,
                    .name = shard.label,
                    .bars = bars_of(time, until, state_sequence(line, shard.tenures)),
                    .epoch_word = leaders.epoch_word(),
                    .shard = shard.name});
  return rows;
}

std::string role_text(const RoleRow& row, const RoleBar& bar) {
  using Kind = RoleBar::Kind;
  std::string subject = row.shard.empty() ? row.name : strings::capitalize(row.shard);
  if (subject.empty()) subject = "The state";
  std::string text = subject + (bar.kind == Kind::changing ? " goes through " : " is ");
  if (!row.shard.empty() && bar.kind == Kind::leading) text = bar.role + " leads " + row.shard;
  else if (!row.shard.empty() && bar.kind == Kind::usual) text += "without a leader";
  else if (bar.kind == Kind::down) text += "down";
  else if (bar.kind == Kind::paused) text += "paused" + (bar.role.empty() ? "" : " as " + bar.role);
  else text += bar.role.empty() ? "starting" : bar.role;
  if (bar.epoch > 0 && bar.kind != Kind::down && bar.kind != Kind::changing)
    text += " in " + row.epoch_word + " " + value_text(bar.epoch);
  text += ".";
  if (bar.kind == Kind::outdated)
    text += "\nAnother node has a later " + row.epoch_word + ": this one is out of date.";
  return text + "\nThis lasts " + strings::format_duration(bar.to - bar.from) + ", from " +
         strings::format_time(bar.from) + " to " + strings::format_time(bar.to) + ".";
}

}  // namespace charts
