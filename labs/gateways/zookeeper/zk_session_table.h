// Tracks gateway clients that have their own session with a coordination service. Their requests
// become operations of a client node, and the results are read from the session state that the node
// exposes (mechanisms/coordination/external_session.h).
#pragma once
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "labs/engine/world/loopback/loopback.h"
#include "mechanisms/coordination/external_session.h"

namespace gateways {

class ZkSessionTable final : public record::Listener {
 public:
  using GuestInsides = coordination::ExternalSession::Insides;
  // Called from the loop, never before submit() returns. Null: the client node has crashed.
  using StateCallback = std::function<void(const GuestInsides*)>;

  // Throws world::BadCommand if this node is not a client of a coordination service.
  ZkSessionTable(world::LoopbackWorld& world, core::NodeId client);
  ~ZkSessionTable() override;

  std::uint64_t add_session(StateCallback hear);
  // False: the client node is down.
  bool submit(const coordination::ExternalCall& call);
  void remove_session(std::uint64_t guest);
  std::uint64_t request_count() const { return request_count_; }

  void on_name(record::NameId id, std::string_view name) override;
  void on_event(const record::Event& event, core::BytesView body) override;

 private:
  void run_callbacks();

  world::LoopbackWorld& world_;
  core::NodeId client_;
  std::map<std::uint64_t, StateCallback> guests_;
  // Maps names such as `to servers / guest 3 / connected` to the guest.
  std::map<record::NameId, std::uint64_t> names_;
  // Delivered from the loop, not from within a step.
  std::vector<std::pair<std::uint64_t, GuestInsides>> pending_updates_;
  bool crashed_ = false;  // So is this.
  bool telling_ = false;  // Delivery is already scheduled.
  std::uint64_t last_ = 0, request_count_ = 0;
  // Lets pending handlers detect that this is destroyed.
  std::shared_ptr<bool> here_ = std::make_shared<bool>(true);
};

}  // namespace gateways
