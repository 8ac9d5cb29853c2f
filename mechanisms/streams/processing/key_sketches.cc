#include "mechanisms/streams/processing/key_sketches.h"

#include "mechanisms/core/portable_math.h"

namespace streams {
namespace {

constexpr std::size_t kMaxExactKeys = 20'000;
constexpr std::size_t kSketchTrials = 500;  // They measure a standard deviation to about 3 %.

std::uint64_t sketch_hash(const std::string& key) { return core::fingerprint(0, key); }

// The mean excess of a key's counters, as a share of the events of all other keys.
double counter_error(const KeySketches& sketches) {
  std::uint64_t events = 0;
  std::uint64_t excess = 0;
  for (const auto& [hash, count] : *sketches.exact) {
    events += count;
    for (std::size_t row = 0; row < storage::CountMin::kRows; ++row)
      excess += sketches.counts.counter(hash, row) - count;
  }
  const std::uint64_t others = events * (sketches.exact->size() - 1) * storage::CountMin::kRows;
  return others == 0 ? 0 : static_cast<double>(excess) / static_cast<double>(others);
}

}  // namespace

KeySketches KeySketches::of_size(std::size_t size, bool is_measured) {
  KeySketches sketches{.distinct = storage::HyperLogLog(size), .counts = storage::CountMin(size)};
  if (is_measured) sketches.exact.emplace();
  return sketches;
}

void KeySketches::add(const std::string& key, std::uint64_t count) {
  const std::uint64_t hash = sketch_hash(key);
  distinct.insert(hash);
  counts.add(hash, count);
  if (counts.estimate(hash) >= top_count()) top_key = key;
  if (exact) (*exact)[hash] += count;
  if (exact && exact->size() > kMaxExactKeys) exact.reset();
}

std::uint64_t KeySketches::distinct_keys() const {
  return static_cast<std::uint64_t>(distinct.estimate() + 0.5);
}

std::uint64_t KeySketches::top_count() const { return counts.estimate(sketch_hash(top_key)); }

std::optional<SketchReport> SketchMeter::measure(const KeySketches& sketches) {
  if (!sketches.exact || sketches.exact->empty()) return std::nullopt;
  return SketchReport{.distinct = {.value = sketches.distinct_keys(),
                                   .truth = sketches.exact->size(),
                                   .measured_error = distinct_error(sketches),
                                   .expected_error = sketches.distinct.expected_error()},
                      .top_key = sketches.top_key,
                      .top_count = {.value = sketches.top_count(),
                                    .truth = sketches.exact->at(sketch_hash(sketches.top_key)),
                                    .measured_error = counter_error(sketches),
                                    .expected_error = sketches.counts.expected_error()}};
}

double SketchMeter::distinct_error(const KeySketches& sketches) {
  trials_.resize(kSketchTrials, storage::HyperLogLog(sketches.distinct.size()));
  for (const auto& [hash, count] : *sketches.exact) {
    if (!inserted_.insert(hash).second) continue;
    core::Rng hashes(hash);
    for (storage::HyperLogLog& trial : trials_) trial.insert(hashes.next());
  }
  double squares = 0;
  for (const storage::HyperLogLog& trial : trials_) {
    const double error = trial.estimate() / static_cast<double>(inserted_.size()) - 1;
    squares += error * error;
  }
  return squares == 0 ? 0 : core::power(squares / kSketchTrials, 0.5);
}

std::vector<core::Accuracy> SketchReport::accuracy() const {
  return {{.name = "HyperLogLog",
           .result = core::counted(distinct.value, "key"),
           .result_caption = "really " + std::to_string(distinct.truth),
           .measured = distinct.measured_error,
           .expected = distinct.expected_error,
           .formula = "1.04 / sqrt(m)"},
          {.name = "Count-min",
           .result = top_key + ": " + std::to_string(top_count.value),
           .result_caption = "really " + std::to_string(top_count.truth),
           .measured = top_count.measured_error,
           .expected = top_count.expected_error,
           .formula = "1 / width"}};
}

}  // namespace streams
