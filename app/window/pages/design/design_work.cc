#include "app/window/pages/design/design_work.h"

#include <random>

#include "app/library/design_text.h"
#include "app/window/pages/canvas/draft.h"

namespace window {
namespace {

constexpr std::size_t kMaxVersions = 50, kMaxAlternatives = 10;

bool has_complete_report(const ReviewTask* task) {
  return task != nullptr && task->latest() != nullptr && task->latest()->report.is_complete;
}

}  // namespace

review::Entries entries_or_none(std::string_view text, std::string_view block) {
  try {
    return review::read_entries(text, block);
  } catch (const guide::BadLab&) {
    return {};
  }
}

DesignWork::DesignWork(const std::string& folder, std::function<void()> wake, ActionQueue& actions)
    : store_(folder), wake_(std::move(wake)), actions_(actions), current_{store_.notes()} {}

void DesignWork::poll() {
  if (advice_) advice_->poll();
  if (other_.task) other_.task->poll();
  if (!current_.task || !current_.task->poll()) return;
  current_.text = current_.task->latest()->design.text;  // It may have got a default load.
  record_score(*current_.task->latest());
}

bool DesignWork::busy() const {
  const auto runs = [](const auto& task) { return task && task->is_running(); };
  return runs(current_.task) || runs(other_.task) || runs(advice_);
}

void DesignWork::restart_tasks() {
  for (Version& version : earlier_) version.task.reset();
  set_current({text()});
  if (other_.task) other_.task = start_review(other_.text, false);
  advice_.reset();
  if (shows_advice_) suggest();
}

std::shared_ptr<ReviewTask> DesignWork::start_review(const std::string& text,
                                                     bool tries_fixes) const {
  const auto work = [=](const ReviewTask::Publish& publish, const ReviewTask::GoOn& go_on) {
    auto reviewed = reports::prepare_review(
        review::read_draft("design", library::with_default_requirements(text)));
    const auto on_progress = [&](const review::Report& report) {
      reviewed.report = report;
      publish(reviewed);
    };
    publish(reviewed);
    reviewed.report = review::run_review(
        reviewed.design, {.tries_fixes = tries_fixes, .go_on = go_on, .on_progress = on_progress});
    return reviewed;
  };
  return std::make_shared<ReviewTask>(work, wake_);
}

// A solution that was looked up earns no score.
void DesignWork::record_score(const reports::Reviewed& reviewed) {
  if (!reviewed.score()) return;
  const bool is_copy = id_ != reviewed.exercise->name;
  for (const advice::Exercise::Solution& solution : reviewed.exercise->solutions)
    if (is_copy && review::with_block(text(), review::kSystemBlock, solution.system) == text())
      return;
  store_.record_score(reviewed.exercise->name, *reviewed.score());
}

void DesignWork::set_current(Version version) {
  current_ = std::move(version);
  title_ = library::design_title(text());
  exercise_ = advice::exercise_of(text());
  if (is_open() && !current_.task) current_.task = start_review(text(), exercise_ == nullptr);
}

void DesignWork::open_named(const std::string& name_or_path) {
  if (const advice::Exercise* const found = advice::find_exercise(name_or_path)) {
    const library::DesignStore::Entry* const saved = store_.find(found->name);
    return open(found->name, saved != nullptr ? saved->text : found->text);
  }
  open_copy(library::load_design_text(name_or_path));
}

void DesignWork::open(std::string id, std::string text) {
  show_review();
  if (id == id_) return change(std::move(text));
  id_ = std::move(id);
  earlier_.clear();
  set_current({std::move(text)});
}

void DesignWork::open_copy(const std::string& text) {
  for (const library::DesignStore::Entry& saved : store_.all())
    if (saved.text == text) return open(saved.id, text);
  const bool takes_notes = !is_open() && !library::has_requirements(text);
  open(file_stem_of(library::design_title(text).substr(0, 60)) + "-" +
           std::to_string(std::random_device()()),
       takes_notes ? library::with_requirements_of(store_.notes(), text) : text);
}

void DesignWork::close() { open("", store_.notes()); }

void DesignWork::change(std::string text) {
  if (text == current_.text) return;
  show_review();
  if (!has_complete_report(review())) current_.task.reset();
  if (earlier_.size() == kMaxVersions) earlier_.erase(earlier_.begin());
  earlier_.push_back(current_);
  set_current({std::move(text)});
  keep();
}

void DesignWork::replace_system(const std::string& system) {
  change(library::with_new_system(text(), system));
}

void DesignWork::keep() {
  if (!is_open()) return store_.save_notes(text());
  try {
    store_.save(id_, text());
  } catch (const std::exception& why) {
    actions_.enqueue(ShowToast{std::string("The design could not be kept: ") + why.what(), true});
  }
  on_kept();
}

void DesignWork::undo() {
  if (!can_undo()) return;
  show_review();
  set_current(earlier_.back());
  earlier_.pop_back();
  keep();
}

void DesignWork::compare_with(const Alternative& other) {
  show_review();
  other_name_ = other.name;
  other_ = {library::with_requirements_of(text(), other.text)};
  for (const Version& version : earlier_)
    if (version.text == other_.text) other_.task = version.task;
  if (!other_.task) other_.task = start_review(other_.text, false);
}

std::vector<DesignWork::Alternative> DesignWork::alternatives() const {
  std::vector<Alternative> all;
  const auto add = [&](const std::string& name, const std::string& other) {
    const auto is_same = [&](const std::string& known) {
      return library::same_system(known, other);
    };
    if (all.size() < kMaxAlternatives && !is_same(text()) &&
        std::ranges::none_of(all, is_same, &Alternative::text))
      all.push_back({name, other});
  };
  for (auto version = earlier_.rbegin(); version != earlier_.rend() && all.empty(); ++version)
    add("Before the last change", version->text);
  if (exercise_ != nullptr) return all;
  if (advice_ && advice_->latest() != nullptr)
    for (const advice::Candidate& candidate : advice_->latest()->candidates)
      add(candidate.title, candidate.text);
  for (const library::DesignStore::Entry& saved : store_.all())
    if (advice::find_exercise(saved.id) == nullptr) add(saved.title, saved.text);
  return all;
}

std::vector<reports::Reviewed> DesignWork::results() const {
  std::vector<reports::Reviewed> all;
  for (const ReviewTask* const task : {compared(), review()})
    if (task != nullptr && task->latest() != nullptr) all.push_back(*task->latest());
  if (all.size() < 2) return all;
  all[0].design.title = other_name_;
  all[1].design.title = "This design";
  return all;
}

std::string DesignWork::finding_of(const review::Evidence& run) const {
  const auto is_it = [&](const review::Evidence& other) {
    return other.system == run.system && other.seed == run.seed && other.commands == run.commands;
  };
  for (const reports::Reviewed& reviewed : results()) {
    for (const review::FaultResult& fault : reviewed.report.faults)
      if (is_it(fault.run) || is_it(fault.loss_run)) return fault.detail;
    for (const review::Weakness& weakness : reviewed.report.weaknesses)
      if (is_it(weakness.run)) return weakness.sentence;
  }
  return "";
}

void DesignWork::suggest() {
  show_review();
  shows_advice_ = true;
  const std::array asked{entries_or_none(text(), review::kRequirementsBlock),
                         entries_or_none(text(), review::kAssumptionsBlock)};
  const bool is_complete =
      advice_ && advice_->latest() != nullptr && advice_->latest()->is_complete;
  const std::string drawn = is_open() ? review::block_text(text(), review::kSystemBlock) : "";
  if (std::exchange(advised_, {asked, drawn}) == std::pair(asked, drawn) && is_complete) return;
  const auto work = [asked, drawn](const AdviceTask::Publish& publish,
                                   const AdviceTask::GoOn& go_on) {
    return advice::advise(asked[0], asked[1], {.go_on = go_on, .on_progress = publish}, drawn);
  };
  advice_ = std::make_unique<AdviceTask>(work, wake_);
}

void DesignWork::show_review() {
  other_ = {};
  shows_advice_ = false;
  if (advice_) advice_->cancel();
}

}  // namespace window
