#include "labs/output/charts/space_time.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <map>
#include <span>

#include "labs/engine/timeline/chunk_cache.h"
#include "labs/text/format.h"
#include "mechanisms/core/operation.h"
#include "mechanisms/core/text.h"

namespace charts {
namespace {

using core::NodeId;
using core::Time;
using record::Event;
using record::EventKind;

// Individual events fade out between this fraction of `most` and all of it.
constexpr double kFadesFrom = 0.8;
// How far a lost message is drawn: nearly all the way, or less than half if it was lost on the
// sender's side.
constexpr float kLostThere = 0.88f, kLostHere = 0.42f;
// Below these numbers of events per thousand pixels, there is room for small, frequent signs such
// as timers and durable writes.
constexpr double kRoomForSmall = 900, kRoomForNotes = 4000, kAlways = 1e18;
constexpr std::uint8_t kMaxSlots = 4;

class SpaceTimeBuilder {
 public:
  SpaceTimeBuilder(const SpaceTimeQuery& ask, SpaceTimeShapes& out)
      : ask_(ask),
        out_(out),
        run_(ask.line.recording()),
        per_ns_(static_cast<double>(ask.time.right - ask.time.left) /
                std::max(1.0, static_cast<double>(ask.time.shown.length().count()))),
        hides_(ask.hidden != nullptr && !ask.hidden->empty()),
        nodes_(ask.lanes.of_node.size()) {
    for (NodeId node = 0; node <= nodes_; ++node) ys_.push_back(ask.lanes.y(node));
  }

  void build() {
    out_.arrows.clear();
    out_.signs.clear();
    out_.operations.clear();
    out_.density.clear();
    const TimeRange& shown = ask_.time.shown;
    begin_ =
        shown.from <= core::kStart ? 0 : ask_.line.first_row_after(shown.from - core::Duration(1));
    end_ = std::max(begin_, ask_.line.first_row_after(shown.to));
    if (ask_.only != nullptr) {
      const auto first = std::lower_bound(ask_.only->begin(), ask_.only->end(), begin_);
      chosen_ = std::span(first, std::lower_bound(first, ask_.only->end(), end_));
    }
    out_.events = ask_.only != nullptr ? chosen_.size() : end_ - begin_;
    const double most = static_cast<double>(ask_.most), events = static_cast<double>(out_.events);
    out_.detail =
        static_cast<float>(std::clamp((most - events) / (most * (1 - kFadesFrom)), 0.0, 1.0));
    if (out_.detail < 1) compute_densities();
    if (out_.detail <= 0) return;
    add_spanning_messages();
    scan_rows();
    // Messages whose end is visible are already drawn.
    for (const auto& flight : ask_.line.in_flight_at(shown.to))
      if (flight.send >= begin_ &&
          (ask_.only == nullptr || std::binary_search(chosen_.begin(), chosen_.end(), flight.send)))
        on_send(flight);
    for (const auto& [id, open] : open_)
      if (open.shown) close_operation(open, kNoRow, ask_.time.right + 20, false);
  }

 private:
  float lane_y(NodeId node) const { return node <= nodes_ ? ys_.data()[node] : 0; }
  // For a time within the visible range.
  float x_of(std::int64_t ns) const {
    return static_cast<float>(ask_.time.left +
                              static_cast<double>(ns - timeline::to_nanos(ask_.time.shown.from)) *
                                  per_ns_);
  }
  // For a row outside the visible range.
  Event event_at(std::size_t row) {
    return chunks_.chunk_for(row).event(timeline::index_in_chunk(row));
  }
  bool is_visible(std::size_t row) { return !ask_.shows || passes_filter(row); }
  bool passes_filter(std::size_t row) {
    const record::Chunk& chunk = chunks_.chunk_for(row);
    return ask_.shows(row, chunk.event(timeline::index_in_chunk(row)),
                      chunk.body_of(timeline::index_in_chunk(row)));
  }
  bool is_node(NodeId node) const { return node - 1 < nodes_; }

