// What the Checks panel says about everything that a world checks by itself.
#include "app/window/panels/checks.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/outcome/outcome.h"
#include "labs/engine/world/effects/effect_check.h"
#include "labs/engine/world/effects/hazard_checks.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace window {
namespace {

std::vector<InvariantRow> rows_of_kinds(const RunView& view) {
  std::vector<InvariantRow> rows;
  const auto& nodes = view.run.header().nodes;
  for (const auto& info : nodes) {
    auto it = std::find_if(rows.begin(), rows.end(),
                           [&](const InvariantRow& p) { return p.kind == info.kind; });
    if (it == rows.end()) {
      const world::Kind* const kind = catalog::find_kind(info.kind);
      if (kind == nullptr || !kind->make_checker()) continue;
      it = rows.insert(rows.end(), InvariantRow{});
      it->kind = info.kind;
      it->meaning =
          "Their invariants have held after every step. What clients see is checked separately.";
    }
    ++it->nodes;
    if (!it->groups.contains(info.group))
      it->groups += (it->groups.empty() ? "" : ", ") + info.group;
  }
  for (InvariantRow& row : rows)
    row.title = row.groups + " (" + strings::format_count(row.nodes, row.kind + " node") + ")";
  return rows;
}

InvariantRow row_of_check(std::string name, std::string title, std::string meaning) {
  InvariantRow row;
  row.kind = std::move(name);
  row.title = std::move(title);
  row.meaning = std::move(meaning);
  return row;
}

// Unlike the others, it holds again once the subscriber has caught up.
void judge_freshness(const RunView& view, const world::Rule& rule, InvariantRow& row) {
  std::optional<core::Duration> lag;
  for (const outcome::Subscription& messages : view.line.recent_outcome(view.at).subscriptions)
    if (strings::to_lower(messages.subscriber) == rule.subscriber)
      lag = std::max(lag.value_or(core::Duration{}), messages.oldest_age);
  row.meaning =
      lag ? "It is keeping up." : "Not checked: no group of that name has subscribed to anything.";
  if (!lag) row.state = InvariantRow::State::not_judged;
  if (lag <= rule.lag) return;
  row.state = InvariantRow::State::broken;
  row.is_alert = true;
  row.at = view.at;
  row.reason = "Its oldest message has waited " + strings::format_duration(*lag) + ".";
}

std::vector<InvariantRow> rows_of_effects(const RunView& view) {
  std::vector<InvariantRow> rows;
  if (!view.lab.rules_error.empty())
    rows.emplace_back(row_of_check("rules", "The rules cannot be read", view.lab.rules_error))
        .state = InvariantRow::State::not_judged;
  for (const world::Rule& rule : view.lab.system.rules) {
    rows.push_back(row_of_check(rule.text(), "Rule: " + rule.text(),
                                rule.needs_final_values()
                                    ? "It has held so far, apart from work that was under way."
                                    : "No stored value has passed this bound."));
    if (rule.type == world::Rule::Type::max_lag) judge_freshness(view, rule, rows.back());
  }
  for (const core::Weakness hazard : hazards_of(view.lab.system)) {
    const bool is_early = view.at < core::kStart + world::kGracePeriod;
    rows.push_back(row_of_check(core::text(hazard), strings::capitalize(core::text(hazard)) + "s",
                                is_early
                                    ? "Not known yet. It takes three seconds to be sure of one."
                                    : "None has been found, up to three seconds ago."));
    if (is_early) rows.back().state = InvariantRow::State::not_judged;
  }
  return rows;
}

// Each row shows its first violation, since later ones are its consequences.
void mark_broken_rows(const RunView& view, std::vector<InvariantRow>& rows) {
  using Kind = timeline::Mark::Kind;
  const auto is_final = [](const InvariantRow& row) {
    return row.row != timeline::kNone && !row.is_alert;
  };
  for (const timeline::Mark& mark : view.line.marks()) {
    if (mark.kind != Kind::violation && mark.kind != Kind::alert) continue;
    if (std::ranges::all_of(rows, is_final)) break;  // A long run is not read again in each frame.
    const record::Row event = view.run.at(mark.row);
    const auto row = std::ranges::find(rows, view.run.name(event.event.type), &InvariantRow::kind);
    if (row == rows.end() || is_final(*row) || (row->is_alert && mark.at > view.at)) continue;
    if (mark.kind == Kind::alert && row->nodes > 0) continue;
    row->state = mark.at <= view.at ? InvariantRow::State::broken : InvariantRow::State::later;
    row->is_alert = mark.kind == Kind::alert;
    row->at = mark.at;
    row->row = mark.row;
    row->reason.assign(event.body.begin(), event.body.end());
    if (row->nodes == 0) std::erase(row->reason, '`');
    if (const auto* info = view.run.node(event.event.node)) row->node = info->name;
  }
}

}  // namespace

std::vector<InvariantRow> invariant_rows(const RunView& view) {
  std::vector<InvariantRow> rows = rows_of_effects(view);
  std::ranges::move(rows_of_kinds(view), std::back_inserter(rows));
  if (!view.lab.system.judge)
    for (InvariantRow& row : rows) {
      row.state = InvariantRow::State::not_judged;
      row.meaning = "Not checked: checking is disabled in this lab.";
    }
  mark_broken_rows(view, rows);
  return rows;
}

}  // namespace window
