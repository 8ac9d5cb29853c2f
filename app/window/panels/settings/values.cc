#include "app/window/panels/settings/values.h"

#include <algorithm>
#include <cmath>
#include <cstdio>

#include "app/window/widgets/charts.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/node_selection.h"
#include "labs/guide/system_toml.h"
#include "labs/text/format.h"
#include "labs/text/singular.h"
#include "labs/text/strings.h"

namespace window {

using core::SettingInfo;
using Type = core::SettingInfo::Type;

namespace {

// The part of a logarithmic slider that is reserved for 0.
constexpr double kZeroPart = 0.06;

// Numbers from untrusted files may be out of range, where a cast would be undefined.
std::int64_t saturate_to_int(double number) {
  constexpr double kMax = 9e18;
  return std::isnan(number) ? 0 : static_cast<std::int64_t>(std::clamp(number, -kMax, kMax));
}
std::uint64_t saturate_to_count(double number) {
  return static_cast<std::uint64_t>(std::max<std::int64_t>(0, saturate_to_int(number)));
}

double parsed_number(Type type, std::string_view text, double otherwise) {
  core::Duration duration{};
  double real = 0;
  std::uint64_t count = 0;
  if (type == Type::duration || type == Type::span)
    return core::parse(text, duration) ? static_cast<double>(duration.count()) : otherwise;
  if (core::Distribution times; type == Type::distribution)
    return core::parse(text, times) ? static_cast<double>(times.mean().count()) : otherwise;
  if (type == Type::count) return core::parse(text, count) ? static_cast<double>(count) : otherwise;
  return core::parse(text, real) ? real : otherwise;
}

// Rounds to as many digits as a person would type.
double round_to_digits(double value, int digits) {
  if (value == 0) return 0;
  const double unit = std::pow(10, std::floor(std::log10(std::abs(value))) - (digits - 1));
  return std::round(value / unit) * unit;
}

std::string bytes_text(double bytes) {
  for (const auto& [size, unit] :
       {std::pair{1e12, " TB"}, std::pair{1e9, " GB"}, std::pair{1e6, " MB"},
        std::pair{1073741824.0, " GiB"}, std::pair{1048576.0, " MiB"}, std::pair{1024.0, " KiB"}})
    if (bytes >= size && std::floor(bytes / size * 10) == bytes / size * 10)
      return strings::format_general(bytes / size, 4) + unit;
  return strings::format_count(bytes) + " bytes";
}

}  // namespace

double SliderScale::fraction_of(double value) const {
  if (!logarithmic)
    return greatest > least ? std::clamp((value - least) / (greatest - least), 0.0, 1.0) : 0;
  const double from = least > 0 ? least : smallest, start = least > 0 ? 0 : kZeroPart;
  if (value <= 0 && least <= 0) return 0;
  return std::clamp(
      start + (1 - start) * std::log(std::max(value, from) / from) / std::log(greatest / from), 0.0,
      1.0);
}

double SliderScale::value_at(double part) const {
  if (!logarithmic) return least + (greatest - least) * part;
  const double from = least > 0 ? least : smallest, start = least > 0 ? 0 : kZeroPart;
  if (part < start / 2) return 0;
  return from * std::pow(greatest / from, std::max(0.0, (part - start) / (1 - start)));
}

SliderScale slider_scale(const SettingInfo& info) {
  const bool time =
      info.type == Type::duration || info.type == Type::distribution || info.type == Type::span;
  const double initial = info.type == Type::span ? parse_duration_range(info.initial).second
                                                 : parsed_number(info.type, info.initial, 1);
  SliderScale a;
  // 1 ms.
  a.smallest = time                                                                       ? 1e6
               : info.type == Type::count || parsed_number(info.type, info.high, 0) > 100 ? 1
                                                                                          : 0.001;
  a.least = parsed_number(info.type, info.low, 0);
  // A declared range may allow an hour for a value in milliseconds. Two decades around the default
  // are enough for a slider; the rest can be typed.
  const double wide = initial > 0 ? initial * 100 : a.smallest * 10000;
  a.greatest = std::min(parsed_number(info.type, info.high, wide), std::max(wide, a.least + 1));
  if (a.least > 0 && initial > 0) a.least = std::max(a.least, std::min(initial, a.greatest) / 100);
  if (a.greatest <= a.least) a.greatest = a.least + 1;
  // On a line from 1 to 100, a quorum of 2 could not be told from one of 3.
  const double linear_up_to = info.type == Type::count ? 50 : 100;
  a.logarithmic = a.greatest / (a.least > 0 ? a.least : a.smallest) > linear_up_to &&
                  !(info.type == Type::real && a.greatest <= 1);
  return a;
}

double setting_to_number(const SettingInfo& info, std::string_view text) {
  return parsed_number(info.type, text, 0);
}

std::pair<double, double> parse_duration_range(std::string_view span) {
  core::Span ends;
  if (!core::parse(span, ends)) return {0, 0};
  return {static_cast<double>(ends.low.count()), static_cast<double>(ends.high.count())};
}

std::string number_to_setting(const SettingInfo& info, double number) {
  const SliderScale a = slider_scale(info);
  const int digits = a.logarithmic ? 2 : 3;
  const double near = std::clamp(round_to_digits(number, digits), a.least, a.greatest);
  switch (info.type) {
    case Type::duration:
    case Type::distribution:
    case Type::span: {
      // Round off nanoseconds: a thousandth of the range's end is precise enough.
      const double grain = near >= 1e9 ? 1e7 : near >= 1e6 ? 1e5 : 1e3;
      return core::text(core::Duration(saturate_to_int(std::round(near / grain) * grain)));
    }
    case Type::count:
      return core::text(saturate_to_count(std::round(near)));
    case Type::real:
      return core::text(std::round(near * 1000) / 1000);
    case Type::toggle:
    case Type::choice:
    case Type::text:
      break;
  }
  return "";
}

std::string slide_setting(const SettingInfo& info, std::string_view value, double number) {
  const std::string text = number_to_setting(info, number);
  core::Distribution times, wanted;
  if (info.type != Type::distribution || !core::parse(value, times) || !core::parse(text, wanted))
    return text;
  return times.with_mean(wanted.mean()).text();
}

std::string format_setting_range(const SettingInfo& info, double low, double high) {
  return number_to_setting(info, std::min(low, high)) + ".." +
         number_to_setting(info, std::max(low, high));
}

static bool is_share(const SettingInfo& info) {
  if (info.type != Type::real || !info.unit.empty()) return false;
  const double most = setting_to_number(info, info.high);
  return most > 0 && most <= 1;
}

std::string value_from_typed(const SettingInfo& info, std::string typed) {
  if (info.type != Type::text) std::erase(typed, ' ');
  if (info.unit == "bytes/s" && typed.ends_with("/s")) typed.resize(typed.size() - 2);
  const bool has_sign = typed.ends_with('%');
  double number = 0;
  if (!core::parse(typed.substr(0, typed.size() - has_sign), number)) return typed;
  if (is_share(info) && (has_sign || number > 1)) return core::text(number / 100);
  return has_sign && info.unit == "percent" ? core::text(number) : typed;
}

std::string display_value(const SettingInfo& info, std::string_view text) {
  const double number = setting_to_number(info, text);
  const auto time = [](double ns) {
    if (const double days = ns / 86'400e9; days > 1 && days == std::floor(days))
      return core::text(days) + " days";
    // The exact text, with a space before its unit.
    std::string exact = core::text(core::Duration(saturate_to_int(ns)));
    const auto unit = exact.find_first_not_of("-0123456789.");
    if (unit != std::string::npos) exact.insert(unit, " ");
    return exact;
  };
  switch (info.type) {
    case Type::duration: {
      core::Duration read{};
      // A distribution of delays.
      return core::parse(text, read) ? time(number) : std::string(text);
    }
    case Type::distribution: {
      core::Duration fixed{};
      return core::parse(text, fixed) ? time(number) : "~" + time(round_to_digits(number, 3));
    }
    case Type::span: {
      const auto [low, high] = parse_duration_range(text);
      std::string from = time(low), to = time(high);
      const auto a = from.find(' '), b = to.find(' ');
      if (a != std::string::npos && b != std::string::npos && from.substr(a) == to.substr(b))
        from.resize(a);
      return from + "\u2013" + to;
    }
    case Type::count:
      if (info.unit == "bytes") return bytes_text(number);
      if (info.unit == "bytes/s") return bytes_text(number) + "/s";
      return strings::format_count(number) +
             (info.unit.empty() ? ""
                                : " " + (number == 1 ? strings::singular(info.unit) : info.unit));
    case Type::real: {
      if (is_share(info)) return strings::format_percent(number);
      return strings::format_count(number) + (info.unit.empty() ? "" : " " + info.unit);
    }
    case Type::toggle:
    case Type::choice:
    case Type::text:
      break;
  }
  return std::string(text);
}

std::string setting_label(std::string_view name) {
  const auto dot = name.rfind('.');
  std::string text(dot == std::string_view::npos ? name : name.substr(dot + 1));
  std::replace(text.begin(), text.end(), '_', ' ');
  return text;
}

bool matches_setting_search(std::string_view haystack, std::string_view part) {
  const auto low = [](char c) { return c == '_' ? ' ' : strings::to_lower(c); };
  return std::ranges::all_of(strings::split(part, ' '), [&](std::string_view word) {
    return word.empty() ||
           std::search(haystack.begin(), haystack.end(), word.begin(), word.end(),
                       [&](char a, char b) { return low(a) == low(b); }) != haystack.end();
  });
}

std::string setting_section_label(std::string_view name) {
  std::string text;
  if (name.starts_with("flaw.")) return text;
  for (const char c : core::setting_prefix(name)) {
    if (c == '.') text += " \u00b7 ";
    else text += c == '_' ? ' ' : c;
  }
  return text;
}

namespace {

// Normalizes a value's text to the mechanism's own form, so that `on` equals `true`.
std::string canonical_value(const SettingInfo& info, const std::string& text) {
  bool on = false;
  core::Span span;
  switch (info.type) {
    case Type::toggle:
      return core::parse(text, on) ? core::text(on) : text;
    case Type::span:
      return core::parse(text, span) ? core::text(span) : text;
    case Type::distribution: {
      core::Distribution times;
      return core::parse(text, times) ? times.text() : text;
    }
    case Type::count:
      return core::text(saturate_to_count(setting_to_number(info, text)));
    case Type::real:
      return core::text(setting_to_number(info, text));
    case Type::duration:
      return core::text(core::Duration(saturate_to_int(setting_to_number(info, text))));
    case Type::choice:
    case Type::text:
      break;
  }
  return text;
}

void apply_setting(NodeSettings& values, const world::Kind& kind, std::string_view name,
                   const std::string& value) {
  for (const auto& info : kind.settings)
    if (info.name == name && kind.check_setting(name, value).empty())
      values[info.name] = canonical_value(info, value);
}

}  // namespace

world::System initial_system(const RunView& view) {
  world::System system = view.lab.system;
  for (const auto& setting : view.run.header().settings) try {
      guide::apply_settings(system, {setting});
    } catch (const guide::BadLab&) {
      // A recorded run of an older lab: use only what its file contains.
    }
  return system;
}

const world::Kind* kind_of_node(const RunView& view, const record::NodeInfo& node) {
  const world::Group* const group = view.lab.system.find(node.group);
  return group != nullptr && group->kind->name == node.kind ? group->kind
                                                            : catalog::find_kind(node.kind);
}

void SettingsTracker::begin(const RunView& view) {
  line_ = view.line.unique_id();
  changes_ = 0;
  values_.clear();
  const world::System system = initial_system(view);
  for (const auto& info : view.run.header().nodes) {
    NodeSettings& values = values_.emplace_back();
    const world::Kind* const kind = kind_of_node(view, info);
    if (kind == nullptr) continue;
    for (const auto& setting : kind->settings)
      values[setting.name] = canonical_value(setting, setting.initial);
    for (const auto& group : system.groups)
      if (group.name == info.group)
        for (const auto& [name, value] : group.settings) apply_setting(values, *kind, name, value);
  }
  first_ = values_;
}

const std::vector<NodeSettings>& SettingsTracker::settings_at(const RunView& view) {
  const auto& changes = view.line.setting_change_rows();
  const auto count = static_cast<std::size_t>(
      std::lower_bound(changes.begin(), changes.end(), view.moment.rows) - changes.begin());
  if (line_ != view.line.unique_id() || count < changes_ ||
      values_.size() != view.run.header().nodes.size())
    begin(view);
  for (; changes_ < count; ++changes_) {
    const auto row = view.run.at(changes[changes_]);
    const auto* const info = view.run.node(row.event.node);
    if (const auto* kind = info == nullptr ? nullptr : kind_of_node(view, *info))
      apply_setting(values_[info->id - 1], *kind, view.run.name(row.event.type),
                    {row.body.begin(), row.body.end()});
  }
  return values_;
}

GroupSettingValue group_value(const SettingInfo& info, const std::vector<NodeSettings>& values,
                              const std::vector<core::NodeId>& nodes) {
  GroupSettingValue result;
  bool first = true;
  for (const auto id : nodes) {
    const auto it = values[id - 1].find(info.name);
    if (it == values[id - 1].end()) continue;
    if (first) result.value = it->second;
    result.mixed = result.mixed || result.value != it->second;
    first = false;
  }
  result.changed = result.mixed || result.value != canonical_value(info, info.initial);
  return result;
}

LinkDelaySetting link_delay_setting(const RunView& view) {
  LinkDelaySetting result;
  const std::size_t nodes = view.run.header().nodes.size(),
                    pairs = nodes < 2 ? 0 : nodes * (nodes - 1);
  bool first = true;
  std::size_t found = 0;
  for (const auto& link : view.moment.links) {
    const world::LinkFaults& its = link.faults;
    if (its.delay == core::Duration{} && its.jitter == core::Duration{} && its.distribution.empty())
      continue;
    ++found;
    if (!first && (result.delay != its.delay || result.jitter != its.jitter ||
                   result.distribution != its.distribution))
      result.mixed = true;
    result.distribution = its.distribution;
    result.delay = std::max(result.delay, link.faults.delay);
    result.jitter = std::max(result.jitter, link.faults.jitter);
    first = false;
  }
  result.mixed = result.mixed || (found != 0 && found != pairs);
  return result;
}

ClientLoad total_client_load(const RunView& view, const std::vector<NodeSettings>& values) {
  ClientLoad load;
  bool any = false;
  for (const auto& info : view.run.header().nodes) {
    const world::Kind* const kind = kind_of_node(view, info);
    if (kind == nullptr || !kind->descriptor.generates_load()) continue;
    load.known = true;
    const NodeSettings& its = values[info.id - 1];
    const core::LoadSettings& named = kind->descriptor.load;
    const auto active = its.find(named.active), rate = its.find(named.rate);
    if (active == its.end() || active->second != "true") continue;
    any = true;
    double share = 0;
    if (rate != its.end()) core::parse(rate->second, share);
    load.own_pace = load.own_pace || share == 0;
    load.rate += share;
  }
  load.off = load.known && !any;
  return load;
}

}  // namespace window
