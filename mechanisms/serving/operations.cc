#include "mechanisms/serving/operations.h"

#include <algorithm>

#include "mechanisms/core/offer.h"
#include "mechanisms/interfaces/identity.h"
#include "mechanisms/interfaces/store/access.h"
#include "mechanisms/interfaces/store/perform.h"

namespace serving {
namespace {

bool returns_new_value(Function function) {
  return function == Function::append || function == Function::add || function == Function::insert;
}

// Collects an operation's writes on top of the store's values, for clients::compute_writes().
struct PendingWrites {
  const std::function<const std::string*(const std::string&)>& stored;
  std::vector<WriteResult::Write> writes;

  auto find_write(const std::string& key) {
    return std::find_if(writes.begin(), writes.end(),
                        [&](const WriteResult::Write& item) { return item.key == key; });
  }
  const std::string* find(const std::string& key) {
    const auto it = find_write(key);
    return it == writes.end() ? stored(key) : it->value ? &*it->value : nullptr;
  }
  void put(const std::string& key, std::optional<std::string> value) {
    if (const auto it = find_write(key); it != writes.end()) it->value = std::move(value);
    else writes.push_back({key, std::move(value)});
  }
  void erase(const std::string& key) { put(key, std::nullopt); }
};

}  // namespace

bool is_valid_request(const clients::KvOperation& operation) {
  return core::is_store_function(operation.function) &&
         (operation.function != core::Function::txn ||
          !clients::parse_accesses(operation.value).empty());
}

Request to_request(const clients::KvOperation& operation) {
  Request request;
  request.function = operation.function;
  request.endpoint = operation.endpoint;
  request.key = operation.key;
  request.value = operation.value;
  request.expected = operation.expected;
  request.headers = operation.headers;
  if (request.function == Function::txn)
    request.key = clients::parse_accesses(request.value).at(0).key;
  return request;
}

core::Invocation to_invocation(const Request& request, const storage::InitialData& initial_data) {
  core::Invocation call{.function = request.function,
                        .key = request.key,
                        .value = request.value,
                        .expected = request.expected};
  const auto note_initial = [&](const std::string& key) {
    if (const std::string* const value = initial_data.find(key)) call.initial[key] = *value;
  };
  if (request.function == Function::txn)
    call.value = clients::to_edn(clients::parse_accesses(request.value));
  if (request.function == Function::statements) {
    const std::vector<transactions::Access> accesses = transactions::parse_accesses(request.value);
    call.function = Function::txn;
    call.value = transactions::to_edn(accesses, request.trace_id());
    for (const transactions::Access& access : accesses) note_initial(access.key);
  }
  if (initial_data.keys > 0 && core::is_store_function(request.function))
    std::ranges::for_each(keys_of(request), note_initial);
  return call;
}

void add_token(Request& request, const std::string& authorization) {
  if (!authorization.empty())
    request.headers.try_emplace(interfaces::kAuthorization, authorization);
}

core::Outcome to_outcome(Status status) {
  if (is_answered(status)) return core::Outcome::ok;
  return status == Status::timed_out ? core::Outcome::unknown : core::Outcome::failed;
}

// To the checkers, a failure without a value means that the operation's condition did not hold.
core::Completion to_completion(Function function, const Reply& reply) {
  using core::Outcome;
  const bool conditional =
      function == Function::del || function == Function::cas || function == Function::create;
  const bool returns = function == Function::get || function == Function::add ||
                       function == Function::txn || function == Function::call ||
                       core::kQueryOperations.contains(function);
  if (reply.status == Status::ok)
    return {.outcome = Outcome::ok,
            .value = returns ? std::optional(reply.value) : std::nullopt,
            .siblings = reply.siblings};
  if (is_answered(reply.status)) {
    const bool refused =
        conditional || (reply.status == Status::mismatch && function != Function::call);
    return {.outcome = refused ? Outcome::failed : Outcome::ok,
            .declined = conditional || reply.status == Status::mismatch};
  }
  core::Completion failure{.outcome = Outcome::failed, .reason = reply.reason};
  if (is_denied(reply.status)) failure.value = core::name_of(reply.status);
  if (reply.status == Status::timed_out || function == Function::del)
    failure.outcome = Outcome::unknown;
  else if (reply.status == Status::unsupported) failure.value = reply.value;
  else if (conditional) failure.value = core::name_of(reply.status);
  return failure;
}

interfaces::Call to_library_call(const Request& request, core::Duration timeout) {
  return {.id = request.id,
          .trace = request.trace_id(),
          .user = request.user,
          .function = request.function,
          .key = request.key,
          .value = request.value,
          .expected = request.expected,
          .topic = request.endpoint,
          .timeout = timeout,
          .session = request.session,
          .outbox = request.outbox};
}

Reply to_reply(const interfaces::CallResult& result) {
  constexpr std::array kStatuses{Status::ok,       Status::absent,      Status::mismatch,
                                 Status::aborted,  Status::unavailable, Status::unsupported,
                                 Status::timed_out};
  static_assert(kStatuses.size() == names(interfaces::CallStatus{}).size());
  Reply reply = make_reply(kStatuses[static_cast<std::size_t>(result.status)]);
  reply.id = result.id;
  reply.value = reply.status == Status::unsupported ? result.reason : result.value;
  reply.version = result.version;
  reply.siblings = result.siblings;
  reply.items = result.rows;
  reply.session = result.session;
  return reply;
}

std::vector<std::string> keys_of(const Request& request) {
  if (request.function == Function::txn)
    return clients::keys_of(clients::parse_accesses(request.value));
  return {request.key};
}

std::vector<std::string> written_keys(const Request& request) {
  if (request.function == Function::txn)
    return clients::keys_of(clients::parse_accesses(request.value), true);
  if (!is_write(request.function) || !core::is_store_function(request.function)) return {};
  return {request.key};
}

Reply unsupported_reply(std::string_view why) {
  Reply reply;
  reply.status = Status::unsupported;
  reply.value = why;
  return reply;
}

WriteResult compute_writes(const Request& request,
                           const std::function<const std::string*(const std::string& key)>& find) {
  struct Command {
    core::Function function;
    const std::string &key, &value, &expected;
  };
  struct Result {
    Status status;
    std::optional<std::string> value;
  };
  PendingWrites data{find, {}};
  const Result result = clients::perform<Result>(
      data, Command{request.function, request.key, request.value, request.expected});
  // A delete counts as a write even if it finds nothing, so that its version orders it among the
  // others.
  if (request.function == Function::del) data.erase(request.key);
  WriteResult done{{}, std::move(data.writes)};
  done.reply.status = result.status;
  const bool grew = result.status == Status::ok && returns_new_value(request.function);
  done.reply.value = (grew ? done.writes.front().value : result.value).value_or("");
  return done;
}

bool had_no_effect(const Request& request, const Reply& reply) {
  return reply.status == Status::mismatch ||
         (reply.status == Status::absent && request.function == Function::cas);
}

// Without a version it may not be the newest: it could be a resent write that has since been
// overwritten. A replicated store does not return the value after an append or insert.
std::optional<std::string> value_after(const Request& request, const Reply& reply) {
  const Function function = request.function;
  if (reply.status != Status::ok || reply.version == 0) return std::nullopt;
  if (function == Function::put || function == Function::cas || function == Function::create)
    return request.value;
  if (returns_new_value(function) && !reply.value.empty()) return reply.value;
  return std::nullopt;
}

}  // namespace serving
