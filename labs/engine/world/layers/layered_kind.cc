#include "labs/engine/world/layers/layered_kind.h"

#include <algorithm>

#include "labs/engine/world/disk.h"
#include "labs/engine/world/layers/encrypted_node.h"
#include "labs/engine/world/layers/store_node.h"
#include "mechanisms/core/picture.h"

namespace world {

LayeredKind::LayeredKind(const Kind& inner, const Kind& layer, std::string_view part)
    : Kind(inner), inner_(inner), layer_(layer), part_(part) {
  const std::string prefix = std::string(part) + std::string(core::kInside);
  // To other nodes, the layer is the node itself.
  for (const RegisteredType& type : layer.types_)
    register_types(type.use, type.use == TypeRole::message ? "" : prefix, {&type.type, 1});
  for (const std::string& timer : layer.timers) timers.push_back(prefix + timer);
  settings.insert(settings.end(), layer.settings.begin(), layer.settings.end());
  for (const core::SettingInfo& setting : layer.settings)
    if (setting.flaw) layer_flaws.push_back(setting.name);
  metrics.insert(metrics.end(), layer.metrics.begin(), layer.metrics.end());
  admin_commands.insert(admin_commands.end(), layer.admin_commands.begin(),
                        layer.admin_commands.end());
}

bool LayeredKind::is_layer_setting(std::string_view setting) const {
  return std::ranges::count(layer_.settings, setting, &core::SettingInfo::name) > 0;
}

LayeredKind::DiskShares LayeredKind::divide_disk(std::span<const core::Bytes> disk) const {
  DiskShares shares;
  for (const core::Bytes& bytes : disk) {
    const DiskWrite write = decode_disk_write(bytes);
    if (write.part != part_) shares.inner.push_back(bytes);
    else
      shares.layer.push_back(
          encode_disk_write({.part = "", .type = write.type, .bytes = write.bytes}));
  }
  return shares;
}

std::vector<core::Bytes> LayeredKind::compact_disk(std::span<const core::Bytes> disk) const {
  const DiskShares shares = divide_disk(disk);
  std::vector<core::Bytes> fewest = inner_.compact_disk(shares.inner);
  for (const core::Bytes& bytes : layer_.compact_disk(shares.layer)) {
    DiskWrite write = decode_disk_write(bytes);
    write.part = part_;
    fewest.push_back(encode_disk_write(write));
  }
  return fewest;
}

std::optional<core::Picture> LayeredKind::layer_picture(std::string_view part,
                                                        core::BytesView bytes) const {
  return part == part_ ? layer_.picture(bytes, true) : inner_.layer_picture(part, bytes);
}

bool can_be_encrypted(const Kind& kind) {
  return kind.has_local_store || kind.descriptor.archives_store;
}

Kind* with_layers(Kind* kind) {
  if (kind->has_local_store) kind = with_local_store(*kind);
  return can_be_encrypted(*kind) ? with_encryption(*kind) : kind;
}

}  // namespace world
