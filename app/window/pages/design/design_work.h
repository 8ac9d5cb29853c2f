// What the Design page works on: the open design with its earlier versions, and the reviews and the
// advice that run in the background. A design is its text. No drawing here.
#pragma once
#include <memory>

#include "app/library/design_store.h"
#include "app/window/pages/design/streaming_task.h"
#include "app/window/shell/ui_action.h"
#include "labs/output/review/tables.h"

namespace window {

using ReviewTask = StreamingTask<reports::Reviewed>;
using AdviceTask = StreamingTask<advice::Advice>;

class DesignWork {
 public:
  struct Alternative {
    std::string name, text;
  };

  DesignWork(const std::string& folder, std::function<void()> wake, ActionQueue& actions);
  void poll();
  bool busy() const;
  void restart_tasks();

  // An exercise goes on where it was left. Anything else is copied when it is first changed.
  void open_named(const std::string& name_or_path);
  void open(std::string id, std::string text);
  void open_copy(const std::string& text);
  void close();
  // Keeps the text, and reviews it.
  void change(std::string text);
  void replace_system(const std::string& system);
  void keep();
  bool can_undo() const { return !earlier_.empty(); }
  void undo();

  // Reviews the other design under the requirements of the open one.
  void compare_with(const Alternative& other);
  std::vector<Alternative> alternatives() const;
  // The other design and the open one, as far as they have been read.
  std::vector<reports::Reviewed> results() const;
  std::string finding_of(const review::Evidence& run) const;  // What it shows; may be empty.
  void suggest();
  void show_review();  // Instead of the advice or a comparison.

  bool is_open() const { return !id_.empty(); }
  const std::string& id() const { return id_; }
  const std::string& title() const { return title_; }
  // With no design open, it has only requirements and assumptions.
  const std::string& text() const { return current_.text; }
  const advice::Exercise* exercise() const { return exercise_; }
  const library::DesignStore& store() const { return store_; }
  // Each is null if it is not shown.
  ReviewTask* review() const { return current_.task.get(); }
  ReviewTask* compared() const { return other_.task.get(); }
  AdviceTask* advice() const { return shows_advice_ ? advice_.get() : nullptr; }

  std::function<void()> on_kept;

 private:
  struct Version {
    std::string text;
    std::shared_ptr<ReviewTask> task{};
  };
  void set_current(Version version);
  std::shared_ptr<ReviewTask> start_review(const std::string& text, bool tries_fixes) const;
  void record_score(const reports::Reviewed& reviewed);

  library::DesignStore store_;
  const std::function<void()> wake_;
  ActionQueue& actions_;
  std::string id_, title_, other_name_;
  const advice::Exercise* exercise_ = nullptr;
  Version current_, other_;
  std::vector<Version> earlier_;  // The latest last. Each has its task only if that was completed.
  std::unique_ptr<AdviceTask> advice_;
  std::pair<std::array<review::Entries, 2>, std::string>
      advised_;  // Its requirements, assumptions and system.
  bool shows_advice_ = false;
};

// Empty if the block cannot be read: the review then says why.
review::Entries entries_or_none(std::string_view text, std::string_view block);

}  // namespace window
