#include "app/window/panels/canvas/kept_drafts.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>

#include "app/library/atomic_file.h"
#include "labs/catalog/kinds.h"

namespace window {
namespace {

namespace fs = std::filesystem;
using nlohmann::json;

// Visits what a system has besides its groups.
void each_property(auto& system, const auto& visit) {
  visit("link.delay", system.link.delay);
  visit("link.jitter", system.link.jitter);
  visit("link.bandwidth", system.link.bandwidth);
  visit("disk.sync", system.disk.sync);
  visit("disk.files", system.disk.files);
  visit("judge", system.judge);
  world::GatewayLimits::fields(system.gateway,
                               [&](std::string_view name, auto& limit) { visit("gateway." + std::string(name), limit); });
}

// Not a lab file, because the reader of labs refuses a system that cannot run.
json to_json(const Draft& draft) {
  json all{{"title", draft.title},           {"seed", draft.seed},
           {"source", draft.source},         {"saved_as", draft.saved.path},
           {"saved_text", draft.saved.text}, {"saved_title", draft.saved.title},
           {"groups", json::array()},        {"link.distribution", draft.system.link.distribution}};
  each_property(draft.system, [&](const std::string& name, const auto& value) { all[name] = core::text(value); });
  for (std::size_t i = 0; i < draft.system.groups.size(); ++i) {
    const world::Group& group = draft.system.groups[i];
    all["groups"].push_back({{"name", group.name},
                             {"kind", group.kind->name},
                             {"count", group.count},
                             {"to", group.to},
                             {"settings", group.settings},
                             {"x", draft.spots[i].x},
                             {"y", draft.spots[i].y}});
  }
  return all;
}

Draft from_json(const json& all) {
  Draft draft;
  draft.title = all.at("title");
  draft.seed = all.at("seed");
  draft.source = all.at("source");
  draft.saved = {all.at("saved_as"), all.at("saved_text"), all.at("saved_title")};
  draft.system.link.distribution = all.at("link.distribution");
  each_property(draft.system, [&](const std::string& name, auto& value) { core::parse(all.at(name).get<std::string>(), value); });
  for (const json& one : all.at("groups")) {
    const world::Kind* const kind = catalog::find_kind(one.at("kind").get<std::string>());
    if (kind == nullptr) throw std::runtime_error("unknown kind");
    draft.system.groups.push_back({one.at("name"), kind, one.at("count"), one.at("to"), one.at("settings")});
    draft.spots.push_back({one.at("x"), one.at("y")});
  }
  return draft;
}

}  // namespace

KeptDrafts::KeptDrafts(std::string folder) : folder_(std::move(folder)) {
  std::multimap<fs::file_time_type, fs::path, std::greater<>> files;
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator(folder_, ignored))
    if (entry.path().extension() == ".json") files.emplace(entry.last_write_time(ignored), entry.path());
  for (const auto& [changed, path] : files) {
    try {
      all_.push_back(from_json(json::parse(library::read_file(path.string(), 4u << 20).value_or(""))));
      all_.back().id = path.stem().string();
    } catch (const std::exception&) {}
  }
}

std::string KeptDrafts::path_of(const Draft& draft, const char* ending) const { return folder_ + "/" + draft.id + ending; }

void KeptDrafts::keep(const Draft& draft) {
  std::erase_if(all_, [&](const Draft& one) { return one.id == draft.id; });
  all_.insert(all_.begin(), draft);
  if (folder_.empty()) return;
  library::make_folder(folder_);
  library::write_file(path_of(draft, ".json"), to_json(draft).dump(1, ' ', false, json::error_handler_t::replace));
  for (std::error_code ignored; all_.size() > kMost; all_.pop_back()) {
    fs::remove(path_of(all_.back(), ".json"), ignored);
    fs::remove_all(path_of(all_.back(), ""), ignored);
  }
}

// A run is named after its lab's file.
std::string KeptDrafts::file_to_run(const Draft& draft) const {
  if (folder_.empty()) throw std::runtime_error("no data folder is available");
  library::make_folder(path_of(draft, ""));
  const std::string path = path_of(draft, "/") + file_stem_of(draft.title) + ".md";
  library::write_file(path, lab_text(draft));
  return path;
}

}  // namespace window
