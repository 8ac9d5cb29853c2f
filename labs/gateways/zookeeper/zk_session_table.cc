#include "labs/gateways/zookeeper/zk_session_table.h"

#include <algorithm>
#include <asio/io_context.hpp>
#include <asio/post.hpp>

#include "labs/engine/world/command.h"
#include "mechanisms/core/parts.h"
#include "mechanisms/interfaces/native_request.h"

namespace gateways {

ZkSessionTable::ZkSessionTable(world::LoopbackWorld& world, core::NodeId client)
    : world_(world), client_(client) {
  if (!world.kind(client).relays(core::type_id<coordination::ExternalCall>))
    throw world::BadCommand("this gateway needs a coordination service, but " +
                            world.nodes()[client - 1].name +
                            " is not a client of one: open it on users that are "
                            "connected to one, as in zookeeper@C1");
  world_.add_listener(this);
}

ZkSessionTable::~ZkSessionTable() {
  world_.remove_listener(this);
  *here_ = false;
}

std::uint64_t ZkSessionTable::add_session(StateCallback hear) {
  guests_[++last_] = std::move(hear);
  return last_;
}

bool ZkSessionTable::submit(const coordination::ExternalCall& call) {
  ++request_count_;
  return world_.submit_operation(client_, interfaces::wrap_request(call)) != 0;
}

void ZkSessionTable::remove_session(std::uint64_t guest) {
  if (guests_.erase(guest) == 0) return;
  coordination::ExternalCall call;
  call.guest = guest;
  call.intent = coordination::ExternalCallType::leave;
  submit(call);
}

void ZkSessionTable::on_name(record::NameId id, std::string_view name) {
  const std::size_t library_end = name.find(core::kInside);
  if (library_end == name.npos) return;
  try {
    const core::PartPath path =
        core::split_part_path("guest", name.substr(library_end + core::kInside.size()));
    if (path.word == "guest" && path.number != 0) names_[id] = path.number;
  } catch (const core::Malformed&) {}  // Belongs to another part, or to none.
}

void ZkSessionTable::on_event(const record::Event& event, core::BytesView body) {
  if (event.node != client_) return;
  if (event.kind == record::EventKind::crash) {
    crashed_ = true;
    pending_updates_.clear();
  } else if (const auto guest = names_.find(event.type);
             event.kind == record::EventKind::part && guest != names_.end())
    pending_updates_.emplace_back(guest->second, core::decode<GuestInsides>(body));
  else return;
  if (std::exchange(telling_, true)) return;
  asio::post(world_.event_loop(), [this, here = here_] {
    if (*here) run_callbacks();
  });
}

void ZkSessionTable::run_callbacks() {
  telling_ = false;
  if (std::exchange(crashed_, false))
    for (const auto& [guest, hear] : std::exchange(guests_, {})) hear(nullptr);
  for (const auto& [guest, shown] : std::exchange(pending_updates_, {}))
    if (const auto it = guests_.find(guest); it != guests_.end()) {
      const StateCallback hear = it->second;  // Copy it: the guest may leave during the call.
      hear(&shown);
    }
}

}  // namespace gateways
