#include "labs/engine/world/disk.h"

#include "mechanisms/core/codec.h"

namespace world {

core::Bytes encode_disk_write(const core::Effects& effects,
                              const core::Effects::EncodedMessage& write) {
  const core::BytesView encoded = effects.view(write);
  core::Bytes bytes;
  bytes.reserve(effects.part_name(write.part).size() + encoded.size() + 6);
  core::encode(std::pair(std::string(effects.part_name(write.part)), write.type), bytes);
  bytes.insert(bytes.end(), encoded.begin(), encoded.end());
  return bytes;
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
