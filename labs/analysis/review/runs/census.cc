#include "labs/analysis/review/runs/census.h"

#include <cmath>

#include "mechanisms/core/containers/sized_value.h"
#include "mechanisms/core/key_fact.h"

namespace review {
namespace {

bool explains(const Inflow& inflow, const std::string& key) {
  double number = 0;  // Some users insert keys beyond those that they begin with.
  const bool is_beyond =
      inflow.write.key == "{key}" && core::parse(key.substr(1), number) && number > inflow.keys;
  return !is_beyond && can_be_same_key(inflow.write.key, key);
}

}  // namespace

void Census::on_event(const record::Event& event, core::BytesView body) {
  if (event.kind != record::EventKind::fact) return;
  const auto fact = core::decode<core::KeyFact>(body);
  if (fact.proposed || fact.key.empty()) return;
  if (fact.value.empty()) rows_[event.node].erase(fact.key);
  else if (event.at <= until_ || rows_[event.node].contains(fact.key))
    rows_[event.node].try_emplace(fact.key, Row{event.at}).first->second.bytes =
        static_cast<double>(fact.key.size() + core::full_size(fact.value));
}

double Census::kept_bytes(core::NodeId node, const world::Group& group,
                          const Inflows& known) const {
  if (!rows_.contains(node)) return 0;
  double bytes = 0, squares = 0;
  for (const auto& entry : rows_.at(node)) {
    if (entry.second.written < from_) continue;
    const auto inflow = std::ranges::find_if(known, [&](const Inflow& other) {
      return &other.home() == &group && explains(other, entry.first);
    });
    if (inflow != known.end() && !inflow->write.has_new_keys()) continue;
    const double own = std::max(entry.second.bytes, inflow != known.end() ? inflow->bytes : 0);
    bytes += own;
    squares += own * own;
  }
  return std::max(bytes / 2, bytes - 2 * std::sqrt(squares));
}

}  // namespace review
