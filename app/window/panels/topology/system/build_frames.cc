// Builds the frames of a system: their figures, their shards, and the labels of their nodes.
//
// A failure shows on every line back to the users, but only the frame where it starts turns red.
#include <map>

#include "app/window/panels/topology/build_drawing.h"
#include "app/window/panels/topology/node_health.h"
#include "app/window/panels/topology/system/frame_content.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/output/charts/key_figure.h"
#include "labs/output/diagram/system_graph.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace window {
namespace {

// A group without a leader this early is still holding its first election.
constexpr core::Duration kStartup = std::chrono::seconds(3);
constexpr double kFull = 0.9;

std::string busy_text(double utilization) {
  return charts::figure_text(100 * utilization, "percent");
}

std::string rate_label(double rate) { return strings::format_count(std::round(rate)) + "/s"; }

Health health_of_problem(const DrawnNode& node) {
  return node.grave ? Health::failing : Health::degraded;
}

class FrameBuilder {
 public:
  FrameBuilder(const RunView& view, const ClusterLayout& places, const Viewport& lens,
               std::size_t index, Drawing& out)
      : view_(view),
        places_(places),
        lens_(lens),
        out_(out),
        recent_(view.line.recent_outcome(view.at)),
        frame_(places.group_frames[index]),
        group_(places.groups[frame_.groups.front()]),
        declared_(view.lab.system.groups[frame_.groups.front()]) {
    for (const DrawnConnection& line : out.connections) {
      if (line.caller == index) outgoing_ = std::max(outgoing_, line.health);
      if (line.callee != index) continue;
      is_called_ = true;
      served_rate_ += line.rate * (1 - line.failed_share);
      if (!line.is_broken) incoming_ = std::max(incoming_, line.health);
    }
  }

  DrawnFrame build(const Selection& selection) {
    DrawnFrame drawn{diagram::frame_of(declared_)};
    drawn.box = lens_.camera.on_screen(frame_.box);
    drawn.reserved = frame_.pills_width * lens_.camera.zoom;
    drawn.is_open = frame_.is_open;
    drawn.is_selected = !frame_.is_open && std::ranges::count(group_.nodes, selection.node) > 0;
    drawn.figures = figures();
    drawn.note = note(drawn);
    if (!drawn.figures.empty() && strings::to_lower(drawn.subtitle) != group_.name)
      drawn.status = drawn.subtitle;
    if (const auto& badges = drawn_node(group_.nodes.front()).badges; !badges.empty())
      drawn.status = badges.front().words;
    // A caller's timeouts and rejections are only the echo of its callee's problem.
    if (outgoing_ != Health::normal || group_.clients)
      for (const core::NodeId node : group_.nodes) drawn_node(node).trouble.clear();
    collect_shards();
    if (frame_.is_open)
      std::ranges::for_each(group_.nodes, [&](core::NodeId id) { label_node(id); });
    label_companions();
    add_shard_tiles(drawn);
    add_problem(drawn);
    return drawn;
  }

 private:
  struct Shard {
    core::NodeId leader = core::kNobody;
    double load = 0;
  };

  DrawnNode& drawn_node(core::NodeId id) const { return out_.nodes[places_.site_of[id - 1]]; }
  bool is_up(core::NodeId id) const { return view_.moment.nodes[id - 1].spell.up; }
  const core::Picture& picture_of(core::NodeId id) {
    return (lens_.insides != nullptr ? *lens_.insides : own_).picture(view_, *view_.run.node(id));
  }
  std::optional<double> utilization_of(core::NodeId id) const {
    return id <= recent_.nodes.size() && is_up(id) ? recent_.nodes[id - 1].utilization
                                                   : std::nullopt;
  }
  // 0 unless the queue is longer than its workers clear at once.
  std::uint32_t backlog_of(core::NodeId id) {
    const auto& workers = picture_of(id).workers;
    return is_up(id) && workers && workers->queued > workers->count + 2 ? workers->queued : 0;
  }

  std::vector<diagram::Figure> figures() const {
    std::vector<diagram::Figure> all;
    if (const outcome::Requests* const requests = recent_.requests_of(group_.name);
        requests != nullptr && requests->ended() > 0) {
      all.push_back(
          {success_text(*requests), "succeed", outcome::health_of(requests->failed_share())});
      if (const auto p99 = requests->percentile_ms(0.99))
        all.push_back({charts::figure_text(*p99, "ms"), "p99"});
    }
    for (const core::KeyMetric& metric : declared_.kind->descriptor.key_metrics)
      if (const auto figure = charts::key_figure(view_.line, group_.nodes, metric, view_.at))
        all.push_back({figure->value, std::string(figure->caption),
                       figure->is_alarming ? Health::degraded : Health::normal});
    std::optional<double> busiest;
    for (const core::NodeId id : group_.nodes) busiest = std::max(busiest, utilization_of(id));
    if (busiest && !group_.clients)
      all.push_back(
          {busy_text(*busiest), "busy", *busiest > kFull ? Health::degraded : Health::normal});
    if (is_called_) all.push_back({rate_label(served_rate_), "served"});
    all.resize(std::min<std::size_t>(all.size(), 2));
    return all;
  }

