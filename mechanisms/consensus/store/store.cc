#include "mechanisms/consensus/store/store.h"

#include <algorithm>

#include "mechanisms/core/fingerprint.h"
#include "mechanisms/interfaces/store/key_facts.h"
#include "mechanisms/interfaces/store/perform.h"
#include "mechanisms/interfaces/store/scan.h"
#include "mechanisms/partitioning/point.h"

namespace consensus {

std::optional<Command> unpack_command(const core::Packed& packed) {
  CommandUnpacker unpacker;
  const Command* const command = unpacker.unpack(packed);
  return command != nullptr ? std::optional(*command) : std::nullopt;
}

std::string scanned_points(const partitioning::Range& points) {
  return clients::format_rows({{points.from, points.until}});
}

const Command* CommandUnpacker::unpack(const core::Packed& packed) {
  if (packed.type() != core::type_id<Command>) return nullptr;
  try {
    core::decode_into(command_, packed.bytes());
    return &command_;
  } catch (const core::Malformed&) {
    return nullptr;
  }
}

Result Store::apply(const Command& command, bool no_sessions) {
  if (command.max_sessions != 0) sessions_.set_capacity(command.max_sessions);
  if (!shape_.serves_key(command.key)) return {Status::elsewhere, {}};
  const Result result = no_sessions ? execute(command) : apply_once(command);
  const auto mix = [&](const auto& value) { digest_ = core::fingerprint(digest_, value); };
  mix(command.session);
  mix(command.serial);
  mix(static_cast<std::uint64_t>(command.function));
  mix(command.key);
  mix(command.value);
  mix(command.expected);
  mix(static_cast<std::uint64_t>(result.status));
  mix(result.value.value_or(""));
  mix(done_);
  return result;
}

Result Store::apply(core::Step& step, const Command& command, bool no_sessions) {
  const std::uint64_t done = done_;
  Result result = apply(command, no_sessions);
  if (core::is_lookup(command.function)) storage::look_up(step, command.key);
  if (done_ > done && result.status == Status::ok)
    clients::commit_applied(step, command, data_, version());
  return result;
}

void Store::replace(core::Step& step, Store newer) {
  const Store before = std::exchange(*this, std::move(newer));
  clients::report_replaced(step, before.data_, data_, version(),
                           [this](const std::string& key) { return shape_.serves_key(key); });
}

void Store::list_rows(storage::Listing& rows) const { clients::list_rows(data_, version(), rows); }

Result Store::apply_once(const Command& command) {
  const auto* const session = sessions_.find(command.session);
  if (session == nullptr && (command.serial != 1 || sessions_.may_be_evicted(command.session))) {
    // The session was evicted. This command may have been applied before, so it must not be applied
    // now.
    return {Status::expired, {}};
  }
  if (session != nullptr && command.serial <= session->serial) {
    // Already applied. Only the last result is kept: a client has one outstanding operation, so it
    // has seen the older ones.
    sessions_.touch(command.session);
    return command.serial == session->serial ? session->reply : Result{Status::expired, {}};
  }
  const Result result = execute(command);
  sessions_.record_reply(command.session, command.serial, result);
  return result;
}

Result Store::read(const std::string& key) const {
  if (!shape_.serves_key(key)) return {Status::elsewhere, {}};
  const std::string* const value = data_.find(key);
  if (value == nullptr) return {Status::ok, {}};
  return {Status::ok, *value};
}

Result Store::query(const Command& command) const {
  if (command.function != Function::scan) return read(command.key);
  partitioning::Range points;
  for (const auto& [from, until] : clients::parse_rows(command.expected)) points = {from, until};
  // After a split, an answer would look complete and lack the other half.
  if (shape_.frozen || partitioning::intersection(points, shape_.span) != points)
    return {Status::elsewhere, {}};
  const auto is_wanted = [&](const std::string& key) {
    return points.contains(partitioning::point_of(shape_.order, key));
  };
  return {Status::ok,
          clients::format_rows(clients::scan(data_, command.key, command.value, is_wanted))};
}

Result Store::execute(const Command& command) {
  ++done_;
  if (command.function == Function::scan) return query(command);
  // Checked only now, so that the retry of a transaction that ran before a split still gets its
  // result.
  if (command.function == Function::txn)
    for (const clients::Access& access : clients::parse_accesses(command.value))
      if (!shape_.serves_key(access.key))
        return {Status::mismatch, std::string(clients::kSpansShards)};
  return clients::perform<Result>(data_, command);
}

// Both halves keep the sessions, because a retry may arrive at either.
Store Store::split_off(const Split& split) {
  const partitioning::Range whole = shape_.span;
  Store right(shape_.split(split.at));
  right.data_ = data_.extract([this](const std::string& key) { return !shape_.serves_key(key); });
  if (split.keeps_keys) data_.merge(right.data_);
  if (!split.forgets_sessions) right.sessions_ = sessions_;
  if (split.keeps_keys) shape_.span = whole;
  digest_ = core::fingerprint(digest_, split.at);
  return right;
}

void Store::absorb(RangeId id, Store right) {
  shape_.absorb(id, right.shape_);
  data_.merge(std::move(right.data_));
  sessions_.merge(right.sessions_);
  digest_ = core::fingerprint(digest_, right.digest_);
}

std::string Store::median_point() const {
  if (key_count() < 2) return "";
  std::vector<std::string> points;
  for (const auto& [key, value] : data())
    points.push_back(partitioning::point_of(shape_.order, key));
  const auto half = points.begin() + static_cast<std::ptrdiff_t>(points.size() / 2);
  std::nth_element(points.begin(), half, points.end());
  return partitioning::align_split_point(shape_.order, *half);
}

}  // namespace consensus
