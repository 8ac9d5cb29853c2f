#include "mechanisms/editing/editor/editor.h"

#include <algorithm>

namespace editing {
namespace {

constexpr std::size_t kCheckpointEvery = 64, kRecentRequests = 64;

// A caller has no caret. It types where its key points, and once the text is half full it deletes
// more than it types, so that a steady load can go on forever.
Keystroke keystroke_for(const TextRequest& request, std::size_t length, std::size_t max_length) {
  const std::size_t erased =
      length > max_length / 2 ? std::min(length, request.text.size() + 2) : 0;
  return {.go_to = erased + core::derive_seed(0, request.key) % (length - erased + 1),
          .erase = static_cast<std::uint32_t>(erased),
          .type = request.text};
}

}  // namespace

Editor::Editor(const core::Roster& roster, const Settings& settings, Durable durable)
    : id_(roster.self),
      name_(roster.names.display_name(id_)),
      settings_(settings),
      transformation_(Transformation::among(roster.peers, id_)),
      last_write_(std::move(durable.last_write)) {
  for (const core::NodeId peer : roster.peers)
    if (peer != id_) log_.peers.try_emplace(peer);
  if (std::optional<TextCheckpoint>& saved = durable.checkpoint) {
    log_ = std::move(saved->log);
    fugue_ = Fugue::load(saved->fugue);
    transformation_ = std::move(saved->transformation);
    next_counter_ = saved->next_counter;
    highest_counter_ = saved->highest_counter;
  }
  for (const Change& change : durable.changes) apply(change);
}

void Editor::start(Step& step) {
  step.set_timer(TimerKind::sync, settings_.sync);
  report(step);
}

void Editor::on_settings(Step& step, const Settings& settings) {
  if (settings.sync != settings_.sync) step.set_timer(TimerKind::sync, settings.sync);
  settings_ = settings;
  report(step);
}

// --- Typing.

std::string Editor::on_admin_command(Step& step, std::string_view command) {
  const std::optional<Keystroke> key = parse_keystroke(command);
  if (!key)
    return "expected `type TEXT`, `erase COUNT`, or `cursor` with a position, left, right or end";
  return press(step, *key);
}

void Editor::on_message(Step& step, core::NodeId from, const TextRequest& m) {
  const std::pair request{from, m.number};
  if (std::ranges::count(recent_requests_, request) > 0) return;  // The network has doubled it.
  if (recent_requests_.size() == kRecentRequests) recent_requests_.erase(recent_requests_.begin());
  recent_requests_.push_back(request);
  const std::size_t length = text(settings_.merge).str().size();
  TextReply reply{.number = m.number};
  if (press(step, keystroke_for(m, length, settings_.max_length)).empty())
    reply.text = text(settings_.merge).str();
  step.send(from, reply);
}

std::string Editor::press(Step& step, const Keystroke& key) {
  if (key.changes_text() && log_.changes.size() >= kMaxUnstable)
    return "too many edits wait for an editor that is away; heal its links or restart it";
  if (key.type.size() > key.erase &&
      text(settings_.merge).str().size() + key.type.size() - key.erase > settings_.max_length)
    return "the text is full; erase some of it, or raise `max_length`";
  const CharId id{id_, settings_.flaws.rga_order ? highest_counter_ : next_counter_};
  const auto edit_for = [&](MergeRule rule) {
    return carets_[static_cast<std::size_t>(rule)].press(key, text(rule), id, settings_.max_length);
  };
  const Edit overwritten = edit_for(MergeRule::last_write_wins);
  const Edit transformed = edit_for(MergeRule::transformation);
  const Edit merged = edit_for(MergeRule::fugue);
  if (!key.changes_text()) return "";

  last_write_.write(overwritten, id_, step.now);
  Change change = next_change();
  change.typed = Piece{.id = id, .text = key.type}.ids();
  change.fugue = fugue_.prepare(merged);
  change.fugue.newest_first = settings_.flaws.rga_order;
  change.transformation = {.primitives = primitives_of(transformed),
                           .bypasses_server = settings_.flaws.no_server};
  commit(change);
  save_changes_from(step, log_.changes.size() - 1);
  broadcast_changes(step);
  report(step);
  return "";
}

Change Editor::next_change() const {
  return {.stamp = {.author = id_, .context = log_.version},
          .typed = {.first = {id_, next_counter_}}};
}

void Editor::commit(const Change& change) {
  std::optional<Transformation::Operation> repeated = apply(change);
  if (settings_.flaws.collect_at_once) fugue_.collect(change.fugue.erased);
  if (!repeated) return;
  Change as_server = next_change();
  as_server.transformation = std::move(*repeated);
  commit(as_server);
}

void Editor::save_changes_from(Step& step, std::size_t first) const {
  step.persist(SaveEdits{.changes = {log_.changes.begin() + first, log_.changes.end()},
                         .last_write = last_write_});
}

std::optional<Transformation::Operation> Editor::apply(const Change& change) {
  const std::uint32_t end = change.typed.first.counter + change.typed.length;
  if (change.stamp.author == id_) next_counter_ = end;
  highest_counter_ = std::max(highest_counter_, end);
  ++since_checkpoint_;
  log_.append(change);
  fugue_.apply(change.fugue);
  return transformation_.apply(change.stamp, change.transformation);
}

// --- Replication.

void Editor::send_changes(Step& step, core::NodeId peer) {
  std::vector<Change> changes = log_.take_unsent(peer);
  if (changes.empty()) return;
  step.send(
      peer,
      Edits{.changes = std::move(changes), .last_write = last_write_, .version = log_.version});
}

void Editor::broadcast_changes(Step& step) {
  for (const auto& [peer, state] : log_.peers) send_changes(step, peer);
}

// A change that has overtaken another is dropped. It comes again with the sender's next sync.
void Editor::on_message(Step& step, core::NodeId from, const Edits& m) {
  if (!log_.peers.contains(from)) return;
  const std::uint64_t issued = log_.version.of(id_);
  const std::size_t known = log_.changes.size();
  for (const Change& change : m.changes)
    if (log_.is_deliverable(change.stamp)) commit(change);
  if (log_.changes.size() > known) {
    if (m.last_write.wins_over(last_write_)) last_write_ = m.last_write;
    save_changes_from(step, known);
  }
  log_.acknowledge(from, m.version);
  if (log_.version.of(id_) > issued) broadcast_changes(step);
  step.send(from, EditsReply{.version = log_.version});
  report(step);
}

void Editor::on_message(Step& step, core::NodeId from, const EditsReply& m) {
  if (!log_.peers.contains(from)) return;
  log_.acknowledge(from, m.version);
  if (!m.version.covers(overdue_)) send_changes(step, from);  // It is catching up.
  report(step);
}

void Editor::on_timer(Step& step, core::Timer<TimerKind>) {
  overdue_ = std::exchange(at_last_sync_, log_.version);
  log_.presume_unacknowledged_lost();
  broadcast_changes(step);
  collect_stable_changes();
  if (since_checkpoint_ >= kCheckpointEvery + log_.changes.size()) write_checkpoint(step);
  step.set_timer(TimerKind::sync, settings_.sync);
  report(step);
}

void Editor::collect_stable_changes() {
  const Version stable = log_.stable_version();
  const auto is_stable = [&](const Change& change) { return change.stamp.is_in(stable); };
  std::vector<IdSpan> erased;
  for (const Change& change : log_.changes)
    if (is_stable(change))
      erased.insert(erased.end(), change.fugue.erased.begin(), change.fugue.erased.end());
  fugue_.collect(erased);
  transformation_.forget(stable);
  std::erase_if(log_.changes, is_stable);
}

void Editor::write_checkpoint(Step& step) {
  step.persist(TextCheckpoint{.log = log_,
                              .fugue = fugue_.save(),
                              .transformation = transformation_,
                              .next_counter = next_counter_,
                              .highest_counter = highest_counter_});
  since_checkpoint_ = 0;
}

}  // namespace editing
