#include "app/cli/rerun_helpers.h"

#include <thread>

#include "app/cli/cli.h"
#include "app/cli/interrupt_guard.h"
#include "app/cli/text/progress.h"
#include "app/version.h"
#include "labs/analysis/check/history.h"
#include "labs/analysis/compare/bisect.h"
#include "labs/analysis/compare/what_if.h"
#include "labs/engine/catalog/open_run_with_kinds.h"
#include "mechanisms/core/codec.h"

namespace cli {

replay::Recipe load_recipe(const std::string& path) {
  replay::Recipe recipe = replay::recipe_of(*catalog::open_run(path));
  recipe.header.program = app::program_version();
  return recipe;
}

int catch_run_file_errors(const std::string& path, const std::function<int()>& work) {
  try {
    return work();
  } catch (const record::StoreError& error) {
    return report_error(kCannotWrite, error.what());
  } catch (const record::BadRun& bad) {
    return report_error(kBadData, bad.what());
  } catch (const core::Malformed& bad) {
    return report_error(kBadData, path + " is damaged: " + bad.what());
  } catch (const check::BadHistory& bad) {
    return report_error(kBadData, path + " is damaged: " + bad.what());
  }
}

int catch_rerun_errors(const std::string& path, const std::function<int()>& work) {
  const InterruptGuard interruptible;
  try {
    return catch_run_file_errors(path, work);
  } catch (const Interrupted&) {
    return report_error(kInterrupted, "stopped");
  } catch (const replay::NotReproducible& why) {
    return report_error(kUnknown, path + " cannot be replayed: " + why.what());
  } catch (const compare::BadChange& bad) {
    return report_error(kUsage, bad.what());
  } catch (const compare::BadBisectQuery& bad) {
    return report_error(kUsage, bad.what());
  } catch (const check::UnknownPromise& bad) {
    return report_error(kUsage, bad.what());
  }
}

unsigned thread_count(unsigned asked) {
  return asked > 0 ? asked : std::max(1u, std::thread::hardware_concurrency());
}

}  // namespace cli
