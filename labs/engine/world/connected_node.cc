#include "labs/engine/world/connected_node.h"

#include <algorithm>

#include "labs/engine/world/disk.h"

namespace world {
namespace {

// Calls take(send) for the sends from `first` on, and removes those for which it returns true.
template <class Take>
void take_sends(core::Step& step, std::size_t first, const Take& take) {
  std::size_t remaining = first;
  for (std::size_t i = first; i < step.sends.size(); ++i)
    if (!take(step.sends[i])) step.sends[remaining++] = step.sends[i];
  step.sends.resize(remaining);
}

}  // namespace

std::vector<core::Bytes> writes_of_caller(std::span<const core::Bytes> disk) {
  std::vector<core::Bytes> writes;
  for (const core::Bytes& write : disk)
    if (!decode_disk_write(write).part.starts_with(kConnectionPart)) writes.push_back(write);
  return writes;
}

ConnectedNode::ConnectedNode(const core::Roster& roster, std::unique_ptr<AnyNode> caller,
                             std::vector<Library> libraries)
    : self_(roster.self), caller_(std::move(caller)), libraries_(std::move(libraries)) {
  for (const core::Connection& connection : roster.upstream)
    prefixes_.push_back(connection_prefix(connection.group));
}

std::unique_ptr<AnyNode> ConnectedNode::clone() const {
  return std::make_unique<ConnectedNode>(*this);
}

template <class Handler>
void ConnectedNode::run_caller(core::Step& step, Mailbox& mailbox, const Handler& handler) {
  const std::size_t first = step.sends.size();
  handler(*caller_);
  if (libraries_.empty()) return;
  take_sends(step, first, [&](const core::Effects::Send& send) {
    if (send.to < kFirstLibraryAddress || send.to - kFirstLibraryAddress >= libraries_.size())
      return false;
    mailbox.push_back(
        {.library = send.to - kFirstLibraryAddress, .to_library = true, .message = send.message});
    return true;
  });
}

template <class Handler>
void ConnectedNode::run_library(core::Step& step, Mailbox& mailbox, std::size_t index,
                                const Handler& handler) {
  const std::size_t first_send = step.sends.size(), first_sample = step.samples.size();
  step.as(libraries_[index].part, [&] { handler(*libraries_[index].node); });
  // To the servers and in plots, the library is the node itself. But each library can be full by itself.
  for (std::size_t i = first_sample; i < step.samples.size(); ++i)
    if (step.samples[i].metric->meaning != core::Metric::Meaning::utilization)
      step.samples[i].part = 0;
  take_sends(step, first_send, [&](core::Effects::Send& send) {
    send.message.part = 0;
    if (send.to != self_) return false;
    mailbox.push_back({.library = index, .to_library = false, .message = send.message});
    return true;
  });
}

void ConnectedNode::deliver_local_messages(core::Step& step, Mailbox& mailbox) {
  for (std::size_t next = 0; next < mailbox.size(); ++next) {
    const LocalMessage m = mailbox[next];
    const core::NodeId from = m.to_library ? self_ : core::NodeId(kFirstLibraryAddress + m.library);
    if (Library& library = libraries_[m.library]; library.topics)
      library.topics->on_local_message(step, m.message);
    const auto deliver = [&](AnyNode& node) {
      node.on_message(step, "", from, m.message.type, step.view(m.message));
    };
    if (m.to_library) run_library(step, mailbox, m.library, deliver);
    else run_caller(step, mailbox, deliver);
  }
}

void ConnectedNode::start(core::Step& step) {
  Mailbox mailbox;
  const auto start_node = [&](AnyNode& node) { node.start(step); };
  for (std::size_t i = 0; i < libraries_.size(); ++i) run_library(step, mailbox, i, start_node);
  run_caller(step, mailbox, start_node);
  deliver_local_messages(step, mailbox);
}

bool ConnectedNode::on_message(core::Step& step, std::string_view part, core::NodeId from,
                               core::TypeId type, core::BytesView message) {
  Mailbox mailbox;
  bool understood = false;
  const auto deliver = [&](AnyNode& node) {
    understood = node.on_message(step, part, from, type, message);
  };
  for (std::size_t i = 0; i < libraries_.size() && !understood; ++i)
    if (from >= libraries_[i].first_server && from <= libraries_[i].last_server)
      run_library(step, mailbox, i, deliver);
  if (!understood) run_caller(step, mailbox, deliver);
  deliver_local_messages(step, mailbox);
  return understood;
}

void ConnectedNode::on_timer(core::Step& step, std::string_view part, core::TypeId timer_kind,
                             std::uint64_t key) {
  Mailbox mailbox;
  const auto library = std::ranges::find(libraries_, part, &Library::part);
  if (library == libraries_.end())
    run_caller(step, mailbox, [&](AnyNode& node) { node.on_timer(step, part, timer_kind, key); });
  else
    run_library(step, mailbox, static_cast<std::size_t>(library - libraries_.begin()),
                [&](AnyNode& node) { node.on_timer(step, "", timer_kind, key); });
  deliver_local_messages(step, mailbox);
}

std::string ConnectedNode::on_admin_command(core::Step& step, std::string_view command_line) {
  Mailbox mailbox;
  std::string error;
  const auto run = [&](AnyNode& node) { error = node.on_admin_command(step, command_line); };
  const auto owner = std::ranges::find_if(libraries_, [&](const Library& library) {
    return library.kind->has_admin_command(command_line);
  });
  if (owner == libraries_.end()) run_caller(step, mailbox, run);
  else run_library(step, mailbox, static_cast<std::size_t>(owner - libraries_.begin()), run);
  deliver_local_messages(step, mailbox);
  return error;
}

std::string ConnectedNode::set(core::Step& step, std::string_view setting, std::string_view value) {
  for (std::size_t i = 0; i < prefixes_.size(); ++i) {
    if (!setting.starts_with(prefixes_[i])) continue;
    set_connection(step, i, setting.substr(prefixes_[i].size()), value);
    return "";
  }
  Mailbox mailbox;
  std::string error;
  run_caller(step, mailbox, [&](AnyNode& node) { error = node.set(step, setting, value); });
  deliver_local_messages(step, mailbox);
  return error;
}

void ConnectedNode::set_connection(core::Step& step, std::size_t connection,
                                   std::string_view setting, std::string_view value) {
  Mailbox mailbox;
  bool of_library = false;
  for (std::size_t i = 0; i < libraries_.size(); ++i) {
    if (libraries_[i].connection != connection ||
        std::ranges::count(libraries_[i].kind->settings, setting, &core::SettingInfo::name) == 0)
      continue;
    of_library = true;
    run_library(step, mailbox, i, [&](AnyNode& node) { node.set(step, setting, value); });
  }
  if (!of_library)
    run_caller(step, mailbox,
               [&](AnyNode& node) { node.set_connection(step, connection, setting, value); });
  deliver_local_messages(step, mailbox);
}

std::optional<core::RoleInfo> ConnectedNode::insides(std::string_view part,
                                                     core::Bytes& out) const {
  if (!part.starts_with(kConnectionPart)) return caller_->insides(part, out);
  const std::size_t end = part.find(core::kInside);
  if (end == part.npos) return std::nullopt;
  const auto library = std::ranges::find(libraries_, part.substr(0, end), &Library::part);
  if (library == libraries_.end()) return std::nullopt;
  return library->node->insides(part.substr(end + core::kInside.size()), out);
}

std::optional<std::vector<core::Bytes>> ConnectedNode::compact_disk(
    std::span<const core::Bytes> disk) const {
  return caller_->compact_disk(writes_of_caller(disk));
}

std::uint64_t ConnectedNode::on_operation(core::Step& step, clients::KvOperation operation) {
  const auto relay = std::ranges::find_if(libraries_, [&](const Library& library) {
    return operation.function == core::Function::txn &&
           std::ranges::count(library.kind->requests, operation.key, &Kind::Request::name) > 0;
  });
  Mailbox mailbox;
  std::uint64_t id = 0;
  const auto submit = [&](AnyNode& node) { id = node.on_operation(step, std::move(operation)); };
  if (relay == libraries_.end()) run_caller(step, mailbox, submit);
  else run_library(step, mailbox, static_cast<std::size_t>(relay - libraries_.begin()), submit);
  deliver_local_messages(step, mailbox);
  return id;
}

}  // namespace world
