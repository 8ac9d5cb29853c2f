// Reads a recording's chunks back from its run file. Thread-safe.
#pragma once
#include <mutex>

#include "labs/engine/record/block_table.h"

namespace record {

// Of a run that this process is recording. Its rows keep their numbers.
class LiveFileChunks : public ChunkSource {
 public:
  LiveFileChunks(const std::string& path, std::size_t nodes);
  std::shared_ptr<const Chunk> load(std::size_t index) override;
  // From now on, the file may lack rows. Each reads as an empty note.
  void allow_missing_rows() { may_miss_ = true; }
  // Closes the file while `change` does something that needs exclusive access. Readers wait
  // meanwhile.
  void reopen(const std::string& path, const std::function<void()>& change);

 private:
  void open(const std::string& path);
  void fill_until(Chunk& chunk, const Position& last, std::int64_t row) const;

  std::mutex mutex_;
  std::optional<Database> db_;
  std::optional<BlockTable> blocks_;  // Empty when the file could not be opened again.
  std::size_t nodes_;
  std::atomic<bool> may_miss_{false};
};

// Of an untrusted file. Its events are numbered again, without the gaps.
class OpenedFileChunks : public ChunkSource {
 public:
  struct Contents {
    std::size_t nodes = 0, names = 0;
    bool has_gaps = false;
  };
  // Throws BadRun or StoreError.
  OpenedFileChunks(std::unique_ptr<Database> db, const Contents& contents);
  std::shared_ptr<const Chunk> load(std::size_t index) override;
  std::size_t rows() const { return rows_; }
  std::vector<core::Time> first_times() const;

 private:
  struct ChunkStart {
    std::int64_t block;  // Its first row.
    Position event;
  };
  void index_block(const BlockBounds& block);

  std::mutex mutex_;
  std::unique_ptr<Database> db_;
  BlockTable blocks_;
  Contents contents_;
  std::size_t rows_ = 0;
  std::vector<ChunkStart> starts_;
};

}  // namespace record
