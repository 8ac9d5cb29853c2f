#include "labs/gateways/resp/key_transaction.h"

#include <set>

#include "mechanisms/interfaces/store/transaction.h"

namespace gateways {
namespace {

class OptimisticRun : public std::enable_shared_from_this<OptimisticRun> {
 public:
  OptimisticRun(KeyCommands& keys, KeyTransaction transaction) : keys_(keys), wanted_(std::move(transaction)) {
    for (const auto& [key, watch] : wanted_.watched) read_[key], validated_.insert(key);
    for (const auto& [key, command] : wanted_.commands)
      if (read_.try_emplace(key).second && command.kind != KeyCommand::Kind::overwrite) validated_.insert(key);
  }

  // Keys that it only overwrites are read too, which orders it after the commands that its client pipelined earlier.
  void read() {
    awaited_ = read_.size();
    if (awaited_ == 0) return end({});
    for (auto& one : read_)
      read_in_order(keys_, wanted_.turn, one.first, [self = shared_from_this(), &one](const Answer& done, std::string value) {
        one.second = std::move(value);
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
      if (watch.fingerprint != core::fingerprint(0, read_.at(key)) || *watch.writes != watch.writes_then) return fail("");
    if (!execute()) return fail("the replies would be too large");
    std::vector<clients::Access> accesses;
    for (const std::string& key : validated_) accesses.push_back({false, key, {}, read_.at(key)});
    for (const auto& [key, value] : written_) accesses.push_back({true, key, value});
    keys_.asker().ask(wanted_.turn, {core::Function::txn, "", clients::in_words(accesses), ""},
                      [self = shared_from_this()](const Answer& done) { self->on_commit(done); });
  }

  bool execute() {
    written_.clear(), replies_.clear();
    std::size_t bytes = 0;
    for (const auto& [key, command] : wanted_.commands) {
      Answer found;
      if (const std::string& value = (written_.contains(key) ? written_ : read_).at(key); !value.empty()) found.value = value;
      KeyChange change = command.change(found);
      if (change.what != KeyChange::Do::keep) written_[key] = std::move(change.value);
      if ((bytes += change.reply.size()) > kReplyBytes) return false;
      replies_.push_back(std::move(change.reply));
    }
    return true;
  }

  void on_commit(const Answer& done) {
    if (done.outcome != core::Outcome::failed)
      for (const auto& [key, value] : written_) keys_.note_write(key);
    if (done.outcome != core::Outcome::failed || !done.why.empty()) return end(done);
    if (++attempts_ == kAttempts) return fail("the store aborted every attempt");
    keys_.asker().after(keys_.backoff(attempts_) * attempts_, [self = shared_from_this()] { self->read(); });
  }

  void fail(std::string why) { end({core::Outcome::failed, {}, {}, std::move(why)}); }
  void end(const Answer& done) {
    replies_.resize(wanted_.commands.size());
    for (std::size_t i = 0; i < replies_.size(); ++i) wanted_.commands[i].second.then(done, true, std::move(replies_[i]));
    wanted_.then(done);
  }

  KeyCommands& keys_;
  KeyTransaction wanted_;
  std::map<std::string, std::string> read_, written_;
  std::set<std::string> validated_;  // The outcome depends on what these keys held.
  std::vector<std::string> replies_;
  std::size_t awaited_ = 0;
  bool unreadable_ = false;
  int attempts_ = 0;
};

}  // namespace

void run_transaction(KeyCommands& keys, KeyTransaction transaction) {
  std::make_shared<OptimisticRun>(keys, std::move(transaction))->read();
}

void read_in_order(KeyCommands& keys, ClusterClient::Turn turn, const std::string& key,
                   std::function<void(const Answer& done, std::string value)> then) {
  keys.give(key, {KeyCommand::Kind::read, turn,
                  [](const Answer& found) {
                    return KeyChange{KeyChange::Do::keep, found.value.value_or("")};
                  },
                  [then = std::move(then)](const Answer& done, bool, std::string value) { then(done, std::move(value)); }});
}

}  // namespace gateways
