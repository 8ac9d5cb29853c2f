// The owner's side of a session: requests are passed to the worker, and a fork is a new session whose worker replays an old one's
// recording.
#include "labs/engine/session/session.h"

#include "labs/engine/catalog/labs.h"
#include "labs/engine/record/run_file.h"
#include "labs/engine/session/worker.h"
#include "mechanisms/core/text.h"

namespace session {
namespace {

// A file whose lab cannot be read can still be viewed.
Origin origin_of(const record::RunHeader& header) {
  Origin origin;
  origin.lab.name = header.lab, origin.lab.text = header.lab_text;
  origin.seed = header.seed, origin.settings = header.settings;
  origin.loopback = header.world != "simulated";
  origin.program = header.program;
  try {
    origin.lab = guide::read_lab(header.lab, header.lab_text, catalog::all_kinds());
  } catch (const guide::BadLab&) {}
  return origin;
}

}  // namespace

std::vector<Given> commands_of(const record::Recording& recording, core::Time until) {
  const bool all = until == core::Time::max();
  return commands_before(recording, all ? recording.size() : recording.first_at_or_after(until + core::Duration(1)));
}

std::string script_of(const std::vector<Given>& given) {
  std::string script;
  for (const auto& [at, command] : given)
    script += "at " + core::text(at - core::kStart) + " " + world::command_text(command) + "\n";
  return script;
}

Session::Session(Origin origin) : origin_(std::move(origin)) {
  worker_ = std::make_unique<Worker>(origin_, std::nullopt);
  recording_ = worker_->recording();
}

Session::Session(Origin origin, Past past)
    : origin_(std::move(origin)), forked_at_(past.same_system ? past.until : core::kStart) {
  worker_ = std::make_unique<Worker>(origin_, std::move(past));
  recording_ = worker_->recording();
}

Session::Session(std::shared_ptr<const record::Recording> loaded, std::string path)
    : origin_(origin_of(loaded->header())), recording_(std::move(loaded)) {
  worker_ = std::make_unique<Worker>(recording_, std::move(path));
}

Session::~Session() = default;

Status Session::status() const { return worker_->status(); }
void Session::on_change(std::function<void()> call) { worker_->on_change(std::move(call)); }

void Session::run_until(core::Time target) { worker_->request(Worker::Until{target}); }
void Session::as_fast_as_it_goes() { run_until(core::Time::max()); }
void Session::stand() { run_until(core::kStart); }
void Session::step(Unit unit) { worker_->request(unit); }
void Session::stop_at_violation(bool on) { worker_->request(Worker::StopAtViolation{on}); }
void Session::stop_when_done(bool on) { worker_->request(Worker::StopWhenDone{on}); }
void Session::give(world::Command command) { worker_->request(std::move(command)); }
void Session::give(std::vector<world::Command> of_one_gesture) { worker_->request(Worker::Together{std::move(of_one_gesture)}); }
void Session::open_gateway(std::string where) { worker_->request(Worker::OpenGateway{std::move(where)}); }
void Session::close_gateway(std::string protocol) { worker_->request(Worker::CloseGateway{std::move(protocol)}); }
void Session::limit_file(std::uint64_t bytes) { worker_->limit_file(bytes); }
void Session::bookmark(record::Bookmarks all) {
  recording_->set_bookmarks(std::move(all));
  worker_->bookmarks_changed();
}
void Session::next_step() { worker_->request(Worker::NextStep{}); }
void Session::begin_step(std::size_t step) { worker_->request(Worker::BeginStep{step}); }
void Session::name_bug(std::size_t bug) { worker_->request(Worker::NameBug{bug}); }
void Session::do_step() { worker_->request(Worker::DoStep{}); }

std::unique_ptr<Session> Session::fork(core::Time at, std::string path, std::size_t commands) const {
  if (origin_.loopback) throw world::BadCommand("a loopback run cannot be forked: real time cannot be replayed");
  Origin origin = origin_;
  origin.path = std::move(path);
  try {
    if (origin.lab.system.groups.empty()) origin.lab = guide::read_lab(origin.lab.name, origin.lab.text, catalog::all_kinds());
    std::unique_ptr<Session> branch(new Session(std::move(origin), worker_->past(at, commands)));
    record::Bookmarks known = *recording_->bookmarks();
    std::erase_if(known, [&](const record::Bookmark& one) { return one.at > at; });
    if (!known.empty()) branch->bookmark(std::move(known));
    return branch;
  } catch (const guide::BadLab& bad) {
    throw world::BadCommand(std::string("its lab cannot be run again: ") + bad.what());
  } catch (const record::BadRun& bad) { throw world::BadCommand(std::string("its history cannot be read: ") + bad.what()); }
}

std::unique_ptr<Session> Session::rerun(Origin changed, core::Time at) const {
  if (origin_.loopback) throw world::BadCommand("a loopback run cannot be re-run: real time cannot be replayed");
  Past past = worker_->past(at, static_cast<std::size_t>(-1));
  past.same_system = false;
  if (changed.lab.steps.size() != origin_.lab.steps.size()) past.begun.clear();
  std::unique_ptr<Session> again(new Session(std::move(changed), std::move(past)));
  again->bookmark(*recording_->bookmarks());
  return again;
}

}  // namespace session
