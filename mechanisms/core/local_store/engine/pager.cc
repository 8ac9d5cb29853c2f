#include "mechanisms/core/local_store/engine/pager.h"

namespace storage {

Pager::Pager(Manifest manifest, std::map<FileId, File> files)
    : manifest_(std::move(manifest)),
      files_(std::move(files)),
      last_id_(files_.empty() ? 0 : files_.rbegin()->first) {}

void Pager::set_cache_size(std::size_t pages) {
  cache_size_ = pages;
  if (cache_.size() > pages) cache_.resize(pages);
}

const File& Pager::read(FileId id, std::size_t page) {
  if (dirty_.contains(id)) return peek(id);
  if (std::erase(cache_, std::pair(id, page)) == 0) ++counts_.read;
  cache_.emplace(cache_.begin(), id, page);
  if (cache_.size() > cache_size_) cache_.pop_back();
  return peek(id);
}

FileId Pager::create(File file) {
  files_.emplace(++last_id_, std::move(file));
  dirty_.insert(last_id_);
  return last_id_;
}

File& Pager::edit(FileId& id) {
  read(id);
  if (!dirty_.contains(id)) id = create(remove(id));
  return files_.at(id);
}

File Pager::remove(FileId id) {
  if (dirty_.erase(id) == 0) obsolete_.push_back(id);
  std::erase_if(cache_, [&](const auto& page) { return page.first == id; });
  File file = std::move(files_.at(id));
  files_.erase(id);
  return file;
}

void Pager::remove_all() {
  while (!files_.empty()) remove(files_.begin()->first);
}

void Pager::commit(core::Step& step, Manifest manifest) {
  manifest_ = std::move(manifest);
  for (const FileId id : dirty_) {
    step.persist(SaveFile{.id = id, .file = peek(id)});
    counts_.written += pages_for(peek(id).bytes());
  }
  step.persist(SaveManifest{.manifest = manifest_,
                            .added = std::vector(dirty_.begin(), dirty_.end()),
                            .removed = std::exchange(obsolete_, {})});
  dirty_.clear();
}

}  // namespace storage
