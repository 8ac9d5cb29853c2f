#include "labs/engine/world/layers/store_node.h"

#include "labs/engine/world/kind_of.h"
#include "labs/engine/world/layers/layered_node.h"
#include "mechanisms/core/local_store/local_store.h"

namespace world {
namespace {

using storage::LocalStore;

class StoreNode final : public LayeredNode {
 public:
  StoreNode(const LayeredKind& kind, std::unique_ptr<AnyNode> protocol,
            std::unique_ptr<AnyNode> local_store)
      : LayeredNode(kind, std::move(protocol), std::move(local_store)) {}
  std::unique_ptr<AnyNode> clone() const override { return std::make_unique<StoreNode>(*this); }

  // The protocol may have to act before the engine changes: see storage::Orders.
  std::string set(core::Step& step, std::string_view setting, std::string_view value) override {
    if (!kind_->is_layer_setting(setting)) return LayeredNode::set(step, setting, value);
    std::string error = layer_->set(step, setting, value);
    begin_step(step);
    inner_->reapply_settings(step);
    end_step(step);
    return error;
  }

 private:
  LocalStore& local_store() { return static_cast<HostedNode<LocalStore>&>(*layer_).node(); }

  void begin_step(core::Step& step) override {
    step.local_store = local_store().is_in_use() ? &local_store().new_orders() : nullptr;
  }
  void end_step(core::Step& step) override {
    if (std::exchange(step.local_store, nullptr) == nullptr || !local_store().has_work(step))
      return;
    const auto list_rows = [this](storage::Listing& rows) { inner_->list_rows(rows); };
    as_layer(step, [&] { local_store().carry_out(step, list_rows); });
  }
};

const Kind& local_store_kind() {
  static const Kind* const kind = new KindOf<LocalStore>({.name = LocalStore::kPart});
  return *kind;
}

class StoreKind final : public LayeredKind {
 public:
  explicit StoreKind(const Kind& protocol)
      : LayeredKind(protocol, local_store_kind(), LocalStore::kPart) {}

  std::unique_ptr<AnyNode> make(const core::Roster& roster, const SettingValues& values,
                                std::span<const core::Bytes> disk) const override {
    const DiskShares shares = divide_disk(disk);
    return std::make_unique<StoreNode>(*this, inner().make(roster, values, shares.inner),
                                       layer().make(roster, values, shares.layer));
  }
};

}  // namespace

Kind* with_local_store(const Kind& protocol) { return new StoreKind(protocol); }

}  // namespace world
