#include "labs/analysis/check/witness.h"

#include <algorithm>
#include <set>

#include "labs/analysis/check/object_model.h"
#include "mechanisms/core/text.h"

namespace check {
namespace {

using Kind = Action::Kind;

// Which operations of one key can stay.
class KeyOperationPruner {
 public:
  KeyOperationPruner(const History& whole, Model model, const std::vector<std::size_t>& of_key,
                     std::vector<bool>& included)
      : whole_(whole), model_(model), of_key_(of_key), included_(included) {}

  void run(std::vector<bool>& only_writes) {
    collect_removed_values();
    if (!removed_) return;
    // A successful delete depends on everything before it.
    for (const std::size_t i : of_key_)
      if (kind(i) == Kind::del) included_[i] = false;
    collect_removed_values();
    for (const std::size_t i : of_key_) {
      if (!included_[i] || !depends_on_removed(i)) continue;
      if (kind(i) == Kind::cas) only_writes[i] = true;
      else included_[i] = false;
    }
  }

 private:
  Kind kind(std::size_t i) const { return action_kind(whole_.operations()[i], model_); }
  bool is_absent(const std::string& value) const {
    return value.empty() && (whole_.empty_is_absent || model_ != Model::kv);
  }

  // Collects the values that the removed writes may have left.
  void collect_removed_values() {
    removed_ = delete_removed_ = started_over_ = appended_ = false;
    removed_values_.clear();
    removed_appends_.clear();
    for (const std::size_t i : of_key_) {
      const Operation& o = whole_.operations()[i];
      const Kind k = kind(i);
      appended_ = appended_ || k == Kind::append;
      const bool writes = k == Kind::put || k == Kind::append || k == Kind::cas || k == Kind::del;
      if (included_[i] || !writes || o.outcome == core::Outcome::failed) continue;
      removed_ = true;
      started_over_ = started_over_ || k != Kind::append;
      if (k == Kind::append) removed_appends_.insert(o.value);
      else if (k == Kind::del || is_absent(o.value)) delete_removed_ = true;
      else removed_values_.insert(o.value);
    }
  }

  // Whether this operation may have read the value of a removed write.
  bool depends_on_removed(std::size_t i) const {
    const Operation& o = whole_.operations()[i];
    switch (kind(i)) {
      case Kind::not_cas:
      case Kind::del:
        return true;
      case Kind::not_del:
        return was_value_removed(std::nullopt);
      case Kind::cas:
        return was_value_removed(precondition_value(o));
      case Kind::get:
        if (o.outcome != core::Outcome::ok) return false;
        return ((o.result || o.siblings.empty()) && was_value_removed(o.result)) ||
               std::any_of(o.siblings.begin(), o.siblings.end(),
                           [&](const auto& sibling) { return was_value_removed(sibling); });
      case Kind::put:
      case Kind::append:
      case Kind::add:
      case Kind::insert:
      case Kind::txn:
        return false;  // Histories with these are never reduced.
    }
    return false;
  }
  bool was_value_removed(const std::optional<std::string>& value) const {
    const bool absent = !value || is_absent(*value);
    if (!appended_) return absent ? delete_removed_ : removed_values_.count(*value) > 0;
    // An appended value comes from many writes, and anything may have preceded its last reset.
    return started_over_ ||
           (!absent && std::any_of(removed_appends_.begin(), removed_appends_.end(),
                                   [&](const std::string& part) { return value->contains(part); }));
  }

