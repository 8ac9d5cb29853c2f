#include "labs/engine/world/effects/hazard_checks.h"

#include <deque>
#include <map>
#include <utility>

#include "mechanisms/core/fingerprint.h"

namespace world {
namespace {

using core::ActionFact;
using core::fingerprint;

// Remembers at least the last kGeneration entries, and at most twice as many.
template <class Value>
class RecentMap {
 public:
  const Value* find(std::uint64_t key) const {
    for (const auto* entries : {&young_, &old_})
      if (const auto found = entries->find(key); found != entries->end()) return &found->second;
    return nullptr;
  }
  void set(std::uint64_t key, Value value) {
    if (young_.size() == kGeneration) old_ = std::exchange(young_, {});
    young_[key] = value;
  }

 private:
  static constexpr std::size_t kGeneration = 16'384;
  std::map<std::uint64_t, Value> young_, old_;
};

// Reports the first suspicion whose subject nothing has cleared by the end of its grace period.
class HazardCheck : public EffectCheck {
 public:
  std::optional<Finding> after(const Step& step) override {
    if (has_reported_) return std::nullopt;
    for (const ActionFact& fact : step.effects.actions) on_action(step, fact);
    if (suspicions_.empty() || suspicions_.front().due > step.now) return std::nullopt;
    has_reported_ = true;
    return std::exchange(suspicions_, {}).front().finding;
  }

 protected:
  virtual void on_action(const Step& step, const ActionFact& fact) = 0;

  void suspect(const Step& step, std::uint64_t subject, std::string sentence) {
    constexpr std::size_t kMaxSuspicions = 1000;
    if (suspicions_.size() < kMaxSuspicions && cleared_.find(subject) == nullptr)
      suspicions_.push_back({step.now + kGracePeriod, subject, {step.node, std::move(sentence)}});
  }
  void clear(std::uint64_t subject) {
    cleared_.set(subject, true);
    std::erase_if(suspicions_, [&](const Suspicion& open) { return open.subject == subject; });
  }
  static std::string place_of(const ActionFact& fact) {
    return "`" + fact.key + "` in `" + fact.store + "`";
  }

 private:
  struct Suspicion {
    core::Time due;
    std::uint64_t subject = 0;
    Finding finding;
  };
  std::deque<Suspicion> suspicions_;
  RecentMap<bool> cleared_;
  bool has_reported_ = false;
};

// A handler may mean to add twice, or to call another one twice. So an action is known by its path:
// the request or the message, and each action that has led from there to it. A retry repeats a path.
class DoubledEffects final : public HazardCheck {
 public:
  std::unique_ptr<EffectCheck> clone() const override {
    return std::make_unique<DoubledEffects>(*this);
  }
  std::string name() const override { return core::text(core::Weakness::doubled_effect); }

 private:
  void on_action(const Step& step, const ActionFact& fact) override {
    const std::uint64_t* const caller = paths_.find(fact.origin);
    const std::uint64_t path = fingerprint(
        fingerprint(caller != nullptr ? *caller : fact.origin, step.group.name), fact.action);
    if (fact.type == ActionFact::Type::called) paths_.set(fact.call, path);
    if (fact.type == ActionFact::Type::undone) clear(fact.trace);
    if (fact.type != ActionFact::Type::accumulated) return;
    if (done_.find(path) != nullptr)
      suspect(step, fact.trace,
              "One request changes " + place_of(fact) + " twice, because `" + step.group.name +
                  "` runs `" + fact.handler + "` again.");
    done_.set(path, true);
  }

  RecentMap<std::uint64_t> paths_;  // By the call that they end with.
  RecentMap<bool> done_;            // By path.
};

// A store that returns siblings keeps both writes. Only the next read can show that, so it is awaited.
class LostUpdates final : public HazardCheck {
 public:
  std::unique_ptr<EffectCheck> clone() const override {
    return std::make_unique<LostUpdates>(*this);
  }
  std::string name() const override { return core::text(core::Weakness::lost_update); }

 private:
  struct Access {
    std::uint64_t position = 0;  // Among all facts.
    std::uint64_t trace = 0;
    std::uint64_t basis = 0;  // A hash of the value that was read.
    bool is_conflict = false;
  };

  void on_action(const Step& step, const ActionFact& fact) override {
    const std::uint64_t store = fingerprint(0, fact.store), key = fingerprint(store, fact.key);
    const Access* const last = writes_.find(key);
    ++position_;
    if (fact.type == ActionFact::Type::merged) clear(store);
    if (fact.type == ActionFact::Type::read) {
      reads_.set(fingerprint(fact.run, key), {position_, fact.trace, fingerprint(0, fact.value)});
      if (last != nullptr && last->is_conflict)
        suspect(step, store,
                "Two requests read the same " + place_of(fact) + ", and `" + step.group.name +
                    "` then writes for each as if the other had not. That needs a lock or a "
                    "transaction.");
    }
    const Access* const read = reads_.find(fingerprint(fact.run, key));
    if (fact.type != ActionFact::Type::rewritten || read == nullptr) return;
    const bool is_conflict =
        last != nullptr &&
        (last->is_conflict || (last->trace != fact.trace && last->basis == read->basis &&
                               read->position < last->position));
    writes_.set(key, {position_, fact.trace, read->basis, is_conflict});
  }

  std::uint64_t position_ = 0;
  RecentMap<Access> reads_;   // By run and key.
  RecentMap<Access> writes_;  // The last of each key.
};

class DualWrites final : public HazardCheck {
 public:
  std::unique_ptr<EffectCheck> clone() const override {
    return std::make_unique<DualWrites>(*this);
  }
  std::string name() const override { return core::text(core::Weakness::dual_write); }

 private:
  void on_action(const Step& step, const ActionFact& fact) override {
    const std::uint64_t request = fingerprint(fact.trace, step.group.name);
    if (fact.type == ActionFact::Type::published || fact.type == ActionFact::Type::undone)
      clear(request);
    if (fact.type == ActionFact::Type::unpublished)
      suspect(step, request,
              "`" + step.group.name + "` has written " + place_of(fact) +
                  ", but no broker has confirmed the message that follows it. Publish that `via "
                  "outbox`.");
  }
};

}  // namespace

std::unique_ptr<EffectCheck> make_hazard_check(core::Weakness hazard) {
  if (hazard == core::Weakness::doubled_effect) return std::make_unique<DoubledEffects>();
  if (hazard == core::Weakness::lost_update) return std::make_unique<LostUpdates>();
  return std::make_unique<DualWrites>();
}

}  // namespace world
