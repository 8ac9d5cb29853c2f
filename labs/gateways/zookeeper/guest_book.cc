#include "labs/gateways/zookeeper/guest_book.h"

#include <algorithm>
#include <asio/io_context.hpp>
#include <asio/post.hpp>

#include "labs/engine/world/command.h"
#include "mechanisms/core/parts.h"

namespace gateways {

GuestBook::GuestBook(world::LoopbackWorld& world, core::NodeId client) : world_(world), client_(client) {
  const auto& requests = world.kind(client).requests;
  const bool leads_there = std::any_of(requests.begin(), requests.end(), [](const world::Kind::Request& one) {
    return one.type == core::type_id<coordination::Transact>;
  });
  if (!leads_there)
    throw world::BadCommand("this gateway needs a coordination service, but " + world.nodes()[client - 1].name +
                            " is not a client of one: open it on a node of kind coordination-client, as in zookeeper@C1");
  world_.listen(this);
}

GuestBook::~GuestBook() {
  world_.stop_listening(this);
  *here_ = false;
}

std::uint64_t GuestBook::enter(Hear hear) {
  guests_[++last_] = std::move(hear);
  return last_;
}

bool GuestBook::ask(const coordination::GuestCall& call) {
  ++asked_;
  const core::Bytes bytes = core::encode(call);
  return world_.ask(client_, {core::Function::txn, coordination::kGuestKey, std::string(bytes.begin(), bytes.end()), "", {}}) !=
         0;
}

void GuestBook::leave(std::uint64_t guest) {
  if (guests_.erase(guest) == 0) return;
  coordination::GuestCall call;
  call.guest = guest, call.intent = coordination::GuestIntent::leave;
  ask(call);
}

void GuestBook::on_name(record::NameId id, std::string_view name) {
  try {
    const core::PartPath path = core::path_through("guest", name);
    if (path.word == "guest" && path.number != 0) names_[id] = path.number;
  } catch (const core::Malformed&) {}  // Belongs to another part, or to none.
}

void GuestBook::on_event(const record::Event& event, core::BytesView body) {
  if (event.node != client_) return;
  if (event.kind == record::EventKind::crash) crashed_ = true, shown_.clear();
  else if (const auto guest = names_.find(event.type); event.kind == record::EventKind::part && guest != names_.end())
    shown_.emplace_back(guest->second, core::decode<GuestInsides>(body));
  else return;
  if (std::exchange(telling_, true)) return;
  asio::post(world_.loop(), [this, here = here_] {
    if (*here) notify();
  });
}

void GuestBook::notify() {
  telling_ = false;
  if (std::exchange(crashed_, false))
    for (const auto& [guest, hear] : std::exchange(guests_, {})) hear(nullptr);
  for (const auto& [guest, shown] : std::exchange(shown_, {}))
    if (const auto it = guests_.find(guest); it != guests_.end()) {
      const Hear hear = it->second;  // Copy it: the guest may leave during the call.
      hear(&shown);
    }
}

}  // namespace gateways
