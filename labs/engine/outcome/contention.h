// A store can be slow with idle machines, if its transactions want the same rows.
#pragma once
#include <cstdint>
#include <string>

namespace outcome {

// How often the transactions of one store have got in each other's way.
struct Contention {
  std::string store{};
  std::uint64_t attempts = 0;  // The calls that it has received, and the attempts that it has lost.
  std::uint64_t conflicts = 0;  // Attempts that were aborted in favor of another.
  std::uint64_t waits = 0;      // For the lock of a row.
  double waited_ms = 0;         // In those waits together.

  // Whether more attempts wait than are aborted. The members below are about the more common of the two.
  bool is_queue() const { return waits >= conflicts; }
  double share() const;  // Of the attempts, from 0 to 1.
  // Whether it can explain why calls fail or pile up.
  bool is_heavy() const { return share() > 0.2; }
  std::string clause() const;  // "transactions queue for a row lock in `db`"
  std::string figure() const;  // "62 % of the attempts in `db` waiting for a row lock"
};

}  // namespace outcome
