#include "labs/analysis/review/blind_spots/text_in_numbers.h"

#include "labs/analysis/review/proofs/atomic_steps.h"
#include "labs/analysis/review/proofs/lineage.h"
#include "labs/analysis/review/wording.h"
#include "labs/text/strings.h"

namespace review {
namespace {

using core::Function;

// Whether a `{result}` is a number depends on the step that has written it.
bool is_text(std::string value) {
  for (const std::string_view number :
       std::array<std::string_view, 8>{kNewNumber, "{result}", "{user}", "{tenant}", "{shard}",
                                       "{second}", "{tick}", "{token}"})
    value = strings::replace_all(value, number, "1");
  return !number_in(value);
}

class TextSearch {
 public:
  explicit TextSearch(const DataUses& uses) : uses_(uses) {}

  // A write of a handler that may leave text in the key of that use. Null if there is none.
  const DataUse* in_key_of(const DataUse& use) {
    if (!visited_.insert(&use).second) return nullptr;
    for (const DataUse& write : uses_)
      if (write.step.position > 0 && write.meets(use) && write.writes() &&
          write.function != Function::add && write.function != Function::del &&
          (is_text(write.value) || in_result_of(write) != nullptr))
        return &write;
    return nullptr;
  }

  // Likewise for the key that the `{result}` in its value was read from.
  const DataUse* in_result_of(const DataUse& use) {
    if (!use.source || !mentions(use.value, "{result}")) return nullptr;
    return in_key_of(uses_[*use.source]);
  }

 private:
  const DataUses& uses_;
  std::set<const DataUse*> visited_;
};

}  // namespace

std::optional<BlindSpot> text_in_number(const world::System& system) {
  const Lineage lineage(system);
  for (const DataUse& add : lineage.uses()) {
    if (add.function != Function::add || add.step.position == 0 || add.store == nullptr ||
        add.action.operation == handlers::kForward)
      continue;
    TextSearch search(lineage.uses());
    const DataUse* write = search.in_key_of(add);
    if (write == nullptr) write = search.in_result_of(add);
    if (write != nullptr)
      return spot_at(add,
                     "cannot add to " + name_of_key(add) + " once " +
                         describe_action(write->step, write->action) + " has written text",
                     "Keep text and numbers under different keys.");
  }
  return std::nullopt;
}

}  // namespace review