  // The rows of an open frame already tell how busy it is, and its lines what it gets.
  std::string note(const DrawnFrame& drawn) const {
    if (frame_.is_open && group_.clients && !drawn.figures.empty())
      return drawn.figures[0].value + " " + drawn.figures[0].caption;
    if (frame_.is_open) {
      for (const core::KeyMetric& metric : declared_.kind->descriptor.key_metrics)
        if (!drawn.figures.empty() && drawn.figures[0].caption == metric.caption)
          return drawn.figures[0].value + " " + drawn.figures[0].caption;
      return drawn.subtitle;
    }
    const std::string& name = view_.run.node(group_.nodes.front())->name;
    return group_.nodes.size() == 1 && !name.starts_with(group_.name) ? name : drawn.note;
  }

  // A node that was cut off may still believe that it leads, so the busier claim counts.
  void collect_shards() {
    if (!declared_.kind->descriptor.has_routing_table) return;
    for (const core::NodeId id : group_.nodes) {
      const core::ShardCopies& placement = picture_of(id).placement;
      if (!placement.noun.empty()) shard_noun_ = placement.noun;
      for (const core::ShardCopy& copy : placement.copies) {
        Shard& shard = shards_[copy.id];
        const bool leads =
            copy.role == core::CopyRole::leader || copy.role == core::CopyRole::owner;
        if (!is_up(id) || !leads) continue;
        if (shard.leader == core::kNobody || copy.load > shard.load)
          shard = {.leader = id, .load = static_cast<double>(copy.load)};
      }
    }
  }

  // "leads range 2", "leads 5 ranges"; empty if it leads none.
  std::string shards_led_by(core::NodeId node) const {
    std::vector<std::uint64_t> led;
    for (const auto& [id, shard] : shards_)
      if (shard.leader == node) led.push_back(id);
    if (led.size() < 2)
      return led.empty() ? "" : "leads " + shard_noun_ + " " + std::to_string(led[0]);
    return "leads " + strings::format_integer(led.size(), shard_noun_);
  }

  void label_node(core::NodeId id) {
    DrawnNode& node = drawn_node(id);
    const auto label = [&](std::string text, Health health = Health::normal) {
      node.label = std::move(text);
      node.label_health = health;
    };
    const std::string led = shards_led_by(id);
    if (const auto utilization = utilization_of(id))
      node.utilization = static_cast<float>(*utilization);
    if (!led.empty()) node.look = DrawnNode::Appearance::lead;
    if (!is_up(id)) return label("down", Health::failing);
    if (node.paused) return label("paused", Health::degraded);
    if (node.look == DrawnNode::Appearance::stale) return label("old leader", Health::degraded);
    if (!led.empty() && frame_.shards.width() > 0) return label(led);
    if (const std::uint32_t backlog = backlog_of(id))
      return label(strings::format_count(backlog) + " waiting", Health::failing);
    if (!node.trouble.empty()) return label(node.trouble, health_of_problem(node));
    if (!led.empty() || !node.title.empty()) return label(led.empty() ? node.title : led);
    if (node.shape == SiteShape::row && group_.clients) return label(node.second);
    if (node.shape == SiteShape::row && node.utilization)
      return label(busy_text(*node.utilization));
    node.is_label_dull = true;
    label(usual_label(id));
  }

  // Its role, unless that only repeats its kind.
  std::string usual_label(core::NodeId id) const {
    const record::NameId role = view_.moment.nodes[id - 1].spell.role;
    if (role != 0 && view_.run.name(role) != group_.kind) return view_.run.name(role);
    const auto figure = charts::key_figure(view_.line, {&id, 1},
                                           declared_.kind->descriptor.key_metrics[0], view_.at);
    return figure ? figure->value + " " + std::string(figure->caption) : "";
  }

  void label_companions() {
    for (std::size_t i = 1; i < frame_.groups.size() && frame_.pills_width > 0; ++i) {
      const GroupLayout& companion = places_.groups[frame_.groups[i]];
      DrawnNode& node = drawn_node(companion.nodes.front());
      node.label = companion_label(companion);
      if (!std::ranges::all_of(companion.nodes, [&](core::NodeId id) { return is_up(id); }))
        node.label_health = Health::failing;
    }
  }

  DrawnShard shard_tile(std::uint64_t id, const Shard& shard) {
    DrawnShard tile;
    tile.id = id;
    tile.name = shard_noun_ + " " + std::to_string(id);
    tile.leader = shard.leader;
    if (shard.leader == core::kNobody) {
      const bool is_starting = view_.at < core::kStart + kStartup;
      tile.state = is_starting ? "electing" : "no leader";
      tile.health = is_starting ? Health::normal : Health::failing;
      return tile;
    }
    if (shard.load > 0) tile.rate = rate_label(shard.load);
    if (const auto utilization = utilization_of(shard.leader)) {
      tile.utilization = static_cast<float>(*utilization);
      tile.state = busy_text(*utilization) + " busy";
      tile.health = *utilization > kFull ? Health::degraded : Health::normal;
    }
    if (const DrawnNode& leader = drawn_node(shard.leader); !leader.trouble.empty())
      tile.health = std::max(tile.health, health_of_problem(leader));
    if (const std::uint32_t backlog = backlog_of(shard.leader)) {
      tile.state = strings::format_count(backlog) + " waiting";
      tile.health = Health::failing;
    }
    return tile;
  }

