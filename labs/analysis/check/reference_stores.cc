#include "labs/analysis/check/reference_stores.h"

#include <algorithm>
#include <functional>
#include <set>

#include "mechanisms/core/check.h"

namespace check {
namespace {

struct ReplicatedWrite {
  std::size_t replica = 0;  // Where it was written,
  std::size_t number = 0;   // as the nth.
  std::string key, value;
  std::uint64_t time = 0;          // The highest wins.
  std::vector<std::size_t> known;  // How many of each replica's writes its writer knew.
  std::set<std::size_t> replaces;  // The siblings that it saw.
};

struct Replica {
  std::vector<std::size_t> known;  // How many of each replica's writes have arrived in order,
  std::set<std::size_t> early;     // and those that arrived early.
  std::uint64_t clock = 0;
  std::map<std::string, std::set<std::size_t>> holds;  // By key: writes. One, or siblings.
};

class ReplicatedStore {
 public:
  ReplicatedStore(StoreConsistency store, std::size_t replicas, core::Rng& rng)
      : store_(store), rng_(rng), replicas_(replicas), by_replica_(replicas) {
    for (Replica& r : replicas_) {
      r.known.resize(replicas);
      r.clock = store == StoreConsistency::eventual ? rng.below(40) : 0;
    }
  }

  void write(std::size_t client, const std::string& key, const std::string& value) {
    const std::size_t at = replica_for(client);
    Replica& r = replicas_[at];
    if (store_ == StoreConsistency::sequential) catch_up(r);
    ReplicatedWrite w{at, by_replica_[at].size(), key, value, ++r.clock, r.known, r.holds[key]};
    if (store_ == StoreConsistency::eventual) w.time += now_;
    writes_.push_back(std::move(w));
    by_replica_[at].push_back(writes_.size() - 1);
    deliver_write(r, writes_.size() - 1);
  }

  void read(std::size_t client, core::Completion& completion) {
    for (const std::size_t w : replicas_[replica_for(client)].holds[key_of(completion)])
      if (completion.value) completion.siblings.push_back(writes_[w].value);
      else completion.value = writes_[w].value;
  }
  // The key of the next read to be reported.
  std::string asked;

  // May deliver a write to some replica.
  void maybe_deliver() {
    ++now_;
    Replica& r = replicas_[rng_.below(replicas_.size())];
    if (store_ == StoreConsistency::sequential) {
      if (r.clock < writes_.size()) deliver_write(r, r.clock);
      return;
    }
    const std::size_t from = rng_.below(replicas_.size()),
                      to = static_cast<std::size_t>(&r - replicas_.data());
    // Some links are slow, so a later write may arrive first over another link.
    if ((from + 2 * to) % 5 == 1 && !rng_.chance(0.05)) return;
    const auto& sent = by_replica_[from];
    const std::size_t next = r.known[from];
    if (next == sent.size()) return;
    const std::size_t w =
        sent[store_ == StoreConsistency::eventual ? next + rng_.below(sent.size() - next) : next];
    if (r.early.count(w) > 0) return;
    if (store_ == StoreConsistency::causal || store_ == StoreConsistency::siblings)
      for (std::size_t i = 0; i < replicas_.size(); ++i)
        if (i != from && r.known[i] < writes_[w].known[i]) return;
    deliver_write(r, w);
  }

  void deliver_all() {
    const auto behind = [&](const Replica& r) {
      if (store_ == StoreConsistency::sequential) return r.clock < writes_.size();
      for (std::size_t i = 0; i < replicas_.size(); ++i)
        if (r.known[i] < by_replica_[i].size()) return true;
      return false;
    };
    while (std::any_of(replicas_.begin(), replicas_.end(), behind)) maybe_deliver();
  }

 private:
  std::size_t replica_for(std::size_t client) {
    return store_ == StoreConsistency::eventual ? rng_.below(replicas_.size()) : client;
  }
  const std::string& key_of(const core::Completion&) const { return asked; }

  // In the sequential store, a replica's clock is its position in the log.
  void catch_up(Replica& r) {
    while (r.clock < writes_.size()) deliver_write(r, r.clock);
  }

  void deliver_write(Replica& r, std::size_t w) {
    const ReplicatedWrite& written = writes_[w];
    auto& holds = r.holds[written.key];
    if (store_ == StoreConsistency::sequential) {
      holds = {w};
      r.clock = w + 1;
      return;
    }
    r.early.insert(w);
    std::size_t& latest = r.known[written.replica];
    const auto& sent = by_replica_[written.replica];
    for (; latest < sent.size() && r.early.erase(sent[latest]) > 0; ++latest) continue;
    if (store_ == StoreConsistency::siblings) {
      for (const std::size_t old : written.replaces) holds.erase(old);
      holds.insert(w);
      return;
    }
    if (store_ != StoreConsistency::eventual) r.clock = std::max(r.clock, written.time);
    const auto rank = [&](std::size_t i) { return std::pair{writes_[i].time, i}; };
    if (holds.empty() || rank(*holds.begin()) < rank(w)) holds = {w};
  }

