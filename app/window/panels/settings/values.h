// All nodes' settings at a given time, folded from the lab and the recorded changes, and
// conversions between setting text and slider positions. No drawing here.
#pragma once
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "app/window/shell/view.h"
#include "mechanisms/core/settings.h"

namespace window {

// Maps a setting's values to a slider. Ranges that span more than two decades are logarithmic.
struct SliderScale {
  double least = 0, greatest = 1;
  bool logarithmic = false;
  double smallest = 0;  // For a log scale from 0: the smallest positive value. The left end is 0.
  double fraction_of(double value) const;  // 0 to 1.
  double value_at(double part) const;
};
SliderScale slider_scale(const core::SettingInfo& info);

// A setting's value as a number, with durations in ns. A span yields its two ends.
double setting_to_number(const core::SettingInfo& info, std::string_view text);
std::pair<double, double> parse_duration_range(std::string_view span);
// The text for a slider value, rounded to what a person would type.
std::string number_to_setting(const core::SettingInfo& info, double number);
// The same for a setting that now has `value`. A distribution keeps its shape, and gets that mean.
std::string slide_setting(const core::SettingInfo& info, std::string_view value, double number);
std::string format_setting_range(const core::SettingInfo& info, double low, double high);
// For display, with its unit: `150-300 ms`, `~5 ms` for a mean, `256 entries`, `64 KiB`, `20 %`.
std::string display_value(const core::SettingInfo& info, std::string_view text);
// A value may be typed as it is displayed: `2 s`, or `30 %` and `30` for a share.
std::string value_from_typed(const core::SettingInfo& info, std::string typed);
// `flaw.commit_old_term` -> `commit old term`
std::string setting_label(std::string_view name);
// `to.db.timeout` -> `to \u00b7 db`: the part it belongs to; empty for top-level settings
// and flaws.
std::string setting_section_label(std::string_view name);

// Substring search for settings: case-insensitive, and a space matches `_`.
bool matches_setting_search(std::string_view haystack, std::string_view part);

// The run's system at its start: the lab's, with the settings that the run was started with.
world::System initial_system(const RunView& view);

// With the settings of its connections and its handlers. Null if the kind is not known.
const world::Kind* kind_of_node(const RunView& view, const record::NodeInfo& node);

using NodeSettings = std::map<std::string, std::string, std::less<>>;

// Updates incrementally as time moves forward, and starts over when it moves back.
class SettingsTracker {
 public:
  // Indexed by node ID - 1: every setting that the node's kind declares.
  const std::vector<NodeSettings>& settings_at(const RunView& view);
  // The same at the start of the run, as set by the lab.
  const std::vector<NodeSettings>& initial_values() const { return first_; }

 private:
  void begin(const RunView& view);

  std::vector<NodeSettings> values_, first_;
  std::uint64_t line_ = 0;   // The timeline that was read; 0: none yet.
  std::size_t changes_ = 0;  // The number of changes applied.
};

// A setting's value for a group or one of its nodes.
struct GroupSettingValue {
  std::string value;
  bool mixed = false;    // Its nodes differ.
  bool changed = false;  // Differs from the default.
};
GroupSettingValue group_value(const core::SettingInfo& info,
                              const std::vector<NodeSettings>& values,
                              const std::vector<core::NodeId>& nodes);

// The delay and jitter added to all links at a given time.
struct LinkDelaySetting {
  core::Duration delay{}, jitter{};
  std::string distribution;  // The delay's distribution; empty: constant.
  bool mixed = false;        // The links differ.
};
LinkDelaySetting link_delay_setting(const RunView& view);

// The sum of all clients' target rates. `own_pace`: some have no rate and run as fast as they are
// served.
struct ClientLoad {
  bool known = false;  // There are clients.
  bool off = false, own_pace = false;
  double rate = 0;
};
ClientLoad total_client_load(const RunView& view, const std::vector<NodeSettings>& values);

}  // namespace window
