// A node together with a layer under it (layered_kind.h). They share its steps, its address, its disk
// and its crashes. This class hands each input to the one of the two that it is for.
#pragma once
#include "labs/engine/world/layers/layered_kind.h"

namespace world {

class LayeredNode : public AnyNode {
 public:
  void start(core::Step& step) override;
  bool on_message(core::Step& step, std::string_view part, core::NodeId from, core::TypeId type,
                  core::BytesView message) override;
  void on_timer(core::Step& step, std::string_view part, core::TypeId timer_kind,
                std::uint64_t key) override;
  std::string on_admin_command(core::Step& step, std::string_view command_line) override;
  std::string set(core::Step& step, std::string_view setting, std::string_view value) override;
  std::uint64_t on_operation(core::Step& step, clients::KvOperation operation) override;
  void set_connection(core::Step& step, std::size_t connection, std::string_view setting,
                      std::string_view value) override;
  std::string get(std::string_view setting) const override;
  core::RoleInfo role_info() const override { return inner_->role_info(); }
  std::optional<core::RoleInfo> insides(std::string_view part, core::Bytes& out) const override;
  bool take_changed() override { return inner_->take_changed(); }
  const AnyNode* innermost() const override { return inner_->innermost(); }

 protected:
  LayeredNode(const LayeredKind& kind, std::unique_ptr<AnyNode> inner,
              std::unique_ptr<AnyNode> layer)
      : kind_(&kind), inner_(std::move(inner)), layer_(std::move(layer)) {}

  // Around each handler of either. If that throws, there is no end.
  virtual void begin_step(core::Step& step) = 0;
  virtual void end_step(core::Step& step) = 0;
  // Runs code of the layer. To other nodes and in plots, the layer is the node itself.
  template <class Action>
  void as_layer(core::Step& step, const Action& action) {
    const std::size_t sends = step.sends.size(), samples = step.samples.size(),
                      notes = step.notes.size();
    step.as(kind_->part(), action);
    for (std::size_t i = sends; i < step.sends.size(); ++i) step.sends[i].message.part = 0;
    for (std::size_t i = samples; i < step.samples.size(); ++i) step.samples[i].part = 0;
    for (std::size_t i = notes; i < step.notes.size(); ++i) step.notes[i].part = 0;
  }

  const LayeredKind* kind_;
  ClonePtr<AnyNode> inner_, layer_;

 private:
  template <class Handler>
  void run(core::Step& step, bool is_for_layer, const Handler& handler);
};

}  // namespace world
