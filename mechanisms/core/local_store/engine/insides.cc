#include "mechanisms/core/local_store/engine/insides.h"

namespace storage {
namespace {

core::FileGroup level_picture(EngineType engine, const LevelSummary& level, std::size_t depth,
                              bool is_last) {
  const std::string noun = engine == EngineType::lsm ? "table" : "page";
  core::FileGroup group{.name = "Level " + std::to_string(depth),
                        .note = core::counted(level.files, noun)};
  if (engine == EngineType::btree)
    group.name = depth == 0 ? "Root" : is_last ? "Leaves" : "Branches";
  for (const auto& [id, keys] : level.first)
    group.files.push_back(
        {.name = "no. " + std::to_string(id), .contents = core::counted(keys, "key")});
  if (!group.files.empty() && level.files > group.files.size())
    group.files.back() = {.name = std::to_string(level.files - group.files.size() + 1) + " more"};
  if (level.has_merged_filter)
    group.files.push_back({.name = core::counted(level.files, "filter"),
                           .contents = "merged",
                           .state = core::FileView::State::in_memory});
  return group;
}

}  // namespace

void EngineInsides::add_to(core::Picture& picture) const {
  using State = core::FileView::State;
  core::FileGroup recent{.name = "New writes"};
  recent.files.push_back({.name = engine == EngineType::lsm ? "memtable" : "in memory",
                          .contents = core::counted(unsaved, "write"),
                          .state = State::in_memory});
  recent.files.push_back({.name = "log on disk",
                          .contents = core::counted(logged, "write"),
                          .state = logged < unsaved ? State::damaged : State::saved});
  if (replayed > 0)
    recent.files.push_back({.name = "replayed",
                            .contents = core::counted(replayed, "write"),
                            .state = State::recovered});
  picture.files.push_back(std::move(recent));
  for (std::size_t depth = 0; depth < levels.size(); ++depth)
    picture.files.push_back(
        level_picture(engine, levels[depth], depth, depth + 1 == levels.size()));
  if (filter == FilterType::none) return;
  picture.accuracy.push_back(
      {.name = (filter == FilterType::bloom      ? "Bloom filter"
                : filter == FilterType::counting ? "Counting filter"
                                                 : "Quotient filter"),
       .result = std::to_string(filter_stats.misses - filter_stats.false_positives),
       .result_caption = "searches saved",
       .measured = filter_stats.measured_error(),
       .expected = filter_stats.expected_error(),
       .formula = filter == FilterType::quotient ? "1 - e^(-n/2^p)" : "(1 - e^(-kn/m))^k"});
}

}  // namespace storage
