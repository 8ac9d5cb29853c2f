// A mechanism declares its settings once: as members of a FIELDS struct (type and default), with a
// `Setting` for each (range, unit, help). The window's sliders, lab files, `--set`, sweeps and
// presets are all derived from this.
//
//   struct Settings {
//     core::Duration heartbeat = 50ms;
//     bool pre_vote = true;
//     // A struct of switches, set as `flaw.forget_vote`; its member is always `flaws`.
//     Flaws flaws;
//     // The settings of a part, set as `breaker.failure_rate`.
//     resilience::Breaker::Settings breaker;
//     FIELDS(Settings, heartbeat, pre_vote, flaws, breaker)
//     static constexpr auto kDeclared = std::array{
//         core::Setting{"heartbeat", "1ms", "10s", "", "How often a leader sends heartbeats."},
//         core::Setting{"pre_vote", "", "", "", "Check that an election can be won first."}};
//   };
//
// Values can be individually valid but conflict with each other. The settings'
// `std::string conflict() const` returns the reason, or an empty string. It is called, also for
// parts, when a lab is read and whenever a setting changes. A part's flaws are flaws of the whole,
// so parts with a flaw of the same name share its switch. A node's settings may also have
// `std::string check_node_count(std::size_t nodes) const`, which says why they cannot work in a
// group of this size.
//
// If a part declares `static constexpr bool kFlattenSettings = true;`, its settings appear without
// a prefix, as the whole's own.
//
// A member of type SettingTable<T> holds settings whose names the user chooses: `on.checkout`.
//
// describe_settings() rejects a member without a declaration, or a declaration without a member,
// when the kind is listed.
#pragma once
#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/text.h"
#include "mechanisms/core/timing/distribution.h"

