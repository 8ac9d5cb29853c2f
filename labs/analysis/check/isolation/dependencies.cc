#include "labs/analysis/check/isolation/dependencies.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>

namespace isolation {
namespace {

using Op = Access::Op;

// The transactions that read and replaced one version of a key.
struct VersionAccesses {
  std::vector<std::uint32_t> readers, followers;
  // Readers that did not ask for the key itself: it was absent from their scans.
  std::set<std::uint32_t> scanners;
};

// What a transaction has done to one key so far.
struct LocalKeyState {
  std::vector<Value> writes;                   // All of its appends, or its last write.
  std::optional<std::vector<Value>> external;  // What it last read, without those.
  VersionAccesses* version = nullptr;          // The version that this was.
};

class DependencyInference {
 public:
  explicit DependencyInference(const Observations& observations)
      : observations_(observations),
        orders_(observations.keys().size()),
        versions_(observations.keys().size()) {}

  Dependencies run() {
    find_initial_values();
    infer_committed();
    infer_version_orders();
    for (std::uint32_t i = 0; i < observations_.transactions().size(); ++i)
      if (observations_.transactions()[i].committed()) check_transaction(i);
    for (std::uint32_t key = 0; key < observations_.keys().size(); ++key)
      observations_.keys()[key].is_list ? add_list_edges(key) : add_register_edges(key);
    return std::move(found_);
  }

 private:
  // A history of registers does not give initial values. The first value that was never written is
  // taken to be one.
  void find_initial_values() {
    initial_.assign(observations_.keys().size(), kInitial);
    std::vector<bool> has_initial(observations_.keys().size());
    for (const Transaction& t : observations_.transactions())
      for (const Access& a : t.accesses) {
        if (a.does != Op::read || has_initial[a.key] || observations_.keys()[a.key].is_list)
          continue;
        if (!a.values.empty() && observations_.write_infos()[a.values[0]].writer != kNobody)
          continue;
        has_initial[a.key] = true;
        if (!a.values.empty()) initial_[a.key] = a.values[0];
      }
  }

  // A transaction whose outcome is unknown has committed if another has read one of its writes.
  void infer_committed() {
    for (const Transaction& t : observations_.transactions()) took_effect_.push_back(t.committed());
    for (const Transaction& t : observations_.transactions())
      for (const Access& a : t.accesses) {
        if (a.does != Op::read) continue;
        for (const Value value : a.values)
          if (writer_of(value) != kNobody && !observations_.write_infos()[value].twice)
            took_effect_[writer_of(value)] = true;
      }
  }

  bool is_aborted(Value value) const {
    const auto& written = observations_.write_infos()[value];
    return written.writer != kNobody && !written.twice &&
           observations_.transactions()[written.writer].failed();
  }

  // A dirty read may show elements that are rolled back later. They have no place in the order.
  std::vector<Value> without_aborted(std::vector<Value> values) const {
    std::erase_if(values, [&](Value value) { return is_aborted(value); });
    return values;
  }

  // The longest read of each list, followed by appends that were never read.
  void infer_version_orders() {
    for (const Transaction& t : observations_.transactions())
      for (const Access& a : t.accesses) {
        if (a.does != Op::read || !observations_.keys()[a.key].is_list ||
            a.values.size() <= orders_[a.key].size())
          continue;
        if (auto list = without_aborted(a.values); list.size() > orders_[a.key].size())
          orders_[a.key] = std::move(list);
      }
    place_.assign(observations_.write_infos().size(), kNobody);
    for (const auto& order : orders_)
      for (std::uint32_t i = 0; i < order.size(); ++i)
        place_[order[i]] = std::min(place_[order[i]], i);
  }

  void check_transaction(std::uint32_t reader) {
    std::map<std::uint32_t, LocalKeyState> views;  // By key.
    for (const Access& a : observations_.transactions()[reader].accesses) {
      LocalKeyState& view = views[a.key];
      if (a.does == Op::read) {
        check_read(reader, a, view);
        continue;
      }
      if (view.writes.empty() && view.version != nullptr) view.version->followers.push_back(reader);
      if (a.does == Op::write) view.writes.clear();
      view.writes.push_back(a.values.front());
    }
  }

