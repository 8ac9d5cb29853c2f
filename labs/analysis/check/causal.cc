#include "labs/analysis/check/causal.h"

#include <algorithm>
#include <map>
#include <set>

namespace check {
namespace {

// `w1` must precede `w2`, because it is in the causal past of this read, which returned `w2`.
struct ForcedWriteOrder {
  std::uint32_t w1 = 0, w2 = 0, reader = 0;
};

class CausalChecker {
 public:
  CausalChecker(const Sessions& sessions, CausalModel strength, const SearchLimits& limits,
                TimeBudget& work)
      : sessions_(sessions), strength_(strength), work_(work) {
    const std::size_t bytes = sessions_.accesses.size() * sessions_.sessions.size() *
                              sizeof(std::uint32_t) * (strength == CausalModel::memory ? 2 : 1);
    if (bytes > limits.bytes)
      gave_up_ = "the causal order of this many sessions needs more than " +
                 std::to_string(limits.bytes >> 20) + " MiB";
  }

  CausalFinding run() {
    if (!sessions_.unwritten.empty()) {
      const auto& u = sessions_.unwritten.front();
      return {{u.operation},
              u.failed ? "the only write of that value definitely failed"
                       : "that value was never written",
              ""};
    }
    if (!gave_up_.empty()) return {{}, "", gave_up_};
    const auto order = topological_order({});
    if (order.size() < counted_)
      return {operations_of(find_cycle(order, {})),
              "an effect precedes its cause: the causal order has a cycle", ""};
    compute_causal_past(order, {});
    index_writes_by_key();
    CausalFinding finding = check_reads();
    if (!finding.operations.empty() || !finding.gave_up.empty() || strength_ == CausalModel::weak)
      return finding;
    return strength_ == CausalModel::memory ? check_causal_memory() : check_conflict_cycle();
  }

 private:
  const Access& access_at(std::uint32_t a) const { return sessions_.accesses[a]; }
  std::uint32_t& vector_clock_entry(std::uint32_t a, std::uint32_t session) {
    return past_[a * sessions_.sessions.size() + session];
  }
  // Whether a is in the causal past of b.
  bool happens_before(std::uint32_t a, std::uint32_t b) {
    return access_at(a).place < vector_clock_entry(b, access_at(a).session);
  }

  template <class Visit>
  void for_each_cause(std::uint32_t a, const Visit& visit) const {
    if (access_at(a).place > 0)
      visit(sessions_.sessions[access_at(a).session][access_at(a).place - 1]);
    for (const std::uint32_t w : access_at(a).seen)
      if (w != Access::kInitial) visit(w);
  }

  // A topological order of the causal edges plus `more`. Accesses on a cycle, or after one, are
  // omitted.
  std::vector<std::uint32_t> topological_order(const std::vector<ForcedWriteOrder>& more) {
    const std::size_t n = sessions_.accesses.size();
    std::vector<std::vector<std::uint32_t>> out(n);
    std::vector<std::uint32_t> in(n), order;
    const auto edge = [&](std::uint32_t from, std::uint32_t to) {
      out[from].push_back(to);
      ++in[to];
    };
    counted_ = 0;
    for (const auto& session : sessions_.sessions)
      for (const std::uint32_t a : session) {
        for_each_cause(a, [&](std::uint32_t c) { edge(c, a); });
        ++counted_;
      }
    for (const ForcedWriteOrder& c : more) edge(c.w1, c.w2);
    for (const auto& session : sessions_.sessions)
      for (const std::uint32_t a : session)
        if (in[a] == 0) order.push_back(a);
    for (std::size_t i = 0; i < order.size(); ++i)
      for (const std::uint32_t to : out[order[i]])
        if (--in[to] == 0) order.push_back(to);
    return order;
  }

