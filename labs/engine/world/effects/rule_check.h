// Holds a run against one rule about stored values. It reads what the stores report of their own
// copies (core/key_fact.h), so it sees transactions, timers and subscribers alike.
//
// A bound, and a doubled effect, show at once. A wrong sum, or a missing effect, may be work that is
// still under way. If it lasts, that is an alert. It is a violation once the users have stopped and
// an audit has read every key again.
#pragma once
#include <map>

#include "labs/engine/world/effects/effect_check.h"
#include "labs/engine/world/effects/split_counts.h"
#include "mechanisms/core/key_fact.h"

namespace world {

class RuleCheck final : public EffectCheck {
 public:
  RuleCheck(Rule rule, const System& system) : rule_(std::move(rule)), split_counts_(system) {}

  std::unique_ptr<EffectCheck> clone() const override { return std::make_unique<RuleCheck>(*this); }
  std::string name() const override { return rule_.text(); }
  std::optional<Finding> after(const Step& step) override;
  std::vector<std::string> unread_keys() const override;
  bool is_exercised() const override { return is_exercised_; }

 private:
  struct Value {
    std::string store, key;
    std::int64_t initial = 0, latest = 0;
    std::int64_t step = 0;   // The size of its first change.
    std::int64_t added = 0;  // For exactly_once: the most that any copy has shown.
    std::optional<std::int64_t> final{};
  };
  struct Tally {
    std::int64_t offered = 0, served = 0;
    std::int64_t served_earlier = 0;              // When the current period began.
    std::map<std::string, std::int64_t> added{};  // By store.
  };

  void on_invocation(const core::Invocation& call);
  void on_completion(const core::Completion& result);
  void on_stored(const Step& step, const core::KeyFact& fact);
  void on_read_back(const core::ActionFact& read);
  void check_bound(const Value& value, std::int64_t change);
  void check_totals(core::Time now);
  void check_doubling(Value& value);
  void check_final_values();
  // Returns what has been wrong for the whole period, or nothing.
  std::string end_period();

  bool is_beyond_bound(std::int64_t number) const {
    return rule_.type == Rule::Type::at_most ? number > rule_.amount : number < rule_.amount;
  }
  std::string bound_text(const std::string& key, std::int64_t number,
                         const std::string& where) const;
  std::int64_t toward_effect(std::int64_t change) const {
    return rule_.amount > 0 ? change : -change;
  }
  std::string tally_name(const std::string& key) const {
    return rule_.is_per_key ? key.substr(rule_.prefix.size()) : "";
  }
  std::string keys_text(const std::string& tally) const;
  std::string sum_text(std::int64_t change) const;
  std::string shortfall_text(const std::string& tally, std::int64_t effects,
                             std::int64_t served) const;

  Rule rule_;
  std::map<std::string, Value> values_;   // By their audited key.
  std::map<std::string, Tally> tallies_;  // By the requests' key, if that matters.
  // The users' open requests, each with its tally if the rule counts it.
  std::map<std::uint64_t, std::optional<std::string>> requests_;
  // For the values that move toward the bound. One stands for those of its store that began about as many
  // steps away, which is to say that this number has as many digits.
  std::map<std::pair<std::string, std::size_t>, bool> has_met_bound_;
  SplitCounts split_counts_;
  // A key whose total is beyond the bound, and when that becomes a violation. By then a mirror has shown itself.
  std::optional<std::pair<std::string, core::Time>> suspect_total_;
  std::int64_t sum_change_ = 0, largest_step_ = 0;  // Over all values.
  core::Time period_end_{};                         // Time::max() after an alert.
  bool was_balanced_ = true;  // At some moment of this period, open requests could explain the sum.
  std::uint64_t answered_ = 0;
  bool is_exercised_ = false, has_stopped_ = false, has_missed_keys_ = false;
  std::string violation_;
};

}  // namespace world
