#include "labs/analysis/compare/align.h"

#include <algorithm>

#include "labs/engine/catalog/body_text.h"
#include "labs/engine/catalog/kinds.h"

namespace compare {
namespace {

constexpr std::size_t kRowsAtATime = 4096;

// Covers every kind in this run that has a leading role, whatever its name. Empty if there is none.
std::string leader_filter(const record::Recording& run) {
  std::vector<std::string_view> roles;
  for (const auto& node : run.header().nodes) {
    const world::Kind* const kind = catalog::find_kind(node.kind);
    if (kind == nullptr || kind->leading_role.empty()) continue;
    if (!std::ranges::contains(roles, kind->leading_role)) roles.push_back(kind->leading_role);
  }
  std::string filter;
  for (const auto role : roles)
    filter += (filter.empty() ? "kind:show (type:" : " or type:") + std::string(role);
  return filter.empty() ? "" : filter + ")";
}

std::string alignment_filter(const std::string& alignment, const record::Recording& run) {
  if (alignment == "first command") return "kind:command";
  if (alignment == "first partition") return "kind:command partition";
  if (alignment == "leader elected") return leader_filter(run);
  return alignment;
}

}  // namespace

const std::vector<std::string_view>& alignment_names() {
  static const std::vector<std::string_view> names{kAtStart, kAtParting, "first command",
                                                   "first partition", "leader elected"};
  return names;
}

std::optional<core::Time> find_alignment_time(const std::string& alignment,
                                              const timeline::Timeline& line,
                                              const Progress& progress) {
  if (alignment == kAtStart) return core::kStart;
  const record::Recording& run = line.recording();
  const std::string text = alignment_filter(alignment, run);
  if (text.empty()) return {};
  auto compiled = timeline::compile_filter(text, run, catalog::body_decoder(line));
  if (const auto* bad = std::get_if<timeline::FilterError>(&compiled))
    throw BadAlignment("`" + alignment + "`: " + bad->words);
  const auto& filter = std::get<timeline::Filter>(compiled);
  std::optional<core::Time> found;
  for (std::size_t row = 0; row < run.size() && !found; row += kRowsAtATime) {
    progress(static_cast<double>(row) / static_cast<double>(run.size()));
    std::size_t i = row;
    run.visit(row, std::min(run.size(), row + kRowsAtATime),
              [&](const record::Event& event, core::BytesView body) {
                if (!found && filter.matches(i, event, body)) found = event.at;
                ++i;
              });
  }
  return found;
}

}  // namespace compare
