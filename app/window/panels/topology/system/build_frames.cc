// Builds the frames of a system: their figures, their shards, and the labels of their nodes.
//
// A failure shows on every line back to the users, but only the frame where it starts turns red.
#include <map>

#include "app/window/panels/settings/values.h"
#include "app/window/panels/topology/build_drawing.h"
#include "app/window/panels/topology/node_health.h"
#include "app/window/panels/topology/regions/region_state.h"
#include "app/window/panels/topology/system/frame_content.h"
#include "app/window/widgets/widgets.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/outcome/holdup.h"
#include "labs/output/charts/icons.h"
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
  return utilization > 0 && utilization < 0.005 ? "<1 %"
                                                : charts::figure_text(100 * utilization, "percent");
}

std::string rate_label(double rate) { return strings::format_count(std::round(rate)) + "/s"; }

// "10,000 entries" if it counts what it is named after, but "ttl 5 s".
std::string setting_phrase(const core::SettingInfo& setting, const std::string& value) {
  if (std::uint64_t count = 0;
      setting.unit == setting.name && core::parse(value, count) && count > 1)
    return strings::format_count(static_cast<double>(count)) + " " + setting.unit;
  return strings::replace_all(strings::replace_all(setting.name, "_", " "), ".", " ") + " " +
         (setting.type == core::SettingInfo::Type::duration ||
                  setting.type == core::SettingInfo::Type::distribution
              ? display_value(setting, value)
              : value);
}

// Those on which a share of failures is based.
double count_judged(const outcome::Requests& requests) {
  return static_cast<double>(requests.ended() + requests.overdue);
}

// "90 % browse, 10 % buy": the most frequent requests, as many as fit. These are the weights with which the failures of
// the endpoints add up to the figure beside them.
std::string request_mix(const outcome::Outcome& recent, float width) {
  std::vector<const outcome::Endpoint*> endpoints;
  for (const outcome::Endpoint& endpoint : recent.endpoints) endpoints.push_back(&endpoint);
  std::ranges::stable_sort(endpoints, std::greater{},
                           [](const auto* each) { return count_judged(each->requests); });
  constexpr const char* kAndMore = ", \u2026";
  std::string mix;
  for (const outcome::Endpoint* const endpoint : endpoints) {
    const double share = count_judged(endpoint->requests) / std::max(1.0, count_judged(recent.all));
    const std::string longer = mix + (mix.empty() ? "" : ", ") +
                               charts::figure_text(100 * share, "percent") + " " + endpoint->name;
    const std::string rest = endpoint == endpoints.back() ? "" : kAndMore;
    if (mix.empty() && text_size(longer + ", 00 % other", ui().fonts.small).x > width)
      return share > 0.5 ? "mostly " + endpoint->name : "";
    if (text_size(longer + rest, ui().fonts.small).x > width)
      return mix.empty() ? "" : mix + kAndMore;
    mix = longer;
  }
  return mix;
}

Health health_of_problem(const DrawnNode& node) {
  return node.grave ? Health::failing : Health::degraded;
}

class FrameBuilder {
 public:
  FrameBuilder(const RunView& view, const ClusterLayout& places, const Viewport& lens,
               const std::vector<std::uint64_t>& requests, std::size_t index, Drawing& out)
      : view_(view),
        places_(places),
        lens_(lens),
        requests_(requests),
        out_(out),
        recent_(view.line.recent_outcome(view.at)),
        frame_(places.group_frames[index]),
        nodes_(frame_.owner().nodes),
        group_(places.groups[frame_.owner().group]),
        declared_(view.lab.system.groups[frame_.owner().group]) {
    const auto has_line = [&](std::size_t DrawnConnection::*end) {
      return std::ranges::count(out.connections, index, end) > 0;
    };
    // A frame whose callers or callees are outside its container has that container's lines.
    const bool calls_outside = !group_.to.empty() && !has_line(&DrawnConnection::caller);
    for (const DrawnConnection& line : out.connections) {
      const bool is_outer = line.caller == frame_.parent || line.callee == frame_.parent;
      if (line.caller == index || (calls_outside && is_outer && !line.has_arrow))
        outgoing_ = std::max(outgoing_, line.health);
      if (line.callee != index) continue;
      is_called_ = true;
      served_rate_ += line.rate * (1 - line.failed_share);
      if (line.has_link_fault) continue;
      incoming_ = std::max(incoming_, line.health);
      failed_rate_ += line.rate * line.failed_share;
      breaker_ = std::max(breaker_, line.breaker);
    }
  }