  void compute_densities() {
    const auto pieces = static_cast<std::size_t>(
        std::max(1.0f, (ask_.time.right - ask_.time.left) / SpaceTimeShapes::kPiece));
    std::vector<std::uint32_t> counts(pieces);
    std::uint64_t greatest = 1;
    std::vector<std::vector<std::uint64_t>> sums;
    for (const Lane& lane : ask_.lanes.all) {
      auto& sum = sums.emplace_back(pieces);
      for (const NodeId node : lane.nodes) {
        if (ask_.only != nullptr) {
          count_filtered(node, sum);
          continue;
        }
        ask_.line.event_counts(ask_.time.shown.from, ask_.time.shown.to, node, counts);
        for (std::size_t i = 0; i < pieces; ++i) sum[i] += counts[i];
      }
      for (const auto n : sum) greatest = std::max(greatest, n);
    }
    for (const auto& sum : sums) {
      auto& parts = out_.density.emplace_back(pieces);
      // Square root, so that rare events stay visible next to frequent ones.
      for (std::size_t i = 0; i < pieces; ++i)
        parts[i] = std::sqrt(static_cast<float>(sum[i]) / static_cast<float>(greatest));
    }
  }

  // With very many rows, a sample stands in for all.
  void count_filtered(NodeId node, std::vector<std::uint64_t>& sum) {
    constexpr std::size_t kLooks = 50'000;
    const std::size_t step = chosen_.size() / kLooks + 1;
    for (std::size_t i = 0; i < chosen_.size(); i += step) {
      const Event e = event_at(chosen_[i]);
      const float piece = (ask_.time.x(e.at) - ask_.time.left) / SpaceTimeShapes::kPiece;
      if (e.node == node && piece >= 0 && piece < static_cast<float>(sum.size()))
        sum[static_cast<std::size_t>(piece)] += step;
    }
  }

  // Reads the columns directly: most rows are sends, which draw nothing, or deliveries, which need
  // only a few of their fields.
  void scan_rows() {
    for (const std::uint32_t row : chosen_) process_row(*run_.chunk_of(row), row);
    if (ask_.only != nullptr) return;
    for (std::size_t row = begin_; row < end_;) {
      const auto chunk_ptr = run_.chunk_of(row);
      const record::Chunk& chunk = *chunk_ptr;
      for (const std::size_t stop = std::min(end_, chunk.first_row + record::kChunkRows);
           row < stop; ++row)
        process_row(chunk, row);
    }
  }
  [[gnu::always_inline]] void process_row(const record::Chunk& chunk, std::size_t row) {
    const EventKind kind = chunk.kind[timeline::index_in_chunk(row)];
    if (kind == EventKind::deliver || kind == EventKind::drop) on_message_end(chunk, row);
    else if (kind != EventKind::send)
      add_node_event(chunk.event(timeline::index_in_chunk(row)), static_cast<std::uint32_t>(row));
  }

  Emphasis emphasis_of(NodeId node, std::size_t row) const {
    if (ask_.cone == nullptr) return Emphasis::usual;
    return ask_.cone->in_past(node, row) || ask_.cone->in_future(node, row) ? Emphasis::lit
                                                                            : Emphasis::dimmed;
  }

  void add_node_event(const Event& e, std::uint32_t row) {
    switch (e.kind) {
      case EventKind::invoke:
        return on_invoke(e, row);
      case EventKind::complete:
        return on_complete(e, row);
      case EventKind::timer:
        return add_marker(e, row, EventMarker::Kind::timer, kRoomForSmall);
      case EventKind::persist:
        return add_marker(e, row, EventMarker::Kind::persist, kRoomForSmall);
      case EventKind::note:
        return add_marker(e, row, EventMarker::Kind::note, kRoomForNotes);
      case EventKind::refuse:
        return add_marker(e, row, EventMarker::Kind::refuse, kRoomForNotes);
      case EventKind::crash:
        return add_marker(e, row, EventMarker::Kind::crash, kAlways);
      case EventKind::restart:
        return add_marker(e, row, EventMarker::Kind::restart, kAlways);
      case EventKind::pause:
        return add_marker(e, row, EventMarker::Kind::pause, kAlways);
      case EventKind::resume:
        return add_marker(e, row, EventMarker::Kind::resume, kAlways);
      case EventKind::violation:
        return add_marker(e, row, EventMarker::Kind::violation, kAlways);
      default:
        return;
    }
  }

  // `room`: the sign is omitted with more visible events than this. Node faults are always shown.
  void add_marker(const Event& e, std::uint32_t row, EventMarker::Kind kind, double room) {
    if (room < kAlways && ask_.lanes.is_thin(e.node)) return;
    const double thousands =
        std::max(0.1, static_cast<double>(ask_.time.right - ask_.time.left) / 1000);
    if (!is_node(e.node) || static_cast<double>(out_.events) > room * thousands || !is_visible(row))
      return;
    out_.signs.push_back(
        {kind, x_of(timeline::to_nanos(e.at)), lane_y(e.node), row, emphasis_of(e.node, row)});
  }
  bool is_hidden_type(record::NameId type) const { return hides_ && ask_.hidden->count(type) > 0; }

