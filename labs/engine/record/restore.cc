#include "labs/engine/record/restore.h"

#include <algorithm>
#include <cmath>
#include <map>

#include "labs/engine/record/plain_tables.h"
#include "labs/engine/record/tally.h"
#include "mechanisms/core/codec.h"
#include "mechanisms/core/effects.h"

namespace record {
namespace {

constexpr std::size_t kMaxRestoredEvents = 6'000'000, kMaxRestoredBytes = 256u << 20,
                      kMaxRestoredNames = 100'000;

// Any number from a file, as one that can be added up.
double bounded(double value, double greatest = 1e12) {
  return std::isnan(value) ? 0 : std::clamp(value, -greatest, greatest);
}

core::Duration from_ms(double ms) {
  return core::Duration(std::llround(1e6 * std::max(0.0, bounded(ms, 1e10))));
}

core::Bytes bytes_of(const std::string& text) { return {text.begin(), text.end()}; }

class Restorer {
 public:
  Restorer(Database& db, RunHeader header, core::Time end)
      : db_(db), run_(std::make_shared<Recording>(std::move(header))), end_(end) {
    for (const NodeInfo& node : run_->header().nodes) {
      nodes_.emplace(node.name, node.id);
      first_nodes_.try_emplace({node.group, ""}, node.id);
      first_nodes_.try_emplace({node.group, std::string(core::name_of(node.location.region))},
                               node.id);
    }
  }

  std::shared_ptr<Recording> restore() {
    add_commands();
    add_roles();
    add_violations();
    add_samples();
    add_outcomes();
    add_subscriptions();
    add({.at = end_, .kind = EventKind::note}, bytes_of("The tables end here."));
    // Events of one instant keep the order of the rows that they had.
    std::ranges::stable_sort(
        events_, {}, [](const Restored& each) { return std::pair(each.event.at, each.event.id); });
    std::uint64_t id = 0;
    for (Restored& each : events_) {
      each.event.id = ++id;
      run_->on_event(each.event, each.body);
    }
    run_->mark_as_restored();
    return run_;
  }

 private:
  struct Restored {
    Event event;
    core::Bytes body;
  };
  struct Measure {
    Event event;
    std::string kind;
    double total = 0;
  };

  // Without a row, it follows those of its instant that have one.
  void add(Event event, core::Bytes body = {}) {
    bytes_ += body.size();
    if (events_.size() == kMaxRestoredEvents || bytes_ > kMaxRestoredBytes)
      throw BadRun(
          "another version recorded it, and its tables are too large to show; `sqlite3` can query "
          "them");
    if (event.id == 0) event.id = ~std::uint64_t{0};
    event.at = std::clamp(event.at, core::kStart, end_);
    events_.push_back({event, std::move(body)});
  }

  NameId name_id(const std::string& name) {
    const auto [entry, is_new] = names_.try_emplace(name, static_cast<NameId>(names_.size()));
    bytes_ += is_new ? name.size() : 0;
    if (names_.size() > kMaxRestoredNames) throw BadRun("its tables have too many names");
    if (is_new) run_->on_name(entry->second, name);
    return entry->second;
  }
  // kNobody if there is none.
  core::NodeId node_id(const std::string& name) const {
    const auto found = nodes_.find(name);
    return found == nodes_.end() ? core::kNobody : found->second;
  }
  core::NodeId first_node(const std::string& group, const std::string& region = "") const {
    const auto found = first_nodes_.find({group, region});
    return found == first_nodes_.end() ? core::kNobody : found->second;
  }
  static core::Time time_in(const Statement& row, int column) {
    return core::kStart + from_ms(1000 * row.real(column));
  }
  static std::uint64_t order_in(const Statement& row) {
    return static_cast<std::uint64_t>(row.integer(0)) + 1;
  }
  static std::string name_in_part(const std::string& part, const std::string& name) {
    return part.empty() ? name : part + std::string(core::kInside) + name;
  }

  void add_commands() {
    for (Statement row(db_, "SELECT row, t_ns, command, because FROM commands"); row.step();)
      add({.at = core::Time(core::Duration(row.integer(1))),
           .id = order_in(row),
           .kind = EventKind::command,
           .type = name_id(row.text(3))},
          bytes_of(row.text(2)));
  }

