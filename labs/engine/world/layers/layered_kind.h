// A kind with a layer under its nodes, such as a store with its local store. A layer is written like a
// node, and comes from below the families, so it is joined here and not by the compiler. The kind has
// the layer's settings, metrics and messages as its own, and tools treat it like any other.
#pragma once
#include "labs/engine/world/any_node.h"

namespace world {

class LayeredKind : public Kind {
 public:
  std::vector<core::Bytes> compact_disk(std::span<const core::Bytes> disk) const override;
  std::string conflict(const SettingValues& values, std::size_t nodes) const override {
    return inner_.conflict(values, nodes);
  }
  core::Contract contract(const SettingValues& values,
                          const core::GroupContext& group) const override {
    return inner_.contract(values, group);
  }
  std::string connection_conflict(const SettingValues& values) const override {
    return inner_.connection_conflict(values);
  }
  std::vector<core::IgnoredSettings> ignored_connection_settings(
      const core::Connection& connection) const override {
    return inner_.ignored_connection_settings(connection);
  }
  std::string normalize_connection_setting(std::string_view setting,
                                           std::string_view value) const override {
    return inner_.normalize_connection_setting(setting, value);
  }
  std::unique_ptr<InvariantChecker> make_checker() const override { return inner_.make_checker(); }
  std::optional<core::CallIds> decode_call_ids(std::string_view type,
                                               core::BytesView bytes) const override {
    return inner_.decode_call_ids(type, bytes);
  }
  core::Picture picture(core::BytesView bytes, bool large) const override {
    return inner_.picture(bytes, large);
  }
  std::optional<core::Picture> layer_picture(std::string_view part,
                                             core::BytesView bytes) const override;

  const Kind& inner() const { return inner_; }
  const Kind& layer() const { return layer_; }
  // The part of a node that the layer's writes, timers and insides belong to.
  std::string_view part() const { return part_; }
  bool is_layer_setting(std::string_view setting) const;

 protected:
  struct DiskShares {
    std::vector<core::Bytes> inner, layer;  // The layer's are without the name of its part.
  };

  LayeredKind(const Kind& inner, const Kind& layer, std::string_view part);
  DiskShares divide_disk(std::span<const core::Bytes> disk) const;

 private:
  std::string setting_error(std::string_view setting, std::string_view value) const override {
    return (is_layer_setting(setting) ? layer_ : inner_).setting_error(setting, value);
  }
  std::string connection_setting_error(std::string_view setting,
                                       std::string_view value) const override {
    return inner_.connection_setting_error(setting, value);
  }

  const Kind& inner_;
  const Kind& layer_;
  std::string_view part_;
};

bool can_be_encrypted(const Kind& kind);
// The kind with the layers that it asks for, or the kind itself. Kinds live as long as the program.
Kind* with_layers(Kind* kind);

}  // namespace world
