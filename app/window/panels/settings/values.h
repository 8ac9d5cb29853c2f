// All nodes' settings at a given time, folded from the lab and the recorded changes, and conversions between setting text and
// slider positions. No drawing here.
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
struct Along {
  double least = 0, greatest = 1;
  bool logarithmic = false;
  double smallest = 0;                 // For a log scale from 0: the smallest positive value. The left end is 0.
  double part_of(double value) const;  // 0 to 1.
  double value_at(double part) const;
};
Along along(const core::SettingInfo& info);

// A setting's value as a number, with durations in ns. A span yields its two ends.
double number_of(const core::SettingInfo& info, std::string_view text);
std::pair<double, double> ends_of(std::string_view span);
// The text for a slider value, rounded to what a person would type.
std::string text_of(const core::SettingInfo& info, double number);
std::string span_text(const core::SettingInfo& info, double low, double high);
// For display, with its unit: `150-300 ms`, `256 entries`, `64 KiB`, `20 %`.
std::string shown_value(const core::SettingInfo& info, std::string_view text);
// `servers` -> `server`, `entries` -> `entry`; other words are unchanged.
std::string singular(std::string noun);
// `flaw.commit_old_term` -> `commit old term`
std::string setting_words(std::string_view name);
// `call.retry.base` -> `call \u00b7 retry`: the part it belongs to; empty for top-level settings and flaws.
std::string part_words(std::string_view name);

// Substring search for settings: case-insensitive, and a space matches `_`.
bool contains(std::string_view all, std::string_view part);

// The run's system at its start: the lab's, with the settings that the run was started with.
world::System initial_system(const View& view);

using ValuesOfNode = std::map<std::string, std::string, std::less<>>;

// Updates incrementally as time moves forward, and starts over when it moves back.
class SettingsTracker {
 public:
  // Indexed by node ID - 1: every setting that the node's kind declares.
  const std::vector<ValuesOfNode>& at(const View& view);
  // The same at the start of the run, as set by the lab.
  const std::vector<ValuesOfNode>& first() const { return first_; }

 private:
  void begin(const View& view);

  std::vector<ValuesOfNode> values_, first_;
  std::uint64_t line_ = 0;   // The timeline that was read; 0: none yet.
  std::size_t changes_ = 0;  // The number of changes applied.
};

// A setting's value for a group or one of its nodes.
struct GroupValue {
  std::string value;
  bool mixed = false;    // Its nodes differ.
  bool changed = false;  // Differs from the default.
};
GroupValue group_value(const core::SettingInfo& info, const std::vector<ValuesOfNode>& values,
                       const std::vector<core::NodeId>& nodes);

// The delay and jitter added to all links at a given time.
struct LinkValue {
  core::Duration delay{}, jitter{};
  std::string distribution;  // The delay's distribution; empty: constant.
  bool mixed = false;        // The links differ.
};
LinkValue link_value(const View& view);

// The sum of all clients' target rates. `own_pace`: some have no rate and run as fast as they are served.
struct LoadValue {
  bool known = false;  // There are clients.
  bool off = false, own_pace = false;
  double rate = 0;
};
LoadValue load_value(const View& view, const std::vector<ValuesOfNode>& values);

}  // namespace window
