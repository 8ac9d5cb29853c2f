// The owner's side of a session: requests are passed to the worker, and a fork is a new session
// whose worker replays an old one's recording.
#include "labs/engine/session/session.h"

#include "labs/engine/catalog/labs.h"
#include "labs/engine/record/run_file.h"
#include "labs/engine/session/worker.h"
#include "mechanisms/core/text.h"

namespace session {
namespace {

// A file whose lab cannot be read can still be viewed.
SessionConfig config_from_header(const record::RunHeader& header) {
  SessionConfig origin;
  origin.lab.name = header.lab;
  origin.lab.text = header.lab_text;
  origin.seed = header.seed;
  origin.settings = header.settings;
  origin.loopback = header.world != "simulated";
  origin.program = header.program;
  try {
    origin.lab = guide::read_lab(header.lab, header.lab_text, catalog::kind_resolver());
  } catch (const guide::BadLab&) {}
  return origin;
}

SessionConfig with_incident(SessionConfig origin) {
  if (!origin.lab.is_incident() || origin.challenge) return origin;
  origin.challenge = 0;
  const std::vector<std::string>& settings = origin.lab.challenges.front().settings;
  origin.settings.insert(origin.settings.begin(), settings.begin(), settings.end());
  return origin;
}

}  // namespace

std::vector<TimedCommand> commands_of(const record::Recording& recording, core::Time until) {
  const bool whole_run = until == core::Time::max();
  return commands_before(recording, whole_run
                                        ? recording.size()
                                        : recording.first_at_or_after(until + core::Duration(1)));
}

std::string to_script(const std::vector<TimedCommand>& given) {
  std::string script;
  for (const auto& [at, command] : given)
    script += "at " + core::text(at - core::kStart) + " " + world::command_text(command) + "\n";
  return script;
}

Session::Session(SessionConfig origin) : origin_(with_incident(std::move(origin))) {
  worker_ = std::make_unique<Worker>(origin_, std::nullopt);
  recording_ = worker_->recording();
}

Session::Session(SessionConfig origin, ForkHistory past)
    : origin_(std::move(origin)), forked_at_(past.same_system ? past.until : core::kStart) {
  worker_ = std::make_unique<Worker>(origin_, std::move(past));
  recording_ = worker_->recording();
}

Session::Session(std::shared_ptr<const record::Recording> loaded, std::string path)
    : origin_(config_from_header(loaded->header())), recording_(std::move(loaded)) {
  worker_ = std::make_unique<Worker>(recording_, std::move(path));
}

Session::~Session() = default;

std::shared_ptr<const record::Recording> Session::symptoms() const { return worker_->symptoms(); }
Status Session::status() const { return worker_->status(); }
void Session::on_change(std::function<void()> call) { worker_->on_change(std::move(call)); }

void Session::run_until(core::Time target) { worker_->post_request(Worker::RunUntil{target}); }
void Session::run_at_max_speed() { run_until(core::Time::max()); }
void Session::pause() { run_until(core::kStart); }
void Session::step(StepUnit unit) { worker_->post_request(unit); }
void Session::stop_at_violation(bool on) { worker_->post_request(Worker::StopAtViolation{on}); }
void Session::pause_when_step_done(bool on) { worker_->post_request(Worker::StopWhenDone{on}); }
void Session::submit(world::Command command) { worker_->post_request(std::move(command)); }
void Session::submit(std::vector<world::Command> of_one_gesture) {
  worker_->post_request(Worker::ApplyBatch{std::move(of_one_gesture)});
}
void Session::open_gateway(std::string where) {
  worker_->post_request(Worker::OpenGateway{std::move(where)});
}
void Session::close_gateway(std::string protocol) {
  worker_->post_request(Worker::CloseGateway{std::move(protocol)});
}
void Session::set_file_limit(std::uint64_t bytes) { worker_->set_file_limit(bytes); }
void Session::set_bookmarks(record::Bookmarks bookmarks) {
  if (const auto shown = symptoms()) shown->set_bookmarks(bookmarks);
  recording_->set_bookmarks(std::move(bookmarks));
  worker_->bookmarks_changed();
}
void Session::next_lab_step() { worker_->post_request(Worker::NextStep{}); }
void Session::begin_lab_step(std::size_t step) { worker_->post_request(Worker::BeginStep{step}); }
void Session::guess_bug(std::size_t bug) { worker_->post_request(Worker::GuessBug{bug}); }
void Session::run_step_commands() { worker_->post_request(Worker::RunStepCommands{}); }

std::unique_ptr<Session> Session::fork(core::Time at, std::string path,
                                       std::size_t commands) const {
  if (origin_.loopback)
    throw world::BadCommand("a loopback run cannot be forked: real time cannot be replayed");
  SessionConfig origin = origin_;
  origin.path = std::move(path);
  if (symptoms()) origin.challenge.reset();  // Its faults are among the recorded commands.
  try {
    if (origin.lab.system.groups.empty())
      origin.lab = guide::read_lab(origin.lab.name, origin.lab.text, catalog::kind_resolver());
    std::unique_ptr<Session> branch(
        new Session(std::move(origin), worker_->fork_history(at, commands)));
    record::Bookmarks bookmarks = *recording_->bookmarks();
    std::erase_if(bookmarks, [&](const record::Bookmark& bookmark) { return bookmark.at > at; });
    if (!bookmarks.empty()) branch->set_bookmarks(std::move(bookmarks));
    return branch;
  } catch (const guide::BadLab& bad) {
    throw world::BadCommand(std::string("its lab cannot be run again: ") + bad.what());
  } catch (const record::BadRun& bad) {
    throw world::BadCommand(std::string("its history cannot be read: ") + bad.what());
  }
}

std::unique_ptr<Session> Session::rerun_with_config(SessionConfig changed, core::Time at) const {
  if (origin_.loopback)
    throw world::BadCommand("a loopback run cannot be re-run: real time cannot be replayed");
  ForkHistory past = worker_->fork_history(at, static_cast<std::size_t>(-1));
  past.same_system = false;
  if (changed.lab.steps.size() != origin_.lab.steps.size()) past.begun.clear();
  std::unique_ptr<Session> again(new Session(std::move(changed), std::move(past)));
  again->set_bookmarks(*recording_->bookmarks());
  return again;
}

}  // namespace session
