// Tracks gateway clients that have their own session with a coordination service. Their requests become operations of a client
// node, and the results are read from the session state that the node exposes (mechanisms/coordination/guest.h).
#pragma once
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "labs/engine/world/loopback/loopback.h"
#include "mechanisms/coordination/guest.h"

namespace gateways {

class GuestBook final : public record::Listener {
 public:
  using GuestInsides = coordination::Guest::Insides;
  // Called from the loop, never before ask() returns. Null: the client node has crashed.
  using Hear = std::function<void(const GuestInsides*)>;

  // Throws world::BadCommand if this node is not a client of a coordination service.
  GuestBook(world::LoopbackWorld& world, core::NodeId client);
  ~GuestBook() override;

  std::uint64_t enter(Hear hear);
  // False: the client node is down.
  bool ask(const coordination::GuestCall& call);
  void leave(std::uint64_t guest);
  std::uint64_t asked() const { return asked_; }

  void on_name(record::NameId id, std::string_view name) override;
  void on_event(const record::Event& event, core::BytesView body) override;

 private:
  void notify();

  world::LoopbackWorld& world_;
  core::NodeId client_;
  std::map<std::uint64_t, Hear> guests_;
  std::map<record::NameId, std::uint64_t> names_;              // Maps names such as `guest 3 / connected` to the guest.
  std::vector<std::pair<std::uint64_t, GuestInsides>> shown_;  // Delivered from the loop, not from within a step.
  bool crashed_ = false;                                       // So is this.
  bool telling_ = false;                                       // Delivery is already scheduled.
  std::uint64_t last_ = 0, asked_ = 0;
  std::shared_ptr<bool> here_ = std::make_shared<bool>(true);  // Lets pending handlers detect that this is destroyed.
};

}  // namespace gateways
