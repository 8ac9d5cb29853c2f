#include "labs/gateways/resp/resp_transaction.h"

#include "labs/gateways/resp/resp_session.h"

namespace gateways {
namespace {

constexpr const char* kTransactionTooLarge = "ERR the transaction is too large for this gateway";

// Gathers the replies of queued commands, which EXEC sends as one array.
struct GatheredReplies final : Line {
  std::vector<std::string> replies;
  std::uint64_t place() override {
    replies.emplace_back();
    return replies.size() - 1;
  }
  void fill(std::uint64_t at, std::string reply) override { replies[at] = std::move(reply); }
  bool hold(std::uint64_t, std::size_t) override { return true; }
  void reserve(std::uint64_t, std::size_t, std::size_t, std::function<void()> then) override { then(); }
  void release(std::uint64_t) override {}
  void finish_first(std::uint64_t) override {}
  void hang_up() override {}
};

}  // namespace

bool RespTransaction::make_room(const std::vector<std::string>& request) {
  words += request.size();
  for (const std::string& word : request) bytes += word.size();
  return words <= kMostWords && bytes <= kMostQueued;
}

std::string RespTransaction::queue(const RespCommand& command, std::vector<std::string> request) {
  if (!make_room(request)) {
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
  if (!transaction.make_room(c.words)) return c.answer(resp_error(kTransactionTooLarge));
  if (!transaction.watched) transaction.watched = std::make_shared<std::map<std::string, WatchedKey>>();
  c.answer.finish_first();
  const auto awaited = std::make_shared<std::size_t>(c.words.size() - 1);
  for (std::size_t i = 1; i < c.words.size(); ++i)
    read_in_order(c.store().keys(), c.turn(), c.words[i],
                  [awaited, key = c.words[i], &keys = c.store().keys(), watched = transaction.watched, answer = c.answer](
                      const Answer& done, const std::string& value) {
                    WatchedKey seen{{}, keys.count_writes(key)};
                    seen.writes_then = *seen.writes;
                    if (done.outcome == core::Outcome::ok) seen.fingerprint = core::fingerprint(0, value);
                    watched->try_emplace(key, std::move(seen));
                    if (--*awaited == 0) answer(resp_simple("OK"));
                  });
}

void exec(const RespCall& c) {
  if (!c.session.transaction.open) return c.answer(resp_error("ERR EXEC without MULTI"));
  RespTransaction asked = std::exchange(c.session.transaction, {});
  if (asked.doomed) return c.answer(resp_error("EXECABORT Transaction discarded because of previous errors."));
  // Not refused at MULTI, because the commands that a client has pipelined after it would then run one by one.
  if (!c.gateway().asker.can(core::Function::txn))
    return c.answer(resp_error("EXECABORT This store has no transactions. Try the lab commit-wait."));
  const auto gathered = std::make_shared<GatheredReplies>();
  KeyTransaction transaction{
      c.turn(), {}, {}, [gathered, answer = c.answer](const Answer& done) {
        if (done.outcome == core::Outcome::ok) answer(resp_array(gathered->replies));
        else answer(done.outcome == core::Outcome::failed && done.why.empty() ? "*-1\r\n" : resp_trouble(done, true));
      }};
  if (asked.watched) transaction.watched = std::move(*asked.watched);
  c.store().collecting = &transaction;
  for (auto& [command, words] : asked.queued) command->run({c.session, *command, words, 0, Reply(gathered)});
  c.store().collecting = nullptr;
  c.answer.hold(c.bytes + asked.bytes);
  c.answer.finish_first();
  run_transaction(c.store().keys(), std::move(transaction));
}

}  // namespace resp
}  // namespace gateways
