// The events of bank accounts, and a table that is computed from them.
#pragma once
#include <map>

#include "mechanisms/core/step.h"
#include "mechanisms/core/text.h"
#include "mechanisms/messaging/log/messages.h"
#include "mechanisms/traffic/clients/clients.h"

namespace events {

// In the log, the key is the account and the value is `VERSION AMOUNT`.
struct AccountEvent {
  std::string account;
  // Counts the account's events. Only the first event with each version is valid.
  std::uint64_t version{};
  std::int64_t amount{};  // Negative: a withdrawal.
  FIELDS(AccountEvent, account, version, amount)
  static constexpr std::int64_t kMaxAmount = 1'000'000;

  messaging::Message to_message() const {
    return {account, std::to_string(version) + " " + std::to_string(amount)};
  }
  static std::optional<AccountEvent> from_record(const messaging::Record& record) {
    const auto tokens = core::split_words(record.value);
    AccountEvent event{record.key};
    if (tokens.size() != 2 || !core::parse(tokens[0], event.version) ||
        !core::parse(tokens[1], event.amount))
      return std::nullopt;
    if (event.amount < -kMaxAmount || event.amount > kMaxAmount) return std::nullopt;
    return event;
  }
};

enum class ViewType : std::uint8_t { balance, spending };
constexpr auto names(ViewType) { return std::array<std::string_view, 2>{"balance", "spending"}; }

struct AccountRow {
  std::uint64_t version{};
  std::int64_t value{};
  FIELDS(AccountRow, version, value)
};

// Written to disk, it is a snapshot.
struct Projection {
  ViewType view{};
  messaging::Offset next{};  // The rows reflect all events before this offset.
  std::map<std::string, AccountRow> rows{};
  FIELDS(Projection, view, next, rows)

  AccountRow row(const std::string& account) const {
    const auto found = rows.find(account);
    return found == rows.end() ? AccountRow{} : found->second;
  }
  void apply(const AccountEvent& event) {
    AccountRow& changed = rows[event.account];
    changed.version = event.version;
    if (view == ViewType::balance) changed.value += event.amount;
    else if (event.amount < 0) changed.value -= event.amount;
  }
  std::int64_t total() const {
    std::int64_t sum = 0;
    for (const auto& entry : rows) sum += entry.second.value;
    return sum;
  }
};

struct SnapshotStore {
  Projection latest;
  using Writes = core::Types<Projection>;
  void apply(const Projection& snapshot) { latest = snapshot; }
  void write_snapshot(core::Step& step) const { step.persist(latest); }
};

}  // namespace events
