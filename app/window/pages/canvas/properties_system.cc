// System-wide settings: seed, links, disks and limits for real clients.
#include <algorithm>

#include "app/window/pages/canvas/properties.h"
#include "app/window/panels/settings/values.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"

namespace window {
namespace {

core::SettingInfo make_setting_info(const char* name, core::SettingInfo::Type type,
                                    const char* high, const char* help) {
  core::SettingInfo info;
  info.name = name;
  info.type = type;
  info.low = "0";
  info.high = high;
  info.help = help;
  info.initial = type == core::SettingInfo::Type::duration ? "0ns" : "0";
  return info;
}

std::string validate_duration(const void*, std::string_view, std::string_view value) {
  core::Duration read{};
  return core::parse(value, read) && read >= core::Duration{} && read <= std::chrono::hours(1)
             ? ""
             : "expected a duration such as 20ms";
}
std::string validate_link_delay(const void*, std::string_view, std::string_view value) {
  core::Duration fixed{};
  std::string distribution;
  const std::string why = world::parse_link_delay(value, fixed, distribution);
  return why.empty() && fixed > std::chrono::hours(1) ? "the maximum delay is one hour" : why;
}
std::string validate_amount(const void*, std::string_view, std::string_view value) {
  std::uint64_t read = 0;
  return core::parse(value, read) ? "" : "expected a number such as 100, or 64KiB";
}
std::string validate_gateway_limit(const void*, std::string_view name, std::string_view value) {
  world::GatewayLimits trial;
  return core::set_setting(trial, name, value);
}

std::string validate_machine_setting(const void*, std::string_view name, std::string_view value) {
  return world::MachineSpec{}.set(name, value);
}

}  // namespace

void PropertiesPanel::draw_system(Draft& draft) {
  text("The whole system", theme().text, ui().fonts.strong);
  paragraph("Select a box to configure it. Drag from its right edge to the box it should call.");
  gap(8);
  ImGui::Indent(px(10));
  muted_text("seed");
  std::uint64_t seed = 0;
  text_field("seed", draft.seed, "1", 0, !core::parse(draft.seed, seed));
  tooltip("Seeds all randomness: the same seed gives the same run.");
  gap(6);
  draw_link_settings(draft.system);
  if (const auto change = draw_machine(draft.system.machine, world::MachineSpec{}))
    draft.system.machine.set(change->first, change->second);
  draw_gateway_limits(draft.system.gateway);
  ImGui::Unindent(px(10));
}

void PropertiesPanel::draw_link_settings(world::System& system) {
  using Type = core::SettingInfo::Type;
  const auto length = [&](const char* name, const char* high, const char* help,
                          core::Duration& time) {
    const std::string value = core::text(time);
    const auto info = make_setting_info(name, Type::duration, high, help);
    if (const auto chosen = setting_control(
            info, {name, value, false, false, validate_duration, nullptr}, holding_))
      core::parse(*chosen, time);
  };
  world::LinkConfig& link = system.link;
  const auto delay = make_setting_info("link delay", Type::duration, "2s",
                                       "How long every message takes. Click the value to type a "
                                       "distribution, such as pareto(1ms,2.5).");
  const std::string present = world::delay_text(link.delay, link.distribution);
  if (const auto chosen = setting_control(
          delay, {"link delay", present, false, false, validate_link_delay, nullptr}, holding_))
    world::parse_link_delay(*chosen, link.delay, link.distribution);
  length("link jitter", "2s", "Adds a random delay between 0 and this value.", link.jitter);
  auto bandwidth = make_setting_info("link bandwidth", Type::count, "1GiB",
                                     "Bytes per second on each link; 0 means unlimited.");
  bandwidth.unit = "bytes/s";
  const std::string value = std::to_string(link.bandwidth);
  if (const auto chosen = setting_control(bandwidth,
                                          {.key = "bandwidth",
                                           .value = value,
                                           .refuse = validate_amount,
                                           .zero_is_unlimited = true},
                                          holding_))
    core::parse(*chosen, link.bandwidth);
  toggle("Real files", system.disk.files,
         "In loopback runs, store disks in real, synced files instead of memory.");
  toggle("Check guarantees", system.judge,
         "Checks after every step. This slows down very large systems.");
}

std::optional<std::pair<std::string, std::string>> PropertiesPanel::draw_machine(
    const world::MachineSpec& machine, const world::MachineSpec& usual) {
  const std::string summary =
      core::text(machine.size) +
      (machine.cores > 0 ? ", " + strings::format_integer(machine.cores, "core") : "");
  if (!collapsible_header("machine", machine_, summary)) return std::nullopt;
  std::optional<std::pair<std::string, std::string>> change;
  // Only what differs from the chosen size is marked as changed, and is reset to that size.
  world::MachineSpec plain =
      machine.size == usual.size ? usual : world::MachineSpec::of_size(machine.size);
  plain.size = usual.size;
  for (const core::SettingInfo& info : core::describe_settings<world::MachineSpec>()) {
    const std::string value = core::get_setting(machine, info.name), key = "machine." + info.name;
    const std::string first = core::get_setting(plain, info.name);
    const ControlOptions how{.key = key,
                             .value = value,
                             .changed = value != first,
                             .refuse = validate_machine_setting,
                             .first = first,
                             .zero_is_unlimited = info.type == core::SettingInfo::Type::count};
    if (const auto chosen = setting_control(info, how, holding_)) change = {info.name, *chosen};
  }
  return change;
}

void PropertiesPanel::draw_gateway_limits(world::GatewayLimits& limits) {
  if (!collapsible_header("limits for real clients", gateways_, "")) return;
  for (const auto& info : core::describe_settings<world::GatewayLimits>()) {
    const std::string value = core::get_setting(limits, info.name);
    const ControlOptions how{info.name, value, false, value != info.initial, validate_gateway_limit,
                             nullptr};
    if (const auto chosen = setting_control(info, how, holding_))
      core::set_setting(limits, info.name, *chosen);
  }
}

}  // namespace window
