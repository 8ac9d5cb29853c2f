// A tree's access to its files. The pager caches pages, counts those that go to or come from the
// disk, and commits a set of new files atomically.
#pragma once
#include <set>
#include <utility>

#include "mechanisms/core/local_store/engine/durable.h"

namespace storage {

class Pager {
 public:
  struct PageCounts {
    std::uint64_t read = 0, written = 0;
    friend bool operator==(const PageCounts&, const PageCounts&) = default;
  };

  Pager(Manifest manifest, std::map<FileId, File> files);
  void set_cache_size(std::size_t pages);

  // For a request, which waits for this page of the file unless it is in memory.
  const File& read(FileId id, std::size_t page = 0);
  // For background work, which no request waits for.
  const File& peek(FileId id) const { return files_.at(id); }

  // Changes stay in memory until commit().
  FileId create(File file);
  File& edit(FileId& id);  // Copy on write: a file that is on disk gets a new ID.
  File remove(FileId id);
  void remove_all();
  void commit(core::Step& step, Manifest manifest);

  const Manifest& manifest() const { return manifest_; }
  PageCounts take_counts() { return std::exchange(counts_, {}); }
  friend bool operator==(const Pager&, const Pager&) = default;

 private:
  Manifest manifest_;
  std::map<FileId, File> files_;
  FileId last_id_;
  std::set<FileId> dirty_;        // Not on disk yet.
  std::vector<FileId> obsolete_;  // Still on disk, because the manifest needs them.
  std::vector<std::pair<FileId, std::size_t>> cache_;  // The most recently used page first.
  std::size_t cache_size_ = 0;
  PageCounts counts_;
};

}  // namespace storage