  // `order` must be topologically sorted by the causal edges and `more`.
  void compute_causal_past(const std::vector<std::uint32_t>& order,
                           const std::vector<ForcedWriteOrder>& more) {
    past_.assign(sessions_.accesses.size() * sessions_.sessions.size(), 0);
    std::multimap<std::uint32_t, std::uint32_t> forced;
    for (const ForcedWriteOrder& c : more) forced.emplace(c.w2, c.w1);
    for (const std::uint32_t a : order) {
      const auto follow = [&](std::uint32_t c) {
        for (std::uint32_t s = 0; s < sessions_.sessions.size(); ++s)
          vector_clock_entry(a, s) = std::max(vector_clock_entry(a, s), vector_clock_entry(c, s));
        vector_clock_entry(a, access_at(c).session) =
            std::max(vector_clock_entry(a, access_at(c).session), access_at(c).place + 1);
      };
      for_each_cause(a, follow);
      for (auto [it, end] = forced.equal_range(a); it != end; ++it) follow(it->second);
    }
  }

  // By key and session, in session order.
  void index_writes_by_key() {
    writers_.resize(sessions_.writes.size());
    for (const auto& session : sessions_.sessions)
      for (const std::uint32_t a : session)
        if (access_at(a).writes) writers_[access_at(a).key][access_at(a).session].push_back(a);
  }
  // Calls visit(w) with each session's last write to the key of `a` that precedes `a`. Stops if
  // visit returns false.
  template <class Visit>
  void for_each_last_write_before(std::uint32_t a, const Visit& visit) {
    for (const auto& [s, of_session] : writers_[access_at(a).key]) {
      const auto later =
          std::partition_point(of_session.begin(), of_session.end(),
                               [&](std::uint32_t w) { return happens_before(w, a); });
      if (later != of_session.begin() && !visit(*(later - 1))) return;
    }
  }

  // Keeps the finding with the fewest operations, among the first few.
  void keep_smallest_finding(CausalFinding finding, CausalFinding& best) {
    if (best.operations.empty() || finding.operations.size() < best.operations.size())
      best = std::move(finding);
    ++found_;
  }
  static constexpr std::size_t kFound = 1000;

  CausalFinding check_reads() {
    CausalFinding best;
    for (const auto& session : sessions_.sessions)
      for (const std::uint32_t a : session) {
        if (access_at(a).seen.empty()) continue;
        work_.count_steps(sessions_.sessions.size());
        if (work_.expired())
          return best.operations.empty() ? CausalFinding{{}, "", "time limit reached"} : best;
        for_each_last_write_before(a, [&](std::uint32_t w) {
          CausalFinding finding = check_read_against(a, w);
          if (!finding.operations.empty()) keep_smallest_finding(std::move(finding), best);
          return found_ <= kFound;
        });
        if (found_ > kFound) return best;
      }
    return best;
  }

  // Compares a read's result with `w`, a session's last write in the read's past.
  CausalFinding check_read_against(std::uint32_t reader, std::uint32_t w) {
    const auto& observed = access_at(reader).seen;
    if (observed.size() == 1 && observed[0] == Access::kInitial)
      return {with_causal_path({}, w, reader),
              "it read nothing, although a write causally precedes it", ""};
    for (const std::uint32_t s : observed)
      if (s != Access::kInitial && s != w && happens_before(s, w))
        return {with_causal_path(causal_path(s, w), w, reader),
                "the value it read had been overwritten by a write that causally precedes it", ""};
    if (observed.size() == 1 && observed[0] != w) conflicts_.push_back({w, observed[0], reader});
    return {};
  }

  CausalFinding check_conflict_cycle() {
    static const char* const kWhy =
        "no single order of the writes fits: a write that a process has seen must precede the "
        "value it reads instead";
    const auto smaller = [](const ForcedWriteOrder& a, const ForcedWriteOrder& b) {
      return a.w1 != b.w1 ? a.w1 < b.w1 : a.w2 < b.w2;
    };
    std::stable_sort(conflicts_.begin(), conflicts_.end(), smaller);
    conflicts_.erase(std::unique(conflicts_.begin(), conflicts_.end(),
                                 [&](const auto& a, const auto& b) { return !smaller(a, b); }),
                     conflicts_.end());
    CausalFinding best;
    for (const ForcedWriteOrder& c : conflicts_) {
      if (found_ > kFound) break;
      const auto back = std::lower_bound(conflicts_.begin(), conflicts_.end(),
                                         ForcedWriteOrder{c.w2, c.w1, 0}, smaller);
      if (back != conflicts_.end() && back->w1 == c.w2 && back->w2 == c.w1)
        keep_smallest_finding({operations_of(explain_conflicts({c, *back})), kWhy, ""}, best);
    }
    if (!best.operations.empty()) return best;
    const auto order = topological_order(conflicts_);
    if (order.size() == counted_) return {};
    return {operations_of(find_cycle(order, conflicts_)), kWhy, ""};
  }

