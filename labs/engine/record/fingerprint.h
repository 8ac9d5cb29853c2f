// Fingerprints of bytes, using XXH3: fast, and the same on every machine. They detect accidents,
// not forgeries.
#pragma once
#include <cstddef>
#include <cstdint>
#include <memory>

namespace record {

std::uint64_t fingerprint(const void* bytes, std::size_t size, std::uint64_t seed = 0);

// Incremental: the result is the same as for the concatenated input.
class Fingerprint {
 public:
  Fingerprint();
  ~Fingerprint();
  void add(const void* bytes, std::size_t size);
  std::uint64_t value() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace record
