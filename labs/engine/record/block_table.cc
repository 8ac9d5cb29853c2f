#include "labs/engine/record/block_table.h"

#include "mechanisms/core/codec.h"

namespace record {
namespace {

// No run lasts 146 years, so code that adds to a time need not worry about overflow.
constexpr std::int64_t kLastMoment = std::int64_t{1} << 62;
constexpr std::int64_t kLastRow = std::int64_t{1} << 40;
constexpr int kDataColumn = 7;

std::string select_bounds(const char* rest) {
  return std::string("SELECT first_row, first_id, first_ns, last_row, last_id, last_ns, events") +
         rest;
}

BlockBounds checked_bounds(const Statement& row) {
  const BlockBounds block{.first = {row.integer(0), row.integer(1), row.integer(2)},
                          .last = {row.integer(3), row.integer(4), row.integer(5)},
                          .events = static_cast<std::size_t>(row.integer(6))};
  for (int column = 0; column < kDataColumn; ++column)
    if (!row.is_integer(column)) throw_damaged_event(block.first.row, "a number is missing");
  if (block.events == 0 || block.events > kChunkRows)
    throw_damaged_event(block.first.row, "its block is empty or too long");
  if (!block.first.can_follow({}) ||
      (block.last != block.first && !block.last.can_follow(block.first)))
    throw_damaged_event(block.first.row, "it is out of order");
  return block;
}

void check_order(const BlockBounds& block, BlockTable::Events events) {
  Position last;
  for (const StoredEvent& event : events) {
    if (!Position::of(event).can_follow(last)) throw_damaged_event(event.row, "it is out of order");
    last = Position::of(event);
  }
  if (Position::of(events.front()) != block.first || last != block.last)
    throw_damaged_event(block.first.row, "its block holds other events than it says");
}

}  // namespace

void throw_damaged_event(std::int64_t row, const std::string& why) {
  throw BadRun("event " + std::to_string(row) + " is damaged: " + why);
}

Position Position::of(const StoredEvent& stored) {
  return {.row = stored.row,
          .id = static_cast<std::int64_t>(stored.event.id),
          .ns = stored.event.at.time_since_epoch().count()};
}

bool Position::can_follow(const Position& earlier) const {
  return row > earlier.row && id > earlier.id && ns >= earlier.ns && row <= kLastRow &&
         ns <= kLastMoment;
}

void BlockTable::insert(Events events) {
  while (!events.empty()) {
    std::size_t count = 0;
    for (std::size_t bytes = 0; count < std::min(events.size(), kChunkRows) && bytes < kBodyBytes;)
      bytes += events[count++].body.size();
    insert_block(events.first(count));
    events = events.subspan(count);
  }
}

void BlockTable::insert_block(Events events) {
  const Position first = Position::of(events.front()), last = Position::of(events.back());
  Statement(db_, "INSERT INTO blocks VALUES(?, ?, ?, ?, ?, ?, ?, ?)")
      .bind(1, first.row)
      .bind(2, first.id)
      .bind(3, first.ns)
      .bind(4, last.row)
      .bind(5, last.id)
      .bind(6, last.ns)
      .bind(7, static_cast<std::int64_t>(events.size()))
      .bind(8, encoder_.encode(events))
      .step();
}

void BlockTable::erase(std::int64_t begin, std::int64_t end) {
  Statement(db_, "DELETE FROM blocks WHERE first_row >= ?1 AND first_row < ?2")
      .bind(1, begin)
      .bind(2, end)
      .step();
}

void BlockTable::read(std::int64_t begin, std::int64_t end,
                      const std::function<void(Events)>& visit) {
  const std::string sql =
      select_bounds(", data FROM blocks WHERE first_row >= ?1 AND first_row < ?2 ORDER BY 1");
  Statement select(db_, sql.c_str());
  select.bind(1, begin).bind(2, end);
  while (select.step()) {
    const BlockBounds block = checked_bounds(select);
    Events events;
    try {
      events = decoder_.decode(select.blob(kDataColumn), block.events);
    } catch (const core::Malformed& bad) {
      throw_damaged_event(block.first.row, std::string("in its block, ") + bad.what());
    }
    check_order(block, events);
    visit(events);
  }
}

void BlockTable::read_bounds(const std::function<void(const BlockBounds&)>& visit) {
  Statement select(db_, select_bounds(" FROM blocks ORDER BY 1").c_str());
  for (Position last; select.step();) {
    const BlockBounds block = checked_bounds(select);
    if (!block.first.can_follow(last)) throw_damaged_event(block.first.row, "it is out of order");
    last = block.last;
    visit(block);
  }
}

std::optional<BlockBounds> BlockTable::block_at_or_before(std::int64_t row) {
  const std::string sql =
      select_bounds(" FROM blocks WHERE first_row <= ?1 ORDER BY 1 DESC LIMIT 1");
  Statement select(db_, sql.c_str());
  if (!select.bind(1, row).step()) return std::nullopt;
  return checked_bounds(select);
}

Position BlockTable::last_position() { return position_at_or_before(kEnd); }

Position BlockTable::position_at_or_before(std::int64_t row) {
  const std::optional<BlockBounds> block = block_at_or_before(row);
  if (!block) return {};
  if (row >= block->last.row) return block->last;
  Position found = block->first;
  if (row == found.row) return found;
  read(found.row, found.row + 1, [&](Events events) {
    for (const StoredEvent& event : events)
      if (event.row <= row) found = Position::of(event);
  });
  return found;
}

}  // namespace record