  // Causal memory: checks each session on its own, ignoring the results of other sessions' reads.
  // The constraints of a session's last operation include those of all earlier ones.
  CausalFinding check_causal_memory() {
    const std::vector<std::uint32_t> causal = past_;
    for (const auto& session : sessions_.sessions) {
      std::vector<ForcedWriteOrder> forced;
      for (bool grew = true; grew;) {
        const std::size_t previous_size = forced.size();
        for (const std::uint32_t a : session) {
          if (access_at(a).seen.size() != 1) continue;
          work_.count_steps(sessions_.sessions.size());
          CausalFinding finding = add_forced_order(a, forced);
          if (!finding.operations.empty()) return finding;
        }
        grew = forced.size() > previous_size;
        if (!grew) break;
        const auto order = topological_order(forced);
        if (order.size() < counted_)
          return {all_dependencies(session.back(), forced), kOneProcess, ""};
        work_.count_steps(past_.size());
        if (work_.expired()) return {{}, "", "time limit reached"};
        compute_causal_past(order, forced);
      }
      if (!forced.empty()) past_ = causal;
    }
    return {};
  }
  static constexpr const char* kOneProcess =
      "no order of the writes fits the reads of even this one process";

  // A read forces the writes that precede it to come before the write that it returned.
  CausalFinding add_forced_order(std::uint32_t reader, std::vector<ForcedWriteOrder>& forced) {
    const std::uint32_t observed = access_at(reader).seen[0];
    CausalFinding found;
    for_each_last_write_before(reader, [&](std::uint32_t w) {
      if (observed == Access::kInitial)
        found = {all_dependencies(reader, forced),
                 "it read nothing, although its earlier reads imply that a write had taken effect",
                 ""};
      else if (w != observed && !happens_before(w, observed))
        forced.push_back({w, observed, reader});
      return found.operations.empty();
    });
    return found;
  }

  // Everything that `last` depends on: more than necessary, but invalid on its own.
  std::vector<std::size_t> all_dependencies(std::uint32_t last,
                                            const std::vector<ForcedWriteOrder>& forced) {
    std::set<std::uint32_t> accesses{last};
    std::vector<std::uint32_t> left{last};
    while (!left.empty()) {
      const std::uint32_t a = left.back();
      left.pop_back();
      const auto follow = [&](std::uint32_t c) {
        if (accesses.insert(c).second) left.push_back(c);
      };
      for_each_cause(a, follow);
      for (const ForcedWriteOrder& c : forced)
        if (c.w2 == a) {
          follow(c.w1);
          follow(c.reader);
        }
    }
    return operations_of({accesses.begin(), accesses.end()});
  }

  // Finds a cycle by walking backwards from an access that could not be sorted.
  std::vector<std::uint32_t> find_cycle(const std::vector<std::uint32_t>& order,
                                        const std::vector<ForcedWriteOrder>& more) {
    std::vector<bool> placed(sessions_.accesses.size());
    for (const std::uint32_t a : order) placed[a] = true;
    std::map<std::uint32_t, const ForcedWriteOrder*> forced;
    for (const ForcedWriteOrder& c : more)
      if (!placed[c.w1]) forced.emplace(c.w2, &c);
    std::uint32_t a = 0;
    for (const auto& session : sessions_.sessions)
      for (const std::uint32_t b : session)
        if (!placed[b]) a = b;
    std::vector<std::uint32_t> way;
    std::map<std::uint32_t, std::size_t> when;
    std::vector<const ForcedWriteOrder*> by;
    while (when.emplace(a, way.size()).second) {
      way.push_back(a);
      std::uint32_t next = Access::kInitial;
      for_each_cause(a, [&](std::uint32_t c) {
        if (!placed[c]) next = c;
      });
      by.push_back(next == Access::kInitial ? forced.at(a) : nullptr);
      a = next == Access::kInitial ? by.back()->w1 : next;
    }
    return cycle_accesses(way, by, when.at(a));
  }

