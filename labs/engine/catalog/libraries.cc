#include "labs/engine/catalog/libraries.h"

#include <dlfcn.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <mutex>
#include <sstream>
#include <unordered_map>

#include "labs/engine/catalog/kinds.h"

namespace catalog {
namespace {

namespace fs = std::filesystem;

// Libraries are never unloaded: nodes and recordings point into them.
struct Loader {
  std::mutex mutex;
  std::map<std::string, void*, std::less<>> handles;
  std::map<std::string, std::string, std::less<>> errors;
  std::mutex builder_mutex;  // Held while the builder runs.
  BuildCallback builder;
};
Loader& loader() {
  static Loader& only = *new Loader;
  return only;
}

// A list has lines such as `kind raft` and `fuzz raft`.
std::vector<Library> libraries_in(const fs::path& folder) {
  std::vector<Library> found;
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator(folder, ignored)) {
    if (entry.path().extension() != ".txt") continue;
    Library library{.name = entry.path().stem(),
                    .path = fs::path(entry.path()).replace_extension(".so")};
    std::ifstream list(entry.path());
    for (std::string sort, name; list >> sort >> name;)
      (sort == "kind" ? library.kinds : library.fuzz_targets).push_back(name);
    found.push_back(std::move(library));
  }
  std::ranges::sort(found, {}, &Library::name);
  return found;
}

// Null if it is not built, or cannot be loaded.
void* load_family_library(std::string_view name) {
  const std::lock_guard lock(loader().mutex);
  if (const auto it = loader().handles.find(name); it != loader().handles.end()) return it->second;
  const auto library = std::ranges::find(libraries(), name, &Library::name);
  std::error_code ignored;
  if (library == libraries().end() || !fs::exists(library->path, ignored)) return nullptr;
  void* const handle = ::dlopen(library->path.c_str(), RTLD_NOW | RTLD_LOCAL);
  if (handle != nullptr) loader().handles[library->name] = handle;
  else loader().errors[library->name] = std::string("a library cannot be loaded: ") + ::dlerror();
  return handle;
}

}  // namespace

std::string engine_library_folder() {
  Dl_info engine{};
  ::dladdr(reinterpret_cast<void*>(&engine_library_folder), &engine);
  return fs::absolute(engine.dli_fname).parent_path().lexically_normal();
}

const std::vector<Library>& libraries() {
  static const auto list = [] {
    std::vector<Library> found = libraries_in(fs::path(engine_library_folder()) / "families");
    const char* const more = std::getenv("FAULTLINE_FAMILIES");
    std::istringstream folders(more == nullptr ? "" : more);
    for (std::string folder; std::getline(folders, folder, ':');)
      if (!folder.empty())
        std::ranges::move(libraries_in(fs::absolute(folder)), std::back_inserter(found));
    return found;
  }();
  return list;
}

const Library* family_of(std::string_view kind) {
  if (kind.starts_with(kReplicatedPrefix)) kind.remove_prefix(kReplicatedPrefix.size());
  static const auto families = [] {
    std::unordered_map<std::string_view, const Library*> by_kind;
    for (const Library& library : libraries())
      for (const std::string& name : library.kinds) by_kind.emplace(name, &library);
    return by_kind;
  }();
  const auto found = families.find(kind);
  return found == families.end() ? nullptr : found->second;
}

bool is_ready(std::string_view library) { return load_family_library(library) != nullptr; }

bool ensure_built(std::string_view library) {
  if (is_ready(library)) return true;
  const std::lock_guard building(loader().builder_mutex);
  if (!loader().builder) return false;
  if (std::string error = loader().builder(std::string(library)); !error.empty()) {
    const std::lock_guard lock(loader().mutex);
    loader().errors[std::string(library)] = std::move(error);
  }
  return is_ready(library);
}

std::string why_not_ready(std::string_view library) {
  const std::lock_guard lock(loader().mutex);
  if (const auto error = loader().errors.find(library); error != loader().errors.end())
    return error->second;
  return "the library `" + std::string(library) +
         "` is not built; start Faultline with app/run, which builds it";
}

void set_builder(BuildCallback builder) {
  const std::lock_guard lock(loader().builder_mutex);
  loader().builder = std::move(builder);
}

void* find_symbol(std::string_view library, const char* symbol) {
  if (!ensure_built(library)) throw LibraryNotReady(why_not_ready(library));
  void* const address = ::dlsym(load_family_library(library), symbol);
  if (address == nullptr)
    throw LibraryNotReady("the library `" + std::string(library) + "` does not define " + symbol);
  return address;
}

}  // namespace catalog
