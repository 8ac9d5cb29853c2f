#include "labs/analysis/check/session_guarantees.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>

namespace check {
namespace {

// A constraint on the order of a key's writes: `from` before `to`, because of certain operations.
struct OrderConstraint {
  std::uint32_t from = 0, to = 0;       // Writes; Access::kInitial.
  std::uint32_t first = 0, second = 0;  // The session did these, one after the other.
  // Comes from the system's versions or from session order, not from the guarantee.
  bool given = false;
};

// The constraints on one key, and the search for a cycle among them.
class WriteOrderGraph {
 public:
  WriteOrderGraph(const Sessions& sessions, std::uint32_t key, Promise guarantee)
      : sessions_(sessions), key_(key), guarantee_(guarantee) {}

  // Adds one session's accesses to this key, in session order.
  void add_session(const std::vector<std::uint32_t>& accesses) {
    // Only the last of each: earlier ones are already constrained.
    std::optional<std::uint32_t> reader, writer, unversioned;
    std::vector<std::uint32_t> written;   // All its writes, if their order is not given.
    std::optional<std::uint32_t> newest;  // Its write with the highest version.
    // What it saw since its last write, and by which read.
    std::vector<std::pair<std::uint32_t, std::uint32_t>> unanswered;
    for (const std::uint32_t a : accesses) {
      const Access& access = sessions_.accesses[a];
      if (!access.seen.empty()) {
        if (guarantee_ == Promise::read_your_writes && writer && !is_append_key())
          constrain_to_any({*writer}, access.seen, *writer, a);
        if (guarantee_ == Promise::read_your_writes && is_append_key())
          for (const std::uint32_t w : written) constrain_to_any({w}, access.seen, w, a);
        if (guarantee_ == Promise::read_your_writes && newest && newest != writer)
          constrain_to_any({*newest}, access.seen, *newest, a);
        if (guarantee_ == Promise::monotonic_reads && reader)
          constrain_to_any(sessions_.accesses[*reader].seen, access.seen, *reader, a);
        reader = a;
        for (const std::uint32_t w : access.seen)
          if (unanswered.empty() || unanswered.back().first != w) unanswered.emplace_back(w, a);
      }
      if (!access.writes) continue;
      for (const std::uint32_t w : access.seen)
        if (w != Access::kInitial && is_known_order(w, a)) demands_.push_back({w, a, a, a, true});
      if (guarantee_ == Promise::writes_follow_reads) order_after_reads(unanswered, a);
      if (guarantee_ == Promise::monotonic_writes && writer) add_constraint(*writer, a, *writer, a);
      if (!access.version.empty() &&
          (!newest || version_precedes(sessions_.accesses[*newest].version, access.version)))
        newest = a;
      if (is_append_key()) written.push_back(a);
      if (access.version.empty() && !is_append_key()) {
        if (unversioned) demands_.push_back({*unversioned, a, *unversioned, a, true});
        unversioned = a;
      }
      writer = a;
    }
  }

  void add_append_runs() {
    for (const auto& run : sessions_.runs) {
      if (run.empty() || sessions_.accesses[run.back()].key != key_) continue;
      for (std::size_t i = 1; i < run.size(); ++i)
        if (run[i - 1] != Access::kInitial)
          demands_.push_back({run[i - 1], run[i], run[i - 1], run[i], true});
    }
  }

