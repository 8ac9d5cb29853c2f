#include "mechanisms/core/local_store/engine/key_filter.h"

#include "mechanisms/core/fingerprint.h"

namespace storage {
namespace {

// Each doubling of a quotient filter also doubles its error, once the new slots are filled.
constexpr std::uint32_t kMaxDoublings = 2;

std::uint64_t filter_hash(const std::string& key) { return core::fingerprint(0xf117e2, key); }

}  // namespace

KeyFilter::KeyFilter(const Settings& settings, std::size_t capacity) {
  if (settings.filter == FilterType::bloom)
    filter_ = BloomFilter(BloomFilter::Cell::bit, capacity, settings.filter_bits);
  else if (settings.filter == FilterType::counting)
    filter_ = BloomFilter(BloomFilter::Cell::counter, capacity, settings.filter_bits);
  else if (settings.filter == FilterType::quotient)
    filter_ = QuotientFilter(capacity, settings.filter_bits - QuotientFilter::kMetadataBits);
}

bool KeyFilter::make_room() {
  if (!filter_ || !std::visit([](const auto& filter) { return filter.is_full(); }, *filter_))
    return true;
  auto* const quotient = std::get_if<QuotientFilter>(&*filter_);
  if (quotient == nullptr || quotient->remainder_bits() == 1 || doublings_ == kMaxDoublings)
    return false;
  quotient->grow();
  ++doublings_;
  return true;
}

void KeyFilter::insert(const std::string& key) {
  if (filter_) std::visit([&](auto& filter) { filter.insert(filter_hash(key)); }, *filter_);
}

void KeyFilter::erase(const std::string& key) {
  if (filter_) std::visit([&](auto& filter) { filter.erase(filter_hash(key)); }, *filter_);
}

void KeyFilter::merge(KeyFilter other) {
  auto& ours = std::get<QuotientFilter>(*filter_);
  auto& theirs = std::get<QuotientFilter>(*other.filter_);
  if (theirs.fingerprint_bits() < ours.fingerprint_bits()) std::swap(ours, theirs);
  ours.merge(theirs);
}

bool KeyFilter::may_contain(const std::string& key) const {
  return !filter_ ||
         std::visit([&](const auto& filter) { return filter.may_contain(filter_hash(key)); },
                    *filter_);
}

void KeyFilter::count_miss(bool passed, FilterStats& stats) const {
  if (!filter_) return;
  ++stats.misses;
  stats.false_positives += passed;
  stats.expected +=
      std::visit([](const auto& filter) { return filter.expected_error(); }, *filter_);
}

}  // namespace storage