  const StoreConsistency store_;
  core::Rng& rng_;
  std::uint64_t now_ = 0;
  std::vector<ReplicatedWrite> writes_;
  std::vector<Replica> replicas_;
  std::vector<std::vector<std::size_t>> by_replica_;
};

// Copies a history, with its results changed by `edit`.
History with_edited_results(const History& history,
                            const std::function<void(std::size_t, core::Completion&)>& edit) {
  std::map<std::uint64_t, std::pair<std::size_t, bool>> moments;
  const auto& operations = history.operations();
  for (std::size_t i = 0; i < operations.size(); ++i) {
    moments[operations[i].call] = {i, true};
    if (operations[i].end != Operation::kNever) moments[operations[i].end] = {i, false};
  }
  History again;
  for (const auto& [position, moment] : moments) {
    const Operation& o = operations[moment.first];
    if (history.quiescent_since() && !again.quiescent_since() &&
        position > *history.quiescent_since())
      again.mark_quiescent();
    core::Completion completion{moment.first, o.outcome, o.result, o.siblings, o.version};
    edit(moment.first, completion);
    if (moment.second)
      again.begin({moment.first, o.process, o.function, o.key, o.value, o.expected});
    if (!moment.second || o.end == Operation::kNever) again.end(completion);
  }
  return again;
}

// Two operations of one process on one key that match the given conditions.
struct OperationPair {
  std::size_t first = 0, second = 0;
};
std::vector<OperationPair> find_operation_pairs(const History& history, bool first_reads,
                                                bool second_reads) {
  std::map<std::pair<std::uint64_t, std::string>, std::size_t> last;
  std::vector<OperationPair> found;
  const auto& operations = history.operations();
  for (std::size_t i = 0; i < operations.size(); ++i) {
    const auto fits = [&](bool reads) {
      return is_read(operations[i]) == reads && operations[i].outcome == core::Outcome::ok;
    };
    const std::pair key{operations[i].process, operations[i].key};
    const auto before = last.find(key);
    if (before != last.end() && fits(second_reads)) found.push_back({before->second, i});
    if (fits(first_reads) && (!first_reads || operations[i].result)) last[key] = i;
  }
  return found;
}

}  // namespace

std::vector<Promise> promises_kept_by(StoreConsistency store) {
  switch (store) {
    case StoreConsistency::sequential:
      return promises_kept_by(
          "sequential,causal,causal-memory,weak-causal,read-your-writes,monotonic-reads,monotonic-"
          "writes,writes-follow-reads,"
          "convergent");
    case StoreConsistency::causal:
    case StoreConsistency::siblings:
      return promises_kept_by(
          "causal,weak-causal,read-your-writes,monotonic-reads,monotonic-writes,writes-follow-"
          "reads,convergent");
    case StoreConsistency::fifo:
      return promises_kept_by(
          "read-your-writes,monotonic-reads,monotonic-writes,writes-follow-reads,convergent");
    case StoreConsistency::eventual:
      return promises_kept_by("convergent");
  }
  return {};
}

History generate_history(StoreConsistency store, const WorkloadShape& shape, core::Rng& rng) {
  History history;
  ReplicatedStore replicas(store, shape.clients, rng);
  std::vector<core::Invocation> open(shape.clients);
  std::vector<std::size_t> left(shape.clients, shape.operations);
  std::uint64_t id = 0;
  const auto finish = [&](std::size_t client) {
    core::Invocation& i = open[client];
    core::Completion completion{i.id, core::Outcome::ok};
    replicas.asked = i.key;
    if (i.function == core::Function::get) replicas.read(client, completion);
    else replicas.write(client, i.key, i.value);
    history.end(completion);
    i.id = 0;
  };
  for (std::size_t active = shape.clients; active > 0;) {
    for (auto more = rng.below(3); more > 0; --more) replicas.maybe_deliver();
    const std::size_t client = rng.below(shape.clients);
    if (open[client].id != 0) {
      finish(client);
      if (--left[client] == 0) --active;
    } else if (left[client] > 0) {
      const bool reads = rng.chance(0.6);
      const std::string key = "k" + std::to_string(rng.below(shape.keys));
      ++id;
      open[client] = {id,
                      client,
                      reads ? core::Function::get : core::Function::put,
                      key,
                      reads ? "" : "v" + std::to_string(id),
                      ""};
      history.begin(open[client]);
    }
  }
  replicas.deliver_all();
  history.mark_quiescent();
  for (std::size_t client = 0; client < shape.clients; ++client)
    for (std::size_t key = 0; key < shape.keys; ++key) {
      open[client] = {++id, client, core::Function::get, "k" + std::to_string(key), "", ""};
      history.begin(open[client]);
      finish(client);
    }
  return history;
}

std::optional<History> inject_violation(const History& history, Promise promise, core::Rng& rng) {
  const bool reads =
      promise != Promise::monotonic_writes && promise != Promise::writes_follow_reads;
  const bool first_reads = promise == Promise::monotonic_reads ||
                           promise == Promise::writes_follow_reads ||
                           promise == Promise::convergent;
  auto pairs = find_operation_pairs(history, first_reads, reads);
  // A process whose final read returns something different.
  if (promise == Promise::convergent)
    std::erase_if(pairs, [&](const OperationPair& p) {
      return history.operations()[p.second].call <= history.quiescent_since();
    });
  if (pairs.empty()) return std::nullopt;
  const OperationPair pair = pairs[rng.below(pairs.size())];
  const auto& first = history.operations()[pair.first];
  return with_edited_results(history, [&](std::size_t i, core::Completion& completion) {
    if (reads && i == pair.second) {
      completion.value.reset();
      completion.siblings.clear();
    }
    if (reads) return;
    // The value written or read first gets the later version.
    const Operation& o = history.operations()[i];
    const bool of_first =
        i == pair.first || (first_reads && o.value == first.result && o.key == first.key);
    if (of_first) completion.version = "1.2";
    if (i == pair.second) completion.version = "1.1";
  });
}

}  // namespace check
