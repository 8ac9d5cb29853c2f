#include "mechanisms/core/local_store/engine/durable.h"

#include <algorithm>

namespace storage {

std::size_t File::bytes() const {
  std::size_t sum = children.size() * sizeof(FileId);
  for (const Row& row : rows) sum += row.bytes();
  return sum;
}

std::size_t File::lower_bound(const std::string& key) const {
  return std::ranges::lower_bound(rows, key, {}, &Row::key) - rows.begin();
}

const Row* File::find(const std::string& key) const {
  const std::size_t at = lower_bound(key);
  return at < rows.size() && rows[at].key == key ? &rows[at] : nullptr;
}

void Durable::apply(const SaveManifest& write) {
  manifest = write.manifest;
  for (const FileId id : write.removed) files.erase(id);
  for (const FileId id : write.added) files.insert(staged.extract(id));
  staged.clear();
  log.clear();
}

void Durable::write_snapshot(core::Step& step) const {
  if (manifest.engine == EngineType::map) return;
  SaveManifest whole{.manifest = manifest};
  for (const auto& [id, file] : files) {
    step.persist(SaveFile{.id = id, .file = file});
    whole.added.push_back(id);
  }
  step.persist(whole);
  for (const Row& row : log) step.persist(AppendToLog{.row = row});
}

}  // namespace storage
