#include "mechanisms/consensus/replicated/shard_log.h"

#include "mechanisms/consensus/store/ranges_orders.h"
#include "mechanisms/core/local_store/orders.h"

template class consensus::Ranges<replicated::ShardLog>;

namespace replicated {

using consensus::AnyServer;

ShardLog::ShardLog(const core::Roster& roster, const Settings& settings, Durable durable,
                   consensus::Shape shape, const std::optional<raft::Configuration>& founders)
    : shape_(std::move(shape)) {
  server_.add_recovered(0, AnyServer(roster, settings, durable.server.take(0), founders));
}

ShardLog::Durable ShardLog::durable_from_log(AnyServer::Durable log) {
  Durable durable;
  durable.server.all.emplace(0, std::move(log));
  return durable;
}

void ShardLog::start(Step& step) {
  server_.start(step);
  drain_notifications(step);
}

void ShardLog::on_settings(Step& step, const Settings& settings) {
  server_.with_part(step, 0, [&](AnyServer& server) { server.on_settings(step, settings); });
}

std::string ShardLog::on_admin_command(Step& step, std::string_view command_line) {
  std::string refused;
  server_.with_part(
      step, 0, [&](AnyServer& server) { refused = server.on_admin_command(step, command_line); });
  drain_notifications(step);
  return refused;
}

bool ShardLog::replicate_or_confirm_leader(Step& step, const std::optional<core::Packed>& record) {
  consensus::ProposeResult taken;
  server_.with_part(step, 0, [&](AnyServer& server) {
    taken = record ? server.propose(step, *record) : server.read(step, ++reads_);
  });
  awaited_entry_ = record ? taken.index : 0;
  awaited_read_ = !record && taken ? reads_ : 0;
  drain_notifications(step);
  return static_cast<bool>(taken);
}

void ShardLog::compact(Step& step, const core::Packed& image) {
  records_ = {image};
  server_.with_part(step, 0, [&](AnyServer& server) { server.compact(step, core::encode(image)); });
}

void ShardLog::drain_notifications(Step& step) {
  for (const consensus::Notification& news : server_.find(0)->drain_notifications()) {
    if (const auto* const decided = std::get_if<consensus::DecidedCommand>(&news)) {
      records_.push_back(decided->command);
      if (storage::is_in_use(step)) new_records_.push_back(decided->command);
      if (decided->index == awaited_entry_) awaited_entry_ = 0;
    } else if (const auto* const readable = std::get_if<consensus::ReadReady>(&news)) {
      if (readable->read == awaited_read_) awaited_read_ = 0;
    } else if (const auto* const restored = std::get_if<consensus::RestoredSnapshot>(&news)) {
      try {
        records_ = {core::decode<core::Packed>(restored->state)};
        storage::reload(step);
      } catch (const core::Malformed&) {
        records_.clear();
        step.refuse("the snapshot cannot be read: starting with an empty shard");
      }
    }
  }
}

}  // namespace replicated
