// Holds a run's events against one rule. It reads what the stores report of their own copies
// (core/key_fact.h), so it sees transactions, timers and subscribers alike.
//
// A bound, and a doubled effect, show at once. A sum, and a missing effect, can be judged only when
// nothing is under way: the keys must then be read again, through an audit (interfaces/audit.h).
#pragma once
#include <map>
#include <optional>

#include "labs/analysis/check/effects/rule.h"
#include "labs/engine/outcome/outcome.h"
#include "labs/engine/world/world.h"

namespace check {

class RuleChecker : public record::Listener {
 public:
  RuleChecker(const world::World& world, Rule rule) : world_(world), rule_(std::move(rule)) {}

  void on_name(record::NameId, std::string_view) override {}
  void on_event(const record::Event& event, core::BytesView body) override;

  // From now on, reads give final values. Returns the store and the key of each that is still needed.
  std::vector<std::pair<std::string, std::string>> await_final_values();
  void check_final_values();

  const std::optional<outcome::Violation>& violation() const { return violation_; }
  std::string store() const { return values_.empty() ? "" : values_.begin()->second.store; }
  // Whether the run could have broken the rule. A bound that no value came near proves nothing.
  bool is_exercised() const { return is_exercised_; }

 private:
  struct Value {
    std::string store, key;
    std::int64_t initial = 0, latest = 0;
    std::int64_t step = 0;   // For a bound: the size of its first change.
    std::int64_t added = 0;  // For exactly_once: the most that any copy has shown.
    std::optional<std::int64_t> final{};
  };
  struct Tally {
    std::int64_t offered = 0, served = 0;
    std::map<std::string, std::int64_t> added{};  // By store.
  };

  void on_stored(const world::Group& store, const std::string& key, const std::string& text);
  void check_bound(Value& value, std::int64_t before);
  std::int64_t toward_effect(std::int64_t change) const {
    return rule_.amount > 0 ? change : -change;
  }
  void check_doubling(Value& value);
  void on_invocation(const core::Invocation& call);
  void on_completion(const core::Completion& result);
  std::string tally_name(const std::string& key) const {
    return rule_.is_per_key ? key.substr(rule_.prefix.size()) : "";
  }
  std::string keys_text(const std::string& tally) const;
  void report(std::string reason);

  const world::World& world_;
  Rule rule_;
  std::map<std::string, Value> values_;            // By their audited key.
  std::map<std::string, Tally> tallies_;           // By the requests' key, if that matters.
  std::map<std::uint64_t, std::string> requests_;  // The tallies of those that are open,
  std::map<std::uint64_t, std::string> reads_;     // and the keys of open final reads.
  bool is_final_ = false, is_exercised_ = false;
  std::optional<outcome::Violation> violation_;
};

}  // namespace check
