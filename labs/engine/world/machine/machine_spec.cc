#include "labs/engine/world/machine/machine_spec.h"

namespace world {

MachineSpec MachineSpec::of_size(MachineSize size) {
  constexpr std::uint64_t kGigabyte = 1'000'000'000;
  switch (size) {
    case MachineSize::ideal:
      return {.size = size,
              .cores = 0,
              .overhead = 0,
              .memory = 0,
              .disk = 0,
              .sync = {},
              .page_read = {},
              .disk_bandwidth = 0,
              .network_bandwidth = 0};
    case MachineSize::tiny:  // So slow that a load which can be watched overloads any kind.
      return {.size = size,
              .cores = 1,
              .overhead = 20,
              .memory = 4 * kGigabyte,
              .disk = 50 * kGigabyte,
              .sync = std::chrono::milliseconds(5),
              .page_read = std::chrono::milliseconds(2),
              .disk_bandwidth = 10'000'000,
              .network_bandwidth = 12'500'000};
    case MachineSize::small:
      return {.size = size,
              .cores = 2,
              .memory = 8 * kGigabyte,
              .disk = 250 * kGigabyte,
              .disk_bandwidth = 125'000'000,
              .network_bandwidth = 312'500'000};
    case MachineSize::medium:
      return {};
    case MachineSize::large:
      return {.size = size,
              .cores = 32,
              .memory = 128 * kGigabyte,
              .disk = 4000 * kGigabyte,
              .disk_bandwidth = 2'000'000'000,
              .network_bandwidth = 3'125'000'000};
    case MachineSize::huge:
      return {.size = size,
              .cores = 128,
              .memory = 512 * kGigabyte,
              .disk = 16000 * kGigabyte,
              .disk_bandwidth = 8'000'000'000,
              .network_bandwidth = 12'500'000'000};
  }
  return {};
}

std::string MachineSpec::set(std::string_view name, std::string_view value) {
  std::string known;
  for (const core::Setting& setting : kDeclared) {
    known.append(known.empty() ? "" : ", ").append(setting.name);
    if (setting.name != name) continue;
    const std::string error = core::set_setting(*this, name, value);
    if (error.empty() && name == "size") *this = of_size(size);
    return error.empty() ? "" : "a machine's " + error;
  }
  return "a machine has no `" + std::string(name) + "`; it has " + known;
}

MachineSpec MachineSpec::with(const core::SettingValues& changes) const {
  MachineSpec changed = *this;
  for (const auto& [name, value] : changes) changed.set(name, value);
  return changed;
}

core::SettingValues MachineSpec::changes() const {
  core::SettingValues changes;
  MachineSpec so_far;
  for (const core::Setting& setting : kDeclared) {
    const std::string value = core::get_setting(*this, setting.name);
    if (value == core::get_setting(so_far, setting.name)) continue;
    so_far.set(setting.name, value);
    changes.emplace_back(setting.name, value);
  }
  return changes;
}

}  // namespace world
