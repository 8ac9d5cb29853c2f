#include "mechanisms/security/encryption/encryptor.h"

#include "mechanisms/core/containers/sized_value.h"
#include "mechanisms/serving/operations.h"
#include "mechanisms/serving/routing.h"
#include "mechanisms/serving/shadow_writes.h"

namespace encryption {
namespace {

using core::Function;
using serving::Status;

// Those for which the store need not understand the values.
constexpr core::Operations kOpaqueOperations =
    core::kBasicOperations | core::Operations{Function::create, Function::scan};

core::NodeId key_service_of(const core::Roster& roster) {
  const auto service = std::ranges::find(roster.upstream, false, &core::Connection::calls);
  return service == roster.upstream.end() ? core::kNobody : service->nodes.front();
}

}  // namespace

core::Contract EncryptorSettings::contract(const core::GroupContext& group) const {
  const auto store = std::ranges::find_if(group.connections, &core::Connection::calls);
  if (std::ranges::count_if(group.connections, &core::Connection::calls) != 1 ||
      !store->offer.is_store() || group.connections.size() > 2)
    return {.error =
                "it encrypts one store. Connect it to that store, and to nothing else but one key "
                "service"};
  core::Contract result{.offer = {.operations = store->offer.operations & kOpaqueOperations}};
  for (const core::Guarantee& guarantee : store->offer.guarantees)
    if (guarantee.endpoint == core::kStoreRequests) result.offer.guarantees.push_back(guarantee);
  serving::offer_interchangeable_nodes(result.offer, group);
  access.add_to_contract(result, group);
  return result;
}

Encryptor::Encryptor(const core::Roster& roster, const Settings& settings, Durable durable)
    : name_("`" + roster.group + "`"),
      settings_(settings),
      queue_(settings.requests),
      upstreams_(roster, {}),
      store_(std::ranges::find_if(roster.upstream, &core::Connection::calls) -
             roster.upstream.begin()),
      keys_(key_service_of(roster), durable.state),
      guard_(roster, settings.access) {}

void Encryptor::start(Step& step) {
  queue_.start(step);
  upstreams_.start(step);
  keys_.ask_service(step);
  guard_.start(step, {.needs_own_token = false});
}

void Encryptor::on_settings(Step& step, const Settings& settings) {
  settings_ = settings;
  queue_.set(step, settings.requests);
  guard_.set(settings.access);
}

void Encryptor::on_message(Step& step, core::NodeId from, const interfaces::TokenChecked& m) {
  if (guard_.on_checked(step, queue_, from, m)) forward_request(step, m.id);
  drain_results(step);
}

void Encryptor::on_connection_setting(Step& step, std::size_t connection, std::string_view setting,
                                      std::string_view value) {
  upstreams_.set(step, connection, setting, value);
  drain_results(step);
}

void Encryptor::on_timer(Step& step, core::Timer<serving::QueueTimer> timer) {
  switch (timer.kind) {
    case serving::QueueTimer::served:
      if (guard_.admit(step, queue_, timer.key)) forward_request(step, timer.key);
      return drain_results(step);
    case serving::QueueTimer::turn:
      return queue_.on_delay_elapsed(step, timer.key);
    case serving::QueueTimer::measure:
      return queue_.report_metrics(step);
  }
}

void Encryptor::on_timer(Step& step, core::Timer<serving::UpstreamTimer> timer) {
  upstreams_.on_timer(step, timer);
  drain_results(step);
}

void Encryptor::forward_request(Step& step, serving::Ticket ticket) {
  if (queue_.try_answer_probe(step, ticket)) return;
  if (try_skip_shadow_write(step, queue_, ticket, upstreams_.connections()[store_])) return;
  serving::RequestQueue::OpenRequest open = *queue_.find(ticket);
  serving::Request& request = open.request;
  if (!kOpaqueOperations.contains(request.function))
    return queue_.answer(
        step, ticket, serving::unsupported_reply("a store cannot do this with encrypted values"));
  if (keys_.is_locked())
    return queue_.answer(
        step, ticket,
        serving::make_reply(Status::unavailable,
                            name_ + " is locked until the key service unwraps its keys"));
  if (request.function == Function::put || request.function == Function::create)
    request.value =
        seal(*step.crypto, keys_.plain(), request.key, request.operation, request.value) +
        core::size_mark(core::unheld_size(request.value));
  upstreams_[store_].call(step, ticket, std::move(request), open.until);
  queue_.release_worker(step, ticket);
}

void Encryptor::drain_results(Step& step) {
  while (auto result = upstreams_.take_result()) {
    if (!decrypt_reply(step, queue_.find(result->tag)->request, result->reply))
      result->reply = serving::make_reply(
          Status::failed, name_ + " cannot decrypt a value: it was altered, or its key is lost");
    queue_.answer(step, result->tag, std::move(result->reply));
  }
}

bool Encryptor::decrypt_reply(const Step& step, const serving::Request& request,
                              serving::Reply& reply) const {
  if (reply.status != Status::ok || serving::is_write(request.function)) return true;
  for (auto& [key, value] : reply.items)
    if (!decrypt_value(step, key, value)) return false;
  for (std::string& sibling : reply.siblings)
    if (!decrypt_value(step, request.key, sibling)) return false;
  return request.function != Function::get || decrypt_value(step, request.key, reply.value);
}

bool Encryptor::decrypt_value(const Step& step, const std::string& key, std::string& value) const {
  const std::string* const initial = upstreams_.connections()[store_].offer.initial_data.find(key);
  if (initial != nullptr && value == *initial) return true;
  const auto plaintext = unseal(*step.crypto, keys_.plain(), key, core::without_last_mark(value));
  if (plaintext) value = *plaintext;
  return plaintext.has_value();
}

std::string Encryptor::Invariants::after(std::span<const Encryptor* const> all,
                                         std::size_t stepped) {
  if (all[stepped] == nullptr || all[stepped]->keys_.lost().empty()) return "";
  return "No key is lost: the key service can no longer unwrap data key " +
         std::to_string(*all[stepped]->keys_.lost().begin());
}

Encryptor::Insides Encryptor::insides() const {
  constexpr std::size_t kShown = 4;
  Insides shown{.work = queue_.worker_stats(), .lost = keys_.lost()};
  for (auto key = keys_.wrapped().rbegin();
       key != keys_.wrapped().rend() && shown.wrapped_by.size() < kShown; ++key)
    shown.wrapped_by[key->first] = key_number_of(key->second);
  return shown;
}

core::Picture picture(const Encryptor::Insides& shown) {
  using enum core::FileView::State;
  core::FileGroup group{.name = "Data keys"};
  for (const auto& [number, master] : shown.wrapped_by)
    group.files.push_back({.name = "data key " + std::to_string(number),
                           .contents = "in master " + std::to_string(master),
                           .state = shown.lost.contains(number) ? damaged : saved});
  return {.workers = shown.work, .files = {group}};
}

}  // namespace encryption
