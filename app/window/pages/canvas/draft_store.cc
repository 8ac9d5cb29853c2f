#include "app/window/pages/canvas/draft_store.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>

#include "app/library/atomic_file.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/regions/deployment.h"

namespace window {
namespace {

namespace fs = std::filesystem;
using nlohmann::json;

// Visits what a system has besides its groups.
void for_each_property(auto& system, const auto& visit) {
  visit("link.delay", system.link.delay);
  visit("link.jitter", system.link.jitter);
  visit("link.bandwidth", system.link.bandwidth);
  visit("disk.files", system.disk.files);
  visit("judge", system.judge);
  world::MachineSpec::fields(system.machine, [&](std::string_view name, auto& value) {
    visit("machine." + std::string(name), value);
  });
  world::GatewayLimits::fields(system.gateway, [&](std::string_view name, auto& limit) {
    visit("gateway." + std::string(name), limit);
  });
  system.link.regions.fields(system.link.regions, [&](std::string_view name, auto& value) {
    visit("regions." + std::string(name), value);
  });
}

// Not a lab file, because the reader of labs refuses a system that cannot run.
json to_json(const Draft& draft) {
  json document{
      {"title", draft.title},           {"seed", draft.seed},
      {"source", draft.source},         {"saved_as", draft.saved.path},
      {"saved_text", draft.saved.text}, {"saved_title", draft.saved.title},
      {"groups", json::array()},        {"link.distribution", draft.system.link.distribution}};
  for_each_property(draft.system, [&](const std::string& name, const auto& value) {
    document[name] = core::text(value);
  });
  for (std::size_t i = 0; i < draft.system.groups.size(); ++i) {
    world::Group group = draft.system.groups[i];
    world::remove_wide_area_defaults(group);
    std::vector<std::string> places;
    for (const core::Location place : group.place) places.push_back(core::location_text(place));
    document["groups"].push_back({{"name", group.name},
                                  {"kind", group.kind->name},
                                  {"count", group.count},
                                  {"shards", group.shards},
                                  {"cells", group.cells},
                                  {"place", places},
                                  {"preload", group.preload},
                                  {"preload_value", group.preload_value},
                                  {"data", group.data},
                                  {"machine", group.machine},
                                  {"to", group.to},
                                  {"settings", group.settings},
                                  {"x", draft.spots[i].x},
                                  {"y", draft.spots[i].y}});
  }
  return document;
}

Draft from_json(const json& document) {
  Draft draft;
  draft.title = document.at("title");
  draft.seed = document.at("seed");
  draft.source = document.at("source");
  draft.saved = {document.at("saved_as"), document.at("saved_text"), document.at("saved_title")};
  draft.system.link.distribution = document.at("link.distribution");
  for_each_property(draft.system, [&](const std::string& name, auto& value) {
    if (document.contains(name)) core::parse(document.at(name).get<std::string>(), value);
  });
  for (const json& item : document.at("groups")) {
    const world::Kind* const kind = catalog::find_kind(item.at("kind").get<std::string>());
    if (kind == nullptr) throw std::runtime_error("unknown kind");
    draft.system.groups.push_back({item.at("name"), kind, item.at("count"), item.at("to"),
                                   item.at("settings"),
                                   std::max<std::size_t>(1, item.value("shards", 1))});
    world::Group& group = draft.system.groups.back();
    group.cells = std::clamp<std::size_t>(item.value("cells", 1), 1, world::kMaxCells);
    for (const std::string& text : item.value("place", std::vector<std::string>{}))
      if (core::Location place; core::parse_location(text, place).empty())
        group.place.push_back(place);
    group.preload = item.value("preload", std::uint64_t{0});
    group.preload_value = item.value("preload_value", group.preload_value);
    group.data = std::min(item.value("data", std::uint64_t{0}), world::kMaxData);
    group.machine = item.value("machine", world::SettingValues{});
    draft.spots.push_back({item.at("x"), item.at("y")});
  }
  update_wiring(draft);
  return draft;
}

}  // namespace

DraftStore::DraftStore(std::string folder) : folder_(std::move(folder)) { read_folder(); }

void DraftStore::read_folder() {
  std::multimap<fs::file_time_type, fs::path, std::greater<>> files;
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator(folder_, ignored))
    if (entry.path().extension() == ".json")
      files.emplace(entry.last_write_time(ignored), entry.path());
  waiting_count_ = 0;
  kinds_of_latest_.clear();
  auto next = drafts_.begin();  // The position after the drafts that are newer than this file.
  for (const auto& [changed, path] : files) {
    const std::string id = path.stem().string();
    if (const auto existing = std::ranges::find(drafts_, id, &Draft::id);
        existing != drafts_.end()) {
      next = std::max(next, existing + 1);
      continue;
    }
    try {
      const json stored = json::parse(library::read_file(path.string(), 4u << 20).value_or(""));
      std::vector<std::string> kinds;
      for (const json& group : stored.at("groups"))
        kinds.push_back(group.at("kind").get<std::string>());
      if (!catalog::missing_families(kinds).empty()) {
        if (waiting_count_ == 0 && next == drafts_.begin()) kinds_of_latest_ = kinds;
        ++waiting_count_;
        continue;
      }
      Draft draft = from_json(stored);
      draft.id = id;
      next = drafts_.insert(next, std::move(draft)) + 1;
    } catch (const std::exception&) {}
  }
}

std::string DraftStore::path_of(const Draft& draft, const char* ending) const {
  return folder_ + "/" + draft.id + ending;
}

void DraftStore::autosave(const Draft& draft) {
  std::erase_if(drafts_, [&](const Draft& item) { return item.id == draft.id; });
  drafts_.insert(drafts_.begin(), draft);
  kinds_of_latest_.clear();
  if (folder_.empty()) return;
  library::make_folder(folder_);
  exports::write_file(path_of(draft, ".json"),
                      to_json(draft).dump(1, ' ', false, json::error_handler_t::replace),
                      {.replace = true, .is_private = true});
  for (std::error_code ignored; drafts_.size() > kMax; drafts_.pop_back()) {
    fs::remove(path_of(drafts_.back(), ".json"), ignored);
    exports::remove_own_files(path_of(drafts_.back(), ""), [&](const std::string& name) {
      return name == file_stem_of(drafts_.back().title) + ".md";
    });
  }
}

// A run is named after its lab's file.
std::string DraftStore::write_runnable_lab(const Draft& draft) const {
  if (folder_.empty()) throw std::runtime_error("no data folder is available");
  library::make_folder(path_of(draft, ""));
  const std::string path = path_of(draft, "/") + file_stem_of(draft.title) + ".md";
  exports::write_file(path, lab_text(draft), {.replace = true, .is_private = true});
  return path;
}

}  // namespace window
