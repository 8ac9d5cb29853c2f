// Builds missing families in the background, shows the progress, and delays the actions that need
// them.
#pragma once
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "app/library/library_builder.h"
#include "app/window/shell/controllers/pages.h"

namespace window {

class FamilyBuilds {
 public:
  FamilyBuilds(const ShellContext& context, LabList& labs, Pages& pages)
      : context_(context), labs_(labs), pages_(pages) {}
  ~FamilyBuilds();

  void start();
  void poll();  // Loads what has been built, and queues the delayed action once it can run.
  bool delay_until_built(const WindowAction& action);
  void draw_wait_dialog();

 private:
  // An action that waits for these families to be built.
  struct DelayedAction {
    WindowAction action;
    std::vector<std::string> families;
  };

  std::vector<std::string> kinds_needed_by(const WindowAction& action) const;
  void poll_missed_families();

  const ShellContext context_;
  LabList& labs_;
  Pages& pages_;
  std::unique_ptr<library::BackgroundBuilder> builder_;  // Null if nothing is built.
  std::size_t built_count_ = 0;  // The builder's count when the labs were last read.
  std::optional<DelayedAction> delayed_;
  std::mutex missed_mutex_;
  std::vector<std::string> missed_;  // What background tasks have asked for in vain.
};

}  // namespace window
