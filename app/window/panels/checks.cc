#include "app/window/panels/checks.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>

#include "app/window/widgets/anomaly_drawing.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/widgets.h"
#include "labs/guide/promises.h"
#include "labs/text/format.h"

namespace window {
namespace {

// How many recent operations to check; 0: all.
constexpr std::size_t kWindows[] = {1000, 10000, 0};
const std::vector<std::string> kWindowWords{"last 1,000", "last 10,000", "all"};

// Rows scanned for operations per frame: about a millisecond.
constexpr std::size_t kRowsAFrame = 60'000;
// Seconds between checks with `Keep checking`.
constexpr double kPause = 0.5;

// Jumps to the space-time diagram, zoomed in to show the event and the individual messages around
// it.
void jump_to_event(std::size_t row, core::Time from, core::Time at, Selection& selection,
                   ActionQueue& actions) {
  const core::Duration around =
      std::max<core::Duration>(std::chrono::milliseconds(20), (at - from) / 2);
  selection.row = row;
  selection.from = std::max(core::kStart, from - around);
  selection.to = at + around;
  selection.follow = false;
  actions.enqueue(Seek{at});
  actions.enqueue(ShowPanel{"space-time"});
}

// Replaces the history's process numbers with client names, and with session numbers if a client
// has several.
std::string with_client_names(std::string text, const RunView& view, const CheckResult& finding) {
  std::map<std::string, std::set<std::uint64_t>> sessions;
  std::map<std::uint64_t, std::string> clients;
  for (const auto& operation : finding.operations) {
    if (operation.place.begin_row >= view.run.size()) continue;
    const auto* const client = view.run.node(view.run.at(operation.place.begin_row).event.node);
    if (client != nullptr)
      sessions[clients[operation.process] = client->name].insert(operation.process);
  }
  for (const auto& [process, client] : clients) {
    const std::string number = "process " + std::to_string(process);
    const auto& client_sessions = sessions[client];
    const std::string name =
        client_sessions.size() == 1
            ? client
            : client + "'s session " +
                  std::to_string(
                      1 + std::distance(client_sessions.begin(), client_sessions.find(process)));
    for (std::size_t at = text.find(number); at != std::string::npos;
         at = text.find(number, at + 1)) {
      const std::size_t end = at + number.size();
      if (end < text.size() && text[end] >= '0' && text[end] <= '9') continue;
      text.replace(at, number.size(), name);
    }
  }
  return text;
}

}  // namespace

Color ChecksPanel::tab_status_color(const RunView& view) const {
  bool any_passed = false;
  for (const InvariantRow& promise : invariant_rows(view)) {
    if (promise.state == InvariantRow::State::broken) return theme().bad;
    any_passed = any_passed || promise.state == InvariantRow::State::holds ||
                 promise.state == InvariantRow::State::later;
  }
  // Plain tables hold no operations that could be checked.
  if (line_ != view.line.unique_id() || view.run.is_restored()) return theme().faint;
  for (const CheckResult& finding : findings_)
    if (finding.answer == check::Verdict::Answer::broken) return theme().bad;
  // No client has done anything.
  if (!log_.is_messaging_workload().has_value()) return any_passed ? theme().good : theme().faint;
  for (std::size_t i = 0; i < open_calls_.size(); ++i)
    if (open_calls_[i] && !is_result_current(view, result_for(static_cast<check::Promise>(i))))
      return theme().faint;
  return any_passed || open_calls_.any() ? theme().good : theme().faint;
}

bool ChecksPanel::is_result_current(const RunView& view, const CheckResult* finding) const {
  if (finding == nullptr || finding->answer != check::Verdict::Answer::kept || finding->judged == 0)
    return false;
  return keep_ || log_.rows_read() >= view.line.first_row_after(view.at);
}

void ChecksPanel::draw_tab_status_icon(const RunView& view, ImVec2 c) const {
  const Color color = tab_status_color(view);
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const float r = px(4);
  const bool bad = color == theme().bad, good = color == theme().good;
  if (bad) draw_icon(list, Icon::cross, c, px(11), color);
  // No green disc: a cluster that answers nothing also keeps its promises.
  else if (good) draw_icon(list, Icon::check, c, px(11), theme().muted);
  else list.AddCircle(c, r, color, 0, px(1.3f));
  const char* const text = bad ? "broken" : good ? "kept" : "unknown";
  add_test_probe(std::string("checks:") + text, {c.x - r, c.y - r}, {c.x + r, c.y + r});
}

void ChecksPanel::begin(const RunView& view) {
  line_ = view.line.unique_id();
  task_.reset();
  findings_.clear();
  log_.clear_state();
  preselected_ = false;
}

// The promises that the lab names are checked as it runs. Otherwise, those that fit the operations
// are offered.
void ChecksPanel::preselect_guarantees(const RunView& view, std::size_t until) {
  if (until > log_.rows_read()) log_.read_recording(view.run, until, kRowsAFrame);
  preselected_ = log_.is_messaging_workload().has_value();
  using enum check::Promise;
  auto promises = guide::mentioned_promises(view.lab);
  if (!keep_chosen_) keep_ = !promises.empty();
  if (promises.empty())
    promises = log_.is_messaging_workload() == true
                   ? std::vector{lossless, duplicate_free, ordered, phantom_free}
                   : std::vector{linearizable};
  open_calls_.reset();
  for (const check::Promise promise : promises) open_calls_.set(static_cast<std::size_t>(promise));
}

// A broken promise stays broken when the operations that show it are no longer among those checked.
void ChecksPanel::merge_results(std::vector<CheckResult> findings, core::Time now) {
  for (CheckResult& fresh : findings) {
    const CheckResult* const before = result_for(fresh.promise);
    const bool stays = before != nullptr && before->answer == check::Verdict::Answer::broken &&
                       before->until <= now;
    if (!stays || fresh.answer == check::Verdict::Answer::broken || fresh.left_out == 0) continue;
    const std::size_t entries = fresh.entries;
    fresh = *before;
    fresh.entries = entries;
  }
  findings_ = std::move(findings);
}

// Reads a few rows, starts a check if requested, and collects its result. Takes about a millisecond
// per frame.
void ChecksPanel::poll_checks(const RunView& view) {
  const std::size_t until = view.line.first_row_after(view.at);
  if (line_ != view.line.unique_id()) begin(view);
  if (!chosen_ && !preselected_) preselect_guarantees(view, until);
  if (task_) {
    if (task_->done()) {
      if (task_->result() != nullptr && !task_->cancelled())
        merge_results(std::move(*task_->result()), view.at);
      // Drop results for promises that are no longer selected.
      std::erase_if(findings_, [&](const CheckResult& f) {
        return !open_calls_[static_cast<std::size_t>(f.promise)];
      });
      task_.reset();
      judged_at_ = ui().clock;
    }
    return;
  }
  const bool due = keep_ && ui().clock >= judged_at_ + kPause;
  if (!wanted_ && !due) return;
  // When viewing an earlier time, check only the history up to that time.
  if (until < log_.rows_read()) log_.clear_state();
  if (!log_.read_recording(view.run, until, kRowsAFrame)) return;
  if (!wanted_ && !findings_.empty() && findings_.front().entries == log_.size()) return;
  wanted_ = false;
  std::vector<check::Promise> asked;
  for (std::size_t i = 0; i < open_calls_.size(); ++i)
    if (open_calls_[i]) asked.push_back(static_cast<check::Promise>(i));
  if (!asked.empty())
    task_ = start_checks(log_.take_snapshot(), kWindows[window_], std::move(asked));
}

void ChecksPanel::draw(const RunView& view, Selection& selection, ActionQueue& actions) {
  poll_checks(view);
  if (view.run.header().nodes.empty())
    return empty("No node in this run has a guarantee that can be checked.");
  const float width = ImGui::GetContentRegionAvail().x, side = px(20), between = px(28);
  const bool beside =
      width > px(760) || (width > px(600) && ImGui::GetContentRegionAvail().y < px(300));
  const float half = beside ? std::floor((width - 2 * side - between) / 2) : width - 2 * side;
  ImGui::SetCursorPos({side, ImGui::GetCursorPosY() + px(4)});
  // Two independently scrolling regions, so that a long reason on one side hides nothing on the
  // other.
  const float tall = beside ? 0 : std::max(px(120), ImGui::GetContentRegionAvail().y / 2);
  ImGui::BeginChild("guarantees", {half, tall});
  // Below the list of guarantees, a broken one would be out of sight.
  for (const CheckResult& finding : findings_)
    if (finding.answer == check::Verdict::Answer::broken)
      draw_result(view, finding, selection, actions);
  draw_invariants(view, selection, actions);
  ImGui::EndChild();
  if (beside) ImGui::SameLine(0, between);
  else ImGui::SetCursorPosX(side);
  ImGui::BeginChild("reads", {half, 0});
  draw_client_guarantees(view, selection, actions);
  ImGui::EndChild();
}

void ChecksPanel::draw_invariants(const RunView& view, Selection& selection, ActionQueue& actions) {
  section_heading("Guarantees of the nodes");
  bool stops = view.stops_at_violation;
  if (toggle("Stop at a violation", stops,
             "Pauses the run when a guarantee is broken, so that you can see how it happened."))
    actions.enqueue(StopAtViolation{stops});
  gap(4);
  const auto promises = invariant_rows(view);
  if (promises.empty()) muted_text("The nodes in this run declare no invariants.");
  for (const auto& promise : promises) draw_invariant_row(view, promise, selection, actions);
}

// Tools for finding the cause. Each re-runs the run many times.
void ChecksPanel::draw_diagnosis_tools(const RunView& view, ActionQueue& actions) {
  constexpr std::string_view kNotAgain =
      "Not available for loopback runs: real time cannot be repeated.";
  ButtonStyle look;
  look.enabled = !view.loopback;
  ImGui::SameLine(0, px(8));
  if (button("Shrink", look,
             view.loopback ? kNotAgain
                           : "Finds the few commands that cause the violation, and opens a run "
                             "with only those."))
    actions.enqueue(ShrinkRun{});
  ImGui::SameLine(0, px(8));
  if (button("What if \u2026", look,
             view.loopback
                 ? kNotAgain
                 : "Repeats the run with one setting or command changed. Does it still break?"))
    actions.enqueue(OpenDialog{"what if"});
  ImGui::SameLine(0, px(8));
  if (button("Chance", look,
             view.loopback ? kNotAgain : "When did the violation become inevitable?"))
    actions.enqueue(OpenDialog{"chance"});
}

void ChecksPanel::draw_invariant_row(const RunView& view, const InvariantRow& p,
                                     Selection& selection, ActionQueue& actions) {
  ImGui::PushID(p.kind.c_str());
  const bool broken = p.state == InvariantRow::State::broken;
  const ImVec2 top = ImGui::GetCursorScreenPos();
  {
    CardStyle how;
    if (broken) {
      how.ground = faded(theme().bad, 0.08f);
      how.edge = theme().bad;
    }
    const Card card(how);
    const ImVec2 center = indent_for_icon();
    const bool judged = p.state != InvariantRow::State::not_judged;
    draw_status_icon(*ImGui::GetWindowDrawList(), center,
                     broken   ? StatusIcon::cross
                     : judged ? StatusIcon::check
                              : StatusIcon::open);
    paragraph(p.title, theme().text, ui().fonts.strong);
    switch (p.state) {
      case InvariantRow::State::holds:
      case InvariantRow::State::not_judged:
        paragraph(p.meaning);
        break;
      case InvariantRow::State::broken:
        paragraph((p.is_alert ? "Noticed at " : "Broken at ") + strings::format_time(p.at) +
                      (p.node.empty() || p.is_alert ? "" : " by a step of " + p.node),
                  theme().bad);
        paragraph(p.reason, theme().text);
        break;
      case InvariantRow::State::later:
        paragraph((p.is_alert ? "A problem is noticed later, at "
                              : "Holds until " + strings::format_time(view.at) +
                                    ". It breaks later, at ") +
                  strings::format_time(p.at) + ".");
        break;
    }
    if (p.row != timeline::kNone &&
        button("Show", {}, "Goes to the event that broke it, " + strings::format_time(p.at)))
      jump_to_event(p.row, p.at, p.at, selection, actions);
    if (broken && !p.is_alert) draw_diagnosis_tools(view, actions);
    ImGui::Unindent(px(26));
  }
  const char* const state = broken                                       ? "broken"
                            : p.state == InvariantRow::State::not_judged ? "not judged"
                                                                         : "holds";
  add_test_probe("promise:" + p.kind + ":" + state, top, ImGui::GetItemRectMax());
  ImGui::PopID();
}

void ChecksPanel::draw_client_guarantees(const RunView& view, Selection& selection,
                                         ActionQueue& actions) {
  section_heading("Guarantees to clients");
  keep_chosen_ |= toggle("Keep checking", keep_, "Re-checks continuously as the run advances.");
  // Messages are always checked from the start.
  if (std::size_t chosen = window_; log_.is_messaging_workload() != true) {
    if (segmented_control("window", kWindowWords, chosen)) {
      window_ = chosen;
      if (!findings_.empty()) wanted_ = true;
    }
    tooltip("How many operations before the current moment are checked.");
    ImGui::SameLine(0, px(12));
  }
  ButtonStyle how;
  how.enabled = !task_ && !wanted_ && open_calls_.any();
  if (button("Check now", how, "Checks the history up to " + strings::format_time(view.at)))
    wanted_ = true;
  gap(4);
  draw_guarantee_choices(view);
  gap(4);
  if (wanted_ || (task_ && (!keep_ || findings_.empty()))) draw_check_progress(view);
  if (findings_.empty() && !task_ && !wanted_)
    muted_text(open_calls_.any() ? "Not checked yet." : "Choose at least one guarantee.");
  draw_checked_count(view);
  for (const CheckResult& finding : findings_)
    if (finding.answer == check::Verdict::Answer::unknown)
      draw_result(view, finding, selection, actions);
}

// The selectable promises, each with its result.
void ChecksPanel::draw_guarantee_choices(const RunView& view) {
  const float width = ImGui::GetContentRegionAvail().x, column = px(230);
  const std::size_t columns = std::max<std::size_t>(1, static_cast<std::size_t>(width / column));
  // At first, only those that fit this kind of run.
  const bool messages = log_.is_messaging_workload() == true;
  std::vector<std::size_t> offered;
  for (std::size_t i = 0; i < open_calls_.size(); ++i) {
    const auto promise = static_cast<check::Promise>(i);
    const bool fits = !check::is_isolation_level(promise) && promise != check::Promise::published &&
                      check::is_message_promise(promise) == messages;
    if (all_offered_ || open_calls_[i] || fits) offered.push_back(i);
  }
  const std::size_t rows = (offered.size() + columns) / columns;
  const ImVec2 begin = ImGui::GetCursorPos();
  const float line = ImGui::GetFrameHeightWithSpacing();
  const auto go_to = [&](std::size_t place) {
    ImGui::SetCursorPos({begin.x + column * static_cast<float>(place / rows),
                         begin.y + line * static_cast<float>(place % rows)});
  };
  for (std::size_t place = 0; place < offered.size(); ++place) {
    const std::size_t i = offered[place];
    const auto promise = static_cast<check::Promise>(i);
    go_to(place);
    const ImVec2 top = ImGui::GetCursorScreenPos();
    if (const CheckResult* const f = result_for(promise)) {
      const bool good = is_result_current(view, f),
                 bad = f->answer == check::Verdict::Answer::broken;
      const ImVec2 center{top.x + px(180), top.y + std::floor(ui().fonts.body->FontSize / 2)};
      draw_status_icon(*ImGui::GetWindowDrawList(), center,
                       bad    ? StatusIcon::cross
                       : good ? StatusIcon::check
                              : StatusIcon::open);
      add_test_probe("verdict:" + (f->answer == check::Verdict::Answer::unknown
                                       ? core::text(promise) + " unknown"
                                       : check::format_answer(promise, f->answer)),
                     top, {center.x + px(8), center.y + px(8)});
    }
    bool on = open_calls_[i];
    if (!check_box(core::text(promise), on, check::describe_promise(promise))) continue;
    open_calls_[i] = on;
    chosen_ = true;
    // Selecting a promise triggers a check; deselecting it hides its result.
    if (on) wanted_ = wanted_ || !findings_.empty();
    else std::erase_if(findings_, [&](const CheckResult& f) { return f.promise == promise; });
  }
  go_to(offered.size());
  if (flat_button(all_offered_ ? "Fewer"
                  : messages   ? "Reads, transactions"
                               : "Transactions, messages"))
    all_offered_ = !all_offered_;
  ImGui::SetCursorPos({begin.x, begin.y + line * static_cast<float>(rows)});
}

const CheckResult* ChecksPanel::result_for(check::Promise promise) const {
  const auto it = std::find_if(findings_.begin(), findings_.end(),
                               [&](const CheckResult& f) { return f.promise == promise; });
  return it == findings_.end() ? nullptr : &*it;
}

void ChecksPanel::draw_check_progress(const RunView& view) {
  const bool reading = !task_;
  const std::size_t until = view.line.first_row_after(view.at);
  const double part =
      until == 0 ? 1 : static_cast<double>(log_.rows_read()) / static_cast<double>(until);
  text(reading ? "Reading the operations" : "Checking", theme().muted);
  // A search's duration is unknown, so the bar is indeterminate.
  const double moving = std::fmod(ui().clock, 2.0) / 2;
  progress_bar(reading ? part : moving, std::min(px(240), ImGui::GetContentRegionAvail().x));
  if (!flat_button("Cancel")) return;
  wanted_ = keep_ = false;
  keep_chosen_ = true;
  if (task_) task_->cancel();
}

// Shows how many operations were checked, and up to when.
void ChecksPanel::draw_checked_count(const RunView& view) const {
  if (findings_.empty()) return;
  const CheckResult& f = findings_.front();
  double seconds = 0;
  for (const CheckResult& finding : findings_) seconds += finding.seconds;
  const std::string took = strings::format_general(seconds * 1000, 3) + " ms";
  std::string judged = strings::format_count(f.judged, "operation") + " until " +
                       strings::format_time(f.until) + ", in " + took;
  if (f.left_out > 0)
    judged += "; " + strings::format_count(f.left_out, "earlier one") + " left out";
  if (f.judged == 0 && f.left_out == 0)
    judged = "Nothing to check: no client has started an operation yet";
  if (!keep_ && !task_ && log_.rows_read() < view.line.first_row_after(view.at))
    judged += ". The run has advanced since";
  paragraph(judged + ".", theme().faint, ui().fonts.small);
}

void ChecksPanel::draw_result(const RunView& view, const CheckResult& f, Selection& selection,
                              ActionQueue& actions) {
  const bool bad = f.answer == check::Verdict::Answer::broken;
  ImGui::PushID(static_cast<int>(f.promise));
  gap(6);
  {
    CardStyle how;
    if (bad) {
      how.ground = faded(theme().bad, 0.08f);
      how.edge = theme().bad;
    }
    const Card card(how);
    const ImVec2 center = indent_for_icon();
    draw_status_icon(*ImGui::GetWindowDrawList(), center,
                     bad ? StatusIcon::cross : StatusIcon::open);
    std::string title = bad ? check::format_answer(f.promise, f.answer)
                            : "unknown whether it is " + core::text(f.promise);
    title.front() = static_cast<char>(title.front() - 'a' + 'A');
    text(title, bad ? theme().bad : theme().text, ui().fonts.strong);
    paragraph(check::describe_promise(f.promise), theme().faint, ui().fonts.small);
    if (!f.graph.edges.empty()) {
      text(f.graph.title, theme().text, ui().fonts.strong);
      gap(6);
      draw_anomaly(f.graph);
      gap(6);
    } else if (!f.reason.empty()) {
      paragraph(with_client_names(f.reason, view, f), theme().text);
    }
    for (const auto& operation : f.operations)
      draw_operation(view, f, operation, selection, actions);
    ImGui::Unindent(px(26));
  }
  ImGui::PopID();
}

void ChecksPanel::draw_operation(const RunView& view, const CheckResult& f,
                                 const CheckResult::Operation& operation, Selection& selection,
                                 ActionQueue& actions) {
  const bool there = operation.place.begin_row != static_cast<std::size_t>(-1);
  const bool ended = operation.place.end_row != static_cast<std::size_t>(-1);
  ImGui::PushID(static_cast<int>(operation.place.begin_row));
  const std::string when =
      there ? strings::format_time(operation.place.at) +
                  (ended ? " to " + strings::format_time(operation.place.end) : ", no end")
            : "before";
  if (there && flat_button(when, "Show it in the space-time diagram"))
    ended ? jump_to_event(operation.place.end_row, operation.place.at, operation.place.end,
                          selection, actions)
          : jump_to_event(operation.place.begin_row, operation.place.at, operation.place.at,
                          selection, actions);
  if (!there) text(when, theme().faint, ui().fonts.small);
  fitted_text(with_client_names(operation.words, view, f), ImGui::GetContentRegionAvail().x,
              operation.offends ? theme().bad : theme().text, ui().fonts.mono);
  ImGui::PopID();
}

}  // namespace window