  void add_roles() {
    for (Statement row(db_, "SELECT row, t, node, part, change, role, epoch FROM roles");
         row.step();) {
      Event event{.at = time_in(row, 1), .id = order_in(row), .node = node_id(row.text(2))};
      const std::string change = row.text(4);
      if (change == "role") {
        event.kind = row.is_null(3) ? EventKind::show : EventKind::part;
        event.type = name_id(name_in_part(row.text(3), row.text(5)));
        event.value = bounded(row.real(6), 1e18);
      } else if (change == "start") event.kind = EventKind::restart;
      else if (change == "crash") event.kind = EventKind::crash;
      else if (change == "pause") event.kind = EventKind::pause;
      else if (change == "resume") event.kind = EventKind::resume;
      else continue;
      if (event.node == core::kNobody) continue;
      if (event.kind == EventKind::crash) crashes_[event.node].push_back(event.at);
      add(event);
    }
  }

  void add_violations() {
    for (Statement row(db_, "SELECT row, t, node, kind, reason FROM violations"); row.step();)
      add({.at = time_in(row, 1),
           .id = order_in(row),
           .kind = EventKind::violation,
           .node = node_id(row.text(2)),
           .type = name_id(row.text(3))},
          bytes_of(row.text(4)));
  }

  void add_samples() {
    std::map<std::int64_t, Measure> measures;
    for (Statement row(db_, "SELECT id, node, part, peer, metric, kind FROM measures"); row.step();)
      if (const core::NodeId node = node_id(row.text(1));
          node != core::kNobody && measures.size() < kMaxRestoredEvents / 8)
        measures[row.integer(0)] = {{.kind = EventKind::metric,
                                     .node = node,
                                     .peer = node_id(row.text(3)),
                                     .type = name_id(name_in_part(row.text(2), row.text(4)))},
                                    row.text(5)};
    const auto rows = static_cast<std::size_t>(db_.query_integer("SELECT count(*) FROM samples"));
    most_timings_ =
        static_cast<double>(std::clamp<std::size_t>(kMaxRestoredEvents / 2 / (rows + 1), 2, 100));
    for (Statement row(db_, "SELECT t, measure, value, count, low, high, p99, state FROM samples");
         row.step();) {
      const auto found = measures.find(row.integer(1));
      if (found == measures.end()) continue;
      if (found->second.kind == "counter") add_counter(row, found->second);
      else if (found->second.kind == "timing") add_timing(row, found->second);
      else add_gauge(row, found->second);
    }
  }

  // `share`: of the interval that begins at `from`, as far as the run has filled it.
  void add_sample(const Measure& measure, core::Time from, double share, double value,
                  double stands_for = 0) {
    Event event = measure.event;
    event.at =
        from + from_ms(share * core::to_ms(std::min(kTableInterval, end_ - std::min(from, end_))));
    event.value = bounded(value, 1e18);
    add(event, stands_for > 0 ? core::encode(stands_for) : core::Bytes());
  }

  void add_gauge(const Statement& row, const Measure& measure) {
    const core::Time from = time_in(row, 0);
    if (!row.is_null(4)) add_sample(measure, from, 0.2, row.real(4));
    if (!row.is_null(5)) add_sample(measure, from, 0.4, row.real(5));
    add_sample(measure, from, row.is_null(7) ? 0.6 : 0, row.real(2));
  }

  // In several steps, so that a rate over less than a second is not zero. A total starts again with its node.
  void add_counter(const Statement& row, Measure& measure) {
    const core::Time from = time_in(row, 0);
    const std::vector<core::Time>& crashes = crashes_[measure.event.node];
    if (std::ranges::upper_bound(crashes, from) !=
        std::ranges::upper_bound(crashes, measure.event.at))
      measure.total = 0;
    measure.event.at = from;
    const double increase = bounded(row.real(2));
    const double steps =
        std::clamp(std::floor(bounded(row.real(3))), 1.0, std::min(most_timings_, 20.0));
    for (double step = 0, done = 0; step < steps; ++step) {
      const double upto = step + 1 == steps ? increase : std::floor(increase * (step + 1) / steps);
      add_sample(measure, from, (step + 0.5) / steps, measure.total + upto, upto - done);
      done = upto;
    }
    measure.total += increase;
  }

