// The disks of a loopback world as files, one per node: records with a length and a checksum,
// appended and synced by background threads, in order per node. A record torn by a crash is
// truncated when the file is read.
#pragma once
#include <asio/io_context.hpp>
#include <functional>
#include <future>
#include <memory>
#include <string>
#include <vector>

#include "labs/engine/world/loopback/os_error.h"
#include "mechanisms/core/ids.h"

namespace world {

class DiskFiles {
 public:
  // `folder`: where the files go; if empty, a temporary folder that is removed at the end.
  // Completions run on `home`. Throws OsError.
  DiskFiles(asio::io_context& home, std::string folder);
  ~DiskFiles();

  // Appends, and syncs if `synced`. Calls `done` on `home` with an error message, or an empty
  // string. The future is ready as soon as the disk has finished, however busy `home` is.
  std::future<void> append(core::NodeId node, const std::vector<core::Bytes>& writes, bool synced,
                           std::function<void(std::string)> done);
  // Durably replaces the file's contents with these writes. A failure is reported by the next
  // append.
  void replace(core::NodeId node, const std::vector<core::Bytes>& writes);
  // Writes half of their bytes, like an interrupted write.
  void write_torn(core::NodeId node, const std::vector<core::Bytes>& writes);
  // What a restart finds, once all pending writes are done. Truncates an incomplete record.
  std::vector<core::Bytes> read(core::NodeId node);

  const std::string& folder() const { return folder_; }
  std::string path(core::NodeId node) const;

 private:
  struct Impl;
  bool temporary_;
  std::string folder_;
  std::unique_ptr<Impl> impl_;
};

}  // namespace world
