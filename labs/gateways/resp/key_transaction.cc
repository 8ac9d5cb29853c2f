#include "labs/gateways/resp/key_transaction.h"

#include <set>

#include "mechanisms/interfaces/store/transaction.h"

namespace gateways {
namespace {

class OptimisticTransaction : public std::enable_shared_from_this<OptimisticTransaction> {
 public:
  OptimisticTransaction(KeyBatcher& keys, KeyTransaction transaction)
      : keys_(keys), wanted_(std::move(transaction)) {
    for (const auto& [key, watch] : wanted_.watched) {
      read_[key];
      validated_.insert(key);
    }
    for (const auto& [key, command] : wanted_.commands)
      if (read_.try_emplace(key).second && command.kind != KeyCommand::Kind::overwrite)
        validated_.insert(key);
  }

  // Keys that it only overwrites are read too, which orders it after the commands that its client
  // pipelined earlier.
  void read_keys() {
    awaited_ = read_.size();
    if (awaited_ == 0) return end({});
    for (auto& entry : read_)
      read_after_pending_commands(
          keys_, wanted_.turn, entry.first,
          [self = shared_from_this(), &entry](const OperationResult& done, std::string value) {
            entry.second = std::move(value);
            self->unreadable_ |= done.outcome != core::Outcome::ok;
            if (--self->awaited_ == 0) self->commit();
          });
  }

 private:
  static constexpr int kAttempts = 100;
  static constexpr std::size_t kReplyBytes = 8u << 20;

  void commit() {
    if (unreadable_) return fail("a key could not be read");
    for (const auto& [key, watch] : wanted_.watched)
      if (watch.fingerprint != core::fingerprint(0, read_.at(key)) ||
          *watch.writes != watch.writes_then)
        return fail("");
    if (!run_commands_locally()) return fail("the replies would be too large");
    std::vector<clients::Access> accesses;
    for (const std::string& key : validated_) accesses.push_back({false, key, {}, read_.at(key)});
    for (const auto& [key, value] : written_) accesses.push_back({true, key, value});
    keys_.cluster_client().submit(
        wanted_.turn, {core::Function::txn, "", clients::format_accesses(accesses), ""},
        [self = shared_from_this()](const OperationResult& done) { self->on_commit(done); });
  }

  bool run_commands_locally() {
    written_.clear();
    replies_.clear();
    std::size_t bytes = 0;
    for (const auto& [key, command] : wanted_.commands) {
      OperationResult found;
      if (const std::string& value = (written_.contains(key) ? written_ : read_).at(key);
          !value.empty())
        found.value = value;
      KeyChange change = command.change(found);
      if (change.what != KeyChange::Action::keep) written_[key] = std::move(change.value);
      if ((bytes += change.reply.size()) > kReplyBytes) return false;
      replies_.push_back(std::move(change.reply));
    }
    return true;
  }

  void on_commit(const OperationResult& done) {
    if (done.outcome != core::Outcome::failed)
      for (const auto& [key, value] : written_) keys_.record_write(key);
    if (done.outcome != core::Outcome::failed || done.refused) return end(done);
    if (++attempts_ == kAttempts) return fail("the store aborted every attempt");
    keys_.cluster_client().after(keys_.backoff(attempts_) * attempts_,
                                 [self = shared_from_this()] { self->read_keys(); });
  }

  void fail(std::string why) { end({core::Outcome::failed, {}, {}, std::move(why)}); }
  void end(const OperationResult& done) {
    replies_.resize(wanted_.commands.size());
    for (std::size_t i = 0; i < replies_.size(); ++i)
      wanted_.commands[i].second.then(done, true, std::move(replies_[i]));
    wanted_.then(done);
  }

  KeyBatcher& keys_;
  KeyTransaction wanted_;
  std::map<std::string, std::string> read_, written_;
  std::set<std::string> validated_;  // The outcome depends on what these keys held.
  std::vector<std::string> replies_;
  std::size_t awaited_ = 0;
  bool unreadable_ = false;
  int attempts_ = 0;
};

}  // namespace

void run_transaction(KeyBatcher& keys, KeyTransaction transaction) {
  std::make_shared<OptimisticTransaction>(keys, std::move(transaction))->read_keys();
}

void read_after_pending_commands(
    KeyBatcher& keys, ClusterClient::Ticket turn, const std::string& key,
    std::function<void(const OperationResult& done, std::string value)> then) {
  keys.submit(key, {KeyCommand::Kind::read, turn,
                    [](const OperationResult& found) {
                      return KeyChange{KeyChange::Action::keep, found.value.value_or("")};
                    },
                    [then = std::move(then)](const OperationResult& done, bool, std::string value) {
                      then(done, std::move(value));
                    }});
}

}  // namespace gateways
