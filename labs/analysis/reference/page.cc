#include "labs/analysis/reference/page.h"

#include <algorithm>
#include <set>

#include "labs/analysis/reference/measurement.h"
#include "labs/engine/catalog/labs.h"
#include "labs/guide/toml_parsing.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace reference {
namespace {

constexpr std::string_view kFolder = "reference/", kSystemsFile = "reference/systems.toml";

// Reads the keys of a table. A misspelled one would silently change an experiment, so finish()
// refuses those that nobody has asked for.
class TableReader {
 public:
  explicit TableReader(const toml::node& node) : table_(node.as_table()) {
    if (table_ == nullptr) guide::fail_at(node, 1, "expected a table");
  }

  std::string text(std::string_view key, const std::string& fallback = "") {
    const toml::node* const node = find(key);
    return node == nullptr ? fallback : text_of(*node);
  }
  // Appends them to `list`.
  std::vector<std::string> texts(std::string_view key, std::vector<std::string> list = {}) {
    for (const toml::node& item : items(key)) list.push_back(text_of(item));
    return list;
  }
  const toml::array& items(std::string_view key) {
    static const toml::array kNone;
    const toml::node* const node = find(key);
    if (node == nullptr) return kNone;
    if (!node->is_array()) guide::fail_at(*node, 1, "expected a list");
    return *node->as_array();
  }
  void finish() const {
    for (const auto& [key, value] : *table_)
      if (!known_.contains(key.str()))
        guide::fail_at(value, 1, "unknown key `" + std::string(key.str()) + "`");
  }

 private:
  const toml::node* find(std::string_view key) {
    known_.insert(key);
    return table_->get(key);
  }
  static std::string text_of(const toml::node& node) {
    if (!node.is_string()) guide::fail_at(node, 1, "expected a string");
    return node.as_string()->get();
  }

  const toml::table* table_;
  std::set<std::string_view> known_;
};

Experiment read_experiment(const toml::node& node, Section section, const Page& page) {
  TableReader table(node);
  Experiment experiment{.section = section,
                        .title = table.text("title"),
                        .claim = table.text("claim"),
                        .measure = table.text("measure"),
                        .caption = table.text("caption", default_caption(table.text("measure"))),
                        .partner = table.text("with")};
  if (!core::parse(table.text("for", "2s"), experiment.length))
    guide::fail_at(node, 1, "`for` takes a duration such as \"3s\"");
  for (const toml::node& item : table.items("runs")) {
    TableReader run(item);
    experiment.variants.push_back({.label = run.text("label"),
                                   .system = run.text("system", table.text("system", page.system)),
                                   .settings = run.texts("set", table.texts("set")),
                                   .script = run.texts("do", table.texts("do"))});
    run.finish();
  }
  table.finish();
  return experiment;
}

// `reference/05-consensus.toml` is the page `consensus`.
Page read_page(const catalog::LabFile& file) try {
  const toml::table root = guide::parse_toml(file.text, 1, "page");
  TableReader table(root);
  const std::string_view stem = file.name.substr(0, file.name.rfind('.'));
  Page page{.name = std::string(stem.substr(stem.find('-') + 1)),
            .title = table.text("title"),
            .summary = table.text("summary"),
            .labs = table.texts("labs"),
            .system = table.text("system"),
            .group = table.text("group"),
            .enabled_by = table.text("enabled_by"),
            .settings = table.texts("settings")};
  for (const SectionInfo& info : kSections)
    for (const toml::node& item : table.items(info.key))
      page.experiments.push_back(read_experiment(item, info.section, page));
  table.finish();
  return page;
} catch (const guide::BadLab& bad) {
  throw guide::BadLab(std::string(file.name) + ", " + bad.what());
}

std::vector<Page> read_pages() {
  std::vector<Page> written;
  for (const catalog::LabFile& file : catalog::design_files())
    if (file.name.starts_with(kFolder) && file.name != kSystemsFile)
      written.push_back(read_page(file));
  std::vector<Page> all = written;
  for (const Page& page : written) {
    for (const Experiment& experiment : page.experiments) {
      if (experiment.partner.empty()) continue;
      const auto partner = std::ranges::find(all, experiment.partner, &Page::name);
      if (partner == all.end())
        throw guide::BadLab("there is no page `" + experiment.partner + "`");
      partner->experiments.emplace_back(experiment).partner = page.name;
    }
  }
  return all;
}

std::string system_text(const std::string& name) {
  static const toml::table systems = guide::parse_toml(
      std::ranges::find(catalog::design_files(), kSystemsFile, &catalog::LabFile::name)->text, 1,
      "systems");
  if (!systems.contains(name)) throw guide::BadLab("there is no system `" + name + "`");
  TableReader table(systems);
  const std::string common = table.text("common");
  return common + table.text(name);
}

}  // namespace

const std::vector<Page>& pages() {
  static const std::vector<Page> all = read_pages();
  return all;
}

const Page* find_page(std::string_view name_or_title) {
  const std::string wanted = strings::to_lower(name_or_title);
  for (const Page& page : pages())
    if (page.name == strings::replace_all(wanted, " ", "-") ||
        strings::to_lower(page.title) == wanted)
      return &page;
  return nullptr;
}

std::vector<std::string> kinds_needed_by(const Page& page) {
  std::set<std::string> systems{page.system}, kinds;
  for (const Experiment& experiment : page.experiments)
    for (const Variant& variant : experiment.variants) systems.insert(variant.system);
  for (const std::string& system : systems)
    for (const std::string& kind : guide::read_kind_names(system_text(system))) kinds.insert(kind);
  return {kinds.begin(), kinds.end()};
}

world::System build_system(const std::string& name, const std::vector<std::string>& settings) {
  world::System system = guide::parse_system_toml(system_text(name), catalog::kind_resolver());
  guide::apply_settings(system, settings);
  return system;
}

}  // namespace reference