  // If not all fit, those in trouble and then the busiest get the room.
  void add_shard_tiles(DrawnFrame& drawn) {
    constexpr float kLowestTile = 20, kHighestTile = 62, kBetween = 5, kFootnote = 15;
    if (frame_.shards.width() <= 0 || shards_.empty()) return;
    std::vector<DrawnShard>& tiles = drawn.shards;
    for (const auto& [id, shard] : shards_) tiles.push_back(shard_tile(id, shard));
    float height = frame_.shards.height() + kBetween;
    if (static_cast<float>(tiles.size()) * (kLowestTile + kBetween) > height) {
      height -= kFootnote;
      std::ranges::stable_sort(tiles, std::greater{}, [&](const DrawnShard& tile) {
        return std::pair{tile.health, shards_[tile.id].load};
      });
      tiles.resize(static_cast<std::size_t>(height / (kLowestTile + kBetween)));
      std::ranges::sort(tiles, {}, &DrawnShard::id);
      drawn.more_shards = shards_.size() - tiles.size();
    }
    const float step =
        std::min(kHighestTile + kBetween, std::floor(height / static_cast<float>(tiles.size())));
    Point at = frame_.shards.least;
    for (DrawnShard& tile : tiles) {
      tile.box =
          lens_.camera.on_screen(Box{at, at + Point{frame_.shards.width(), step - kBetween}});
      at.y += step;
    }
    drawn.shards_room = lens_.camera.on_screen(frame_.shards);
  }

  bool lacks_leader() const {
    if (view_.at < core::kStart + kStartup) return false;
    if (!shards_.empty())
      return std::ranges::any_of(shards_,
                                 [](const auto& entry) { return entry.second.leader == 0; });
    const std::string_view role = declared_.kind->leading_role;
    std::set<std::size_t> led;
    for (const core::NodeId id : group_.nodes)
      if (const auto& state = view_.moment.nodes[id - 1].spell;
          state.up && state.role != 0 && view_.run.name(state.role) == role)
        led.insert(group_.shard_of(id));
    return !role.empty() && led.size() < group_.shards;
  }

  // The worst one, which is also the most specific. Empty if there is none.
  std::pair<std::string, Health> own_problem() {
    const auto down = static_cast<std::size_t>(
        std::ranges::count_if(group_.nodes, [&](core::NodeId id) { return !is_up(id); }));
    if (down == group_.nodes.size()) return {"down", Health::failing};
    if (lacks_leader()) return {"no leader", Health::failing};
    std::uint32_t backlog = 0;
    for (const core::NodeId id : group_.nodes) backlog += backlog_of(id);
    if (backlog > 0)
      return {strings::format_count(backlog) + " waiting",
              outgoing_ == Health::normal ? Health::failing : Health::degraded};
    if (down > 0)
      return {std::to_string(down) + " of " + std::to_string(group_.nodes.size()) + " down",
              Health::degraded};
    for (const outcome::Subscription& subscription : recent_.subscriptions)
      if (subscription.subscriber == group_.name && subscription.health() != Health::normal)
        return {strings::format_duration(subscription.oldest_age) + " behind",
                subscription.health()};
    const DrawnNode& node = drawn_node(group_.nodes.front());
    if (frame_.is_open || node.trouble.empty()) return {"", Health::normal};
    return {node.trouble, health_of_problem(node)};
  }

  void add_problem(DrawnFrame& drawn) {
    const auto [problem, health] = own_problem();
    const bool is_cause = incoming_ > outgoing_;
    drawn.health = is_cause ? std::max(incoming_, health) : health;
    // An open frame shows a lesser problem on the node that has it.
    if (frame_.is_open && !is_cause && health == Health::degraded) drawn.health = Health::normal;
    if (problem.empty() && !is_cause) return;
    drawn.status = problem.empty() ? "calls to it fail" : problem;
    drawn.status_health = std::max(drawn.health, health);
  }

  const RunView& view_;
  const ClusterLayout& places_;
  const Viewport& lens_;
  Drawing& out_;
  const outcome::Outcome& recent_;
  const GroupFrame& frame_;
  const GroupLayout& group_;
  const world::Group& declared_;
  Health incoming_ = Health::normal, outgoing_ = Health::normal;  // The worst of its lines.
  bool is_called_ = false;
  double served_rate_ = 0;
  std::map<std::uint64_t, Shard> shards_;
  std::string shard_noun_ = "shard";
  InsidesCache own_;  // If the viewport has none.
};

}  // namespace

void add_frames(const RunView& view, const Selection& selection, const ClusterLayout& places,
                const Viewport& lens, Drawing& out) {
  for (std::size_t i = 0; i < places.group_frames.size(); ++i)
    out.frames.push_back(FrameBuilder(view, places, lens, i, out).build(selection));
}

}  // namespace window