namespace core {

// What a setting does that a short run, or a run with one fault, may not show.
enum class LateEffect : std::uint8_t {
  none,
  period,    // After this time, something expires or recurs.
  deferral,  // Work is put off for this long.
  reserve,   // A count that must be used up or reached before a limit begins to act.
  penalty,   // After some failures, a target is avoided for this long.
  chance,    // This share of the requests fails.
  affinity,  // It ties a request to some nodes of a group, so the others cannot stand in.
};

struct Setting {
  std::string_view name;
  std::string_view low, high;  // The range in the setting's own text form; empty: no bound.
  std::string_view unit;  // "entries", "bytes", "/s"; empty for durations, switches and choices.
  std::string_view help;  // One line.
  std::string_view wide_area{};  // The default in a system that spans regions, if it differs.
  LateEffect late_effect{};
};

template <LateEffect effect>
constexpr Setting with_late_effect(Setting setting) {
  setting.late_effect = effect;
  return setting;
}
inline constexpr auto as_period = with_late_effect<LateEffect::period>;
inline constexpr auto as_deferral = with_late_effect<LateEffect::deferral>;
inline constexpr auto as_reserve = with_late_effect<LateEffect::reserve>;
inline constexpr auto as_penalty = with_late_effect<LateEffect::penalty>;
inline constexpr auto as_chance = with_late_effect<LateEffect::chance>;
inline constexpr auto as_affinity = with_late_effect<LateEffect::affinity>;

template <class T>
using SettingTable = std::map<std::string, T>;

// A declaration plus the information derived from its type, as hosts display it.
struct SettingInfo {
  enum class Type { toggle, count, real, duration, span, distribution, choice, text };
  std::string name;
  Type type{};
  std::string low, high, unit, help;
  std::string initial;               // The default, as text.
  std::vector<std::string> choices;  // For Type::choice.
  bool flaw = false;                 // A known bug to switch on, not a tuning knob.
  bool table = false;                // It stands for any setting `name.ENTRY`.
  std::string wide_area{};
  LateEffect late_effect{};
};

// The part that a setting belongs to: `call.retry` for `call.retry.base`; empty for a top-level
// setting.
constexpr std::string_view setting_prefix(std::string_view name) {
  const auto dot = name.rfind('.');
  return name.substr(0, dot == std::string_view::npos ? 0 : dot);
}

namespace detail {

// Type-erased operations on the values of one type.
struct ValueType {
  SettingInfo::Type type;
  std::string (*text)(const void* value);
  bool (*in_range)(const void* value, const Setting&);
  // Returns false and leaves the value unchanged if the text is invalid or out of range.
  bool (*assign)(void* value, std::string_view text, const Setting&);
  std::vector<std::string> (*choices)();
  // Only for a table, whose entries the members above work on. The first adds a missing entry.
  void* (*entry)(void* table, const std::string& name) = nullptr;
  const void* (*find_entry)(const void* table, const std::string& name) = nullptr;
};

// A setting's location within its settings struct. There are about 750 settings in 18 node kinds,
// so the code that handles them works on this list and is compiled once rather than per setting.
struct SettingLocation {
  std::string name;    // The full name.
  std::size_t offset;  // In bytes from the start of the settings.
  const ValueType* type;
  const Setting* declared;
  bool flaw;
};

template <class T>
constexpr bool flattens_settings() {
  if constexpr (requires { T::kFlattenSettings; }) return T::kFlattenSettings;
  else return false;
}

template <class T>
constexpr SettingInfo::Type setting_type() {
  using Type = SettingInfo::Type;
  if constexpr (std::is_same_v<T, bool>) return Type::toggle;
  else if constexpr (std::is_same_v<T, Duration>) return Type::duration;
  else if constexpr (std::is_same_v<T, Span>) return Type::span;
  else if constexpr (std::is_same_v<T, Distribution>) return Type::distribution;
  else if constexpr (std::is_floating_point_v<T>) return Type::real;
  else if constexpr (std::is_enum_v<T>) return Type::choice;
  else if constexpr (std::is_integral_v<T>) return Type::count;
  else return Type::text;
}

template <class T>
bool in_range(const T& v, const Setting& declared) {
  if constexpr (std::is_same_v<T, Span>) {
    return in_range(v.low, declared) && in_range(v.high, declared);
  } else if constexpr (std::is_same_v<T, Distribution>) {
    return in_range(v.mean(), declared);
  } else if constexpr (std::is_same_v<T, bool> || std::is_enum_v<T> ||
                       std::is_same_v<T, std::string>) {
    return true;
  } else {
    T bound{};
    if (!declared.low.empty() && parse(declared.low, bound) && v < bound) return false;
    if (!declared.high.empty() && parse(declared.high, bound) && v > bound) return false;
    return true;
  }
}

template <class T>
std::string text_of(const void* value) {
  if constexpr (std::is_same_v<T, std::string>) return *static_cast<const T*>(value);
  else return text(*static_cast<const T*>(value));
}

template <class T>
bool parse_and_assign(void* value, std::string_view text, const Setting& declared) {
  T parsed{};
  if (!parse(text, parsed) || !in_range(parsed, declared)) return false;
  *static_cast<T*>(value) = std::move(parsed);
  return true;
}

template <class T>
std::vector<std::string> enum_choices() {
  if constexpr (std::is_enum_v<T>) {
    const auto enumerators = names(T{});
    return {enumerators.begin(), enumerators.end()};
  } else {
    return {};
  }
}

template <class T>
inline constexpr ValueType kValueType{setting_type<T>(), text_of<T>,
                                      [](const void* v, const Setting& declared) {
                                        return in_range(*static_cast<const T*>(v), declared);
                                      },
                                      parse_and_assign<T>, enum_choices<T>};

template <class T>
constexpr ValueType table_type() {
  ValueType type = kValueType<T>;
  type.entry = [](void* table, const std::string& name) -> void* {
    return &(*static_cast<SettingTable<T>*>(table))[name];
  };
  type.find_entry = [](const void* table, const std::string& name) -> const void* {
    const auto& entries = *static_cast<const SettingTable<T>*>(table);
    const auto found = entries.find(name);
    return found == entries.end() ? nullptr : &found->second;
  };
  return type;
}
template <class T>
inline constexpr ValueType kValueType<SettingTable<T>> = table_type<T>();

// Rejects a member that is not declared.
void add_location(std::vector<SettingLocation>& locations, const std::string& before,
                  std::string_view member, std::size_t offset, const ValueType& type,
                  std::span<const Setting> declared, bool flaw);

// Adds every setting in `settings`, which is nested in `whole`.
template <class S>
void add_locations(std::vector<SettingLocation>& locations, const S& settings, const void* whole,
                   const std::string& before = "", bool flaws = false) {
  static_assert(core::fields_complete<S>, "FIELDS of these settings is missing a member");
  S::fields(settings, [&](std::string_view name, const auto& member) {
    using Member = std::remove_cvref_t<decltype(member)>;
    if constexpr (Described<Member>) {
      if (name == "flaws") add_locations(locations, member, whole, "flaw.", true);
      else
        add_locations(locations, member, whole,
                      flattens_settings<Member>() ? before : before + std::string(name) + ".",
                      flaws);
    } else {
      const auto offset = static_cast<std::size_t>(reinterpret_cast<const char*>(&member) -
                                                   static_cast<const char*>(whole));
      add_location(locations, before, name, offset, kValueType<Member>, S::kDeclared, flaws);
    }
  });
}

template <class S>
const std::vector<SettingLocation>& setting_locations() {
  static const auto locations = [] {
    std::vector<SettingLocation> found;
    const S any{};
    add_locations(found, any, &any);
    return found;
  }();
  return locations;
}

// Type-erased versions of the functions below.
std::vector<SettingInfo> describe(const std::vector<SettingLocation>& places, const void* settings);
std::string set(const std::vector<SettingLocation>& places, void* settings, std::string_view wanted,
                std::string_view value);
std::string get(const std::vector<SettingLocation>& places, const void* settings,
                std::string_view wanted);

}  // namespace detail

// Why these individually valid values conflict, including within parts.
template <class S>
std::string find_conflict(const S& settings) {
  std::string why;
  S::fields(settings, [&](std::string_view name, const auto& member) {
    using Member = std::remove_cvref_t<decltype(member)>;
    if constexpr (Described<Member>) {
      const std::string of_part = find_conflict(member);
      if (why.empty() && !of_part.empty())
        why = detail::flattens_settings<Member>() ? of_part : std::string(name) + ": " + of_part;
    }
  });
  if constexpr (requires { settings.conflict(); })
    if (why.empty()) why = settings.conflict();
  return why;
}

// All settings of a struct, in order: its own, then each part's.
template <class S>
std::vector<SettingInfo> describe_settings() {
  const S initial{};
  return detail::describe(detail::setting_locations<S>(), &initial);
}

// Sets one setting from text. Returns an error, or an empty string.
template <class S>
std::string set_setting(S& settings, std::string_view wanted, std::string_view value) {
  return detail::set(detail::setting_locations<S>(), &settings, wanted, value);
}

// One setting's value as text; empty if there is no such setting.
template <class S>
std::string get_setting(const S& settings, std::string_view wanted) {
  return detail::get(detail::setting_locations<S>(), &settings, wanted);
}

}  // namespace core
