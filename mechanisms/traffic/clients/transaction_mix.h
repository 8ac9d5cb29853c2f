// A load of transactions for a database (interfaces/store/access.h): transfers between accounts,
// audits of all accounts, and appends to lists. These are the bank and list-append workloads of
// Jepsen, so the history can be checked against isolation levels.
#pragma once
#include <array>
#include <string>

#include "mechanisms/traffic/clients/clients.h"

namespace clients {

// How a transfer computes the new balances.
enum class UpdateStyle : std::uint8_t {
  add,     // The database adds.
  change,  // The application reads, adds and writes the result.
};
constexpr auto names(UpdateStyle) { return std::array<std::string_view, 2>{"add", "change"}; }

struct TransactionSettings {
  double transfers = 0;
  double audits = 0;
  double lists = 0;
  std::uint32_t accounts = 10;
  UpdateStyle update = UpdateStyle::add;
  FIELDS(TransactionSettings, transfers, audits, lists, accounts, update)
  static constexpr std::array kDeclared{
      core::Setting{"transfers", "0", "1", "",
                    "Share of transactions that move money between two accounts. If any share is "
                    "above 0, transactions take the place of `mix`."},
      core::Setting{"audits", "0", "1", "", "Share of transactions that read all accounts."},
      core::Setting{"lists", "0", "1", "", "Share of transactions that read and append to lists."},
      core::Setting{"accounts", "2", "100", "accounts",
                    "Transactions use the accounts a1, a2, .. up to this one."},
      core::Setting{"update", "", "", "",
                    "Who adds to a balance: the database, or the application after reading it."}};
  double total_share() const { return transfers + audits + lists; }
};

class TransactionMix {
 public:
  // What the lists need from the load generator.
  struct Lists {
    double reads = 0;
    std::uint32_t value_bytes = 0;
    std::uint64_t life = 0;
    std::uint64_t rounds = 0;  // How many requests each of its sessions has made, on average.
  };

  // The skew and the hot keys apply to accounts and to lists: k0 stands for the first of either.
  TransactionMix(const TransactionSettings& settings, const workload::KeySettings& keys);
  // Without any shares, a transfer.
  std::string draw(core::Rng& rng, OperationGenerator& source, const Lists& lists);
  friend bool operator==(const TransactionMix&, const TransactionMix&) = default;

 private:
  std::string draw_transfer(core::Rng& rng);
  std::string audit() const;
  std::string draw_list_steps(core::Rng& rng, OperationGenerator& source, const Lists& lists);

  TransactionSettings settings_;
  workload::KeyGenerator accounts_, lists_;
};

}  // namespace clients
