#include "labs/engine/record/fingerprint.h"

#define XXH_INLINE_ALL
#include <xxhash.h>

namespace record {

std::uint64_t fingerprint(const void* bytes, std::size_t size, std::uint64_t seed) {
  return XXH3_64bits_withSeed(bytes, size, seed);
}

struct Fingerprint::State {
  XXH3_state_t xxh;
};

Fingerprint::Fingerprint() : state_(std::make_unique<State>()) { XXH3_64bits_reset(&state_->xxh); }
Fingerprint::~Fingerprint() = default;
void Fingerprint::add(const void* bytes, std::size_t size) {
  XXH3_64bits_update(&state_->xxh, bytes, size);
}
std::uint64_t Fingerprint::value() const { return XXH3_64bits_digest(&state_->xxh); }

}  // namespace record
