#include "mechanisms/serving/request_mix.h"

#include "mechanisms/core/text.h"
#include "mechanisms/interfaces/store/access.h"
#include "mechanisms/serving/gateway/body.h"
#include "mechanisms/serving/operations.h"

namespace serving {
namespace {

// The first operation of an action.
core::Function function_of(workload::OperationType action) {
  using workload::OperationType;
  if (action == OperationType::update || action == OperationType::insert)
    return core::Function::put;
  if (action == OperationType::append) return core::Function::append;
  return action == OperationType::remove ? core::Function::del : core::Function::get;
}

std::string card_number(core::Rng& rng) {
  std::string number = std::to_string(4000 + rng.below(1000));
  for (int i = 0; i < 3; ++i) number += "-" + std::to_string(1000 + rng.below(9000));
  return number;
}

std::string parse_put_many(const std::vector<std::string>& words, clients::KvOperation& into) {
  std::uint64_t count = 0, bytes = 0;
  if (!core::parse(words[1], count) || !core::parse(words[2], bytes) || count < 1 ||
      count > 10000 || bytes > 64 * 1024 || count * bytes > 16 * 1024 * 1024)
    return "a transaction must have 1 to 10000 keys of at most 64 KiB each, and at most 16 MiB in "
           "total";
  std::vector<clients::Access> puts;
  for (std::uint64_t i = 0; i < count; ++i)
    puts.push_back({true, "batch-" + std::to_string(i), std::string(bytes, '-')});
  into = {Function::txn, "", clients::format_accesses(puts), ""};
  return "";
}

std::string parse_statements(const std::vector<std::string>& words, clients::KvOperation& into) {
  into.function = Function::statements;
  for (std::size_t i = 1; i < words.size(); ++i)
    into.value += (i > 1 ? " " : "") + clients::quote_word(words[i]);
  return transactions::parse_accesses(into.value).empty()
             ? "expected statements, such as: txn get a1 require 5 add a1 -5 add a2 5"
             : "";
}

}  // namespace

RequestMix::RequestMix(const core::Roster& roster, const UsersSettings& settings)
    : offer_(
          settings.routing.forwarding_contract({.name = "", .connections = roster.upstream}).offer),
      request_names_(request_names(offer_)),
      source_(roster.self),
      keys_(settings.keys),
      transactions_(settings.txn, settings.keys) {
  if (request_names_.empty()) request_names_.emplace_back(core::kStoreRequests);
}

void RequestMix::set(const UsersSettings& before, const UsersSettings& settings) {
  if (settings.keys != before.keys) keys_ = workload::KeyGenerator(settings.keys);
  transactions_ = {settings.txn, settings.keys};
}

// --- Drawing.

std::string RequestMix::new_value(Step& step, const UsersSettings& settings) {
  if (settings.secret_values) return card_number(*step.rng);
  return source_.value(step.numbers->next(), settings.value_bytes);
}

const std::string& RequestMix::draw_request_name(core::Rng& rng,
                                                 const UsersSettings& settings) const {
  if (request_names_.size() == 1) return request_names_[0];
  double total = 0;
  for (const std::string& name : request_names_) total += settings.weight_of(name);
  double left = rng.uniform01() * total;
  for (const std::string& name : request_names_) {
    left -= settings.weight_of(name);
    if (left < 0) return name;
  }
  return request_names_.back();
}

RequestMix::Draw RequestMix::draw(Step& step, const UsersSettings& settings) {
  if (const std::string& name = draw_request_name(*step.rng, settings);
      name != core::kStoreRequests)
    return {{.function = Function::call,
             .key = keys_.pick(*step.rng),
             .value = new_value(step, settings),
             .expected = "",
             .endpoint = name}};
  const bool has_only_statements =
      offer_.operations.contains(Function::statements) && !offer_.is_store();
  if (settings.txn.total_share() == 0 && !has_only_statements)
    return draw_store_operation(step, settings);
  const clients::TransactionMix::Lists lists{.reads = settings.mix.reads,
                                             .value_bytes = settings.value_bytes,
                                             .life = step.numbers->next(),
                                             .rounds = ++transactions_drawn_ / settings.sessions};
  return {{Function::statements, "", transactions_.draw(*step.rng, source_, lists), ""}};
}

RequestMix::Draw RequestMix::draw_store_operation(Step& step, const UsersSettings& settings) {
  using workload::OperationType;
  core::Rng& rng = *step.rng;
  const workload::MixSettings& mix = settings.mix;
  const std::uint64_t life = step.numbers->next();
  if (rng.chance(mix.transactions))
    return {source_.draw_transaction(rng, keys_, mix.reads, life, settings.value_bytes)};
  const OperationType action = workload::draw_action(rng, mix);
  std::string key = action == OperationType::insert          ? keys_.add()
                    : mix.mix == workload::MixPreset::ycsb_d ? keys_.pick_latest(rng)
                                                             : keys_.pick(rng);
  const Function update =
      clients::OperationGenerator::draw_data_type(rng, mix.counters, mix.sets, key);
  Draw drawn;
  Function function = function_of(action);
  if (update != Function::put && action != OperationType::read && action != OperationType::scan)
    function = update;
  else if (action == OperationType::read_modify_write) drawn.then = Function::put;
  else if (action == OperationType::compare_and_swap) drawn.then = Function::cas;
  clients::KvOperation& operation = drawn.operation;
  operation = source_.make_operation(rng, function, std::move(key), life, settings.value_bytes);
  if (action == OperationType::scan)
    operation = {Function::scan, operation.key, operation.key + "~", ""};
  if (function == Function::put && settings.secret_values) operation.value = card_number(rng);
  if (function == Function::put && settings.values > 0)
    operation.value = "v" + std::to_string(1 + rng.below(settings.values));
  return drawn;
}

// --- Commands.

bool RequestMix::supports(const clients::KvOperation& operation) const {
  if (operation.function == Function::call) return offer_.has_endpoint(operation.endpoint);
  return is_valid_request(operation) && offer_.operations.contains(operation.function);
}

std::string RequestMix::parse_call(const std::vector<std::string>& words,
                                   clients::KvOperation& into) const {
  if (!offer_.has_endpoint(words[1]))
    return "nothing that it is connected to has an endpoint `" + words[1] + "`";
  into = {.function = Function::call,
          .key = words.size() > 2 ? words[2] : keys_.name(0),
          .value = words.size() > 3 ? words[3] : "1",
          .expected = "",
          .endpoint = words[1]};
  if (words.size() > 3) declare_body(into.headers);
  return "";
}

std::string RequestMix::parse(const std::vector<std::string>& words,
                              clients::KvOperation& into) const {
  const std::string verb = words.empty() ? "" : words[0];
  if (verb == "call" && words.size() >= 2 && words.size() <= 4) return parse_call(words, into);
  if (verb == "txn" && offer_.operations.contains(Function::statements))
    return parse_statements(words, into);
  if (verb == "put-many" && words.size() == 3)
    return offer_.operations.contains(Function::txn) ? parse_put_many(words, into)
                                                     : "the store has no transactions";
  if (verb == "find" && words.size() == 2) {
    into = {Function::find, "", words[1], ""};
    return offer_.operations.contains(Function::find) ? "" : "only an indexed table finds by value";
  }
  if (verb == "scan" && words.size() == 3) {
    into = {Function::scan, words[1], words[2], ""};
    return "";
  }
  return clients::parse_operation(words, into) && supports(into)
             ? ""
             : clients::format_expected_commands(kCommands);
}

}  // namespace serving
