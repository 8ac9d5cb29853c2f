#include "labs/analysis/review/handbook.h"

#include "labs/engine/catalog/labs.h"
#include "labs/guide/toml_parsing.h"
#include "labs/text/strings.h"
#include "mechanisms/core/check.h"
#include "mechanisms/core/text.h"

namespace review {
namespace {

using TomlView = toml::node_view<const toml::node>;

std::string text_in(TomlView node) { return node.value_or(std::string()); }

std::vector<std::string> words_in(TomlView node) {
  return strings::split_nonempty<std::string>(strings::replace_all(text_in(node), "\n", " "), ' ');
}

core::SettingValues settings_in(TomlView node) {
  core::SettingValues settings;
  for (const std::string& word : words_in(node))
    settings.emplace_back(word.substr(0, word.find('=')), word.substr(word.find('=') + 1));
  return settings;
}

template <class Enum>
Enum choice_in(TomlView node) {
  Enum value{};
  CHECK(!node || core::parse(text_in(node), value));
  return value;
}

template <class Item>
std::vector<Item> list_in(TomlView node, Item (*read)(TomlView)) {
  std::vector<Item> items;
  for (const toml::node& item : *node.as_array()) items.push_back(read(TomlView(item)));
  return items;
}

Remedy remedy_in(TomlView node) {
  return {.cures = list_in(node["for"], choice_in<Weakness::Type>),
          .kinds = words_in(node["kinds"]),
          .is_across_regions = node["across_regions"].value_or(false),
          .title = text_in(node["title"]),
          .settings = settings_in(node["settings"]),
          .callers = settings_in(node["callers"]),
          .action = choice_in<Remedy::Action>(node["action"]),
          .kind = text_in(node["kind"]),
          .nodes = node["nodes"].value_or(std::size_t{0})};
}

Handbook read_handbook() {
  const auto file =
      std::ranges::find(catalog::design_files(), "review.toml", &catalog::LabFile::name);
  const toml::table root = guide::parse_toml(file->text, 1, "review");
  const TomlView metrics = root["metrics"], users = root["users"];
  return {.metrics = {.detection = words_in(metrics["detection"])},
          .users = {.read_share = text_in(users["read_share"]),
                    .key_count = text_in(users["key_count"]),
                    .value_size = text_in(users["value_size"]),
                    .weights = text_in(users["weights"]),
                    .steady = settings_in(users["steady"]),
                    .own_mix = settings_in(users["own_mix"]),
                    .connections = settings_in(users["connections"]),
                    .traceable = settings_in(users["traceable"]),
                    .uncached = settings_in(users["uncached"]),
                    .more_writes = text_in(users["more_writes"]),
                    .no_more_writes = text_in(users["no_more_writes"]),
                    .contention = list_in(users["contention"], settings_in),
                    .no_contention = settings_in(users["no_contention"]),
                    .statements = settings_in(users["statements"]),
                    .transactions = settings_in(users["transactions"])},
          .remedies = list_in(root["remedy"], remedy_in)};
}

}  // namespace

const Handbook& handbook() {
  static const Handbook book = read_handbook();
  return book;
}

}  // namespace review
