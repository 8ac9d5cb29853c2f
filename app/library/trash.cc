#include "app/library/trash.h"

#include <filesystem>
#include <vector>

#include "app/library/run_folder.h"

namespace library {
namespace {

namespace fs = std::filesystem;
using nlohmann::json;

constexpr std::int64_t kTrashDays = 30;

}  // namespace

std::string Trash::add_entry(const std::string& path, std::int64_t now) {
  const std::string to =
      unused_path(folder_, fs::path(path).stem().string(), fs::path(path).extension().string());
  index_.update([&](json& index) {
    ensure_object(index, "trash")[fs::path(to).filename().string()] = {{"path", path},
                                                                       {"deleted", now}};
  });
  return to;
}

void Trash::restore(const std::string& path) {
  std::string file;
  std::int64_t deleted = 0;
  const json& index = index_.read();
  if (index.contains("trash") && index["trash"].is_object())
    for (const auto& [name, entry] : index["trash"].items())
      if (json_member_or<std::string>(entry, "path", "") == path &&
          json_member_or<std::int64_t>(entry, "deleted", 0) >= deleted) {
        file = name;
        deleted = json_member_or<std::int64_t>(entry, "deleted", 0);
      }
  if (file.empty() || file.contains('/'))
    throw StorageError(fs::path(path).filename().string() + " is no longer in the trash");
  std::error_code error;
  if (fs::exists(fs::symlink_status(path, error))) throw StorageError(path + " already exists");
  move_run(folder_ + "/" + file, path);
  index_.update([&](json& marks) { ensure_object(marks, "trash").erase(file); });
}

void Trash::purge_expired(std::int64_t now) {
  std::error_code error;
  const json trash =
      index_.cached_json().contains("trash") ? index_.cached_json()["trash"] : json::object();
  std::vector<std::string> purged;
  for (fs::directory_iterator it(folder_, error), end; !error && it != end; it.increment(error)) {
    if (it->path().extension() != ".run" && it->path().extension() != ".md") continue;
    const std::string file = it->path().filename().string();
    const json entry = trash.is_object() ? trash.value(file, json::object()) : json::object();
    if (now - json_member_or<std::int64_t>(entry, "deleted", now) < kTrashDays * 86'400) continue;
    record::remove_run_file(it->path());
    purged.push_back(file);
  }
  if (!purged.empty())
    index_.update([&](json& index) {
      for (const auto& file : purged) ensure_object(index, "trash").erase(file);
    });
}

}  // namespace library
