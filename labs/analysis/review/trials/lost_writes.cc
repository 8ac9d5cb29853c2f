#include "labs/analysis/review/trials/lost_writes.h"

#include "labs/analysis/review/handbook.h"
#include "labs/analysis/review/runs/ledger.h"
#include "labs/analysis/review/runs/workload.h"

namespace review {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t kMaxKeysRead = 100;

// Whether a read after all writes to the key shows that this one is gone. As in check/durability.h, it
// is if all that could explain the result had ended before the write began.
bool is_lost(const Access& write, const Accesses& writes, const Access& read) {
  using core::Function;
  for (const Access& other : writes) {
    const bool may_be_later =
        other.result.outcome == core::Outcome::unknown || other.last_event > write.first_event;
    const bool explains =
        other.call.function == Function::del ? !read.result.value
        : sets_value(other.call.function)
            ? read.has_returned(other.call.value) || !sets_value(write.call.function)
            : other.call.function != write.call.function || other.call.value.starts_with('-');
    if (may_be_later && explains) return false;
  }
  if (write.call.function == Function::del) return read.result.value.has_value();
  if (!read.result.value || sets_value(write.call.function)) return true;
  if (write.call.function != Function::add)
    return read.result.siblings.empty() &&
           read.result.value->find(write.call.value) == std::string::npos;
  std::int64_t was = 0, is = 0;
  return core::parse(write.result.value.value_or(""), was) && core::parse(*read.result.value, is) &&
         is < was;
}

bool can_be_lost(const Access& access) {
  return access.is_ok() && !access.is_read() && access.call.function != core::Function::txn;
}

struct WrittenKey {
  Accesses writes;
  std::optional<std::size_t> lost{};  // By the best read so far. Empty: none has succeeded.
  core::Time read_at{};
};
using WrittenKeys = std::map<std::pair<std::string, std::string>, WrittenKey>;

// Of each store, since a busy one must not crowd out the one that the fault has hit.
WrittenKeys last_written_keys(const Accesses& accesses, core::Time until) {
  WrittenKeys keys;
  std::map<std::string, std::size_t> counts;
  for (auto access = accesses.rbegin(); access != accesses.rend(); ++access)
    if (can_be_lost(*access) && access->began <= until && counts[access->store] < kMaxKeysRead)
      counts[access->store] += keys.try_emplace({access->store, access->key}).second;
  for (const Access& access : accesses)
    if (const auto key = keys.find({access.store, access.key});
        key != keys.end() && !access.is_read())
      key->second.writes.push_back(access);
  return keys;
}

// Returns whether any key is still unread, or seems lost: it may only be late.
bool read_keys(Experiment& experiment, Ledger& ledger, WrittenKeys& keys) {
  const core::Time began = experiment.now();
  const auto is_open = [](const auto& entry) { return entry.second.lost != 0u; };
  for (const auto& entry : keys) {
    if (!is_open(entry)) continue;
    ledger.read_again(entry.second.writes.back());
    experiment.run_for(5ms);
  }
  experiment.run_for(spans_regions(experiment.system()) ? 3s : 1s);
  for (const Access& read : ledger.accesses()) {
    const auto found = keys.find({read.store, read.key});
    if (read.began < began || found == keys.end()) continue;
    WrittenKey& key = found->second;
    if (!read.is_read()) key.writes.push_back(read);  // By a timer or a late message.
    if (!read.is_read() || !read.is_ok() || key.lost == 0u) continue;
    key.lost = std::ranges::count_if(key.writes, [&](const Access& write) {
      return can_be_lost(write) && is_lost(write, key.writes, read);
    });
    key.read_at = read.ended;
  }
  return std::ranges::any_of(keys, is_open);
}

bool is_topic(const world::Group& group) {
  return group.kind->descriptor.provides.contains(core::Interface::topic);
}

// A message is lost if no subscriber gets it, although they are all back and have had time to catch up.
void add_lost_messages(Experiment& experiment, Nodes victims, WriteLoss& loss) {
  const auto is_broker = [&](core::NodeId node) {
    return is_topic(group_of(experiment.system(), node));
  };
  if (std::erase_if(victims, is_broker) == 0) return;
  if (!victims.empty()) experiment.give("restart " + selector_of(experiment.world(), victims));
  const auto subscriptions = [&] {
    return experiment.account().subscriptions(core::kStart, experiment.now());
  };
  // A timer may have published a message just now.
  const auto missing = [](const outcome::Subscription& messages) {
    return messages.lost + (messages.oldest_age > outcome::kLongWait ? messages.waiting : 0);
  };
  for (int round = 0; round < 35 && std::ranges::any_of(subscriptions(), missing); ++round)
    experiment.run_for(2s);
  for (const outcome::Subscription& messages : subscriptions()) {
    loss.checked += messages.published;
    loss.lost += missing(messages);
    if (missing(messages) > 0) loss.store = messages.broker;
  }
}

void tell_users(Experiment& experiment, const std::string& words) {
  for (const world::Group& group : experiment.system().groups)
    if (is_users(group)) experiment.give("send " + group.name + " " + words);
}

// In this run, another node may have the victim's role.
Fault same_fault_in(const Experiment& experiment, const Fault& fault) {
  if (fault.victims.size() != 1) return fault;
  for (const Fault& other : faults_of(experiment.world(), fault.type))
    if (other.title == fault.title && std::ranges::count(other.alike, fault.victims[0]) == 0)
      return other;
  return fault;
}

// Returns when the users stopped.
core::Time strike_during_writes(Experiment& experiment, const Fault& fault, bool has_few_writes) {
  const bool is_cut = fault.type == FaultType::cut_off || fault.type == FaultType::partition;
  if (has_few_writes) tell_users(experiment, handbook().users.more_writes);
  experiment.run_for(100ms);
  experiment.give(is_cut ? fault.command
                         : cut_from_peers_command(experiment.world(), fault.victims));
  experiment.run_for(is_cut ? 1500ms : 200ms);
  if (has_few_writes) tell_users(experiment, handbook().users.no_more_writes);
  const core::Time stopped = experiment.now();
  experiment.give("load off");
  if (!is_cut) experiment.give(fault.command);
  experiment.run_for(1s);
  experiment.give("heal");
  return stopped;
}

}  // namespace

