#include "labs/engine/record/gaps.h"

#include <algorithm>
#include <sstream>

#include "labs/engine/record/run_file.h"
#include "mechanisms/core/text.h"

namespace record {
namespace {

// Beyond this, the oldest gaps are merged, along with what lies between them.
constexpr std::size_t kMaxGaps = 2000;

const char* cause_text(Gap::Cause cause) {
  switch (cause) {
    case Gap::Cause::disk:
      return "the disk was full or failed";
    case Gap::Cause::limit:
      return "the file had reached its size limit";
    case Gap::Cause::damage:
      return "the run's files were modified during recording";
    case Gap::Cause::size:
      return "their values were too large to keep";
  }
  return "";
}

// Milliseconds are precise enough for a time range.
std::string format_millis(core::Time at) {
  return core::text(std::chrono::duration_cast<std::chrono::milliseconds>(at - core::kStart));
}

}  // namespace

bool is_kept_in_gaps(EventKind kind) {
  switch (kind) {
    case EventKind::command:
    case EventKind::crash:
    case EventKind::restart:
    case EventKind::pause:
    case EventKind::resume:
    case EventKind::violation:
    case EventKind::link:
    case EventKind::setting:
    case EventKind::environment:
      return true;
    default:
      return false;
  }
}

void add_gap(Gaps& gaps, Gap gap) {
  const auto touches = [&](const Gap& other) {
    const bool overlap = other.first <= gap.last && gap.first <= other.last;
    const bool continues = other.last + 1 == gap.first || gap.last + 1 == other.first;
    return overlap || (continues && other.cause == gap.cause);
  };
  for (const Gap& other : gaps) {
    if (!touches(other)) continue;
    gap.events += other.events;
    gap.first = std::min(gap.first, other.first);
    gap.last = std::max(gap.last, other.last);
    gap.from = std::min(gap.from, other.from);
    gap.to = std::max(gap.to, other.to);
  }
  // The merged gaps now lie within it.
  std::erase_if(
      gaps, [&](const Gap& other) { return gap.first <= other.first && other.last <= gap.last; });
  gaps.insert(std::find_if(gaps.begin(), gaps.end(),
                           [&](const Gap& other) { return other.first > gap.first; }),
              gap);
  if (gaps.size() <= kMaxGaps) return;
  gaps[1].first = gaps[0].first;
  gaps[1].from = gaps[0].from;
  gaps[1].events += gaps[0].events;
  gaps.erase(gaps.begin());
}

std::string gap_text(const Gap& gap) {
  return std::to_string(gap.events) + " events from " + format_millis(gap.from) + " to " +
         format_millis(gap.to) + " are missing: " + cause_text(gap.cause);
}

std::string serialize_gaps(const Gaps& gaps) {
  std::string lines;
  for (const Gap& gap : gaps) {
    for (const std::int64_t number :
         {static_cast<std::int64_t>(gap.first), static_cast<std::int64_t>(gap.last),
          std::int64_t{gap.from.time_since_epoch().count()},
          std::int64_t{gap.to.time_since_epoch().count()}, static_cast<std::int64_t>(gap.events)})
      lines += std::to_string(number) + " ";
    lines += std::string(core::name_of(gap.cause)) + "\n";
  }
  return lines;
}

Gaps parse_gaps(const std::string& lines) {
  Gaps gaps;
  std::istringstream in(lines);
  for (std::string line; std::getline(in, line);) {
    std::istringstream tokens(line);
    std::int64_t first = 0, last = 0, from = 0, to = 0, events = 0;
    std::string cause;
    Gap gap;
    const bool whole =
        tokens >> first >> last >> from >> to >> events >> cause && core::parse(cause, gap.cause);
    if (!whole || first < 1 || last < first || from < 0 || to < from || events < 0 ||
        gaps.size() == kMaxGaps ||
        (!gaps.empty() && static_cast<std::uint64_t>(first) <= gaps.back().last))
      throw BadRun("its list of gaps is damaged");
    gap.first = static_cast<std::uint64_t>(first);
    gap.last = static_cast<std::uint64_t>(last);
    gap.from = core::Time(core::Duration(from));
    gap.to = core::Time(core::Duration(to));
    gap.events = static_cast<std::uint64_t>(events);
    gaps.push_back(gap);
  }
  return gaps;
}

}  // namespace record
