// Small files that must never be read half-written. They are replaced by atomic rename, modified
// under a lock shared by all of the user's windows, and moved aside rather than deleted when
// unreadable.
#pragma once
#include <functional>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>

#include "labs/engine/record/run_file.h"
#include "labs/output/exports/atomic_output.h"

namespace library {

// A storage error, with a message for the user.
using StorageError = record::StoreError;

// Creates a folder and its parents, accessible only to this user. Throws StorageError.
void make_folder(const std::string& path);
// Empty if the file does not exist. Throws StorageError if it is unreadable or larger than `at_most`.
std::optional<std::string> read_file(const std::string& path, std::size_t at_most);

// Saves a lab as NAME.md, or else as NAME-2.md and so on, and returns its path. It takes the first
// name that is free, has this text already, or may be replaced. Throws StorageError.
std::string save_numbered_lab(const std::string& folder, const std::string& name,
                              const std::string& text, const exports::OutputOptions& options);

// Makes a copy that only this user can read. `tell` receives progress and returns false to cancel.
// Throws StorageError, also on cancel.
void copy_file(const std::string& from, const std::string& to,
               const std::function<bool(double part)>& tell);

// Holds a file lock, which is released however the process ends.
class FileLock {
 public:
  enum class Mode { wait, shared_now, alone_now };
  FileLock(const std::string& path, Mode how);
  ~FileLock();
  FileLock(const FileLock&) = delete;
  FileLock& operator=(const FileLock&) = delete;
  bool held() const { return locked_; }

 private:
  int file_ = -1;
  bool locked_ = false;
};

// One JSON object in a file that several windows share. If the file cannot be written, the object
// is kept in memory, and `trouble` says why.
class SharedJson {
 public:
  // An empty path means memory only.
  explicit SharedJson(std::string path) : path_(std::move(path)) {}

  // The file's current content. An unreadable file is moved aside and reported in `said`.
  const nlohmann::json& read();
  // Re-reads the file under the lock before applying the change, since another window may have
  // written it.
  const nlohmann::json& update(const std::function<void(nlohmann::json&)>& change);
  const nlohmann::json& cached_json() const { return last_; }
  std::string trouble;  // Why it is kept in memory only.
  std::string said;     // Notice that a file was moved aside, and where to.

 private:
  void load();
  std::string path_;
  nlohmann::json last_ = nlohmann::json::object();
};

// The named member, if present and of the right type. Files may be edited by hand or by newer
// versions.
template <class T>
T json_member_or(const nlohmann::json& object, const char* name, T otherwise) {
  if (!object.is_object()) return otherwise;
  const auto it = object.find(name);
  if (it == object.end()) return otherwise;
  if constexpr (std::is_integral_v<T> && !std::is_same_v<T, bool>)
    if (!it->is_number_integer()) return otherwise;  // 1e308 fits no integer type.
  try {
    return it->template get<T>();
  } catch (const nlohmann::json::exception&) {
    return otherwise;
  }
}

// The named child object, created if missing.
inline nlohmann::json& ensure_object(nlohmann::json& parent, const char* name) {
  nlohmann::json& object = parent[name];
  if (!object.is_object()) object = nlohmann::json::object();
  return object;
}

}  // namespace library
