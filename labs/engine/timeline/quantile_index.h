// A rank index over a series, which finds a percentile of any range without reading its samples: a
// wavelet matrix (Claude, Navarro: The Wavelet Matrix, 2012) per 4,096 samples. At each of 16
// levels, one bit of a sample's key sends it left or right, and counting bits gives how many
// samples of a range went each way.
//
// A key is the sample rounded to 8 significant bits, like an HdrHistogram bucket, in bfloat16 form:
// accurate to 0.4 % at any magnitude, and exact for small integers.
#pragma once
#include <array>
#include <cstdint>
#include <memory>
#include <vector>

namespace timeline {

class QuantileIndex {
 public:
  using Key = std::uint16_t;  // Ordered like the samples; NaN sorts last.
  static constexpr Key kNaN = 0xffff;
  static Key key_of(double value);
  static double value_of(Key key);

  void append(double value);
  bool has_nan() const { return nans_; }
  std::size_t memory_usage() const;

 private:
  static constexpr std::size_t kSamples = 4096;
  struct Level {
    std::array<std::uint64_t, kSamples / 64> bits;
    std::array<std::uint16_t, kSamples / 64> ones;  // The count before each word.
    std::uint16_t zeros;                            // In all.
    std::uint32_t ones_before(std::uint32_t i) const;
  };
  struct Block {
    explicit Block(const std::vector<Key>& keys);
    std::array<Level, 16> levels;
  };

 public:
  // A union of ranges from one or more series.
  class RangeSet {
   public:
    void clear() {
      spans_.clear();
      loose_.clear();
      count_ = 0;
    }
    void add(const QuantileIndex& of, std::size_t begin, std::size_t end);
    void add(double value) {
      loose_.push_back(key_of(value));
      ++count_;
    }  // A single sample.
    std::size_t count() const { return count_; }
    // The k-th smallest, from 0. Consumes the ranges.
    Key select_kth(std::size_t k);
    std::size_t count_nans() const;

   private:
    struct Span {
      const Block* block;
      std::uint32_t begin, end;
      std::uint32_t ones_begin, ones_end;  // At this level, before begin and end.
    };
    // For each byte value, how many of the relevant loose keys have a smaller byte.
    using PrefixCounts = std::array<std::uint32_t, 257>;
    void count_unindexed(int shift, PrefixCounts& below) const;
    bool descend(std::size_t level, std::size_t loose_zeros, std::size_t& k);
    std::vector<Span> spans_;
    std::vector<Key> loose_;  // Samples that are not in any block.
    std::size_t count_ = 0;
  };

 private:
  std::vector<std::unique_ptr<Block>> blocks_;
  std::vector<Key> last_;  // Samples of the block that is not full yet.
  bool nans_ = false;
};

}  // namespace timeline