  DrawnFrame build(const Selection& selection) {
    DrawnFrame drawn{diagram::frame_of(declared_)};
    drawn.box = lens_.camera.on_screen(frame_.box);
    drawn.reserved = frame_.pills_width * lens_.camera.zoom;
    drawn.parent = frame_.parent;
    drawn.is_open = frame_.is_open;
    drawn.is_selected = !frame_.is_open && std::ranges::count(nodes_, selection.node) > 0;
    drawn.figures = figures();
    drawn.note = note(drawn);
    if (!drawn.figures.empty() && strings::to_lower(drawn.subtitle) != group_.name)
      drawn.status = drawn.subtitle;
    if (!drawn.figures.empty()) add_settings_and_workers(drawn);
    if (const auto& badges = drawn_node(nodes_.front()).badges; !badges.empty())
      drawn.status = badges.front().words;
    // A caller's timeouts and rejections are only the echo of its callee's problem.
    if (outgoing_ != Health::normal || group_.clients)
      for (const core::NodeId node : nodes_) drawn_node(node).trouble.clear();
    collect_shards();
    if (frame_.is_open) std::ranges::for_each(nodes_, [&](core::NodeId id) { label_node(id); });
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
  double received_rate(const Ids& nodes) const {
    std::uint64_t sum = 0;
    for (const core::NodeId id : nodes) sum += requests_[id - 1];
    return recent_.per_second(sum);
  }
  // "3.6 s lag", but "term 2".
  std::string phrase_of(const std::string& value, std::string_view caption) const {
    const std::string noun(caption);
    return caption == declared_.kind->epoch_word ? noun + " " + value : value + " " + noun;
  }
  // Also those in other regions.
  Ids nodes_of_cell() const {
    Ids all = group_.nodes;
    if (frame_.cell != 0)
      std::erase_if(all, [&](core::NodeId id) { return group_.cell_of(id) + 1 != frame_.cell; });
    return all;
  }
  // 0 unless the queue is longer than its workers clear at once.
  std::uint32_t backlog_of(core::NodeId id) {
    const auto& workers = picture_of(id).workers;
    return is_up(id) && workers && workers->queued > workers->count + 2 ? workers->queued : 0;
  }

  std::vector<diagram::Figure> figures() const {
    std::vector<diagram::Figure> all;
    // Users who have been moved here still count for the region where they began.
    const auto home_of = [&](core::NodeId id) { return view_.run.node(id)->location.region; };
    const core::Region home = home_of(nodes_.front());
    const bool has_one_home = std::ranges::count(nodes_, home, home_of) == std::ssize(nodes_);
    if (const outcome::Requests* const requests = recent_.requests_of(
            group_.name, frame_.parent && has_one_home ? home : core::Region::none);
        requests != nullptr && requests->ended() > 0) {
      all.push_back(
          {success_text(*requests), "succeed", outcome::health_of(requests->failed_share())});
      // A request that times out has no latency, and would be among the slowest.
      const bool hides_timeouts = 100 * (requests->unknown + requests->overdue) > requests->ended();
      if (const auto p99 = requests->percentile_ms(0.99))
        all.push_back({charts::figure_text(*p99, "ms"), hides_timeouts ? "p99 of answers" : "p99"});
    }
    for (const core::KeyMetric& metric : declared_.kind->descriptor.key_metrics)
      if (const auto figure = charts::key_figure(view_.line, nodes_, metric, view_.at))
        all.push_back({figure->value, std::string(figure->caption),
                       figure->is_alarming ? Health::degraded : Health::normal});
    const core::NodeId busiest =
        std::ranges::max(nodes_, {}, [&](core::NodeId id) { return utilization_of(id); });
    if (const auto busy = utilization_of(busiest); busy && !group_.clients && *busy <= kFull)
      all.push_back({busy_text(*busy), "busy"});
    else if (busy && !group_.clients)
      all.push_back({busy_text(*busy),
                     std::string(recent_.nodes[busiest - 1].fullest_label()) + " busy",
                     Health::degraded});
    if (frame_.parent && !group_.clients && received_rate(nodes_) > 0)
      all.push_back({rate_label(received_rate(nodes_)), "received"});
    else if (is_called_) all.push_back({rate_label(served_rate_), "served"});
    all.resize(std::min<std::size_t>(all.size(), 2));
    return all;
  }

  // Then the endpoints of the outcome are its own, and a mix of them is worth telling.
  bool has_all_users() const {
    return recent_.endpoints.size() > 1 && recent_.user_groups.size() == 1 &&
           recent_.user_groups[0].name == group_.name && nodes_ == group_.nodes;
  }

  // "10,000 entries · ttl 5 s": as many of the main settings as fit.
  std::string settings_summary(float width) const {
    constexpr std::size_t kMostSettings = 2;
    if (group_.clients) return has_all_users() ? request_mix(recent_, width) : "";
    if (lens_.settings == nullptr) return "";
    const NodeSettings& values = (*lens_.settings)[nodes_.front() - 1];
    std::string summary;
    for (const std::string_view name :
         std::span(declared_.kind->descriptor.main_settings).first(kMostSettings)) {
      const auto value = values.find(name);
      // A zero often stands for "automatic" or "no limit".
      if (value == values.end() || value->second.empty() || value->second == "0") continue;
      const auto setting =
          std::ranges::find(declared_.kind->settings, name, &core::SettingInfo::name);
      if (setting == declared_.kind->settings.end()) continue;
      const std::string longer =
          summary + (summary.empty() ? "" : " \u00b7 ") + setting_phrase(*setting, value->second);
      if (text_size(longer, ui().fonts.small).x <= width) summary = longer;
    }
    return summary;
  }

  // "Service · 8 workers". A kind that only repeats the group's name gives way to the settings.
  std::string kind_with_settings(const std::string& kind, float width) const {
    const std::string start = strings::to_lower(kind) == group_.name ? "" : kind + " \u00b7 ";
    const std::string summary = settings_summary(width - text_size(start, ui().fonts.small).x);
    return summary.empty() ? kind : start + summary;
  }

  // A low card has one line for them, which a node that only computes gives to its workers.
  void add_settings_and_workers(DrawnFrame& drawn) {
    const float width = drawn.box.width() - px(2 * diagram::kFramePadding);
    if (frame_.is_open) {
      const float taken = px(diagram::kIconWidth + 12) +
                          text_size(drawn.name, ui().fonts.strong).x + drawn.reserved;
      // Shards may have split since they were set, and have their own tiles.
      if (declared_.kind->descriptor.has_routing_table || group_.clients) return;
      const std::string figure = drawn.note == drawn.subtitle ? "" : " \u00b7 " + drawn.note;
      const float room = width - taken - text_size(figure, ui().fonts.small).x;
      if (text_size(drawn.subtitle, ui().fonts.small).x <= room)
        drawn.note = kind_with_settings(drawn.subtitle, room) + figure;
      return;
    }
    if (frame_.box.height() < diagram::kCardHeight) {
      drawn.subtitle = kind_with_settings(drawn.subtitle, width);
      return;
    }
    const std::string summary = settings_summary(width);
    if (!summary.empty()) drawn.status = summary;
    if (nodes_.size() > 1 || !is_up(nodes_.front())) return;
    const bool has_two_lines = frame_.box.height() > diagram::kTallCardHeight;
    if (!has_two_lines && declared_.kind->descriptor.purpose == core::NodeCategory::data) return;
    drawn.workers = picture_of(nodes_.front()).workers;
    if (drawn.workers && !has_two_lines) drawn.status.clear();
  }

  // The rows of an open frame already tell how busy it is, and its lines what it gets.
  std::string note(const DrawnFrame& drawn) const {
    if (frame_.is_open && group_.clients && !drawn.figures.empty())
      return drawn.figures[0].value + " " + drawn.figures[0].caption;
    if (frame_.region != core::Region::none && frame_.cell != 0)
      return "cell " + std::to_string(frame_.cell);
    if (frame_.is_open) {
      for (const core::KeyMetric& metric : declared_.kind->descriptor.key_metrics)
        if (!drawn.figures.empty() && drawn.figures[0].caption == metric.caption)
          return phrase_of(drawn.figures[0].value, metric.caption);
      return drawn.subtitle;
    }
    const std::string& name = view_.run.node(nodes_.front())->name;
    if (nodes_.size() > 1) return "\u00d7" + std::to_string(nodes_.size());
    return group_.nodes.size() > 1 || !name.starts_with(group_.name) ? name : "";
  }

  // A node that was cut off may still believe that it leads, so the busier claim counts.
  void collect_shards() {
    if (!declared_.kind->descriptor.has_routing_table) return;
    for (const core::NodeId id : nodes_of_cell()) {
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
    if (!led.empty() && frame_.shards.width() > 0)
      return label(led, node.trouble.empty() ? Health::normal : health_of_problem(node));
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
    return figure && figure->value != "0" ? phrase_of(figure->value, figure->caption) : "";
  }

  void label_companions() {
    for (std::size_t i = 1; i < frame_.parts.size() && frame_.pills_width > 0; ++i) {
      const GroupPart& companion = frame_.parts[i];
      DrawnNode& node = drawn_node(companion.nodes.front());
      node.label = companion_label(places_, companion);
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
    const bool is_leaders_only = std::ranges::count(shards_, shard.leader, [](const auto& entry) {
                                   return entry.second.leader;
                                 }) == 1;
    const double rate =
        shard.load == 0 && is_leaders_only ? received_rate({shard.leader}) : shard.load;
    if (rate > 0) tile.rate = rate_label(rate);
    if (const auto utilization = utilization_of(shard.leader)) {
      tile.utilization = static_cast<float>(*utilization);
      tile.state = busy_text(*utilization) + " busy";
      tile.health = *utilization > kFull ? Health::degraded : Health::normal;
    }
    tile.load = tile.state;
    if (const DrawnNode& leader = drawn_node(shard.leader); !leader.trouble.empty())
      tile.health = std::max(tile.health, health_of_problem(leader));
    if (const std::uint64_t shed = recent_.nodes[shard.leader - 1].shed; shed > 0)
      tile.state = "sheds " + rate_label(std::max(1.0, recent_.per_second(shed)));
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
    for (const core::NodeId id : nodes_of_cell())
      if (const auto& state = view_.moment.nodes[id - 1].spell;
          state.up && state.role != 0 && view_.run.name(state.role) == role)
        led.insert(group_.shard_of(id));
    return !role.empty() && std::ranges::any_of(nodes_, [&](core::NodeId id) {
      return !led.contains(group_.shard_of(id));
    });
  }

  // The worst one, which is also the most specific. Empty if there is none.
  std::pair<std::string, Health> own_problem() {
    const auto down = static_cast<std::size_t>(
        std::ranges::count_if(nodes_, [&](core::NodeId id) { return !is_up(id); }));
    if (down == nodes_.size()) return {"down", Health::failing};
    if (lacks_leader()) return {"no leader", Health::failing};
    std::uint32_t backlog = 0;
    for (const core::NodeId id : nodes_) backlog += backlog_of(id);
    if (backlog > 0)
      return {strings::format_count(backlog) + " waiting",
              outgoing_ == Health::normal ? Health::failing : Health::degraded};
    if (down > 0)
      return {std::to_string(down) + " of " + std::to_string(nodes_.size()) + " down",
              Health::degraded};
    for (const outcome::Subscription& subscription : recent_.subscriptions)
      if (subscription.subscriber == group_.name && subscription.health() != Health::normal)
        return {strings::format_duration(subscription.oldest_age) + " behind",
                subscription.health()};
    const DrawnNode& node = drawn_node(nodes_.front());
    if (frame_.is_open || node.trouble.empty()) return {"", Health::normal};
    return {node.trouble, health_of_problem(node)};
  }

  std::string failing_calls_text() const {
    if (breaker_ != core::BreakerViewState::closed) return breaker_text(breaker_);
    if (std::round(failed_rate_) == 1) return "fails 1 call/s";
    return failed_rate_ < 0.5
               ? "calls to it fail"
               : "fails " + strings::format_count(std::round(failed_rate_)) + " calls/s";
  }

  // Calls may fail at a callee that is well. The groups where their time goes then show the problem.
  std::pair<std::string, Health> part_in(const outcome::Holdup& holdup) const {
    const outcome::Connection& slow = *holdup.slow;
    const Health health = holdup.group() == group_.name
                              ? outcome::health_of(holdup.failing->failed_share())
                              : Health::degraded;
    if (slow.callee == group_.name && holdup.has_slow_callee())
      return {"calls take " +
                  charts::figure_text(slow.mean_answer_ms().value_or(slow.mean_wait_ms()), "ms"),
              health};
    if (holdup.group() != group_.name) return {"", Health::normal};
    if (holdup.place == outcome::Holdup::Place::rows)
      return {holdup.contention.is_queue() ? "rows are locked" : "writes conflict", health};
    if (holdup.place == outcome::Holdup::Place::disk) return {"disk is slow", health};
    const bool is_queue = holdup.place == outcome::Holdup::Place::queue;
    return {is_queue ? "overloaded" : "waits for " + slow.awaited, health};
  }

  void add_problem(DrawnFrame& drawn) {
    auto [problem, health] = own_problem();
    bool is_cause = incoming_ > outgoing_;
    if (const auto holdup = outcome::find_holdup(recent_, recent_.all)) {
      const auto [part, harm] = part_in(*holdup);
      if (holdup->failing->callee == group_.name) incoming_ = harm;
      is_cause = !part.empty() || incoming_ > outgoing_;
      if (problem.empty()) problem = part;
      if (frame_.is_open && !part.empty()) drawn.note = part;
      health = std::max(health, harm);
    }
    drawn.health = is_cause ? std::max(incoming_, health) : health;
    // An open frame shows a lesser problem on the node that has it.
    const bool is_jammed =
        std::ranges::any_of(nodes_, [&](core::NodeId id) { return backlog_of(id) > 0; });
    if (frame_.is_open && !is_cause && !is_jammed && health == Health::degraded)
      drawn.health = Health::normal;
    if (problem.empty() && !is_cause) return;
    drawn.status = problem.empty() ? failing_calls_text() : problem;
    drawn.status_health = std::max(drawn.health, health);
  }

  const RunView& view_;
  const ClusterLayout& places_;
  const Viewport& lens_;
  const std::vector<std::uint64_t>& requests_;
  Drawing& out_;
  const outcome::Outcome& recent_;
  const GroupFrame& frame_;
  const Ids& nodes_;  // Of its own group.
  const GroupLayout& group_;
  const world::Group& declared_;
  Health incoming_ = Health::normal, outgoing_ = Health::normal;  // The worst of its lines.
  bool is_called_ = false;
  core::BreakerViewState breaker_{};  // The worst of those before it.
  double served_rate_ = 0, failed_rate_ = 0;
  std::map<std::uint64_t, Shard> shards_;
  std::string shard_noun_ = "shard";
  InsidesCache own_;  // If the viewport has none.
};

// By node ID - 1: what its callers have sent it lately. Its peers and monitors do not count.
std::vector<std::uint64_t> count_requests(const RunView& view, const ClusterLayout& places) {
  const outcome::Outcome& recent = view.line.recent_outcome(view.at);
  std::vector<std::uint64_t> requests(places.site_of.size());
  for (const timeline::LinkTraffic& item : view.line.traffic_between(recent.from, recent.until))
    if (item.from - 1 < requests.size() && item.to - 1 < requests.size() &&
        places.calls(item.from, item.to) &&
        view.lab.system.groups[places.site_for(item.from).group].kind->calls_interfaces())
      requests[item.to - 1] += item.sent - std::min(item.sent, item.lost);
  return requests;
}

DrawnFrame build_container(const GroupFrame& container, const PlaceFrames& places,
                           const Camera& camera) {
  DrawnFrame drawn{{.box = camera.on_screen(container.box),
                    .icon = container.is_region() ? charts::icons::kGlobe : charts::icons::kCube,
                    .name = container.name,
                    .reserved = container.pills_width * camera.zoom,
                    .is_open = true,
                    .is_container = true}};
  for (PlaceFrame place : places) {
    if (place.place.region != container.region) continue;
    place.box = camera.on_screen(place.box);
    drawn.places.push_back(std::move(place));
  }
  if (drawn.places.empty()) return drawn;
  const PlaceFrame& region = drawn.places.front();
  drawn.note = region.trouble.empty() ? core::location_text(region.place) : region.trouble;
  if (!region.trouble.empty()) drawn.health = region.grave ? Health::failing : Health::degraded;
  return drawn;
}

}  // namespace

void add_frames(const RunView& view, const Selection& selection, const ClusterLayout& places,
                const Viewport& lens, Drawing& out) {
  const std::vector<std::uint64_t> requests = count_requests(view, places);
  const PlaceFrames regions = frames_with_faults(places, view.moment);
  for (std::size_t i = 0; i < places.group_frames.size(); ++i) {
    const GroupFrame& frame = places.group_frames[i];
    out.frames.push_back(frame.is_container
                             ? build_container(frame, regions, lens.camera)
                             : FrameBuilder(view, places, lens, requests, i, out).build(selection));
  }
}

}  // namespace window