  void check_read(std::uint32_t reader, const Access& read, LocalKeyState& view) {
    const bool list = observations_.keys()[read.key].is_list;
    check_values_committed(reader, read);
    std::vector<Value> values = list ? without_aborted(read.values) : read.values;
    if (list) check_list_order(reader, read, values);

    // What is left without the transaction's own writes is a version that others have made.
    const auto [own_writes, rest] =
        std::mismatch(view.writes.rbegin(), view.writes.rend(), values.rbegin(), values.rend());
    if (own_writes != view.writes.rend())
      return report_anomaly(Phenomenon::internal, {reader}, "did not find its own write in", read);
    if (!list && !view.writes.empty()) return;
    values.erase(rest.base(), values.end());
    if (view.external && *view.external != values)
      report_anomaly(Phenomenon::not_repeatable, {reader}, "reread", read);
    view.external = values;

    const auto is_own = [&](Value value) {
      return writer_of(value) == reader && !observations_.write_infos()[value].twice;
    };
    if (std::ranges::any_of(values, is_own))
      return report_anomaly(Phenomenon::future_read, {reader}, "read its own later write of", read);
    const Value observed =
        values.empty() || values.back() == initial_[read.key] ? kInitial : values.back();
    if (observed != kInitial && observations_.write_infos()[observed].twice) return;
    if (writer_of(observed) != kNobody && !observations_.write_infos()[observed].last)
      report_anomaly(Phenomenon::intermediate_read, {reader, writer_of(observed)}, "read", read);

    VersionAccesses& version = versions_[read.key][observed];
    if (version.readers.empty() || version.readers.back() != reader) {
      version.readers.push_back(reader);
      if (read.by_scan) version.scanners.insert(reader);
    }
    if (!read.by_scan) version.scanners.erase(reader);
    view.version = &version;
  }

  void check_values_committed(std::uint32_t reader, const Access& read) {
    for (const Value value : read.values) {
      const std::uint32_t by = observations_.write_infos()[value].writer;
      if (by == kNobody && value != initial_[read.key])
        report_anomaly(Phenomenon::unwritten_read, {reader}, "read", read);
      if (is_aborted(value)) report_anomaly(Phenomenon::aborted_read, {reader, by}, "read", read);
    }
  }

  // A list must be a prefix of the longest read, and have each transaction's elements in the order
  // in which it appended them.
  void check_list_order(std::uint32_t reader, const Access& read, const std::vector<Value>& list) {
    for (std::uint32_t i = 0; i < list.size(); ++i) {
      const Value previous = observations_.write_infos()[list[i]].previous;
      if (place_[list[i]] == i && (previous == kInitial || place_[previous] < i)) continue;
      if (std::ranges::count(list, list[i]) > 1)
        return report_anomaly(Phenomenon::duplicate_elements, {reader}, "read", read);
      return report_anomaly(Phenomenon::incompatible_order, {reader}, "read", read);
    }
  }

  void report_anomaly(Phenomenon phenomenon, std::vector<std::uint32_t> transactions,
                      const char* verb, const Access& read) {
    if (std::ranges::count(found_.anomalies, phenomenon, &Anomaly::phenomenon) > 0) return;
    found_.anomalies.push_back(
        {phenomenon,
         std::move(transactions),
         {},
         verb + (" " + check::quote_for_error(observations_.keys()[read.key].name))});
  }

  void add_dependency(std::uint32_t from, std::uint32_t to, DependencyKind order, std::uint32_t key,
                      bool phantom = false) {
    if (from != to && from != kNobody && to != kNobody)
      found_.edges.push_back({from, to, order, key, phantom});
  }
  std::uint32_t writer_of(Value value) const {
    if (value == kInitial) return kNobody;
    const auto& written = observations_.write_infos()[value];
    return written.writer == kNobody || observations_.transactions()[written.writer].failed()
               ? kNobody
               : written.writer;
  }