  // A visible send whose end is not visible.
  void on_send(const timeline::InFlightMessage& flight) {
    if (is_hidden_type(flight.type) || !is_node(flight.from) || !is_node(flight.to)) return;
    const std::size_t row = flight.send;
    const float x = x_of(timeline::to_nanos(flight.left)), y = lane_y(flight.from);
    if (flight.end != timeline::kNone) {
      if (is_visible(row) || is_visible(flight.end))
        add_arrow(x, y, flight.from, row, ask_.time.x(flight.ends), flight.to, flight.end,
                  flight.type, flight.lost ? EventKind::drop : EventKind::deliver,
                  flight.lost ? event_at(flight.end).node : flight.to);
    } else if (is_visible(row)) {
      // Its end is not known yet, so it leaves its lane and fades.
      const float down = lane_y(flight.to) - y;
      out_.arrows.push_back({x, y, x + std::abs(down) * 0.15f, y + down * 0.35f,
                             static_cast<std::uint32_t>(row), kNoRow, flight.type,
                             Arrow::Delivery::under_way, emphasis_of(flight.from, row)});
    }
  }
  // A delivery or a drop draws its message. In most runs event ids are contiguous, so the send is
  // found by subtraction.
  [[gnu::always_inline]] void on_message_end(const record::Chunk& chunk, std::size_t row) {
    const std::size_t i = timeline::index_in_chunk(row);
    const std::uint64_t back = chunk.id[i] - chunk.ref[i];
    const std::size_t send = back <= row ? row - back : row;
    const record::Chunk& sends = chunks_.chunk_for(send);
    if (sends.id[timeline::index_in_chunk(send)] == chunk.ref[i])
      return connect_send_to_end(sends, send, chunk, row);
    search_for_send(chunk, row);
  }
  void search_for_send(const record::Chunk& chunk, std::size_t row) {
    const std::size_t send = ask_.line.row_of(chunk.ref[timeline::index_in_chunk(row)]);
    if (send != timeline::kNone) connect_send_to_end(chunks_.chunk_for(send), send, chunk, row);
  }
  [[gnu::always_inline]] void connect_send_to_end(const record::Chunk& sends, std::size_t send,
                                                  const record::Chunk& ends, std::size_t end) {
    const std::size_t s = timeline::index_in_chunk(send), e = timeline::index_in_chunk(end);
    const NodeId from = sends.node[s], to = sends.peer[s];
    const record::NameId type = sends.type[s];
    if (sends.kind[s] != EventKind::send || is_hidden_type(type) || !is_node(from) || !is_node(to))
      return;
    const float x0 =
        send >= begin_ ? x_of(sends.at[s]) : ask_.time.x(timeline::time_from_nanos(sends.at[s]));
    if (is_visible(end) || is_visible(send))
      add_arrow(x0, lane_y(from), from, send, x_of(ends.at[e]), to, end, type, ends.kind[e],
                ends.node[e]);
  }
  // Messages sent before the visible range that end after it.
  void add_spanning_messages() {
    constexpr std::size_t kMax = 2000;
    for (const auto& flight : ask_.line.in_flight_at(ask_.time.shown.from, kMax)) {
      if (flight.send >= begin_ || flight.end == timeline::kNone || flight.end < end_ ||
          is_hidden_type(flight.type))
        continue;
      if (!is_node(flight.from) || !is_node(flight.to)) continue;
      if (ask_.only != nullptr &&
          !std::binary_search(ask_.only->begin(), ask_.only->end(), flight.send))
        continue;
      if (!is_visible(flight.send)) continue;
      const Event end = event_at(flight.end);
      add_arrow(ask_.time.x(flight.left), lane_y(flight.from), flight.from, flight.send,
                ask_.time.x(end.at), flight.to, flight.end, flight.type, end.kind, end.node);
    }
  }
  [[gnu::always_inline]] void add_arrow(float x0, float y0, NodeId from, std::size_t send, float x1,
                                        NodeId to, std::size_t end, record::NameId type,
                                        EventKind how, NodeId where) {
    Arrow& arrow = out_.arrows.emplace_back();
    arrow.x0 = x0;
    arrow.y0 = y0;
    arrow.x1 = x1;
    arrow.y1 = lane_y(to);
    arrow.send = static_cast<std::uint32_t>(send);
    arrow.end = static_cast<std::uint32_t>(end);
    arrow.type = type;
    if (how == EventKind::drop) {
      arrow.ends = Arrow::Delivery::lost;
      arrow.y1 = y0 + (arrow.y1 - y0) * (where == to ? kLostThere : kLostHere);
    }
    if (ask_.cone != nullptr)
      arrow.light = emphasis_of(from, send) == Emphasis::lit &&
                            (how == EventKind::drop || emphasis_of(to, end) == Emphasis::lit)
                        ? Emphasis::lit
                        : Emphasis::dimmed;
    if (x0 < ask_.time.left || x1 > ask_.time.right) clip(arrow);
  }
  // Clip to just beyond the visible range: a line a million pixels long would be drawn
  // inaccurately.
  void clip(Arrow& a) const {
    const float low = ask_.time.left - 40, high = ask_.time.right + 40;
    const float slope = a.x1 != a.x0 ? (a.y1 - a.y0) / (a.x1 - a.x0) : 0;
    if (a.x0 < low && a.x1 > low) {
      a.y0 += slope * (low - a.x0);
      a.x0 = low;
    }
    if (a.x1 > high && a.x0 < high) {
      a.y1 += slope * (high - a.x1);
      a.x1 = high;
    }
  }

