#include "mechanisms/core/local_store/filters/quotient_filter.h"

#include <algorithm>
#include <utility>

#include "mechanisms/core/check.h"
#include "mechanisms/core/portable_math.h"

namespace storage {

QuotientFilter::QuotientFilter(std::size_t keys, std::uint32_t remainder_bits)
    : remainder_bits_(remainder_bits) {
  CHECK(remainder_bits <= 32);
  while (capacity() < keys) ++quotient_bits_;
  slots_.resize(std::size_t{1} << quotient_bits_);
}

// Equal fingerprints are all kept. Otherwise deleting one key would also delete another.
void QuotientFilter::add(std::uint64_t fingerprint) {
  Fingerprints neighbors = take_clusters(cluster_start(fingerprint));
  neighbors.insert(std::ranges::upper_bound(neighbors, fingerprint), fingerprint);
  write_clusters(neighbors);
}

void QuotientFilter::erase(std::uint64_t hash) {
  const std::uint64_t fingerprint = fingerprint_of(hash);
  Fingerprints neighbors = take_clusters(cluster_start(fingerprint));
  const auto found = std::ranges::find(neighbors, fingerprint);
  CHECK(found != neighbors.end());
  neighbors.erase(found);
  write_clusters(neighbors);
}

bool QuotientFilter::may_contain(std::uint64_t hash) const {
  const std::uint64_t fingerprint = fingerprint_of(hash);
  return slots_[fingerprint >> remainder_bits_].is_occupied &&
         std::ranges::binary_search(read_clusters(cluster_start(fingerprint)), fingerprint);
}

void QuotientFilter::merge(const QuotientFilter& other) {
  CHECK(other.fingerprint_bits() >= fingerprint_bits());
  while (capacity() < keys_ + other.keys_ && remainder_bits_ > 0) grow();
  const std::uint32_t surplus_bits = other.fingerprint_bits() - fingerprint_bits();
  for (std::size_t start = 0; start < other.slots_.size();) {
    const Fingerprints fingerprints = other.read_clusters(start);
    for (const std::uint64_t fingerprint : fingerprints) add(fingerprint >> surplus_bits);
    start += fingerprints.size() + 1;
  }
}

void QuotientFilter::grow() {
  QuotientFilter larger(2 * capacity(), remainder_bits_ - 1);
  larger.merge(*this);
  *this = std::move(larger);
}

double QuotientFilter::expected_error() const {
  const auto fingerprints = static_cast<double>(std::uint64_t{1} << fingerprint_bits());
  return 1 - core::exp(-static_cast<double>(keys_) / fingerprints);
}

std::size_t QuotientFilter::cluster_start(std::uint64_t fingerprint) const {
  std::size_t at = fingerprint >> remainder_bits_;
  while (slots_[at].is_shifted) --at;
  return at;
}

// The nth run belongs to the nth occupied slot.
QuotientFilter::Fingerprints QuotientFilter::read_clusters(std::size_t start) const {
  Fingerprints fingerprints;
  std::uint64_t quotient = start;
  for (std::size_t at = start; at < slots_.size() && !slots_[at].is_empty(); ++at) {
    if (at > start && !slots_[at].is_continuation) ++quotient;
    while (!slots_[quotient].is_occupied) ++quotient;
    fingerprints.push_back(quotient << remainder_bits_ | slots_[at].remainder);
  }
  return fingerprints;
}

QuotientFilter::Fingerprints QuotientFilter::take_clusters(std::size_t start) {
  Fingerprints fingerprints = read_clusters(start);
  std::fill_n(&slots_[start], fingerprints.size(), Slot{});
  keys_ -= fingerprints.size();
  return fingerprints;
}

void QuotientFilter::write_clusters(const Fingerprints& fingerprints) {
  std::size_t at = 0;
  for (const std::uint64_t fingerprint : fingerprints) {
    const std::size_t quotient = fingerprint >> remainder_bits_;
    at = std::max(at, quotient);
    if (at == slots_.size()) slots_.emplace_back();
    slots_[at].remainder = static_cast<std::uint32_t>(fingerprint - (quotient << remainder_bits_));
    slots_[at].is_continuation = std::exchange(slots_[quotient].is_occupied, true);
    slots_[at].is_shifted = at != quotient;
    ++at;
  }
  keys_ += fingerprints.size();
}

}  // namespace storage
