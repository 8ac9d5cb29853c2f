#include "app/window/widgets/theme_file.h"

#include <algorithm>
#include <optional>

#include "app/library/atomic_file.h"
#include "labs/guide/system_toml.h"
#include "labs/guide/toml_parsing.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace window {
namespace {

constexpr std::size_t kLargest = 64 * 1024;

struct NamedColor {
  std::string_view name;
  Color Theme::*color;
};
constexpr NamedColor kNames[] = {{"ground", &Theme::ground},
                                 {"sunken", &Theme::sunken},
                                 {"raised", &Theme::raised},
                                 {"hovered", &Theme::hovered},
                                 {"pressed", &Theme::pressed},
                                 {"line", &Theme::line},
                                 {"strong_line", &Theme::strong_line},
                                 {"text", &Theme::text},
                                 {"muted", &Theme::muted},
                                 {"faint", &Theme::faint},
                                 {"accent", &Theme::accent},
                                 {"on_accent", &Theme::on_accent},
                                 {"good", &Theme::good},
                                 {"warn", &Theme::warn},
                                 {"bad", &Theme::bad}};

std::optional<Color> color_of(const toml::node& node) {
  const auto text = node.value<std::string>();
  if (!text || text->size() != 7 || text->front() != '#') return std::nullopt;
  std::uint32_t hex = 0;
  for (const char c : text->substr(1)) {
    const int digit = c >= '0' && c <= '9'   ? c - '0'
                      : c >= 'a' && c <= 'f' ? c - 'a' + 10
                      : c >= 'A' && c <= 'F' ? c - 'A' + 10
                                             : -1;
    if (digit < 0) return std::nullopt;
    hex = hex << 4 | static_cast<std::uint32_t>(digit);
  }
  return rgb(hex);
}

Theme base_theme(const toml::table& table) {
  const toml::node* const base = table.get("base");
  if (base == nullptr) return dark_theme();
  const Theme* const named = find_theme(base->value_or(std::string()));
  if (named == nullptr)
    guide::fail_at(*base, 1, "`base` must be \"dark\", \"light\" or \"high contrast\"");
  return *named;
}

void read_series(const toml::node& node, Theme& theme) {
  const toml::array* const list = node.as_array();
  if (list == nullptr || list->empty() || list->size() > theme.series.size())
    guide::fail_at(
        node, 1,
        "`series` must be a list of 1 to " + std::to_string(theme.series.size()) + " colors");
  for (std::size_t i = 0; i < list->size(); ++i) {
    const auto color = color_of(*list->get(i));
    if (!color) guide::fail_at(*list->get(i), 1, "`series` takes colors such as \"#56b4e9\"");
    theme.series[i] = *color;
  }
}

[[noreturn]] void throw_unknown_name(const toml::node& node, const std::string& name) {
  std::vector<std::string> valid_names{"base", "series"};
  for (const NamedColor& named_color : kNames) valid_names.emplace_back(named_color.name);
  const std::string near = core::closest_match(name, valid_names);
  const std::string list = strings::join(valid_names, ", ");
  guide::fail_at(node, 1,
                 "unknown color `" + name + "`" +
                     (near.empty() ? "; available: " + list : ", did you mean `" + near + "`?"));
}

Theme theme_from_table(const toml::table& table) {
  Theme theme = base_theme(table);
  theme.name = "";
  for (const auto& [key, node] : table) {
    const std::string name(key.str());
    if (name == "base") continue;
    if (name == "series") {
      read_series(node, theme);
      continue;
    }
    const auto* const entry =
        std::find_if(std::begin(kNames), std::end(kNames),
                     [&](const NamedColor& named_color) { return named_color.name == name; });
    if (entry == std::end(kNames)) throw_unknown_name(node, name);
    const auto color = color_of(node);
    if (!color) guide::fail_at(node, 1, "`" + name + "` takes a color such as \"#56b4e9\"");
    theme.*entry->color = *color;
  }
  return theme;
}

}  // namespace

Theme read_theme(std::string_view text, const std::string& file) {
  try {
    return theme_from_table(guide::parse_toml(text, 1, "theme"));
  } catch (const guide::BadLab& bad) {
    throw ThemeError(file + ", " + bad.what());
  }
}

Theme load_theme(const std::string& path) {
  try {
    const auto text = library::read_file(path, kLargest);
    if (!text) throw ThemeError("cannot read the theme file " + path);
    return read_theme(*text, path);
  } catch (const library::StorageError& why) {
    throw ThemeError(why.what());
  }
}

bool is_theme_path(std::string_view theme) {
  return theme.ends_with(".toml") || theme.find('/') != theme.npos;
}

std::vector<std::string> contrast_warnings(const Theme& theme) {
  std::vector<std::string> warnings;
  const auto need = [&](std::string_view name, Color color, std::string_view ground_name,
                        Color ground, double least) {
    const double has = contrast(color, ground);
    if (has >= least) return;
    warnings.push_back("`" + std::string(name) + "` on `" + std::string(ground_name) +
                       "` has a contrast of " + strings::format_fixed(has, 1) + "; at least " +
                       strings::format_fixed(least, 1) + " is needed");
  };
  for (const NamedColor& ground : {kNames[0], kNames[1]}) {
    for (const NamedColor& named_color : kNames)
      if (named_color.name == "text" || named_color.name == "muted" || named_color.name == "faint")
        need(named_color.name, theme.*named_color.color, ground.name, theme.*ground.color, 4.5);
      else if (named_color.name == "accent" || named_color.name == "good" ||
               named_color.name == "warn" || named_color.name == "bad")
        need(named_color.name, theme.*named_color.color, ground.name, theme.*ground.color, 3);
    for (std::size_t i = 0; i < theme.series.size(); ++i)
      need("series " + std::to_string(i + 1), theme.series[i], ground.name, theme.*ground.color, 3);
  }
  need("on_accent", theme.on_accent, "accent", theme.accent, 4.5);
  return warnings;
}

}  // namespace window
