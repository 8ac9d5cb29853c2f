#include "labs/engine/world/disk.h"

#include "mechanisms/core/codec.h"

namespace world {

core::Bytes encode_disk_write(const DiskWrite& write) {
  core::Bytes bytes;
  bytes.reserve(write.part.size() + write.bytes.size() + 6);
  core::encode(write.part, bytes);
  core::encode(write.type, bytes);
  bytes.insert(bytes.end(), write.bytes.begin(), write.bytes.end());
  return bytes;
}

core::Bytes encode_disk_write(const core::Effects& effects,
                              const core::Effects::EncodedMessage& write) {
  const auto index = static_cast<std::size_t>(&write - effects.writes.data());
  if (index < effects.encrypted_writes.size() && !effects.encrypted_writes[index].empty())
    return effects.encrypted_writes[index];
  return encode_disk_write({.part = std::string(effects.part_name(write.part)),
                            .type = write.type,
                            .bytes = effects.view(write)});
}

DiskWrite decode_disk_write(core::BytesView bytes) {
  core::Reader in(bytes);
  DiskWrite write;
  in.get(write.part);
  in.get(write.type);
  write.bytes = bytes.last(in.bytes_left());
  return write;
}

}  // namespace world
