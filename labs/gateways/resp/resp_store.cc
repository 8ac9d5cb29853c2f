#include "labs/gateways/resp/resp_store.h"

#include <chrono>
#include <utility>

#include "labs/gateways/resp/resp_words.h"

namespace gateways {

using core::Outcome;

std::string resp_trouble(const Answer& answer, bool writes) {
  if (answer.outcome == Outcome::failed)
    return resp_error("ERR not done: " + (answer.why.empty() ? "the cluster refused it" : answer.why));
  const std::string why = answer.why.empty() ? "the request timed out" : answer.why;
  return resp_error("ERR " + why + (writes ? "; it may or may not have been applied" : ""));
}

long long RespStore::now() {
  return std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::system_clock::now().time_since_epoch()).count();
}

void RespStore::give(const std::string& key, KeyCommand command) {
  if (collecting != nullptr) collecting->commands.emplace_back(key, std::move(command));
  else keys_.give(key, std::move(command));
}

void RespStore::read(Turn turn, const std::string& key, FormatReply answer, Said then) {
  give(key, {KeyCommand::Kind::read, turn,
             [this, key, answer = std::move(answer)](const Answer& got) {
               if (!got.siblings.empty()) ++siblings;
               const auto found = unpacked(got.value, now());
               ++(found.value ? hits : misses);
               if (found.expired) sweep(key);
               return KeyChange{KeyChange::Do::keep, answer(found.value)};
             },
             [then = std::move(then)](const Answer& done, bool wrote, std::string reply) {
               then(done.outcome == Outcome::ok ? std::move(reply) : resp_trouble(done, wrote));
             }});
}

void RespStore::write(Turn turn, const std::string& key, const RespValue& value, const std::string& answer, Said then) {
  give(key, {KeyCommand::Kind::overwrite, turn,
             [stored = packed(value), answer](const Answer&) {
               return KeyChange{KeyChange::Do::write, answer, stored};
             },
             [then = std::move(then)](const Answer& done, bool wrote, std::string reply) {
               then(done.outcome == Outcome::ok ? std::move(reply) : resp_trouble(done, wrote));
             }});
}

void RespStore::remove(Turn turn, const std::string& key, Said then) {
  give(
      key,
      {KeyCommand::Kind::erase, turn,
       [](const Answer& got) {
         const bool there = unpacked(got.value, now()).value.has_value();
         return KeyChange{got.value ? KeyChange::Do::remove : KeyChange::Do::keep, resp_integer(there ? 1 : 0)};
       },
       [then = std::move(then)](const Answer& done, bool wrote, std::string reply) {
         then(done.outcome == Outcome::ok ? std::move(reply) : found_nothing(done) ? resp_integer(0) : resp_trouble(done, wrote));
       }});
}

void RespStore::alter(Turn turn, const std::string& key, Alter how, Said then) {
  give(key, {KeyCommand::Kind::alter, turn,
             [this, how = std::move(how)](const Answer& got) {
               if (!got.siblings.empty()) ++siblings;
               return changed(got, how(unpacked(got.value, now()).value));
             },
             [then = std::move(then)](const Answer& done, bool wrote, std::string reply) {
               then(done.outcome == Outcome::ok ? std::move(reply) : resp_trouble(done, wrote));
             }});
}

KeyChange RespStore::changed(const Answer& found, const RespChange& change) const {
  using Do = RespChange::Do;
  // A compare-and-swap can create a value but not delete one, so an empty value represents absence.
  const bool nothing_there = !found.value || (swaps() && found.value->empty());
  if (change.what == Do::leave || (change.what == Do::remove && nothing_there)) return {KeyChange::Do::keep, change.answer};
  if (change.what == Do::write) return {KeyChange::Do::write, change.answer, packed(change.value)};
  return {swaps() ? KeyChange::Do::write : KeyChange::Do::remove, change.answer};
}

// This only frees memory, so nothing waits for it or checks the result.
void RespStore::sweep(const std::string& key) {
  if (!sweeping_.insert(key).second) return;
  auto over = std::make_shared<bool>(false);  // The current value has expired.
  alter(
      cluster_.now(), key,
      [over](const std::optional<RespValue>& there) {
        *over = !there;
        return RespChange{there ? RespChange::Do::leave : RespChange::Do::remove, ""};
      },
      [this, key, over](const std::string& said) {
        sweeping_.erase(key);
        if (*over && said.empty()) ++expired;
      });
}

}  // namespace gateways