  // Of a run within one session, only the first and the last count.
  std::vector<std::uint32_t> cycle_accesses(const std::vector<std::uint32_t>& way,
                                            const std::vector<const ForcedWriteOrder*>& by,
                                            std::size_t begin) {
    std::set<std::uint32_t> accesses;
    for (std::size_t i = begin; i < way.size(); ++i) {
      const auto same = [&](std::size_t j, std::size_t k) {
        return by[j] == nullptr && access_at(way[j]).session == access_at(way[k]).session &&
               access_at(way[k]).place < access_at(way[j]).place;
      };
      const std::size_t last = i == begin ? way.size() - 1 : i - 1,
                        next = i + 1 == way.size() ? begin : i + 1;
      if (same(last, i) && same(i, next)) continue;
      accesses.insert(way[i]);
      if (by[i] == nullptr) continue;
      for (const std::uint32_t a : explain_conflicts({*by[i]})) accesses.insert(a);
    }
    return {accesses.begin(), accesses.end()};
  }

  std::vector<std::uint32_t> explain_conflicts(const std::vector<ForcedWriteOrder>& conflicts) {
    std::set<std::uint32_t> accesses;
    for (const ForcedWriteOrder& c : conflicts) {
      accesses.insert(c.w2);
      accesses.insert(c.reader);
      for (const std::uint32_t a : causal_path(c.w1, c.reader)) accesses.insert(a);
    }
    return {accesses.begin(), accesses.end()};
  }

  // Why `from` is in the causal past of `to`: both, and what was written and read between them.
  std::vector<std::uint32_t> causal_path(std::uint32_t from, std::uint32_t to) {
    std::vector<std::uint32_t> path{from, to};
    while (to != from && access_at(to).session != access_at(from).session) {
      // The first access in the session that depends on it has read it, directly or transitively.
      const auto& session = sessions_.sessions[access_at(to).session];
      const auto first =
          std::partition_point(session.begin(), session.begin() + access_at(to).place,
                               [&](std::uint32_t a) { return !happens_before(from, a); });
      const std::uint32_t reader = *first;
      const auto& observed = access_at(reader).seen;
      const auto w = std::find_if(observed.begin(), observed.end(), [&](std::uint32_t s) {
        return s == from || (s != Access::kInitial && happens_before(from, s));
      });
      path.push_back(reader);
      path.push_back(*w);
      to = *w;
    }
    return path;
  }

  std::vector<std::size_t> with_causal_path(std::vector<std::uint32_t> accesses, std::uint32_t from,
                                            std::uint32_t to) {
    for (const std::uint32_t a : causal_path(from, to)) accesses.push_back(a);
    for (const std::uint32_t w : access_at(to).seen)
      if (w != Access::kInitial) accesses.push_back(w);
    return operations_of(accesses);
  }

  std::vector<std::size_t> operations_of(const std::vector<std::uint32_t>& accesses) const {
    std::set<std::size_t> operations;
    for (const std::uint32_t a : accesses) operations.insert(access_at(a).operation);
    return {operations.begin(), operations.end()};
  }

  const Sessions& sessions_;
  const CausalModel strength_;
  TimeBudget& work_;
  std::string gave_up_;
  std::size_t found_ = 0;    // Bad patterns so far.
  std::size_t counted_ = 0;  // Accesses that are in a session.
  // Per access and session: how many of the session's accesses precede it.
  std::vector<std::uint32_t> past_;
  std::vector<std::map<std::uint32_t, std::vector<std::uint32_t>>> writers_;
  std::vector<ForcedWriteOrder> conflicts_;
};

}  // namespace

CausalFinding find_bad_pattern(const Sessions& sessions, CausalModel strength,
                               const SearchLimits& limits, TimeBudget& work) {
  return CausalChecker(sessions, strength, limits, work).run();
}

}  // namespace check