bool endangers_data(const world::System& system, const Fault& fault) {
  return fault.type != FaultType::slow &&
         std::ranges::any_of(fault.victims, [&](core::NodeId node) {
           const world::Group& group = group_of(system, node);
           return holds_data(group) || is_topic(group);
         });
}

WriteLoss count_lost_writes(Runner& runner, const Design& design, const Baseline& baseline,
                            const Fault& fault, const Impact& impact) {
  constexpr double kMaxRate = 1000;  // Of each kind of request. More would only lose more.
  const double rate = std::min(design.requirements.load, design.assumptions.simulated_rate);
  Experiment experiment(runner, with_visible_accesses(design, rate));
  experiment.set_pace({.floor = baseline.warm->pace().floor, .ceiling = kMaxRate});
  Ledger ledger(experiment);
  experiment.start_users();
  experiment.run_for(baseline.quiet / 2);
  const Fault strike = same_fault_in(experiment, fault);
  const core::Time struck = strike_during_writes(experiment, strike, baseline.write_rate < 100);
  if (!impact.recovery || fault.type == FaultType::restart) experiment.give(strike.repair);
  experiment.run_for(2s + impact.recovery.value_or(3s));

  ledger.empty_caches();
  WrittenKeys keys = last_written_keys(ledger.accesses(), struck);
  for (int round = 0; round < 5 && read_keys(experiment, ledger, keys); ++round) {}
  WriteLoss loss;
  core::Time shown = experiment.now();
  for (const auto& [name, key] : keys) {
    if (key.lost) loss.checked += std::ranges::count_if(key.writes, can_be_lost);
    else ++loss.unread_keys;
    if (key.lost.value_or(0) == 0) continue;
    loss.lost += *key.lost;
    loss.store = name.first;
    shown = std::min(shown, key.read_at);
  }
  add_lost_messages(experiment, strike.victims, loss);
  loss.run = experiment.evidence(fault.title + ", and the last writes are read back", shown);
  return loss;
}

}  // namespace review
