#include "labs/engine/outcome/request_log.h"

#include <cmath>
#include <limits>
#include <tuple>

#include "labs/text/strings.h"

namespace outcome {
namespace {

// To one of 16 values in each octave.
core::Duration round_latency(core::Duration latency) {
  constexpr double kStepsPerOctave = 16;
  if (latency <= core::Duration{}) return {};
  const double steps =
      std::round(std::log2(static_cast<double>(latency.count())) * kStepsPerOctave);
  return core::Duration(std::llround(std::exp2(steps / kStepsPerOctave)));
}

auto merge_key(const RequestRow& row) {
  return std::tuple(row.began, row.group, row.region, row.endpoint, row.status, row.reason,
                    row.latency);
}

RequestStatus status_of(const core::Completion& completion) {
  if (completion.declined) return RequestStatus::declined;
  if (completion.outcome == core::Outcome::unknown) return RequestStatus::unknown;
  return completion.outcome == core::Outcome::ok ? RequestStatus::served : RequestStatus::failed;
}

}  // namespace

WordTable::Id WordTable::intern(std::string_view text) {
  constexpr std::size_t kMaxBytes = 240;
  if (text.size() > kMaxBytes) return intern(strings::truncate(text, kMaxBytes, ""));
  if (const auto found = ids_.find(text); found != ids_.end()) return found->second;
  if (words_.size() == capacity_) return 0;
  words_.emplace_back(text);
  return ids_[words_.back()] = static_cast<Id>(words_.size() - 1);
}

RequestLog::RequestLog(std::size_t max_rows)
    : max_rows_(std::max<std::size_t>(max_rows, 16)),
      capacity_(std::max<std::size_t>(max_rows / 16, 16)) {}

void RequestLog::begin(core::Time now, core::NodeId node, const Members::Node& user,
                       std::uint64_t operation, std::string_view endpoint) {
  if (rows_.size() >= capacity_) make_room(now);
  const OpenRequest request{.began = now, .row = rows_.size()};
  RequestRow row{.began = now,
                 .group = user.group,
                 .endpoint = endpoints_.intern(endpoint),
                 .region = user.location.region};
  // Once the current tick is coarse, its further rows must be too, or they would be out of order.
  if (!rows_.empty() && rows_.back().ticks > 0 &&
      now < rows_.back().began + rows_.back().spread()) {
    row.began = rows_.back().began;
    row.ticks = rows_.back().ticks;
  }
  OpenRequests& open = open_[node];
  if (!open.emplace(operation, request).second) return;
  ++open_count_;
  rows_.push_back(row);
  // Open requests cannot be merged, so they must leave room for the others.
  if (open_count_ <= max_rows_ / 2) return;
  close(node, request, now, RequestStatus::unknown, "too many requests wait for an answer");
  open.erase(operation);
}

void RequestLog::add(core::Time now, core::NodeId node, const Members::Node& user,
                     std::string_view endpoint, const record::RequestTally& tally) {
  constexpr core::Duration kLongest = std::chrono::hours(24 * 365);
  constexpr std::int64_t kMostTicks = 4;
  const RequestRow row{.began = floor_to(now, kTick),
                       .latency = std::clamp(tally.latency, core::Duration{}, kLongest),
                       .count = tally.count,
                       .ticks = static_cast<std::uint32_t>(
                           std::clamp<std::int64_t>(tally.spread / kTick, 1, kMostTicks)),
                       .group = user.group,
                       .endpoint = endpoints_.intern(endpoint),
                       .reason = reasons_.intern(tally.reason),
                       .status = tally.status,
                       .region = user.location.region};
  // Open rows cannot be merged, so they must leave room for the others.
  if (row.status == RequestStatus::open && ++open_count_ > max_rows_ / 2) return;
  old_width_ = std::max(old_width_, kTick * kMostTicks);
  if (rows_.size() >= capacity_) make_room(now);
  const bool is_in_order =
      rows_.empty() || (rows_.back().began <= row.began &&
                        rows_.back().began + rows_.back().spread() <= row.began + row.spread());
  if (!is_in_order) return;
  rows_.push_back(row);
  if (row.status >= RequestStatus::failed) failures_[node] += row.count;
}

void RequestLog::end(core::Time now, core::NodeId node, const core::Completion& completion) {
  const auto request = open_[node].extract(completion.id);
  if (request) close(node, request.mapped(), now, status_of(completion), completion.reason);
}

void RequestLog::on_crash(core::Time now, core::NodeId node) {
  const auto open = open_.extract(node);
  if (!open) return;
  for (const auto& [operation, request] : open.mapped())
    close(node, request, now, RequestStatus::unknown, "the client has crashed");
}

void RequestLog::close(core::NodeId user, const OpenRequest& request, core::Time now,
                       RequestStatus status, std::string_view reason) {
  RequestRow& row = rows_[request.row];
  row.status = status;
  row.latency = now - request.began;
  --open_count_;
  if (row.is_answered()) return;
  row.reason = reasons_.intern(reason);
  ++failures_[user];
}

std::uint64_t RequestLog::failure_count(core::NodeId user) const {
  const auto found = failures_.find(user);
  return found == failures_.end() ? 0 : found->second;
}

std::span<const RequestRow> RequestLog::rows(core::Time from, core::Time until) const {
  if (from >= until) return {};
  const auto first = std::ranges::partition_point(
      rows_, [&](const RequestRow& row) { return row.began + row.spread() <= from; });
  return {first, std::ranges::lower_bound(first, rows_.end(), until, {}, &RequestRow::began)};
}

// The requests of a row lie evenly apart. Each row has its own offset, so that the many rows with a
// single request do not all put it at the same moment.
std::uint64_t RequestLog::count_before(const RequestRow& row, core::Time at) const {
  constexpr double kGoldenRatio = 0.6180339887498949;
  if (at <= row.began) return 0;
  if (at >= row.began + row.spread()) return row.count;
  const double offset = std::fmod(static_cast<double>(&row - rows_.data()) * kGoldenRatio, 1.0);
  const double share = core::to_ms(at - row.began) / core::to_ms(row.spread());
  return std::min<std::uint64_t>(row.count, static_cast<std::uint64_t>(row.count * share + offset));
}

core::Time RequestLog::oldest_open(core::Time from, core::Time otherwise) const {
  core::Time oldest = otherwise;
  for (const auto& [node, open] : open_)
    for (const auto& [operation, request] : open)
      if (request.began >= from) oldest = std::min(oldest, request.began);
  return oldest;
}

// A light load stays small however long it runs, and its last minutes are still exact.
void RequestLog::make_room(core::Time now) {
  constexpr core::Duration kExactTime = std::chrono::minutes(1);
  const bool is_heavy =
      now - rows_[rows_.size() * 7 / 8].began < kExactTime || open_count_ > capacity_ / 4;
  if (!is_heavy || capacity_ == max_rows_) compact(now);
  if (rows_.size() > capacity_ * 3 / 4) capacity_ = std::min(2 * capacity_, max_rows_);
}

// Frees a quarter of the rows. The newest stay exact, those of the last seconds are merged by tick,
// and all older ones by the narrowest width that is enough.
void RequestLog::compact(core::Time now) {
  constexpr core::Duration kLastSeconds = std::chrono::seconds(4);
  constexpr core::Duration kMaxWidth = kTick * (1 << 30);
  // An open row carries its old index, which also keeps it from being merged.
  for (std::size_t i = 0; i < rows_.size(); ++i)
    if (rows_[i].status == RequestStatus::open) rows_[i].latency = core::Duration(i);
  const std::size_t target = capacity_ * 3 / 4;
  // At a very high rate, even the current tick has too many.
  core::Time exact_from = floor_to(rows_[rows_.size() * 7 / 8].began, kTick);
  if (rows(exact_from, kEndOfTime + kTick).size() > capacity_ / 4)
    exact_from = floor_to(now, kTick) + kTick;
  old_until_ = std::max(old_until_, std::min(floor_to(now, kTick) - kLastSeconds, exact_from));
  coarsen(old_until_, std::max(old_until_, exact_from), kTick);
  coarsen(core::kStart, old_until_, old_width_);
  while (rows_.size() > target && old_width_ < std::min(kMaxWidth, old_until_ - core::kStart)) {
    old_width_ *= 2;
    coarsen(core::kStart, old_until_, old_width_);
  }
  // Only thousands of different reasons and latencies get here. The oldest requests are forgotten.
  std::size_t excess = capacity_ < max_rows_ ? 0 : rows_.size() - std::min(rows_.size(), target);
  std::erase_if(rows_, [&](const RequestRow& row) {
    if (excess == 0 || row.status == RequestStatus::open) return false;
    --excess;
    return true;
  });
  std::unordered_map<std::size_t, std::size_t> new_indexes;
  for (std::size_t i = 0; i < rows_.size(); ++i)
    if (rows_[i].status == RequestStatus::open) new_indexes[rows_[i].latency.count()] = i;
  for (auto& [node, open] : open_)
    for (auto& [operation, request] : open) request.row = new_indexes.at(request.row);
}

// Merges the rows that begin in [from, until) into intervals of that width. Both are ticks.
void RequestLog::coarsen(core::Time from, core::Time until, core::Duration width) {
  const auto first = std::ranges::lower_bound(rows_, from, {}, &RequestRow::began);
  const auto last = std::ranges::lower_bound(first, rows_.end(), until, {}, &RequestRow::began);
  for (RequestRow& row : std::span(first, last)) {
    if (row.status != RequestStatus::open && row.count == 1)
      row.latency = round_latency(row.latency);
    row.began = floor_to(row.began, width);
    row.ticks = static_cast<std::uint32_t>(std::min(width, until - row.began) / kTick);
  }
  std::ranges::sort(first, last, {}, merge_key);
  auto merged_end = first;
  for (const RequestRow& row : std::span(first, last)) {
    const bool joins =
        merged_end != first && merge_key(merged_end[-1]) == merge_key(row) &&
        row.count <= std::numeric_limits<std::uint32_t>::max() - merged_end[-1].count;
    if (joins) merged_end[-1].count += row.count;
    else *merged_end++ = row;
  }
  rows_.erase(merged_end, last);
}

std::size_t RequestLog::memory_usage() const {
  constexpr std::size_t kOpenBytes = 56, kWordBytes = 200;
  return rows_.capacity() * sizeof(RequestRow) + open_count_ * kOpenBytes +
         (endpoints_.size() + reasons_.size()) * kWordBytes;
}

}  // namespace outcome
