#include "labs/gateways/resp/resp_transaction.h"

#include "labs/gateways/resp/resp_session.h"

namespace gateways {
namespace {

constexpr const char* kTransactionTooLarge = "ERR the transaction is too large for this gateway";

// Gathers the replies of queued commands, which EXEC sends as one array.
struct ReplyCollector final : ReplyChannel {
  std::vector<std::string> replies;
  std::uint64_t allocate_slot() override {
    replies.emplace_back();
    return replies.size() - 1;
  }
  void set_reply(std::uint64_t at, std::string reply) override { replies[at] = std::move(reply); }
  bool charge_memory(std::uint64_t, std::size_t) override { return true; }
  void reserve(std::uint64_t, std::size_t, std::size_t, std::function<void()> then) override {
    then();
  }
  void release(std::uint64_t) override {}
  void pause_until_answered(std::uint64_t) override {}
  void close_after_replies() override {}
};

}  // namespace

bool RespTransaction::count_against_queue_limit(const std::vector<std::string>& request) {
  words += request.size();
  for (const std::string& word : request) bytes += word.size();
  return words <= kMaxWords && bytes <= kMaxQueued;
}

std::string RespTransaction::queue(const RespCommand& command, std::vector<std::string> request) {
  if (!count_against_queue_limit(request)) {
    doomed = true;
    return resp_error(kTransactionTooLarge);
  }
  queued.push_back({&command, std::move(request)});
  return resp_simple("QUEUED");
}

namespace resp {

void multi(const RespCall& c) {
  const bool nested = std::exchange(c.session.transaction.open, true);
  c.answer(nested ? resp_error("ERR MULTI calls can not be nested") : resp_simple("OK"));
}

void discard(const RespCall& c) {
  if (!c.session.transaction.open) return c.answer(resp_error("ERR DISCARD without MULTI"));
  unwatch(c);
}

void unwatch(const RespCall& c) {
  c.session.transaction = {};
  c.answer(resp_simple("OK"));
}

void watch(const RespCall& c) {
  RespTransaction& transaction = c.session.transaction;
  if (transaction.open) return c.answer(resp_error("ERR WATCH inside MULTI is not allowed"));
  if (!transaction.count_against_queue_limit(c.words))
    return c.answer(resp_error(kTransactionTooLarge));
  if (!transaction.watched)
    transaction.watched = std::make_shared<std::map<std::string, WatchedKey>>();
  c.answer.pause_until_answered();
  const auto awaited = std::make_shared<std::size_t>(c.words.size() - 1);
  for (std::size_t i = 1; i < c.words.size(); ++i)
    read_after_pending_commands(
        c.store().key_batcher(), c.next_ticket(), c.words[i],
        [awaited, key = c.words[i], &keys = c.store().key_batcher(), watched = transaction.watched,
         answer = c.answer](const OperationResult& done, const std::string& value) {
          WatchedKey watched_key{{}, keys.track_write_count(key)};
          watched_key.writes_then = *watched_key.writes;
          if (done.outcome == core::Outcome::ok)
            watched_key.fingerprint = core::fingerprint(0, value);
          watched->try_emplace(key, std::move(watched_key));
          if (--*awaited == 0) answer(resp_simple("OK"));
        });
}

void exec(const RespCall& c) {
  if (!c.session.transaction.open) return c.answer(resp_error("ERR EXEC without MULTI"));
  RespTransaction asked = std::exchange(c.session.transaction, {});
  if (asked.doomed)
    return c.answer(resp_error("EXECABORT Transaction discarded because of previous errors."));
  // Not refused at MULTI, because the commands that a client has pipelined after it would then run
  // one by one.
  if (!c.gateway().asker.supports(core::Function::txn))
    return c.answer(
        resp_error("EXECABORT This store has no transactions. Try the lab commit-wait."));
  const auto gathered = std::make_shared<ReplyCollector>();
  KeyTransaction transaction{
      c.next_ticket(), {}, {}, [gathered, answer = c.answer](const OperationResult& done) {
        if (done.outcome == core::Outcome::ok) answer(resp_array(gathered->replies));
        else
          answer(done.outcome == core::Outcome::failed && done.why.empty()
                     ? "*-1\r\n"
                     : resp_failure_reply(done, true));
      }};
  if (asked.watched) transaction.watched = std::move(*asked.watched);
  c.store().collecting = &transaction;
  for (auto& [command, arguments] : asked.queued)
    command->run({c.session, *command, arguments, 0, Reply(gathered)});
  c.store().collecting = nullptr;
  c.answer.charge_memory(c.bytes + asked.bytes);
  c.answer.pause_until_answered();
  run_transaction(c.store().key_batcher(), std::move(transaction));
}

}  // namespace resp
}  // namespace gateways
