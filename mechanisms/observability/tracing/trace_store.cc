#include "mechanisms/observability/tracing/trace_store.h"

#include <algorithm>

namespace observability {
namespace {

constexpr std::size_t kMaxSpansShown = 32;

// Moves `spans[index]` and its descendants to `tree`. Taking them out also ends any cycle.
void take_subtree(std::vector<const Record*>& spans, std::size_t index, std::uint32_t depth,
                  std::vector<core::RequestView>& tree) {
  const Record& root = *std::exchange(spans[index], nullptr);
  tree.emplace_back(root.view()).depth = depth;
  for (std::size_t i = 0; i < spans.size(); ++i)
    if (spans[i] != nullptr && spans[i]->span.parent == root.span.id)
      take_subtree(spans, i, depth + 1, tree);
}

}  // namespace

std::vector<core::RequestView> TraceStore::find_trace(const Query& query) const {
  const auto match = std::find_if(settled_.rbegin(), settled_.rend(),
                                  [&](const Record& record) { return query.matches(record); });
  if (match == settled_.rend()) return {};
  std::vector<const Record*> spans;
  std::set<std::uint64_t> ids;
  for (const auto* records : {&settled_, &arriving_})
    for (const Record& record : *records)
      if (record.span.trace == match->span.trace && ids.insert(record.span.id).second)
        spans.push_back(&record);
  std::ranges::stable_sort(spans, {}, [](const Record* record) { return record->span.start; });
  if (spans.size() > kMaxSpansShown) spans.resize(kMaxSpansShown);
  std::vector<core::RequestView> tree;
  for (std::size_t i = 0; i < spans.size(); ++i)
    if (spans[i] != nullptr && !ids.contains(spans[i]->span.parent))
      take_subtree(spans, i, 0, tree);
  return tree;
}

void TraceStore::settle(const Retention& retention, core::Time now) {
  for (Record& record : std::exchange(arriving_, {})) settled_.push_back(std::move(record));
  for (std::size_t left = retention.expired(settled_, now); left > 0; --left) settled_.pop_front();
}

}  // namespace observability