  const History& whole_;
  const Model model_;
  const std::vector<std::size_t>& of_key_;
  std::vector<bool>& included_;
  bool removed_ = false, delete_removed_ = false, started_over_ = false, appended_ = false;
  std::set<std::string> removed_values_, removed_appends_;
};

Subhistory without_range(const Subhistory& part, Model model, std::size_t begin, std::size_t end) {
  std::vector<bool> included(part.operations.size(), true);
  std::fill(included.begin() + static_cast<std::ptrdiff_t>(begin),
            included.begin() + static_cast<std::ptrdiff_t>(end), false);
  Subhistory smaller = make_subhistory(part.history, model, included);
  for (std::size_t& i : smaller.operations) i = part.operations[i];
  return smaller;
}

}  // namespace

Subhistory make_subhistory(const History& whole, Model model, const std::vector<bool>& wanted) {
  const auto& operations = whole.operations();
  std::vector<bool> included = wanted, only_writes(operations.size());
  std::map<std::string, std::vector<std::size_t>> keys;
  for (std::size_t i = 0; i < operations.size(); ++i) keys[operations[i].key].push_back(i);
  for (const auto& [key, of_key] : keys)
    KeyOperationPruner(whole, model, of_key, included).run(only_writes);

  struct Moment {
    std::uint64_t position;
    std::size_t operation;
    bool begins;
  };
  Subhistory part;
  part.history.empty_is_absent = whole.empty_is_absent;
  std::vector<Moment> moments;
  for (std::size_t i = 0; i < operations.size(); ++i) {
    if (!included[i]) continue;
    part.operations.push_back(i);
    moments.push_back({operations[i].call, i, true});
    if (operations[i].end != Operation::kNever) moments.push_back({operations[i].end, i, false});
  }
  std::sort(moments.begin(), moments.end(),
            [](const Moment& a, const Moment& b) { return a.position < b.position; });
  for (const Moment& m : moments) {
    const Operation& o = operations[m.operation];
    if (whole.quiescent_since() && !part.history.quiescent_since() &&
        m.position > *whole.quiescent_since())
      part.history.mark_quiescent();
    if (m.begins) {
      const core::Function function = !only_writes[m.operation] ? o.function
                                      : model == Model::kv      ? core::Function::put
                                                                : core::Function::write;
      part.history.begin({m.operation, o.process, function, o.key, o.value,
                          only_writes[m.operation] ? "" : o.expected},
                         o.line);
      // It stays open, whatever its process does later.
      if (o.end == Operation::kNever)
        part.history.end({m.operation, core::Outcome::unknown, {}, {}, o.version});
    } else {
      part.history.end({m.operation, o.outcome, o.result, o.siblings, o.version}, o.result_known);
    }
  }
  return part;
}

Subhistory minimize_witness(Subhistory part, Model model,
                            const std::function<bool(const History&)>& breaks,
                            const std::function<bool()>& over) {
  for (std::size_t chunk = std::max<std::size_t>(1, part.operations.size() / 2);;
       chunk = (chunk + 1) / 2) {
    bool smaller = false;
    for (std::size_t end = part.operations.size(); end > 0 && !over();) {
      const std::size_t begin = end > chunk ? end - chunk : 0;
      Subhistory rest = without_range(part, model, begin, end);
      if (breaks(rest.history)) {
        part = std::move(rest);
        smaller = true;
      }
      end = std::min(begin, part.operations.size());
    }
    if (over() || (chunk == 1 && !smaller)) return part;
  }
}

std::string describe_history(const History& history) {
  std::vector<std::uint64_t> processes;
  std::map<std::uint64_t, std::string> descriptions;
  for (const Operation& o : history.operations()) {
    std::string& text = descriptions[o.process];
    if (text.empty()) processes.push_back(o.process);
    text += text.empty() ? "process " + std::to_string(o.process) + " " : ", then ";
    const std::string key = o.key.empty() ? "" : " " + o.key;
    const auto value = [](const std::string& v) { return core::text(v); };
    if (is_read(o)) {
      text += "read" + key + " -> " +
              (o.result             ? value(*o.result)
               : o.siblings.empty() ? "nothing"
                                    : "");
      for (std::size_t i = 0; i < o.siblings.size(); ++i)
        text += (i > 0 || o.result ? " and " : "") + value(o.siblings[i]);
    } else if (core::is_overwrite(o.function)) {
      text += "wrote" + key + (key.empty() ? " " : " = ") + value(o.value);
    } else if (o.function == core::Function::append) {
      text += "appended " + value(o.value) + " to" + key;
    } else if (o.function == core::Function::create) {
      text += o.outcome == core::Outcome::failed ? "found" + key + " to exist"
                                                 : "made" + key + " = " + value(o.value);
    } else if (o.function == core::Function::cas) {
      text += o.outcome == core::Outcome::failed
                  ? (o.result_known ? "found" + key + " not to be "
                                    : "did not change" + key + " from ") +
                        value(o.expected)
                  : "changed" + key + " from " + value(o.expected) + " to " + value(o.value);
    } else {
      text +=
          o.outcome == core::Outcome::failed ? "found nothing to delete at" + key : "deleted" + key;
    }
    if (!o.version.empty()) text += " (version " + o.version + ")";
    if (o.outcome == core::Outcome::unknown) text += " (no response)";
  }
  std::string text;
  for (const std::uint64_t process : processes)
    text += (text.empty() ? "" : "; ") + descriptions[process];
  return text;
}

}  // namespace check