  struct OpenOperation {
    float x;
    NodeId node;
    std::uint32_t invoke;
    std::uint8_t slot;
    bool shown;
  };
  void on_invoke(const Event& e, std::uint32_t row) {
    if (is_node(e.node))
      open_[e.ref] = {x_of(timeline::to_nanos(e.at)), e.node, row, find_free_bar_slot(e.node),
                      is_visible(row)};
  }
  void on_complete(const Event& e, std::uint32_t row) {
    if (!is_node(e.node)) return;
    const auto found = open_.find(e.ref);
    OpenOperation open{ask_.time.left - 20, e.node, kNoRow, 0, false};
    if (found != open_.end()) {
      open = found->second;
      open_.erase(found);
    } else open.slot = find_free_bar_slot(e.node);
    if (open.shown || is_visible(row))
      close_operation(open, row, x_of(timeline::to_nanos(e.at)), outcome_ok(e.type));
    slots_[open.node] &= ~(1u << open.slot);
  }
  // The first free slot below the lane; if all are taken, bars overlap.
  std::uint8_t find_free_bar_slot(NodeId node) {
    std::uint32_t& taken = slots_[node];
    for (std::uint8_t slot = 0; slot < 32; ++slot)
      if (!(taken >> slot & 1u)) {
        taken |= 1u << slot;
        return slot;
      }
    return 31;
  }
  void close_operation(const OpenOperation& open, std::uint32_t complete, float x1, bool ok) {
    if (ask_.lanes.is_thin(open.node)) return;
    const float y =
        lane_y(open.node) + ask_.scale * (7 + 4 * static_cast<float>(open.slot % kMaxSlots));
    OperationBar operation{open.x, x1, y, open.invoke, complete, ok, Emphasis::usual};
    const std::uint32_t row = complete != kNoRow ? complete : open.invoke;
    if (ask_.cone != nullptr) operation.light = emphasis_of(open.node, row);
    out_.operations.push_back(operation);
  }
  bool outcome_ok(record::NameId type) {
    core::Outcome outcome{};
    if (ok_ == 0 && core::parse(run_.name(type), outcome) && outcome == core::Outcome::ok)
      ok_ = type;
    return type == ok_ && ok_ != 0;
  }