  // Samples with the same least value, median, 99th percentile and greatest value. Most latencies are near their median.
  void add_timing(const Statement& row, const Measure& measure) {
    constexpr double kGoldenRatio = 0.6180339887498949;
    const double median = row.real(2), low = row.is_null(4) ? median : row.real(4),
                 high = row.is_null(5) ? median : row.real(5);
    const double count = std::max(1.0, bounded(row.real(3))),
                 shown = std::floor(std::min(count, most_timings_));
    for (double i = 0; i < shown; ++i) {
      const double rank = shown == 1 ? 0.5 : i / (shown - 1);
      double value = rank <= 0.5 ? std::lerp(low, median, 2 * rank)
                                 : std::lerp(median, row.real(6),
                                             std::min(1.0, std::pow((rank - 0.5) / 0.48, 3)));
      if (rank == 1 && shown == count) value = high;
      add_sample(measure, time_in(row, 0), std::fmod(i * kGoldenRatio, 1.0), value, count / shown);
    }
  }

  void add_outcomes() {
    using Status = RequestTally::Status;
    for (Statement row(db_,
                       "SELECT t, endpoint, users, region, served, declined, failed, unanswered, "
                       "open, p50_ms, p90_ms, p99_ms, max_ms, reason FROM outcomes");
         row.step();) {
      const auto count_in = [&](int column) {
        return std::max(0.0, bounded(row.real(column), 1e9));
      };
      Event event{.at = time_in(row, 0),
                  .kind = EventKind::tally,
                  .node = first_node(row.text(2), row.text(3)),
                  .type = name_id(row.text(1))};
      // The last interval may be too short to spread anything over.
      if (end_ - event.at < kTableInterval / 4) event.at -= kTableInterval;
      const auto add_tally = [&](Status status, double count, double ms = 0) {
        if (count < 1 || event.node == core::kNobody) return;
        add(event, core::encode(RequestTally{status, static_cast<std::uint32_t>(count),
                                             std::min(kTableInterval, end_ - event.at), from_ms(ms),
                                             status >= Status::failed ? row.text(13) : ""}));
      };
      double declined = count_in(5), ranked = 0;
      const double answered = count_in(4) + declined;
      for (const auto& [share, column] : {std::pair{0.5, 9}, {0.9, 10}, {0.99, 11}, {1.0, 12}}) {
        const double count = std::floor(share * (answered - 1)) + 1 - ranked,
                     of_declined = std::min(count, declined);
        add_tally(Status::declined, of_declined, row.real(column));
        add_tally(Status::served, count - of_declined, row.real(column));
        declined -= of_declined;
        ranked += count;
      }
      add_tally(Status::failed, count_in(6) - count_in(7));
      add_tally(Status::unknown, count_in(7));
      add_tally(Status::open, count_in(8));
    }
  }

  void add_subscriptions() {
    for (Statement row(db_,
                       "SELECT t, broker, topic, subscriber, published, processed, failed, "
                       "doubled, lost, waiting, oldest_ms FROM subscriptions");
         row.step();) {
      const Event event{.at = time_in(row, 0) + kTableInterval - core::Duration(1),
                        .kind = EventKind::tally,
                        .node = first_node(row.text(3)),
                        .peer = first_node(row.text(1)),
                        .type = name_id(row.text(2))};
      const auto number = [&](int column) { return bounded(row.real(column)); };
      if (event.node != core::kNobody && event.peer != core::kNobody)
        add(event, core::encode(MessageTally{number(4), number(5), number(6), number(7), number(8),
                                             number(9), from_ms(row.real(10))}));
    }
  }

  Database& db_;
  std::shared_ptr<Recording> run_;
  const core::Time end_;
  std::map<std::string, core::NodeId> nodes_;
  std::map<std::pair<std::string, std::string>, core::NodeId> first_nodes_;  // By group and region.
  std::map<std::string, NameId> names_{{"", 0}};
  std::map<core::NodeId, std::vector<core::Time>> crashes_;
  std::vector<Restored> events_;
  std::size_t bytes_ = 0;
  double most_timings_ = 0;  // Samples that one row is turned into.
};

}  // namespace

std::shared_ptr<Recording> restore_from_tables(Database& db, RunHeader header, core::Time end) {
  return Restorer(db, std::move(header), end).restore();
}

}  // namespace record