  void add_list_edges(std::uint32_t key) {
    const auto& order = orders_[key];
    // Definite appends that appear in no read came after all those that do.
    std::vector<std::uint32_t> unread;
    for (const auto& [text, value] : observations_.keys()[key].values)
      if (place_[value] == kNobody && writer_of(value) != kNobody && took_effect_[writer_of(value)])
        unread.push_back(writer_of(value));
    std::sort(unread.begin(), unread.end());
    unread.erase(std::unique(unread.begin(), unread.end()), unread.end());
    for (std::size_t i = 1; i < order.size(); ++i)
      add_dependency(writer_of(order[i - 1]), writer_of(order[i]), DependencyKind::ww, key);
    if (!order.empty())
      for (const std::uint32_t later : unread)
        add_dependency(writer_of(order.back()), later, DependencyKind::ww, key);
    for (const auto& [observed, version] : versions_[key]) {
      check_lost_update(version, key);
      // Reads disagree on the order: that was reported.
      if (observed != kInitial && place_[observed] == kNobody) continue;
      const std::size_t next = observed == kInitial ? 0 : place_[observed] + std::size_t{1};
      for (const std::uint32_t reader : version.readers) {
        add_dependency(writer_of(observed), reader, DependencyKind::wr, key);
        const bool phantom = version.scanners.contains(reader);
        if (next < order.size())
          add_dependency(reader, writer_of(order[next]), DependencyKind::rw, key, phantom);
        else if (found_.edges.size() < kMaxEdges)
          for (const std::uint32_t later : unread)
            add_dependency(reader, later, DependencyKind::rw, key, phantom);
      }
    }
  }

  void add_register_edges(std::uint32_t key) {
    for (auto& [observed, version] : versions_[key]) {
      check_lost_update(version, key);
      if (observed == kInitial) version.followers = writers_after_initial_value(key);
      for (const std::uint32_t reader : version.readers) {
        add_dependency(writer_of(observed), reader, DependencyKind::wr, key);
        if (found_.edges.size() < kMaxEdges)
          for (const std::uint32_t follower : version.followers)
            add_dependency(reader, follower, DependencyKind::rw, key,
                           version.scanners.contains(reader));
      }
    }
  }

  // All writers of the key come after its initial value. Those that had read the key already follow
  // other writers.
  std::vector<std::uint32_t> writers_after_initial_value(std::uint32_t key) const {
    std::vector<std::uint32_t> first = versions_[key].at(kInitial).followers;
    for (const auto& [text, value] : observations_.keys()[key].values) {
      const std::uint32_t writer = writer_of(value);
      if (writer == kNobody || observations_.write_infos()[value].twice || !took_effect_[writer])
        continue;
      const auto& accesses = observations_.transactions()[writer].accesses;
      const auto access = std::find_if(accesses.begin(), accesses.end(),
                                       [&](const Access& a) { return a.key == key; });
      if (access->does != Op::read) first.push_back(writer);
    }
    std::sort(first.begin(), first.end());
    first.erase(std::unique(first.begin(), first.end()), first.end());
    return first;
  }

  // Two transactions read the same version, and each wrote the next.
  void check_lost_update(const VersionAccesses& version, std::uint32_t key) {
    if (version.followers.size() < 2 || lost_) return;
    lost_ = true;
    const std::uint32_t a = version.followers[0], b = version.followers[1];
    found_.anomalies.push_back({Phenomenon::lost_update,
                                {a, b},
                                {{a, b, DependencyKind::rw, key}, {b, a, DependencyKind::rw, key}},
                                ""});
  }

  // About 300 MB. Beyond it, cycles may be missed, but none is invented.
  static constexpr std::size_t kMaxEdges = 20'000'000;
  const Observations& observations_;
  Dependencies found_;
  std::vector<bool> took_effect_;           // By transaction.
  std::vector<Value> initial_;              // By key.
  std::vector<std::vector<Value>> orders_;  // By key, for lists.
  std::vector<std::uint32_t> place_;        // By value: its position in its list; kNobody: in none.
  std::vector<std::map<Value, VersionAccesses>> versions_;  // By key.
  bool lost_ = false;
};

}  // namespace

Dependencies infer_dependencies(const Observations& observations) {
  return DependencyInference(observations).run();
}

}  // namespace isolation
