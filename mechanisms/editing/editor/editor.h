// One person's copy of a shared text. A keystroke takes effect at once, and reaches the other editors
// whenever some path to them is open.
//
// Every keystroke goes through all three merge rules, each with a text and a caret of its own. The
// setting `merge` chooses the one that is shown and served, so changing it shows what the same
// keystrokes, with the same delays and faults, give under another rule. For transformation, the
// first editor is also the server.
//
// Guarantees
//   1. Once all editors have all changes, they show the same text, under each rule.
//   2. With Fugue, so do any two that have the same changes, and concurrent words stay whole.
//   3. A keystroke survives a crash.
//
// Not implemented: editors that join, leave, or lose their disk. While one is away, the others keep
// its changes, and after kMaxUnstable of them they refuse to type.
#pragma once
#include "mechanisms/core/picture.h"
#include "mechanisms/editing/editor/caret.h"
#include "mechanisms/editing/editor/durable.h"
#include "mechanisms/editing/editor/metrics.h"
#include "mechanisms/editing/editor/settings.h"

namespace editing {

class Invariants;  // invariants.h

class Editor {
 public:
  enum class TimerKind : std::uint8_t { sync };
  friend constexpr auto names(TimerKind) { return std::array<std::string_view, 1>{"sync"}; }
  struct Insides {
    std::uint64_t tombstones{}, unstable{}, cursor{};
    std::vector<core::TextRun> text{};
    FIELDS(Insides, tombstones, unstable, cursor, text)
    friend core::Picture picture(const Insides& shown) {
      return {.document = core::Document{
                  .runs = shown.text, .cursor = shown.cursor, .merge_setting = "merge"}};
    }
  };
  using Messages = core::Types<Edits, EditsReply, TextRequest>;
  using Timers = core::Types<TimerKind>;
  using Durable = editing::Durable;
  using Settings = editing::Settings;
  using Invariants = editing::Invariants;
  using Step = core::Step;
  static constexpr std::array kAdminCommands{
      core::AdminCommand{"type TEXT", "Type at the cursor. Quotes keep spaces at the ends."},
      core::AdminCommand{"erase COUNT", "Delete characters before the cursor."},
      core::AdminCommand{"cursor PLACE", "Move the cursor: to a position, left, right or end."}};
  static constexpr std::array kMetrics{&kLength, &kMissing, &kUnsent, &kTombstones};
  static constexpr std::size_t kMaxUnstable = 2000;

  Editor(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  std::string on_admin_command(Step& step, std::string_view command);
  void on_message(Step& step, core::NodeId from, const TextRequest& m);
  void on_message(Step& step, core::NodeId from, const Edits& m);
  void on_message(Step& step, core::NodeId from, const EditsReply& m);
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_settings(Step& step, const Settings& settings);

  // insides.cc
  Insides insides() const;
  core::RoleInfo role_info() const;
  Text text(MergeRule rule) const;

  const std::string& name() const { return name_; }
  const Version& version() const { return log_.version; }
  const Fugue& fugue() const { return fugue_; }

 private:
  std::string press(Step& step, const Keystroke& key);  // Returns why it cannot.
  Change next_change() const;
  void commit(const Change& change);
  void save_changes_from(Step& step, std::size_t first) const;
  std::optional<Transformation::Operation> apply(const Change& change);
  void send_changes(Step& step, core::NodeId peer);
  void broadcast_changes(Step& step);
  void collect_stable_changes();
  void write_checkpoint(Step& step);
  // insides.cc
  std::uint32_t first_unshared_counter() const;
  void report(Step& step) const;

  core::NodeId id_;
  std::string name_;
  Settings settings_;
  ChangeLog log_;
  Fugue fugue_;
  Transformation transformation_;
  LastWrite last_write_;
  std::array<Caret, 3> carets_;        // By MergeRule.
  std::uint32_t next_counter_ = 0;     // For the next character that is typed here.
  std::uint32_t highest_counter_ = 0;  // The same over all authors: a Lamport clock.
  std::size_t since_checkpoint_ = 0;   // Changes.
  Version at_last_sync_;
  Version overdue_;  // The version at the sync before that. Everybody should have it by now.
  std::vector<std::pair<core::NodeId, std::uint64_t>> recent_requests_;  // By caller and number.
};

}  // namespace editing
