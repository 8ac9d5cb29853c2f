#include "labs/engine/replay/record_recipe.h"

#include "labs/engine/outcome/table_builder.h"
#include "labs/engine/record/open_run.h"
#include "labs/engine/record/run_store.h"
#include "labs/engine/record/spill.h"

namespace replay {
namespace {

constexpr unsigned kEventsBetweenWords = 4096;

void run_to_end(const Recipe& recipe, RecipeRunner& making,
                const std::function<void(double)>& progress) {
  const auto whole = static_cast<double>(recipe.end.time_since_epoch().count());
  try {
    making.advance_to(recipe.end, [&, n = 0u]() mutable {
      if (++n % kEventsBetweenWords == 0)
        progress(whole > 0
                     ? static_cast<double>(making.world().now().time_since_epoch().count()) / whole
                     : 1);
      return false;
    });
  } catch (const world::BadCommand&) {
    // Simulated time is stuck: the run ends here.
  }
}

// The storage of an unsaved run. The spill is destroyed before its recording.
struct UnsavedRun {
  explicit UnsavedRun(record::RunHeader header) : recording(std::move(header)), spill(recording) {}
  record::Recording recording;
  record::Spill spill;
};

}  // namespace

RecordedRun record_recipe(const Recipe& recipe, const std::string& path,
                          const std::function<void(double)>& progress) {
  RecipeRunner making(recipe);
  if (path.empty()) {
    const auto unkept = std::make_shared<UnsavedRun>(recipe.header);
    unkept->recording.wall_start(std::chrono::system_clock::now());
    making.world().add_listener(&unkept->recording);
    run_to_end(recipe, making, progress);
    if (const auto trouble = unkept->spill.error_message(); !trouble.empty())
      throw record::StoreError(trouble);
    return {std::shared_ptr<const record::Recording>(unkept, &unkept->recording),
            making.refusal_reasons()};
  }
  record::Recording recording(recipe.header);
  recording.wall_start(std::chrono::system_clock::now());
  record::RunStore store(recording, path, {.tables = outcome::make_table_builder});
  try {
    making.world().add_listener(&recording);
    run_to_end(recipe, making, progress);
    store.finish();
  } catch (...) {
    store.finish();
    record::remove_run_file(path);
    throw;
  }
  if (const auto trouble = store.error_message(); !trouble.empty())
    throw record::StoreError(trouble);
  return {record::open_run(path), making.refusal_reasons()};
}

}  // namespace replay
