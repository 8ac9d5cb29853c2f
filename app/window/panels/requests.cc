#include "app/window/panels/requests.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "app/window/widgets/charts.h"
#include "app/window/widgets/event_text.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"
#include "mechanisms/core/codec.h"
#include "mechanisms/core/text.h"

namespace window {
namespace {

constexpr core::Duration kLooked = std::chrono::seconds(10);
constexpr std::size_t kLatencyBars = 40;
constexpr float kHopRow = 22, kHopNames = 190;

bool request_succeeded(const requests::Request& request) {
  return request.end != timeline::kNone && request.outcome == core::Outcome::ok;
}

std::string request_text(const core::Invocation& asked) {
  const bool has_endpoint = asked.function == core::Function::call;
  return (has_endpoint ? asked.value : core::text(asked.function)) +
         (asked.key.empty() ? "" : " " + asked.key);
}

bool is_down_at(const RunView& view, core::NodeId node, core::Time at) {
  if (view.run.node(node) == nullptr) return false;
  const auto& intervals = view.line.state_intervals(node);
  const auto after = std::ranges::upper_bound(intervals, at, {}, &timeline::StateInterval::since);
  return after != intervals.begin() && !std::prev(after)->up;
}

std::string hop_outcome_text(const RunView& view, const requests::Hop& hop) {
  using End = requests::Hop::HopOutcome;
  const std::string after = " after " + strings::format_duration(hop.ended - hop.asked);
  switch (hop.end) {
    case End::answered:
      return strings::format_duration(hop.ended - hop.asked);
    case End::refused:
      return "refused" + after;
    case End::silent:
      return "no answer" + after;
    case End::lost:
      return is_down_at(view, hop.to, hop.asked) ? node_name(view.run, hop.to) + " is down"
                                                 : "lost in the network";
    case End::overtaken:
      return "another attempt was faster";
    case End::delivered:
      return strings::format_duration(hop.ended - hop.asked) + " one way";
    case End::processed:
      return "processed" + after;
    case End::failed:
      return "failed" + after;
  }
  return "";
}

// Appends the hops below `parent` as a tree: each is followed by its children, in the order in
// which they began.
void order_hops_depth_first(const std::vector<requests::Hop>& hops, std::size_t parent,
                            std::vector<std::size_t>& order) {
  std::vector<std::size_t> children;
  for (std::size_t i = 0; i < hops.size(); ++i)
    if (hops[i].parent == parent) children.push_back(i);
  std::sort(children.begin(), children.end(),
            [&](std::size_t a, std::size_t b) { return hops[a].row < hops[b].row; });
  for (const std::size_t child : children) {
    order.push_back(child);
    order_hops_depth_first(hops, child, order);
  }
}

float indent_of(const requests::Hop& hop) {
  return px(12) * static_cast<float>(std::min<std::size_t>(hop.depth + 1, 5));
}

}  // namespace

void RequestsPanel::sync_with_run(const RunView& view) {
  if (line_ != view.line.unique_id()) {
    *this = {};
    line_ = view.line.unique_id();
  }
  index_.scan_more_rows(view.run, view.line.rows());
  // While playing, ten updates per second are enough.
  const core::Duration off = view.at - counted_at_;
  if (view.playing && counted_ > 0 && off >= core::Duration{} &&
      off < std::chrono::milliseconds(100))
    return;
  if (off == core::Duration{} && counted_ == index_.all().size()) return;
  counted_at_ = view.at;
  counted_ = index_.all().size();
  lengths_.update(index_.all(), view.at - kLooked, view.at, bin_ ? &*bin_ : nullptr);
}

std::size_t RequestsPanel::traced_request() const {
  return chosen_                      ? *chosen_
         : lengths_.slowest().empty() ? timeline::kNone
                                      : lengths_.slowest().front();
}

void RequestsPanel::draw(const RunView& view, Selection& selection, ActionQueue& actions) {
  sync_with_run(view);
  // A key that was picked in another panel is followed here.
  if (std::exchange(only_, selection.only) != selection.only && only_ &&
      only_->what == requests::Focus::Kind::key)
    key_ = only_->name;
  if (index_.all().empty()) return empty("No client has sent a request yet.");
  const ImVec2 at = region_min(), size{region_max().x - at.x, region_max().y - at.y};
  const float left = std::clamp(size.x * 0.28f, px(230), px(330));
  ImGui::SetCursorScreenPos({at.x + px(20), at.y + px(4)});
  ImGui::BeginChild("times", {left - px(20), size.y - px(4)}, false, ImGuiWindowFlags_NoScrollbar);
  draw_latencies(view, left - px(24));
  draw_slowest(view, left - px(24));
  ImGui::EndChild();
  ImGui::GetWindowDrawList()->AddLine({at.x + left + px(10), at.y + px(4)},
                                      {at.x + left + px(10), at.y + size.y - px(10)}, theme().line);
  ImGui::SetCursorScreenPos({at.x + left + px(28), at.y + px(4)});
  ImGui::BeginChild("trace", {size.x - left - px(44), size.y - px(4)});
  selection.way.clear();
  key_.empty() ? draw_trace(view, selection, actions) : draw_key_history(view, selection, actions);
  ImGui::EndChild();
}

void RequestsPanel::draw_latencies(const RunView&, float width) {
  const Theme& t = theme();
  text("Request latency", t.text, ui().fonts.strong);
  text(strings::format_integer(lengths_.total()) + " in the last 10 s", t.muted, ui().fonts.small);
  const auto& bins = lengths_.bins();
  // Use as many bars as fit; each covers several of the finer bins.
  const std::size_t each =
                        std::max<std::size_t>(1, (bins.size() + kLatencyBars - 1) / kLatencyBars),
                    count = (bins.size() + each - 1) / each;
  std::vector<requests::LatencyBin> bars(count);
  for (std::size_t i = 0; i < bins.size(); ++i) {
    bars[i / each].good += bins[i].good;
    bars[i / each].bad += bins[i].bad;
  }
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const float tall = px(64), step = width / static_cast<float>(std::max<std::size_t>(count, 12));
  if (invisible_button("bins", {width, tall}) && count > 0) {
    const auto bar = std::min(count - 1, static_cast<std::size_t>(std::max(
                                             0.0f, (ImGui::GetIO().MousePos.x - at.x) / step)));
    const requests::LatencyHistogram::BinRange clicked{lengths_.first_bin() + bar * each,
                                                       lengths_.first_bin() + (bar + 1) * each};
    if (bin_ == clicked || bars[bar].good + bars[bar].bad == 0) bin_.reset();
    else bin_ = clicked;
    chosen_.reset();
    counted_ = 0;
  }
  tooltip("Click a bar to see its requests. Red: failed or unknown.");
  draw_latency_bins(bars, each, at, step, tall);
  ImDrawList& list = *ImGui::GetWindowDrawList();
  list.AddLine({at.x, at.y + tall}, {at.x + width, at.y + tall}, t.line);
  if (count > 0) {
    draw_text(list, {at.x, at.y + tall + px(3)},
              strings::format_duration(requests::bin_lower_bound(lengths_.first_bin())), t.muted,
              ui().fonts.small_mono);
    draw_text(
        list, {at.x + std::max(px(110), step * static_cast<float>(count)), at.y + tall + px(3)},
        strings::format_duration(requests::bin_lower_bound(lengths_.first_bin() + bins.size())),
        t.muted, ui().fonts.small_mono, 1);
  }
  ImGui::Dummy({width, px(18)});
}

void RequestsPanel::draw_latency_bins(const std::vector<requests::LatencyBin>& bars,
                                      std::size_t each, ImVec2 at, float step, float tall) const {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  std::size_t most = 1;
  for (const auto& bar : bars) most = std::max<std::size_t>(most, bar.good + bar.bad);
  for (std::size_t i = 0; i < bars.size(); ++i) {
    const float count = static_cast<float>(bars[i].good + bars[i].bad);
    if (count == 0) continue;
    // A single request must be visible next to thousands.
    const float bar_height = std::max(px(2), tall * std::sqrt(count / static_cast<float>(most)));
    const float bad = bars[i].bad == 0
                          ? 0
                          : std::max(px(2), bar_height * static_cast<float>(bars[i].bad) / count);
    const std::size_t first = lengths_.first_bin() + i * each;
    const float ink = !bin_ || (first < bin_->second && first + each > bin_->first) ? 0.85f : 0.3f;
    const float x = at.x + step * static_cast<float>(i);
    list.AddRectFilled({x, at.y + tall - bar_height}, {x + step - px(1), at.y + tall - bad},
                       faded(theme().accent, ink));
    list.AddRectFilled({x, at.y + tall - bad}, {x + step - px(1), at.y + tall},
                       faded(theme().bad, ink));
  }
}

void RequestsPanel::draw_slowest(const RunView& view, float width) {
  const Theme& t = theme();
  text(bin_ ? "In this bar" : "Slowest", t.text, ui().fonts.strong);
  ImGui::BeginChild("slowest", {width, 0});
  width -= px(12);  // Its scrollbar's.
  ImGui::PushStyleVar(ImGuiStyleVar_ItemSpacing, px(0, 2));
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const std::size_t chosen = traced_request();
  for (const std::size_t index : lengths_.slowest()) {
    const requests::Request& request = index_.all()[index];
    const ImVec2 at = ImGui::GetCursorScreenPos();
    const std::string id = "##request" + std::to_string(index);
    if (invisible_button(id.c_str(), {width, px(kHopRow)})) chosen_ = index;
    if (index == chosen || ImGui::IsItemHovered())
      list.AddRectFilled(at, {at.x + width, at.y + px(kHopRow)},
                         index == chosen ? t.raised : t.hovered, px(4));
    std::string label = "?";
    try {
      label = request_text(core::decode<core::Invocation>(view.run.at(request.row).body));
    } catch (const core::Malformed&) {}
    const bool open = request.end == timeline::kNone || request.at + request.took > view.at;
    const std::string end = open ? "open"
                            : request.outcome == core::Outcome::ok
                                ? ""
                                : std::string(core::name_of(request.outcome));
    const float time_end = width - px(64);
    draw_text(list, {at.x + px(6), at.y + px(4)},
              ellipsize_to_width(label, time_end - px(66), ui().fonts.mono), t.text,
              ui().fonts.mono);
    draw_text(list, {at.x + time_end, at.y + px(4)},
              strings::format_duration(open ? view.at - request.at : request.took), t.text,
              ui().fonts.mono, 1);
    draw_text(list, {at.x + width - px(6), at.y + px(5)}, end, open ? t.muted : t.bad,
              ui().fonts.small, 1);
    add_test_probe("request:" + label + ":" + std::to_string(index), at,
                   {at.x + width, at.y + px(kHopRow)});
  }
  ImGui::PopStyleVar();
  ImGui::EndChild();
}

void RequestsPanel::draw_waterfall_bar(ImVec2 at, float tall, core::Time from, core::Time to,
                                       Color color, bool waiting) const {
  const double whole =
      std::max(1.0, static_cast<double>((trace_->until - trace_->request.at).count()));
  const auto x = [&](core::Time when) {
    return axis_.x + axis_.y * static_cast<float>(std::clamp(
                                   static_cast<double>((when - trace_->request.at).count()) / whole,
                                   0.0, 1.0));
  };
  const float middle = at.y + px(kHopRow) / 2;
  const ImVec2 least{x(from), middle - tall / 2},
      greatest{std::max(x(from) + px(1.5f), x(to)), middle + tall / 2};
  waiting ? paint_waiting_bar(least, greatest, color)
          : ImGui::GetWindowDrawList()->AddRectFilled(least, greatest, color, px(2));
}

void RequestsPanel::draw_key_history(const RunView& view, Selection& selection,
                                     ActionQueue& actions) {
  const requests::Focus subject{requests::Focus::Kind::key, key_, 0, 0};
  text(key_ + " through the cluster", theme().text, ui().fonts.strong);
  ImGui::SameLine(0, px(16));
  if (button("Back to the request")) {
    if (selection.only == subject) selection.only.reset();
    return key_.clear();
  }
  ImGui::SameLine(0, px(8));
  if (button("In space-time", {}, "Show only this key's messages in the space-time diagram")) {
    selection.only = subject;
    actions.enqueue(ShowPanel{"space-time"});
  }
  history_.draw(view, key_, selection);
}

void RequestsPanel::draw_trace(const RunView& view, Selection& selection, ActionQueue& actions) {
  const std::size_t index = traced_request();
  if (index == timeline::kNone) return muted_text("No request started in the last 10 s.");
  const requests::Request& request = index_.all()[index];
  // Retrace once per second, and when the run is paused, while the trace may grow. Relays can
  // follow after the request's end.
  const bool grows =
      request.end == timeline::kNone ||
      (traced_rows_ < view.line.rows() && traced_rows_ < request.row + requests::kTracedRows);
  const bool older =
      grows && traced_at_ != view.at &&
      (!view.playing || view.at < traced_at_ || view.at - traced_at_ > std::chrono::seconds(1));
  if (traced_ != index || traced_end_ != request.end || older) {
    trace_ = requests::trace_request(view.line, request);
    traced_ = index;
    traced_end_ = request.end;
    traced_at_ = view.at;
    traced_rows_ = view.line.rows();
    order_.clear();
    order_hops_depth_first(trace_->hops, timeline::kNone, order_);
  }
  const Theme& t = theme();
  for (const auto& hop : trace_->hops) selection.way.emplace_back(hop.from, hop.to);
  text(request_text(trace_->asked) + " of " + node_name(view.run, trace_->client), t.text,
       ui().fonts.strong);
  ImGui::SameLine(0, px(16));
  fitted_text(trace_->sentence, ImGui::GetContentRegionAvail().x - px(150), t.muted);
  add_test_probe("trace:" + trace_->sentence, ImGui::GetItemRectMin(), ImGui::GetItemRectMax());
  if (button("In space-time", {}, "Show only this request's messages in the space-time diagram")) {
    selection.only = requests::focus_on_request(view.line, trace_->request.row);
    actions.enqueue(ShowPanel{"space-time"});
  }
  if (!trace_->asked.key.empty()) {
    ImGui::SameLine(std::max(px(100), ImGui::GetContentRegionMax().x - px(124)), 0);
    if (button("Follow " + ellipsize_to_width(trace_->asked.key, px(60)), {},
               "Show each replica's value over time, and which reads were stale"))
      key_ = trace_->asked.key;
  }
  draw_waterfall(view, selection, actions);
}

void RequestsPanel::draw_waterfall(const RunView& view, Selection& selection,
                                   ActionQueue& actions) {
  const Theme& t = theme();
  const requests::Request& request = trace_->request;
  const float names = px(kHopNames + 6), width = ImGui::GetContentRegionAvail().x;
  const ImVec2 at = ImGui::GetCursorScreenPos();
  axis_ = {at.x + names, std::max(px(60), width - names - px(200))};
  ImGui::BeginChild("hops", {width, ImGui::GetContentRegionAvail().y - px(26)});
  ImGui::PushStyleVar(ImGuiStyleVar_ItemSpacing, px(0, 2));
  const ImVec2 first = ImGui::GetCursorScreenPos();
  ImGui::Dummy({width, px(kHopRow)});
  ImDrawList& list = *ImGui::GetWindowDrawList();
  draw_text(list, {first.x, first.y + px(4)}, node_name(view.run, trace_->client), t.text);
  draw_waterfall_bar(first, px(12), request.at, request.at + trace_->request.took,
                     faded(t.accent, request_succeeded(request) ? 0.45f : 0.2f));
  for (const std::size_t i : order_) {
    // A wait that is too short to see needs no row.
    if (const requests::Hop& hop = trace_->hops[i];
        hop.held > core::Duration{} &&
        (hop.message.empty() || hop.held * 50 > trace_->until - request.at))
      draw_wait_row(view, hop);
    draw_hop(view, trace_->hops[i], selection, actions);
  }
  if (trace_->hops.empty()) muted_text("Its messages have no request ID or were not recorded.");
  ImGui::PopStyleVar();
  ImGui::EndChild();
  ImDrawList& outer = *ImGui::GetWindowDrawList();
  const float y = ImGui::GetCursorScreenPos().y;
  draw_legend({at.x, y});
  for (int i = 0; i <= 4; ++i)
    draw_text(outer, {axis_.x + axis_.y * static_cast<float>(i) / 4, y},
              i == 0 ? "0" : strings::format_duration((trace_->until - request.at) * i / 4),
              t.faint, ui().fonts.small_mono,
              i == 0   ? 0
              : i == 4 ? 1
                       : 0.5f);
}

// The legend for a trace's bars.
void RequestsPanel::draw_legend(ImVec2 at) const {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const float tall = ui().fonts.small->FontSize;
  for (const bool queue : {true, false}) {
    const ImVec2 least{at.x, at.y + px(2)}, greatest{at.x + px(14), at.y + tall};
    queue ? paint_waiting_bar(least, greatest, theme().accent)
          : list.AddRectFilled(least, greatest, faded(theme().accent, 0.8f), px(2));
    const std::string text = queue ? "waiting" : "working";
    draw_text(list, {greatest.x + px(5), at.y}, text, theme().muted, ui().fonts.small);
    at.x = greatest.x + px(14) + text_size(text, ui().fonts.small).x;
  }
}

// Hollow, so that waiting differs from work by more than color.
void RequestsPanel::paint_waiting_bar(ImVec2 least, ImVec2 greatest, Color ink) {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  list.AddRectFilled(least, greatest, faded(ink, 0.14f), px(2));
  list.AddRect(least, greatest, faded(ink, 0.8f), px(2));
}

// The wait before a hop: a back-off, or the time that a message was stored before it was handed on.
void RequestsPanel::draw_wait_row(const RunView& view, const requests::Hop& hop) const {
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const float width = ImGui::GetContentRegionAvail().x;
  ImGui::Dummy({width, px(kHopRow)});
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const std::string name =
      hop.message.empty() ? "back-off" : "stored at " + node_name(view.run, hop.from);
  const std::string text = "waited " + strings::format_duration(hop.held);
  draw_text(list, {at.x + indent_of(hop), at.y + px(4)}, name, theme().muted);
  draw_waterfall_bar(at, px(12), hop.asked - hop.held, hop.asked, theme().muted, true);
  draw_text(list, {axis_.x + axis_.y + px(10), at.y + px(5)}, text, theme().muted,
            ui().fonts.small);
  add_test_probe("wait:" + name + ":" + text, at, {at.x + width, at.y + px(kHopRow)});
}

// Thin while in transit, hollow while queued, and thick while being processed.
void RequestsPanel::draw_hop(const RunView& view, const requests::Hop& hop, Selection& selection,
                             ActionQueue& actions) {
  using End = requests::Hop::HopOutcome;
  const Theme& t = theme();
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const float width = ImGui::GetContentRegionAvail().x;
  const std::string id = "##hop" + std::to_string(hop.row);
  if (invisible_button(id.c_str(), {width, px(kHopRow)})) selection.row = hop.row;
  if (ImGui::IsItemHovered() && ImGui::IsMouseDoubleClicked(0)) actions.enqueue(Seek{hop.asked});
  ImDrawList& list = *ImGui::GetWindowDrawList();
  if (selection.row == hop.row || ImGui::IsItemHovered())
    list.AddRectFilled(at, {at.x + width, at.y + px(kHopRow)},
                       selection.row == hop.row ? t.raised : t.hovered, px(4));
  const bool hedge = hop.beside != timeline::kNone;
  std::string name = node_name(view.run, hop.to);
  if (hedge) name += " \u00b7 hedge";
  else if (hop.attempt > 1) name += " \u00b7 attempt " + std::to_string(hop.attempt);
  else if (!hop.message.empty())
    name += " \u00b7 " + hop.message.substr(hop.message.rfind(' ') + 1);  // Without its part.
  draw_text(list, {at.x + indent_of(hop), at.y + px(4)},
            ellipsize_to_width(name, px(kHopNames) - indent_of(hop), ui().fonts.body),
            hop.attempt > 1 ? t.muted : t.text);
  const bool overtaken = hop.end == End::overtaken;
  const bool well =
      hop.end == End::answered || hop.end == End::delivered || hop.end == End::processed;
  const Color ink = hop.note == "hit"    ? t.good
                    : hop.note == "miss" ? t.warn
                    : well               ? t.accent
                    : overtaken          ? t.muted
                                         : t.bad;
  const core::Time there = std::min(hop.arrived, hop.ended),
                   back = std::min(hop.replied, hop.ended);
  draw_waterfall_bar(at, px(2), hop.asked, there, faded(ink, 0.8f));
  if (hop.arrived <= hop.ended) {
    const core::Time began = std::min(there + hop.waited, back);
    if (began > there) draw_waterfall_bar(at, px(12), there, began, ink, true);
    if (back > began || began == there)
      draw_waterfall_bar(at, px(12), began, back, faded(ink, 0.8f));
    draw_waterfall_bar(at, px(2), back, hop.ended, faded(ink, 0.8f));
  }
  std::string text = hop_outcome_text(view, hop);
  if (hop.awaited) text += " \u00b7 critical path";
  else if (hedge)
    text = "hedged after " + strings::format_duration(hop.asked - trace_->hops[hop.beside].asked) +
           " \u00b7 " + text;
  else if (hop.waited * 10 > hop.ended - hop.asked)
    text += " \u00b7 queue " + strings::format_duration(hop.waited);
  if (!hop.note.empty()) text = hop.note + " \u00b7 " + text;
  const float room = at.x + width - axis_.x - axis_.y - px(12);
  draw_text(list, {axis_.x + axis_.y + px(10), at.y + px(5)},
            ellipsize_to_width(text, room, ui().fonts.small), well || overtaken ? t.muted : t.bad,
            ui().fonts.small);
  add_test_probe("hop:" + name + ":" + text, at, {at.x + width, at.y + px(kHopRow)});
}

}  // namespace window