  void add_version_constraints() {
    std::vector<std::uint32_t> versioned;
    for (const std::uint32_t w : sessions_.writes[key_])
      if (!sessions_.accesses[w].version.empty()) versioned.push_back(w);
    const auto version = [&](std::uint32_t w) -> const Version& {
      return sessions_.accesses[w].version;
    };
    // Only versions of the same form can be compared.
    std::stable_sort(versioned.begin(), versioned.end(), [&](std::uint32_t a, std::uint32_t b) {
      return version(a).size() != version(b).size() ? version(a).size() < version(b).size()
                                                    : version(a) < version(b);
    });
    const auto give = [&](std::uint32_t from, std::uint32_t to) {
      if (version_precedes(version(from), version(to)))
        demands_.push_back({from, to, from, to, true});
    };
    // Writes may share a version. Each precedes the first write with the next version, and follows
    // the first with the previous one.
    for (std::size_t i = 0, group = 0, before = 0; i < versioned.size(); ++i) {
      if (version(versioned[i]) != version(versioned[group])) {
        before = group;
        group = i;
      }
      if (group == 0) continue;
      give(versioned[before], versioned[i]);
      if (i == group)
        for (std::size_t j = before + 1; j < group; ++j) give(versioned[j], versioned[i]);
    }
  }

  // The accesses of a short cycle; empty if some order satisfies all constraints.
  std::vector<std::uint32_t> find_short_cycle() {
    if (impossible_) return accesses_in_cycle({*impossible_});
    for (const OrderConstraint& d : demands_)
      if (!d.given && is_known_order(d.to, d.from)) return accesses_in_cycle({d});
    std::map<std::pair<std::uint32_t, std::uint32_t>, const OrderConstraint*> edges;
    for (const OrderConstraint& d : demands_) {
      if (d.given) continue;
      edges.emplace(std::pair{d.from, d.to}, &d);
      if (const auto back = edges.find({d.to, d.from}); back != edges.end())
        return accesses_in_cycle({d, *back->second});
    }
    return accesses_in_cycle(find_any_cycle());
  }

 private:
  bool is_append_key() const { return sessions_.appended[key_]; }
  bool in_same_append_run(std::uint32_t a, std::uint32_t b) const {
    return sessions_.accesses[a].run != Access::kNoRun &&
           sessions_.accesses[a].run == sessions_.accesses[b].run;
  }

  void add_constraint(std::uint32_t from, std::uint32_t to, std::uint32_t first,
                      std::uint32_t second) {
    if (from == to || from == Access::kInitial) return;
    // Nothing comes between two writes of a run, so all of one run precedes all of the other.
    const std::uint32_t before = sessions_.accesses[from].run, after = sessions_.accesses[to].run;
    if (!in_same_append_run(from, to) && before != Access::kNoRun)
      from = sessions_.runs[before].back();
    if (!in_same_append_run(from, to) && after != Access::kNoRun)
      to = sessions_.runs[after].front();
    demands_.push_back({from, to, first, second, false});
    if (to == Access::kInitial && !impossible_) impossible_ = demands_.back();
  }

  // A read of a run shows every write from the run's start to its last write. Any other write comes
  // before or after all of those.
  void order_before_append_run(std::uint32_t w, std::uint32_t first, std::uint32_t reader) {
    const Access& read = sessions_.accesses[reader];
    const auto& run = sessions_.runs[read.seen_run];
    const bool shown =
        sessions_.accesses[w].run == read.seen_run && sessions_.accesses[w].rank <= read.seen_rank;
    if (shown) return;
    if (sessions_.accesses[w].run != read.seen_run)
      return add_constraint(w, run[read.seen_rank], first, reader);
    demands_.push_back({w, run[read.seen_rank], first, reader, false});
  }

  // The write `a` follows everything its session had read. What precedes its last write precedes
  // this one transitively, but the system may have ordered that write elsewhere, so the highest
  // version is kept.
  void order_after_reads(std::vector<std::pair<std::uint32_t, std::uint32_t>>& unanswered,
                         std::uint32_t a) {
    std::optional<std::pair<std::uint32_t, std::uint32_t>> greatest;
    for (const auto& [observed, reader] : unanswered) {
      add_constraint(observed, a, reader, a);
      if (observed == Access::kInitial || sessions_.accesses[observed].version.empty()) continue;
      if (!greatest || version_precedes(sessions_.accesses[greatest->first].version,
                                        sessions_.accesses[observed].version))
        greatest = {observed, reader};
    }
    if (is_append_key()) return keep_latest_per_append_run(unanswered);
    unanswered.clear();
    if (greatest) unanswered.push_back(*greatest);
  }

