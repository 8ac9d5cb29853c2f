#include "mechanisms/core/local_store/engine/engine.h"

namespace storage {

Engine::Engine(Durable durable)
    : context_{.pager = Pager(durable.manifest, std::move(durable.files))} {
  open_tree(durable.manifest);
  if (!is_on()) return;
  summarize_levels();
  for (const Row& row : durable.log) apply(row);
  shown_.logged = durable.log.size();
  shown_.replayed = durable.log.size();
}

void Engine::open_tree(const Manifest& manifest) {
  tree_.reset();
  if (manifest.engine == EngineType::btree) tree_.emplace(BTree(context_, manifest));
  if (manifest.engine == EngineType::lsm) tree_.emplace(LsmTree(context_, manifest));
}

void Engine::configure(core::Step& step, const Settings& settings, const KeyValues& data,
                       Flaws flaws) {
  context_.flaws = flaws;
  if (has_started_ && settings == context_.settings) return;
  context_.settings = settings;
  context_.pager.set_cache_size(settings.cache);
  if (!std::exchange(has_started_, true) && is_on()) finish_recovery(step);
  if (settings.engine != context_.pager.manifest().engine) change_tree(step, data);
  if (!is_on()) return;
  std::visit([&](auto& tree) { tree.rebuild_filters(context_); }, *tree_);
  if (settings.engine == EngineType::lsm) summarize_levels();  // They show the merged filter.
  context_.filter_stats = {};
  totals_ = {.data_bytes = unsaved_bytes_};
  step.gauge(kLogLength, static_cast<double>(shown_.logged));
}

// The constructor has read the log, and the pages that its writes change.
void Engine::finish_recovery(core::Step& step) {
  const std::uint64_t pages = pages_for(unsaved_bytes_) + context_.pager.take_counts().read;
  step.timing(kRecoveryTime, core::to_ms(wait_for_pages(step, pages)));
  step.log("opens its last checkpoint, and replays " + core::counted(shown_.replayed, "write"));
}

void Engine::change_tree(core::Step& step, const KeyValues& data) {
  context_.pager.remove_all();
  open_tree({.engine = context_.settings.engine});
  step.gauge(kLogLength, 0);
  if (!is_on()) return context_.pager.commit(step, {});
  for (const auto& [key, value] : data) apply({.key = key, .value = value});
  checkpoint(step);
}

Value Engine::get(core::Step& step, const std::string& key) {
  constexpr std::uint64_t kLookupsPerSample = 100;
  const FilterStats& stats = context_.filter_stats;
  const std::uint64_t saved_before = stats.misses - stats.false_positives;
  Value value = std::visit([&](const auto& tree) { return tree.get(context_, key); }, *tree_);
  if (const std::uint64_t saved = stats.misses - stats.false_positives - saved_before)
    step.count(kSearchesSaved, static_cast<double>(saved));
  const std::uint64_t pages = context_.pager.take_counts().read;
  wait_for_pages(step, pages);
  totals_.pages_read += pages;
  if (++totals_.lookups % kLookupsPerSample == 0) {
    step.gauge(kReadAmplification,
               static_cast<double>(std::exchange(totals_.pages_read, 0)) / kLookupsPerSample);
    if (stats.misses > 0) step.gauge(kFalsePositives, 100 * stats.measured_error());
  }
  return value;
}

KeyValues Engine::scan() const {
  return std::visit([&](const auto& tree) { return tree.scan(context_.pager); }, *tree_);
}

void Engine::write(core::Step& step, const Row& row) {
  if (!is_on()) return;
  if (!context_.flaws.skip_log) {
    step.persist(AppendToLog{.row = row});
    ++shown_.logged;
  }
  apply(row);
  wait_for_pages(step, context_.pager.take_counts().read);
  totals_.data_bytes += row.bytes();
  if (unsaved_bytes_ >= context_.settings.log_size) {
    checkpoint(step);
    const auto tree_bytes = static_cast<double>(totals_.pages_written * kPageBytes);
    step.gauge(kWriteAmplification, 1 + tree_bytes / static_cast<double>(totals_.data_bytes));
  }
  step.gauge(kLogLength, static_cast<double>(shown_.logged));
}

void Engine::replace_all(core::Step& step, const KeyValues& data) {
  if (!is_on()) return;
  KeyValues stale = scan();
  for (const auto& [key, value] : data)
    if (const auto old = stale.extract(key); !old || old.mapped() != value)
      write(step, {.key = key, .value = value});
  for (const auto& [key, value] : stale) write(step, {.key = key});
}

void Engine::apply(const Row& row) {
  std::visit([&](auto& tree) { tree.write(context_, row); }, *tree_);
  unsaved_bytes_ += row.bytes();
  ++shown_.unsaved;
}

void Engine::checkpoint(core::Step& step) {
  if (context_.flaws.truncate_log_early)
    step.persist(SaveManifest{.manifest = context_.pager.manifest()});
  std::visit([&](auto& tree) { tree.checkpoint(context_, step); }, *tree_);
  totals_.pages_written += context_.pager.take_counts().written;
  unsaved_bytes_ = 0;
  ++checkpoints_;
  shown_ = {.replayed = shown_.replayed};
  summarize_levels();
  step.count(kCheckpoints);
}

void Engine::summarize_levels() {
  shown_.levels =
      std::visit([&](const auto& tree) { return tree.summarize(context_.pager); }, *tree_);
}

core::Duration Engine::wait_for_pages(core::Step& step, std::uint64_t pages) const {
  if (pages > 0) step.count(kPagesRead, static_cast<double>(pages));
  return step.read_pages(pages);
}

std::optional<EngineInsides> Engine::insides() const {
  if (!is_on()) return std::nullopt;
  EngineInsides shown = shown_;
  shown.engine = context_.settings.engine;
  shown.filter = context_.settings.filter;
  shown.filter_stats = context_.filter_stats;
  return shown;
}

}  // namespace storage
