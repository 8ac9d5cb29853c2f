#include "mechanisms/coordination/update.h"

#include <algorithm>

#include "mechanisms/interfaces/store/perform.h"

namespace coordination {

OptimisticUpdate::OptimisticUpdate(clients::KvOperation wants)
    : wants_(std::move(wants)), keys_{wants_.key} {
  if (wants_.function != core::Function::txn) return;
  auto accesses = clients::parse_accesses(wants_.value);
  std::erase_if(accesses, [](const clients::Access& access) { return access.writes; });
  keys_ = clients::keys_of(accesses);
}

SessionClient::Call OptimisticUpdate::next_call() {
  if (read_ < keys_.size()) return Read{.line = {}, .path = path_of(keys_[read_])};
  struct UpdateResult {
    enum class Status { ok, absent, mismatch } status;
    std::optional<std::string> value;
  };
  std::map<std::string, std::string> after = found_;
  clients::MapData data{after};
  const auto computed = clients::perform<UpdateResult>(data, wants_);
  applies_ = computed.status == UpdateResult::Status::ok;
  result_ = computed.value;
  std::vector<Change> changes;
  for (const std::string& key : keys_) {
    const auto before = found_.find(key);
    if (before != found_.end())
      changes.push_back({ChangeType::compare, path_of(key), before->second});
    else {
      changes.push_back({ChangeType::create, path_of(key)});
      changes.push_back({ChangeType::remove, path_of(key)});
    }
  }
  const bool is_txn = wants_.function == core::Function::txn;
  if (applies_)
    for (const std::string& key :
         is_txn ? clients::keys_of(clients::parse_accesses(wants_.value), true) : keys_)
      changes.push_back({ChangeType::put, path_of(key), after.at(key)});
  return changes;
}

std::optional<core::Completion> OptimisticUpdate::on_receive(const SessionReply& reply) {
  const core::Completion refused{0, core::Outcome::failed,
                                 std::string(core::name_of(reply.status))};
  if (read_ < keys_.size()) {
    if (reply.found) found_[keys_[read_]] = reply.found->data;
    else if (reply.status != Status::no_node) return refused;
    ++read_;
    return std::nullopt;
  }
  if (reply.status == Status::ok)
    return core::Completion{0, applies_ ? core::Outcome::ok : core::Outcome::failed, result_};
  // A missing node is a conflict only if it was there before; otherwise it is the parent of a new
  // one.
  const bool gone = reply.status == Status::no_node && !reply.done.empty() &&
                    std::any_of(found_.begin(), found_.end(), [&](const auto& entry) {
                      return path_of(entry.first) == reply.done.back().path;
                    });
  if (!gone && reply.status != Status::bad_version && reply.status != Status::exists)
    return refused;
  read_ = 0;
  found_.clear();
  return std::nullopt;
}

}  // namespace coordination
