#include "labs/analysis/requests/latency_histogram.h"

#include <algorithm>
#include <bit>

namespace requests {
namespace {

constexpr core::Duration kSlice = std::chrono::milliseconds(100);
constexpr std::size_t kMaxBins = 512, kMaxKnown = 2000, kMaxOpen = 32;

bool succeeded(const Request& request) {
  return request.end != timeline::kNone && request.outcome == core::Outcome::ok;
}

}  // namespace

std::size_t latency_bin(core::Duration took) {
  const auto ns = static_cast<std::uint64_t>(std::max<core::Duration::rep>(took.count(), 8));
  const auto octave = static_cast<std::size_t>(std::bit_width(ns)) - 1;  // At least 3.
  return (octave - 3) * 8 + (ns >> (octave - 3) & 7);
}

core::Duration bin_lower_bound(std::size_t bin) {
  return core::Duration(static_cast<core::Duration::rep>((8 + bin % 8) << bin / 8));
}

// Moves the slowest to the front, in order; on a tie, the earliest first.
void LatencyHistogram::keep_slowest(std::vector<SlowRequest>& slow) {
  const auto before = [](const SlowRequest& a, const SlowRequest& b) {
    return a.first > b.first || (a.first == b.first && a.second < b.second);
  };
  const std::size_t most = std::min(kSlowest, slow.size());
  std::partial_sort(slow.begin(), slow.begin() + static_cast<std::ptrdiff_t>(most), slow.end(),
                    before);
  slow.resize(most);
}

const LatencyHistogram::Slice* LatencyHistogram::cached_slice(const std::vector<Request>& requests,
                                                              std::size_t begin, std::size_t end,
                                                              std::int64_t number) {
  if (const auto cached = slice_cache_.find(number); cached != slice_cache_.end()) {
    const auto& open = cached->second.open;
    if (std::all_of(open.begin(), open.end(),
                    [&](std::size_t i) { return requests[i].end == timeline::kNone; }))
      return &cached->second;
    slice_cache_.erase(cached);
  }
  Slice made;
  std::vector<LatencyBin> bins(kMaxBins);
  for (std::size_t i = begin; i < end; ++i) {
    const Request& request = requests[i];
    ++looked_at_;
    if (request.end == timeline::kNone) {
      made.open.push_back(i);
      if (made.open.size() > kMaxOpen) return nullptr;
      continue;
    }
    made.ended = std::max(made.ended, request.at + request.took);
    LatencyBin& bin = bins[latency_bin(request.took)];
    ++(succeeded(request) ? bin.good : bin.bad);
    made.slowest.emplace_back(request.took, i);
  }
  keep_slowest(made.slowest);
  for (std::size_t i = 0; i < bins.size(); ++i)
    if (bins[i].good + bins[i].bad > 0) made.bins[i] = bins[i];
  if (slice_cache_.size() >= kMaxKnown) slice_cache_.clear();
  return &(slice_cache_[number] = std::move(made));
}

void LatencyHistogram::add(const Slice& slice, const std::vector<Request>& requests,
                           core::Time at) {
  for (const auto& [bin, count] : slice.bins) {
    counted_[bin].good += count.good;
    counted_[bin].bad += count.bad;
  }
  slow_.insert(slow_.end(), slice.slowest.begin(), slice.slowest.end());
  for (const std::size_t i : slice.open) add(requests[i], i, at, nullptr);
}

void LatencyHistogram::add(const Request& request, std::size_t index, core::Time at,
                           const BinRange* only) {
  ++looked_at_;
  const core::Duration took = request.end == timeline::kNone || request.at + request.took > at
                                  ? at - request.at
                                  : request.took;
  const std::size_t bin = latency_bin(took);
  ++(succeeded(request) ? counted_[bin].good : counted_[bin].bad);
  if (only == nullptr || (bin >= only->first && bin < only->second))
    slow_.emplace_back(took, index);
}

void LatencyHistogram::update(const std::vector<Request>& requests, core::Time from, core::Time at,
                              const BinRange* only) {
  const auto after = [](core::Time t, const Request& request) { return t < request.at; };
  const auto begin = std::upper_bound(requests.begin(), requests.end(), from, after),
             end = std::upper_bound(begin, requests.end(), at, after);
  counted_.assign(kMaxBins, {});
  slow_.clear();
  slowest_.clear();
  total_ = static_cast<std::size_t>(end - begin);
  for (auto it = begin; it != end;) {
    const std::int64_t number = (it->at - core::kStart) / kSlice;
    const core::Time opens = core::kStart + kSlice * number, closes = opens + kSlice;
    const auto next = std::upper_bound(it, requests.end(), closes - core::Duration(1), after);
    // Cache only a whole slice that neither new events nor a different time can change.
    const bool whole = only == nullptr && opens > from && closes <= at && next != requests.end();
    const auto first = static_cast<std::size_t>(it - requests.begin()),
               last = static_cast<std::size_t>(next - requests.begin());
    const Slice* const cached = whole ? cached_slice(requests, first, last, number) : nullptr;
    if (cached != nullptr && cached->ended <= at) {
      add(*cached, requests, at);
      it = next;
      continue;
    }
    for (const auto stop = std::min(next, end); it != stop; ++it)
      add(*it, static_cast<std::size_t>(it - requests.begin()), at, only);
  }
  const auto some = [](const LatencyBin& bin) { return bin.good + bin.bad > 0; };
  const auto least = std::find_if(counted_.begin(), counted_.end(), some);
  const auto greatest = std::find_if(counted_.rbegin(), counted_.rend(), some).base();
  first_ = static_cast<std::size_t>(least - counted_.begin());
  bins_.assign(least, std::max(least, greatest));
  keep_slowest(slow_);
  for (const auto& [took, index] : slow_) slowest_.push_back(index);
}

}  // namespace requests
