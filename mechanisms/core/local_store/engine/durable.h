// What a storage engine has on disk: files that never change, a manifest that says how they form a
// tree, and a write-ahead log of the changes since then.
#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "mechanisms/core/local_store/engine/settings.h"
#include "mechanisms/core/step.h"

namespace storage {

using Value = std::optional<std::string>;  // None: the key is deleted.
using KeyValues = std::map<std::string, std::string>;
using FileId = std::uint64_t;

inline constexpr std::size_t kPageBytes = 1024;
constexpr std::size_t pages_for(std::size_t bytes) { return (bytes + kPageBytes - 1) / kPageBytes; }

struct Row {
  std::string key;
  Value value{};
  FIELDS(Row, key, value)
  // With two bytes for each length.
  std::size_t bytes() const { return 4 + key.size() + (value ? value->size() : 0); }
};

// A table of an LSM tree, or a page of a B+ tree.
struct File {
  std::vector<Row> rows{};  // By key.
  // Of an inner page. Its rows have no values: each is the lower bound of a child but the first.
  std::vector<FileId> children{};
  FIELDS(File, rows, children)
  std::size_t bytes() const;
  std::size_t lower_bound(const std::string& key) const;
  const Row* find(const std::string& key) const;
};

struct Manifest {
  EngineType engine{};
  std::vector<std::vector<FileId>> levels{};  // A B+ tree lists only its root.
  FIELDS(Manifest, engine, levels)
};

struct AppendToLog {
  Row row;
  FIELDS(AppendToLog, row)
};
struct SaveFile {
  FileId id{};
  File file;
  FIELDS(SaveFile, id, file)
};
// Switches to a new tree and an empty log in one write. A crash before it leaves the old ones intact.
struct SaveManifest {
  Manifest manifest;
  std::vector<FileId> added{}, removed{};
  FIELDS(SaveManifest, manifest, added, removed)
};

struct Durable {
  Manifest manifest;
  std::map<FileId, File> files;
  std::map<FileId, File> staged;  // Saved, but in no manifest yet. Recovery ignores them.
  std::vector<Row> log;

  using Writes = core::Types<AppendToLog, SaveFile, SaveManifest>;
  void apply(const AppendToLog& write) { log.push_back(write.row); }
  void apply(const SaveFile& write) { staged[write.id] = write.file; }
  void apply(const SaveManifest& write);
  void write_snapshot(core::Step& step) const;
  friend bool operator==(const Durable&, const Durable&) = default;
};

// For the Durable of the local store: the engine's writes, and those together with its own.
template <class W>
concept EngineWrite = Durable::Writes::find(core::type_id<W>, [](auto) {});
template <class... W>
using WithEngineWrites = decltype(core::type_union(core::Types<W...>{}, Durable::Writes{}));

}  // namespace storage
