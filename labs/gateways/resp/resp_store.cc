#include "labs/gateways/resp/resp_store.h"

#include <chrono>
#include <utility>

#include "labs/gateways/resp/resp_codec.h"

namespace gateways {

using core::Outcome;

std::string resp_failure_reply(const OperationResult& answer, bool writes) {
  if (answer.outcome == Outcome::failed)
    return resp_error("ERR not done: " +
                      (answer.why.empty() ? "the cluster refused it" : answer.why));
  const std::string why = answer.why.empty() ? "the request timed out" : answer.why;
  return resp_error("ERR " + why + (writes ? "; it may or may not have been applied" : ""));
}

long long RespStore::unix_time_ms() {
  return std::chrono::duration_cast<std::chrono::milliseconds>(
             std::chrono::system_clock::now().time_since_epoch())
      .count();
}

void RespStore::submit(const std::string& key, KeyCommand command) {
  if (collecting != nullptr) collecting->commands.emplace_back(key, std::move(command));
  else keys_.submit(key, std::move(command));
}

void RespStore::read(Ticket turn, const std::string& key, FormatReply answer, ReplyCallback then) {
  submit(key,
         {KeyCommand::Kind::read, turn,
          [this, key, answer = std::move(answer)](const OperationResult& got) {
            if (!got.siblings.empty()) ++siblings;
            const auto found = decode_value(got.value, unix_time_ms());
            ++(found.value ? hits : misses);
            if (found.expired) purge_expired(key);
            return KeyChange{KeyChange::Action::keep, answer(found.value)};
          },
          [then = std::move(then)](const OperationResult& done, bool wrote, std::string reply) {
            then(done.outcome == Outcome::ok ? std::move(reply) : resp_failure_reply(done, wrote));
          }});
}

void RespStore::write(Ticket turn, const std::string& key, const ExpiringValue& value,
                      const std::string& answer, ReplyCallback then) {
  submit(key,
         {KeyCommand::Kind::overwrite, turn,
          [stored = encode_value(value), answer](const OperationResult&) {
            return KeyChange{KeyChange::Action::write, answer, stored};
          },
          [then = std::move(then)](const OperationResult& done, bool wrote, std::string reply) {
            then(done.outcome == Outcome::ok ? std::move(reply) : resp_failure_reply(done, wrote));
          }});
}

void RespStore::remove(Ticket turn, const std::string& key, ReplyCallback then) {
  submit(key,
         {KeyCommand::Kind::erase, turn,
          [](const OperationResult& got) {
            const bool there = decode_value(got.value, unix_time_ms()).value.has_value();
            return KeyChange{got.value ? KeyChange::Action::remove : KeyChange::Action::keep,
                             resp_integer(there ? 1 : 0)};
          },
          [then = std::move(then)](const OperationResult& done, bool wrote, std::string reply) {
            then(done.outcome == Outcome::ok ? std::move(reply)
                 : key_was_absent(done)      ? resp_integer(0)
                                             : resp_failure_reply(done, wrote));
          }});
}

void RespStore::update(Ticket turn, const std::string& key, UpdateFunction how,
                       ReplyCallback then) {
  submit(key,
         {KeyCommand::Kind::alter, turn,
          [this, how = std::move(how)](const OperationResult& got) {
            if (!got.siblings.empty()) ++siblings;
            return to_key_change(got, how(decode_value(got.value, unix_time_ms()).value));
          },
          [then = std::move(then)](const OperationResult& done, bool wrote, std::string reply) {
            then(done.outcome == Outcome::ok ? std::move(reply) : resp_failure_reply(done, wrote));
          }});
}

KeyChange RespStore::to_key_change(const OperationResult& found, const RespChange& change) const {
  using Do = RespChange::Action;
  // A compare-and-swap can create a value but not delete one, so an empty value represents absence.
  const bool nothing_there = !found.value || (supports_cas() && found.value->empty());
  if (change.what == Do::leave || (change.what == Do::remove && nothing_there))
    return {KeyChange::Action::keep, change.answer};
  if (change.what == Do::write)
    return {KeyChange::Action::write, change.answer, encode_value(change.value)};
  return {supports_cas() ? KeyChange::Action::write : KeyChange::Action::remove, change.answer};
}

// This only frees memory, so nothing waits for it or checks the result.
void RespStore::purge_expired(const std::string& key) {
  if (!sweeping_.insert(key).second) return;
  auto over = std::make_shared<bool>(false);  // The current value has expired.
  update(
      cluster_.current_ticket(), key,
      [over](const std::optional<ExpiringValue>& there) {
        *over = !there;
        return RespChange{there ? RespChange::Action::leave : RespChange::Action::remove, ""};
      },
      [this, key, over](const std::string& reply) {
        sweeping_.erase(key);
        if (*over && reply.empty()) ++expired;
      });
}

}  // namespace gateways