  // Within a run, the last write shown follows all the others.
  void keep_latest_per_append_run(
      std::vector<std::pair<std::uint32_t, std::uint32_t>>& unanswered) const {
    std::map<std::uint32_t, std::pair<std::uint32_t, std::uint32_t>> latest;
    for (const auto& entry : unanswered) {
      if (entry.first == Access::kInitial) continue;
      const auto [it, fresh] = latest.emplace(sessions_.accesses[entry.first].run, entry);
      if (!fresh &&
          sessions_.accesses[it->second.first].rank < sessions_.accesses[entry.first].rank)
        it->second = entry;
    }
    unanswered.clear();
    for (const auto& [run, item] : latest) unanswered.push_back(item);
  }

  // Each of `older` is at or before one of `seen`; if there are several, it is unknown which.
  void constrain_to_any(const std::vector<std::uint32_t>& older,
                        const std::vector<std::uint32_t>& observed, std::uint32_t first,
                        std::uint32_t second) {
    for (const std::uint32_t w : older) {
      if (w == Access::kInitial || std::ranges::contains(observed, w)) continue;
      if (sessions_.accesses[second].seen_run != Access::kNoRun) {
        order_before_append_run(w, first, second);
        continue;
      }
      if (observed.size() == 1) {
        demands_.push_back({w, observed[0], first, second, false});
        if (observed[0] == Access::kInitial && !impossible_) impossible_ = demands_.back();
      } else if (!impossible_ &&
                 std::all_of(observed.begin(), observed.end(), [&](std::uint32_t s) {
                   return s == Access::kInitial || is_known_order(s, w);
                 })) {
        impossible_ = OrderConstraint{w, observed[0], first, second, false};
      }
    }
  }

  // Whether that order is given, independently of the guarantee.
  bool is_known_order(std::uint32_t from, std::uint32_t to) const {
    if (from == Access::kInitial || to == Access::kInitial) return false;
    const Access &a = sessions_.accesses[from], &b = sessions_.accesses[to];
    if (in_same_append_run(from, to)) return a.rank < b.rank;
    if (!a.version.empty() && !b.version.empty()) return version_precedes(a.version, b.version);
    if (std::ranges::contains(b.seen, from)) return true;
    return !is_append_key() && a.version.empty() && b.version.empty() && a.session == b.session &&
           a.place < b.place;
  }

  // Removes everything that is on no cycle, and follows a cycle through the rest.
  std::vector<OrderConstraint> find_any_cycle() const {
    std::map<std::uint32_t, std::vector<const OrderConstraint*>> out;
    std::map<std::uint32_t, std::size_t> in;
    for (const OrderConstraint& d : demands_) {
      out[d.from].push_back(&d);
      ++in[d.to];
      in.emplace(d.from, 0);
    }
    std::vector<std::uint32_t> free;
    for (const auto& [w, count] : in)
      if (count == 0) free.push_back(w);
    while (!free.empty()) {
      const std::uint32_t w = free.back();
      free.pop_back();
      in.erase(w);
      for (const OrderConstraint* d : out[w])
        if (--in[d->to] == 0) free.push_back(d->to);
    }
    if (in.empty()) return {};
    // Every remaining write has a remaining predecessor, so walking backwards finds a cycle.
    std::map<std::uint32_t, const OrderConstraint*> before;
    for (const OrderConstraint& d : demands_)
      if (in.count(d.from) > 0 && in.count(d.to) > 0) before.emplace(d.to, &d);
    std::set<std::uint32_t> passed;
    std::uint32_t at = in.begin()->first;
    while (passed.insert(at).second) at = before[at]->from;
    std::vector<OrderConstraint> circle;
    const std::uint32_t begin = at;
    do {
      const OrderConstraint& d = *before[at];
      // A chain of given constraints can often be collapsed into one.
      if (d.given && !circle.empty() && circle.back().given &&
          is_known_order(d.from, circle.back().to))
        circle.back().from = circle.back().first = d.from;
      else circle.push_back(d);
      at = d.from;
    } while (at != begin);
    return circle;
  }

