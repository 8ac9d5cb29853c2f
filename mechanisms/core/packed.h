// An opaque value whose type only its producer and consumer know. Intermediaries carry it unread,
// as Raft does with its application's commands.
#pragma once
#include <optional>

#include "mechanisms/core/codec.h"
#include "mechanisms/core/types.h"

namespace core {

class Packed {
 public:
  Packed() = default;
  template <Described T>
  requires(!std::is_same_v<T, Packed>) Packed(const T& value)
      : type_(type_id<T>), bytes_(encode(value)) {}

  TypeId type() const { return type_; }
  BytesView bytes() const { return bytes_.view(); }
  // Empty if it holds another type. Throws Malformed.
  template <Described T>
  std::optional<T> as() const {
    if (type_ != type_id<T>) return std::nullopt;
    return decode<T>(bytes());
  }

  FIELDS(Packed, type_, bytes_)

 private:
  TypeId type_ = 0;
  SharedBytes bytes_;
};

}  // namespace core