  const SpaceTimeQuery& ask_;
  SpaceTimeShapes& out_;
  const record::Recording& run_;
  timeline::ChunkCache chunks_{run_};
  std::size_t begin_ = 0, end_ = 0;
  std::span<const std::uint32_t> chosen_;  // The visible rows among those selected.
  const double per_ns_;                    // Pixels.
  const bool hides_;
  const std::size_t nodes_;
  std::vector<float> ys_;  // By node id.
  std::map<std::uint64_t, OpenOperation> open_;
  std::map<NodeId, std::uint32_t> slots_;
  record::NameId ok_ = 0;
};

float distance_to(float x, float y, const Arrow& a) {
  const float dx = a.x1 - a.x0, dy = a.y1 - a.y0, length = dx * dx + dy * dy;
  const float part =
      length > 0 ? std::clamp(((x - a.x0) * dx + (y - a.y0) * dy) / length, 0.0f, 1.0f) : 0;
  return std::hypot(x - a.x0 - part * dx, y - a.y0 - part * dy);
}

}  // namespace

Lanes make_lanes(const std::vector<record::NodeInfo>& nodes, const CollapsedLanes& folded,
                 float top, float height, float least, float most) {
  // As a fraction of a lane; a name must still fit.
  constexpr float kThin = 0.4f, kThinLeast = 0.75f;
  Lanes lanes;
  lanes.of_node.resize(nodes.size());
  for (const auto& node : nodes) {
    if (node.id - 1 >= nodes.size()) continue;
    const bool fold = folded.groups.count(node.group) > 0;
    if (!fold || lanes.all.empty() || !lanes.all.back().folded ||
        lanes.all.back().group != node.group)
      lanes.all.push_back({fold ? node.group : node.name,
                           node.group,
                           {},
                           0,
                           0,
                           fold,
                           !fold && folded.nodes.count(node.id) > 0});
    lanes.all.back().nodes.push_back(node.id);
    lanes.of_node[node.id - 1] = static_cast<std::uint16_t>(lanes.all.size() - 1);
  }
  if (lanes.all.empty()) return lanes;
  const auto apart = [&](std::size_t i) {
    return i > 0 && lanes.all[i].group != lanes.all[i - 1].group ? kThin : 0.0f;
  };
  float places = 0;
  for (std::size_t i = 0; i < lanes.all.size(); ++i)
    places += apart(i) + (lanes.all[i].thin ? kThin : 1);
  lanes.spacing = std::clamp(height / places, least, most);
  for (std::size_t i = 0; i < lanes.all.size(); ++i) {
    Lane& lane = lanes.all[i];
    lanes.height += lanes.spacing * apart(i);
    lane.height =
        lane.thin ? std::clamp(lanes.spacing * kThin, least * kThinLeast, least) : lanes.spacing;
    lane.y = std::floor(top + lanes.height + lane.height / 2) + 0.5f;
    lanes.height += lane.height;
    if (lane.folded && lane.nodes.size() > 1)
      lane.name += " \u00d7" + std::to_string(lane.nodes.size());
  }
  return lanes;
}

std::string outcome_text(const timeline::Timeline& line, const SpaceTimeShapes& shapes,
                         std::uint32_t row) {
  const auto& run = line.recording();
  const auto after = [&](std::uint32_t end) {
    return strings::format_duration(run.at(end).event.at - run.at(row).event.at);
  };
  for (const Arrow& a : shapes.arrows) {
    if (a.send != row) continue;
    if (a.ends == Arrow::Delivery::under_way) return "is still in flight";
    return (a.ends == Arrow::Delivery::lost ? "is lost after " : "arrives after ") + after(a.end);
  }
  for (const OperationBar& o : shapes.operations)
    if (o.invoke == row)
      return o.complete == kNoRow ? "has no response in the visible range"
                                  : "ends after " + after(o.complete) + ": " +
                                        run.name(run.at(o.complete).event.type);
  return "";
}

void layout_space_time(const SpaceTimeQuery& ask, SpaceTimeShapes& out) {
  SpaceTimeBuilder(ask, out).build();
}

std::string causal_order_text(const timeline::CausalCone& cone, core::NodeId node,
                              std::size_t row) {
  // Commands happen at no node, and no message links them to their effects.
  if (cone.row == timeline::kNone || row == cone.row || node == core::kNobody) return "";
  if (cone.in_past(node, row)) return "Before the selected event: it may be a cause of it";
  if (cone.in_future(node, row)) return "After the selected event: it may be an effect of it";
  return "Concurrent with the selected event: neither can have influenced the other";
}

std::uint32_t hit_test(const SpaceTimeShapes& shapes, float x, float y, float reach) {
  if (shapes.detail < 0.3f) return kNoRow;
  std::uint32_t found = kNoRow;
  float nearest = reach;
  // Signs and arrow ends are small, so they take priority over the long lines under them.
  const auto take = [&](float distance, std::uint32_t row) {
    if (row != kNoRow && distance < nearest) {
      nearest = distance;
      found = row;
    }
  };
  for (const EventMarker& s : shapes.signs) take(std::hypot(x - s.x, y - s.y) * 0.7f, s.row);
  for (const Arrow& a : shapes.arrows) {
    if (std::min(a.x0, a.x1) > x + reach || std::max(a.x0, a.x1) < x - reach) continue;
    if (a.ends != Arrow::Delivery::under_way) take(std::hypot(x - a.x1, y - a.y1) * 0.8f, a.end);
    take(distance_to(x, y, a) + 1, a.send);
  }
  for (const OperationBar& o : shapes.operations)
    if (x >= o.x0 - 1 && x <= o.x1 + 1)
      take(std::abs(y - o.y) + 0.5f, o.invoke != kNoRow ? o.invoke : o.complete);
  return found;
}

}  // namespace charts