  // Everything that a cycle depends on: the sessions' accesses, and the writes that they saw.
  std::vector<std::uint32_t> accesses_in_cycle(const std::vector<OrderConstraint>& circle) const {
    std::set<std::uint32_t> accesses;
    for (const OrderConstraint& d : circle)
      for (const std::uint32_t a : {d.from, d.to, d.first, d.second})
        if (a != Access::kInitial) accesses.insert(a);
    for (const std::uint32_t a : std::set<std::uint32_t>(accesses))
      for (const std::uint32_t w : sessions_.accesses[a].seen)
        if (w != Access::kInitial) accesses.insert(w);
    return {accesses.begin(), accesses.end()};
  }

  const Sessions& sessions_;
  const std::uint32_t key_;
  const Promise guarantee_;
  std::vector<OrderConstraint> demands_;
  std::optional<OrderConstraint> impossible_;  // A constraint that no order can satisfy.
};

// Siblings that should be ordered: a session wrote both, or wrote one after reading the other.
std::vector<std::size_t> find_sibling_violation(const Sessions& sessions, Promise guarantee) {
  // Session and write -> the read.
  std::map<std::pair<std::uint32_t, std::uint32_t>, std::uint32_t> first_read;
  if (guarantee == Promise::writes_follow_reads && !sessions.told_apart.empty())
    for (std::uint32_t s = 0; s < sessions.sessions.size(); ++s)
      for (const std::uint32_t a : sessions.sessions[s])
        for (const std::uint32_t w : sessions.accesses[a].seen)
          first_read.emplace(std::pair{s, w}, a);
  for (const auto& apart : sessions.told_apart) {
    const std::uint32_t first = apart.one, other = apart.other, reader = apart.reader;
    const auto found = [&](std::vector<std::uint32_t> more) {
      std::set<std::size_t> operations;
      more.insert(more.end(), {first, other, reader});
      for (const std::uint32_t w : sessions.accesses[reader].seen) more.push_back(w);
      for (const std::uint32_t a : more)
        if (a != Access::kInitial) operations.insert(sessions.accesses[a].operation);
      return std::vector<std::size_t>(operations.begin(), operations.end());
    };
    if (first == Access::kInitial || other == Access::kInitial) continue;
    const Access &a = sessions.accesses[first], &b = sessions.accesses[other];
    if (guarantee == Promise::monotonic_writes && a.session == b.session) return found({});
    for (const auto& [written, observed] : {std::pair{first, other}, std::pair{other, first}}) {
      const Access& write = sessions.accesses[written];
      const auto it = first_read.find({write.session, observed});
      if (it != first_read.end() && sessions.accesses[it->second].place < write.place)
        return found({it->second});
    }
  }
  return {};
}

}  // namespace

std::vector<std::size_t> find_guarantee_violation(const Sessions& sessions, Promise guarantee) {
  // Key -> session -> what it did.
  std::map<std::uint32_t, std::map<std::uint32_t, std::vector<std::uint32_t>>> keys;
  for (std::uint32_t s = 0; s < sessions.sessions.size(); ++s)
    for (const std::uint32_t a : sessions.sessions[s])
      keys[sessions.accesses[a].key][s].push_back(a);
  std::vector<std::size_t> best = find_sibling_violation(sessions, guarantee);
  for (const auto& [key, of_key] : keys) {
    WriteOrderGraph order(sessions, key, guarantee);
    for (const auto& [session, accesses] : of_key) order.add_session(accesses);
    order.add_version_constraints();
    order.add_append_runs();
    const auto circle = order.find_short_cycle();
    if (circle.empty() || (!best.empty() && best.size() <= circle.size())) continue;
    best.clear();
    for (const std::uint32_t a : circle) best.push_back(sessions.accesses[a].operation);
  }
  return best;
}

}  // namespace check
