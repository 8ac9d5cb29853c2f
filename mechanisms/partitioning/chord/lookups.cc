// Finding the owner of a point, around peers that do not answer.
#include "mechanisms/partitioning/chord/peer.h"
#include "mechanisms/serving/operations.h"

namespace chord {

using core::Function;
using serving::Status;

void Peer::serve(Step& step, serving::Ticket ticket) {
  if (queue_.try_answer_probe(step, ticket)) return;
  const serving::Request& request = queue_.find(ticket)->request;
  if (!core::kBasicOperations.contains(request.function))
    return queue_.answer(step, ticket,
                         serving::unsupported_reply("it has only get, put and delete"));
  AccessItem access{.access = request.function == Function::get ? Access::read : Access::write,
                    .item = {.key = request.key}};
  if (request.function == Function::put) access.item.value = request.value;
  queue_.release_worker(step, ticket);
  begin_lookup(step, {.point = point_of(access.item.key), .access = access, .ticket = ticket});
}

void Peer::begin_lookup(Step& step, Lookup lookup, core::NodeId first) {
  const std::uint64_t id = step.numbers->take();
  if (lookup.access) lookup.access->lookup = id;
  lookups_[id] = std::move(lookup);
  follow(step, id, {.peer = first == core::kNobody ? table_.self : first});
}

void Peer::follow(Step& step, std::uint64_t id, Hop hop) {
  Lookup& lookup = lookups_.at(id);
  if (hop.peer == table_.self && !hop.is_owner) hop = table_.next_hop(lookup.point, lookup.silent);
  if (hop.is_owner && !lookup.access) return on_finger_found(end_lookup(step, id).finger, hop.peer);
  if (lookup.route.size() > 4 * roster_.peers.size()) return give_up(step, id);
  lookup.route.push_back(hop.peer);
  if (hop.peer == table_.self) return on_message(step, hop.peer, access_item(step, *lookup.access));
  if (hop.is_owner) step.send(hop.peer, *lookup.access);
  else
    step.send(hop.peer,
              FindSuccessor{.lookup = id, .point = lookup.point, .silent = lookup.silent});
  step.set_timer(TimerKind::hop, id, settings_.timeout);
}

void Peer::on_message(Step& step, core::NodeId from, const FindSuccessor& m) {
  step.send(from, NextHop{.lookup = m.lookup, .hop = table_.next_hop(m.point, m.silent)});
}

void Peer::on_message(Step& step, core::NodeId from, const NextHop& m) {
  if (awaits(m.lookup, from) && (m.hop.peer == table_.self || is_other_peer(m.hop.peer)))
    follow(step, m.lookup, m.hop);
}

void Peer::on_message(Step& step, core::NodeId from, const ItemReply& m) {
  if (!awaits(m.lookup, from) || !lookups_.at(m.lookup).access) return;
  const Lookup lookup = end_lookup(step, m.lookup);
  const Item& asked = lookup.access->item;
  if (!lookup.ticket) {  // It was handed over.
    const auto own = disk_.items.find(asked.key);
    if (from != table_.self && own != disk_.items.end() && own->second == asked)
      drop(step, asked.key);
    return;
  }
  step.timing(kHops, static_cast<double>(lookup.route.size() - 1));
  shown_.last_key = asked.key;
  shown_.last_route.clear();
  for (const core::NodeId peer : lookup.route) shown_.last_route.push_back(roster_.names.of(peer));
  serving::Reply reply =
      serving::make_reply(asked.value || m.item.value ? Status::ok : Status::absent);
  if (lookup.access->access == Access::read) reply.value = m.item.value.value_or("");
  queue_.answer(step, *lookup.ticket, std::move(reply));
}

void Peer::on_hop_timeout(Step& step, std::uint64_t id) {
  if (!lookups_.contains(id)) return;  // The answer came in the same batch.
  Lookup& lookup = lookups_.at(id);
  const core::NodeId peer = lookup.route.back();
  lookup.silent.insert(peer);
  std::erase_if(table_.fingers, [&](const auto& finger) { return finger.second == peer; });
  if (lookup.silent.size() == kSuccessors) give_up(step, id);
  else follow(step, id, {.peer = table_.self});
}

bool Peer::awaits(std::uint64_t id, core::NodeId from) const {
  return lookups_.contains(id) && lookups_.at(id).route.back() == from;
}

Peer::Lookup Peer::end_lookup(Step& step, std::uint64_t id) {
  step.cancel_timer(TimerKind::hop, id);
  return std::move(lookups_.extract(id).mapped());
}

void Peer::give_up(Step& step, std::uint64_t id) {
  if (const auto ticket = end_lookup(step, id).ticket)
    queue_.answer(step, *ticket, serving::make_reply(Status::timed_out));
}

}  // namespace chord
