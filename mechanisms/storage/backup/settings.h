// The settings of a backup server, and the known bugs that can be switched on.
#pragma once
#include "mechanisms/core/contract.h"
#include "mechanisms/core/settings.h"

namespace backup {

// Each is read at exactly one `if`.
struct Flaws {
  bool skip_checksum{}, omit_deletes{};
  FIELDS(Flaws, skip_checksum, omit_deletes)
  static constexpr std::array kDeclared{
      core::Setting{"skip_checksum", "", "", "",
                    "Restores from a snapshot without checking it for damage."},
      core::Setting{
          "omit_deletes", "", "", "",
          "Incremental snapshots leave out deletes, so a restore brings deleted keys back."}};
};

struct Settings {
  core::Duration snapshot_every = std::chrono::seconds(5);
  std::uint32_t full_every = 3, keep = 2;
  Flaws flaws;
  FIELDS(Settings, snapshot_every, full_every, keep, flaws)
  static constexpr std::array kDeclared{
      core::as_period(core::Setting{"snapshot_every", "100ms", "24h", "",
                                    "How often it takes a snapshot, if anything has changed."}),
      core::Setting{"full_every", "1", "100", "snapshots",
                    "One snapshot in this many is full. The others are incremental."},
      core::Setting{"keep", "1", "100", "snapshots",
                    "How many intact full snapshots it keeps, with everything after them."}};
  core::Contract contract(const core::GroupContext& group) const;
  std::string check_node_count(std::size_t nodes) const {
    return nodes == 1
               ? ""
               : "a backup is one archive. Set count = 1, and add another group for a second one";
  }
};

}  // namespace backup
