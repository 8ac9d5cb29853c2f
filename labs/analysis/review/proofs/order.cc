#include "labs/analysis/review/proofs/order.h"

#include <algorithm>
#include <ranges>

#include "labs/analysis/review/proofs/lineage.h"
#include "labs/analysis/review/runs/inflows.h"
#include "labs/analysis/review/wording.h"
#include "labs/engine/world/wiring.h"

namespace review {
namespace {

using core::Function;

// Those that lead to this write, from the first.
Steps messages_to(const DataUses& uses, const DataUse& write) {
  Steps messages;
  for (const DataUse& use : uses)
    if (use.function == Function::send && use.store->contract.offer.is_topic() &&
        use.shared_hops(write) == use.path.size())
      messages.push_back(&use);
  return messages;
}

// Each has a broker, a topic and a subscriber.
auto deliveries_to(const DataUse& write) {
  std::vector<std::tuple<const world::Group*, std::string, const world::Group*>> deliveries;
  for (const Hop& hop : write.path)
    if (hop.caller->contract.offer.is_topic())
      deliveries.emplace_back(hop.caller, hop.request, hop.callee);
  return deliveries;
}

// Two requests that have the same key in `other` also have the same key in `use`.
bool is_decided_by(const DataUse& use, const DataUse& other) {
  const bool has_one_key =
      variants_of(use.key, *use.origin) == 1 && !DataUse{.key = use.key}.has_new_keys();
  return has_one_key || key_follows_from(use, other);
}

// The row whose node holds that message: the first that the update before it writes. Null unless the message
// goes through an outbox.
const DataUse* carrier_of(const DataUses& uses, const DataUse& message) {
  if (message.action.via != handlers::kOutbox) return nullptr;
  const auto row = std::ranges::find_if(uses, [&](const DataUse& use) {
    const std::span<const Hop> hops = own_hops(use, message);
    return use.request == message.request && use.writes() && !use.is_volatile() &&
           use.path.size() == message.path.size() && hops.size() == 1 &&
           hops[0].step + 1 == message.path.back().step;
  });
  return row == uses.end() ? nullptr : &*row;
}

// Without a leader, each replica may apply two writes in another order.
bool orders_writes_of_a_key(const world::Group& store) {
  return store.copies() == 1 || !store.kind->leading_role.empty() ||
         guarantees(store, core::Property::linearizable);
}

bool has_one_log(const world::Group& store) {
  return store.count == 1 || (store.cluster_count() == 1 && store.copies() > 1 &&
                              !store.kind->descriptor.has_routing_table);
}

// A relay reads the logs of a store's nodes side by side.
std::string advice_for_outbox(const DataUse* row, const DataUse* other, const DataUse& write) {
  if (row == nullptr && other == nullptr) return "";
  if (row == nullptr || other == nullptr || row->store != other->store)
    return "Send all its messages through the outbox of one store.";
  const std::string store = wording::group(row->store->name);
  if (!orders_writes_of_a_key(*row->store))
    return "Send its messages from a store with a leader, since " + store + " does not order them.";
  if (has_one_log(*row->store) || (row->key == other->key && is_decided_by(*row, write))) return "";
  return "The shards of " + store + " keep no order between their outboxes, so let each of those " +
         "updates write the same row first.";
}

}  // namespace

Steps outbox_rows_before(const DataUses& uses, const DataUse& use) {
  Steps rows;
  for (const DataUse* const message : messages_to(uses, use))
    if (const DataUse* const row = carrier_of(uses, *message)) rows.push_back(row);
  return rows;
}

bool can_undo(const DataUse& late, const DataUse& other) {
  if (!late.writes() || !other.writes() || !late.meets(other)) return false;
  if (late.function == Function::create) return other.function == Function::del;
  if (late.function != other.function) return true;
  return late.function == Function::put && (late.value != other.value || mentions(late.value, "{"));
}

// A queue hands out the next message while an earlier one waits for its second delivery. A log keeps the order
// only for one topic, one subscriber and one key.
std::string advice_for_order(const DataUses& uses, const DataUse& write, const DataUse& other) {
  const Steps own = messages_to(uses, write), others = messages_to(uses, other);
  const auto keeps_order = [](const DataUse* message) {
    return message->store->kind->descriptor.keeps_order;
  };
  if (!std::ranges::all_of(own, keeps_order) || own.size() != others.size() ||
      deliveries_to(write) != deliveries_to(other))
    return "Send all its changes through one topic of a log, which keeps the messages of a key in "
           "order.";
  for (const auto& [message, rival] : std::views::zip(own, others)) {
    if (message->key != rival->key || !is_decided_by(*message, write))
      return "Give its messages the key of that row.";
    if (std::string advice =
            advice_for_outbox(carrier_of(uses, *message), carrier_of(uses, *rival), write);
        !advice.empty())
      return advice;
  }
  return "";
}

const world::Group* group_with_late_writes(const DataUse& write) {
  const auto sent = std::ranges::find(write.path, false, &Hop::is_awaited);
  for (const Hop& hop :
       std::span(sent == write.path.end() ? write.path.begin() : sent + 1, write.path.end())) {
    if (hop.caller->shard_size() > 1 && !hop.caller->contract.offer.is_topic() &&
        (hop.is_of_handler || !hop.caller->kind->has_local_store))
      return hop.caller;
    // One of its workers may go on with a call that has timed out, while another has the next. A deadline
    // is no help, since a node that has paused counts it from when it wakes.
    if (&hop != &write.path.back() && hop.is_awaited && hop.callee->kind->works &&
        !hop.caller->contract.offer.is_topic())
      return hop.callee;
  }
  if (write.service->shard_size() > 1) return write.service;
  // Without a leader, a node that wakes up takes an old attempt for the newest write. A database runs each
  // attempt as a transaction, and one that has to start again may commit after its successors. The workers of
  // any other store may overtake each other too.
  const world::Group& store = *write.store;
  return (store.kind->has_local_store && !orders_writes_of_a_key(store)) || store.kind->works ||
                 store.kind->descriptor.operations.contains(Function::statements)
             ? &store
             : nullptr;
}

const world::Group* relay_with_late_messages(const world::System& system, const DataUses& uses,
                                             const DataUse& write) {
  for (const DataUse* const message : messages_to(uses, write)) {
    const DataUse* const row = carrier_of(uses, *message);
    const world::Group& source = row != nullptr ? *row->store : *message->service;
    for (const world::Group& relay : system.groups)
      if (relay.kind->descriptor.reads_change_feed && relay.shard_size() > 1 &&
          has_line(relay, source) && has_line(relay, *message->store))
        return &relay;
  }
  return nullptr;
}

}  // namespace review
