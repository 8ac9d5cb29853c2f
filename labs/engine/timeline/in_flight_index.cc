#include "labs/engine/timeline/in_flight_index.h"

#include <algorithm>
#include <span>

namespace timeline {
namespace {

// The new elements, to be filled in place: building and then copying costs three times as much.
std::span<InFlightMessage> extend(std::vector<InFlightMessage>& messages, std::size_t count,
                                  std::size_t at_most) {
  const std::size_t before = messages.size();
  messages.resize(std::min(at_most, before + count));
  return std::span(messages).subspan(before);
}

void set_fate(InFlightMessage& flight, std::size_t send, std::uint32_t word) {
  flight.send = send;
  flight.end = InFlightIndex::has_ended(word) ? InFlightIndex::end_row_of(send, word) : kNone;
  flight.ends = core::Time::max();
  flight.lost = InFlightIndex::was_lost(word);
}

}  // namespace

InFlightIndex::OpenSend InFlightIndex::make_open_send(std::size_t row,
                                                      const record::Chunk& chunk) const {
  const std::size_t i = index_in_chunk(row);
  return {static_cast<std::uint32_t>(row), chunk.node[i], chunk.peer[i], chunk.type[i],
          chunk.at[i]};
}

void InFlightIndex::on_send(std::size_t row, const record::Chunk& chunk) {
  fates_[row] = kUnderWay;
  since_.push_back(make_open_send(row, chunk));
  ++stretches_[row / kStretchRows].under_way;
  ++in_flight_count_;
}

// A message ends with its first delivery, or else its first drop.
InFlightIndex::StateChange InFlightIndex::end(std::size_t row, std::size_t send_row, bool dropped) {
  // Invalid data from an untrusted file.
  if (send_row >= row || fates_[send_row] == kNoSend) return StateChange::nothing;
  std::uint32_t& word = fates_[send_row];
  const std::uint32_t was = word;
  if (was != kUnderWay && (dropped || !was_lost(was))) return StateChange::nothing;
  word = static_cast<std::uint32_t>(row - send_row) * 2 + (dropped ? 1 : 0);
  Stretch& stretch = stretches_[send_row / kStretchRows];
  stretch.last_end = static_cast<std::uint32_t>(row);
  if (was == kUnderWay) {
    --stretch.under_way;
    --in_flight_count_;
    return dropped ? StateChange::lost : StateChange::delivered;
  }
  // A dropped duplicate was taken for the end, but the message was in flight all along.
  add_to_checkpoints(make_open_send(send_row, chunks_.chunk_for(send_row)),
                     end_row_of(send_row, was), row);
  return StateChange::delivered_after_all;
}

void InFlightIndex::add_to_checkpoints(const OpenSend& open, std::size_t from, std::size_t to) {
  for (auto at = checkpoints_.rbegin(); at != checkpoints_.rend() && at->row > from; ++at) {
    if (at->row > to) continue;
    const auto place =
        std::lower_bound(at->open.begin(), at->open.end(), open.send,
                         [](const OpenSend& o, std::uint32_t send) { return o.send < send; });
    if (place == at->open.end() || place->send != open.send) at->open.insert(place, open);
  }
}

void InFlightIndex::maybe_checkpoint(std::size_t rows) {
  if (rows < next_checkpoint_) return;
  Checkpoint next{rows, {}};
  next.open.reserve(in_flight_count_);
  const auto keep = [&](const OpenSend& open) {
    if (fates_[open.send] == kUnderWay) next.open.push_back(open);
  };
  if (!checkpoints_.empty())
    std::for_each(checkpoints_.back().open.begin(), checkpoints_.back().open.end(), keep);
  std::for_each(since_.begin(), since_.end(), keep);
  since_.clear();
  checkpoints_.push_back(std::move(next));
  next_checkpoint_ = rows + std::max(kSpacing, kRowsPerOpen * in_flight_count_);
}

InFlightIndex::DeliveryState InFlightIndex::delivery_state(std::size_t row) const {
  const std::uint32_t word = fates_[row];
  if (word == kNoSend) return DeliveryState::no_send;
  if (word == kUnderWay) return DeliveryState::under_way;
  return was_lost(word) ? DeliveryState::lost : DeliveryState::delivered;
}

std::size_t InFlightIndex::end_row_of(std::size_t row) const {
  return row < fates_.size() && has_ended(fates_[row]) ? end_row_of(row, fates_[row]) : kNone;
}

// Which sends are in flight is unpredictable, so they are gathered without branching.
void InFlightIndex::append_from_checkpoint(const Checkpoint& checkpoint, std::size_t rows,
                                           std::size_t at_most,
                                           std::vector<InFlightMessage>& messages) const {
  const OpenSend* found[kStretchRows];
  const OpenSend *next = checkpoint.open.data(), *const last = next + checkpoint.open.size();
  while (next != last && messages.size() < at_most) {
    const std::size_t first = next->send / kStretchRows * kStretchRows;
    const OpenSend* const stop =
        std::ranges::lower_bound(next, last, first + kStretchRows, {}, &OpenSend::send);
    const std::uint32_t* const words = fates_.contiguous_from(first);
    std::size_t count = 0;
    for (next = has_flights(first, rows) ? next : stop; next != stop; ++next) {
      found[count] = next;
      count += is_in_flight(next->send, words[next->send - first], rows);
    }
    const OpenSend* const* open = found;
    for (InFlightMessage& flight : extend(messages, count, at_most)) {
      const OpenSend& send = **open++;
      flight.from = send.from;
      flight.to = send.to;
      flight.type = send.type;
      flight.left = time_from_nanos(send.left);
      set_fate(flight, send.send, words[send.send - first]);
    }
  }
}

void InFlightIndex::append_from_rows(std::size_t row, std::size_t rows, std::size_t at_most,
                                     std::vector<InFlightMessage>& messages) const {
  std::uint32_t found[kStretchRows];
  for (std::size_t stop = 0; row < rows && messages.size() < at_most; row = stop) {
    stop = std::min(rows, (row / kStretchRows + 1) * kStretchRows);
    if (!has_flights(row, rows)) continue;
    const std::uint32_t* const words = fates_.contiguous_from(row);
    std::size_t count = 0;
    for (std::uint32_t i = 0; i < stop - row; ++i) {
      found[count] = i;
      count += is_in_flight(row + i, words[i], rows);
    }
    const record::Chunk& chunk = chunks_.chunk_for(row);
    const std::uint32_t* offset = found;
    for (InFlightMessage& flight : extend(messages, count, at_most)) {
      const std::size_t i = index_in_chunk(row + *offset);
      flight.from = chunk.node[i];
      flight.to = chunk.peer[i];
      flight.type = chunk.type[i];
      flight.left = time_from_nanos(chunk.at[i]);
      set_fate(flight, row + *offset, words[*offset]);
      ++offset;
    }
  }
}

// In a loop of their own, the cache misses of these scattered reads overlap.
void InFlightIndex::look_up_ends(std::vector<InFlightMessage>& messages) const {
  for (InFlightMessage& flight : messages)
    if (flight.end != kNone)
      flight.ends = time_from_nanos(chunks_.chunk_for(flight.end).at[index_in_chunk(flight.end)]);
}

const InFlightIndex::Checkpoint* InFlightIndex::checkpoint_before(std::size_t rows) const {
  const auto after =
      std::upper_bound(checkpoints_.begin(), checkpoints_.end(), rows,
                       [](std::size_t row, const Checkpoint& c) { return row < c.row; });
  return after == checkpoints_.begin() ? nullptr : &*(after - 1);
}

std::vector<InFlightMessage> InFlightIndex::in_flight_at(std::size_t rows,
                                                         std::size_t at_most) const {
  std::vector<InFlightMessage> messages;
  const Checkpoint* const checkpoint = checkpoint_before(rows);
  if (checkpoint) {
    // About as many are in flight as then.
    messages.reserve(std::min(at_most, checkpoint->open.size() + checkpoint->open.size() / 4 + 16));
    append_from_checkpoint(*checkpoint, rows, at_most, messages);
  }
  append_from_rows(checkpoint ? checkpoint->row : 0, rows, at_most, messages);
  look_up_ends(messages);
  return messages;
}

std::size_t InFlightIndex::count_at(std::size_t rows) const {
  std::size_t count = 0;
  const Checkpoint* const checkpoint = checkpoint_before(rows);
  if (checkpoint)
    for (const OpenSend& open : checkpoint->open)
      count += is_in_flight(open.send, fates_[open.send], rows);
  for (std::size_t row = checkpoint ? checkpoint->row : 0; row < rows;) {
    const std::uint32_t* const run = fates_.contiguous_from(row);
    const std::size_t stop = std::min(rows, (row / fates_.kBlock + 1) * fates_.kBlock);
    for (std::size_t i = 0; row < stop; ++row, ++i) count += is_in_flight(row, run[i], rows);
  }
  return count;
}

std::size_t InFlightIndex::memory_usage() const {
  std::size_t bytes = fates_.memory_usage() + since_.capacity() * sizeof(OpenSend) +
                      stretches_.capacity() * sizeof(Stretch) +
                      checkpoints_.capacity() * sizeof(Checkpoint);
  for (const auto& checkpoint : checkpoints_)
    bytes += checkpoint.open.capacity() * sizeof(OpenSend);
  return bytes;
}

}  // namespace timeline
