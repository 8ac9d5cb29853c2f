#include "labs/analysis/compare/divergence.h"

#include <algorithm>

#include "labs/engine/catalog/body_text.h"

namespace compare {
namespace {

constexpr std::size_t kRowsBetweenWords = 4096;
constexpr std::size_t kMaxWords = 500;  // Per event, since bodies may hold whole logs.

// Compares events of two runs. Names are compared as text, since each run has its own ids.
bool is_same_event(const record::Recording& a, const record::Row& x, const record::Recording& b,
                   const record::Row& y) {
  const record::Event &e = x.event, &f = y.event;
  return e.at == f.at && e.kind == f.kind && e.node == f.node && e.peer == f.peer &&
         e.ref == f.ref && e.id == f.id &&
         (e.value == f.value || (e.value != e.value && f.value != f.value)) &&
         std::equal(x.body.begin(), x.body.end(), y.body.begin(), y.body.end()) &&
         a.name(e.type) == b.name(f.type);
}

std::string why_incomparable(const record::RunHeader& a, const record::RunHeader& b) {
  if (a.lab_text != b.lab_text) return "they are runs of different labs or systems";
  if (a.world != b.world) return "one is simulated and the other is a loopback run";
  if (a.seed != b.seed) return "they have different seeds, so they differ from the start";
  if (a.level != b.level) return "they were recorded at different levels";
  return "";
}

}  // namespace

Divergence find_divergence(const record::Recording& a, const record::Recording& b,
                           const Progress& progress) {
  Divergence parting;
  parting.why_not = why_incomparable(a.header(), b.header());
  if (a.is_restored() || b.is_restored())
    parting.why_not = "another version of Faultline recorded one of them";
  if (!parting.why_not.empty()) return parting;
  const std::size_t both = std::min(a.size(), b.size());
  std::size_t row = 0;
  for (; row < both; ++row) {
    if (row % kRowsBetweenWords == 0)
      progress(static_cast<double>(row) / static_cast<double>(both));
    if (!is_same_event(a, a.at(row), b, b.at(row))) break;
  }
  if (row == both && a.size() == b.size()) return parting;
  parting.row = row;
  // Use the earlier of the two events.
  parting.at = core::Time::max();
  const auto describe_row = [&](const record::Recording& run) {
    if (row >= run.size()) return std::string("it ends here");
    const record::Row entry = run.at(row);
    parting.at = std::min(parting.at, entry.event.at);
    std::string text = catalog::event_text(run, entry.event, entry.body);
    if (text.size() > kMaxWords) text.resize(kMaxWords);
    return text;
  };
  parting.baseline = describe_row(a);
  parting.other = describe_row(b);
  return parting;
}

}  // namespace compare
