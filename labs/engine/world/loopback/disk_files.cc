#include "labs/engine/world/loopback/disk_files.h"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include <asio/post.hpp>
#include <asio/strand.hpp>
#include <asio/thread_pool.hpp>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <future>
#include <map>
#include <utility>

#include "labs/engine/record/fingerprint.h"

namespace world {
namespace {

constexpr std::size_t kThreads = 4;
constexpr std::size_t kMaxRecord = 256u << 20;

struct RecordHeader {
  std::uint64_t length = 0;
  std::uint64_t checksum = 0;
};

void append_record(core::Bytes& out, core::BytesView write) {
  const RecordHeader head{write.size(),
                          record::fingerprint(write.data(), write.size(), write.size())};
  const auto* bytes = reinterpret_cast<const std::uint8_t*>(&head);
  out.insert(out.end(), bytes, bytes + sizeof head);
  out.insert(out.end(), write.begin(), write.end());
}

core::Bytes encode_records(const std::vector<core::Bytes>& writes) {
  core::Bytes out;
  for (const auto& write : writes) append_record(out, write);
  return out;
}

// One open file. All access happens on its node's strand.
struct File {
  int descriptor = -1;
  std::string path;
  std::string failure;  // From an earlier replace.

  ~File() {
    if (descriptor >= 0) ::close(descriptor);
  }
  std::string errno_message(const char* action) const {
    return std::string(action) + ": " + std::strerror(errno);
  }

  std::string open() {
    if (descriptor < 0)
      descriptor = ::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC | O_APPEND | O_NOFOLLOW, 0600);
    return descriptor < 0 ? errno_message("cannot open the disk file") : "";
  }
  static std::string write_all(int to, core::BytesView bytes) {
    while (!bytes.empty()) {
      const ssize_t wrote = ::write(to, bytes.data(), bytes.size());
      if (wrote < 0 && errno == EINTR) continue;
      if (wrote < 0) return std::string("cannot write the disk file: ") + std::strerror(errno);
      bytes = bytes.subspan(static_cast<std::size_t>(wrote));
    }
    return {};
  }
  std::string append(core::BytesView bytes, bool synced) {
    std::string failed = std::exchange(failure, {});
    if (failed.empty()) failed = open();
    if (failed.empty()) failed = write_all(descriptor, bytes);
    if (failed.empty() && synced && ::fdatasync(descriptor) != 0)
      failed = errno_message("cannot sync the disk file");
    return failed;
  }
  // Atomically replaces the file, so that a crash leaves either the old or the new one.
  std::string replace(core::BytesView bytes) {
    const std::string next = path + ".next";
    const int to =
        ::open(next.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW, 0600);
    if (to < 0) return errno_message("cannot open the new disk file");
    std::string failed = write_all(to, bytes);
    if (failed.empty() && ::fdatasync(to) != 0)
      failed = errno_message("cannot sync the new disk file");
    ::close(to);
    if (failed.empty() && ::rename(next.c_str(), path.c_str()) != 0)
      failed = errno_message("cannot replace the disk file");
    const int folder = ::open(std::filesystem::path(path).parent_path().c_str(),
                              O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (failed.empty() && (folder < 0 || ::fsync(folder) != 0))
      failed = errno_message("cannot sync the disk folder");
    if (folder >= 0) ::close(folder);
    if (descriptor >= 0) ::close(descriptor);
    descriptor = -1;
    return failed;
  }
  std::vector<core::Bytes> read() {
    std::vector<core::Bytes> writes;
    if (!open().empty()) throw OsError(errno_message("cannot open the disk file"));
    const auto size = static_cast<std::uint64_t>(::lseek(descriptor, 0, SEEK_END));
    std::uint64_t at = 0;
    RecordHeader head;
    while (size - at >= sizeof head && read_at(&head, sizeof head, at)) {
      if (head.length > kMaxRecord || head.length > size - at - sizeof head) break;
      core::Bytes write(head.length);
      if (!read_at(write.data(), write.size(), at + sizeof head)) break;
      if (head.checksum != record::fingerprint(write.data(), write.size(), write.size())) break;
      at += sizeof head + head.length;
      writes.push_back(std::move(write));
    }
    if (at < size && ::ftruncate(descriptor, static_cast<off_t>(at)) != 0)
      throw OsError(errno_message("cannot truncate the disk file"));
    return writes;
  }
  bool read_at(void* to, std::size_t size, std::uint64_t at) const {
    return ::pread(descriptor, to, size, static_cast<off_t>(at)) == static_cast<ssize_t>(size);
  }
};

std::string temporary_folder() {
  std::string pattern =
      (std::filesystem::temp_directory_path() / "faultline-disks-XXXXXX").string();
  if (::mkdtemp(pattern.data()) == nullptr)
    throw OsError(std::string("cannot create a folder for the disks: ") + std::strerror(errno));
  return pattern;
}

}  // namespace

struct DiskFiles::Impl {
  struct Node {
    explicit Node(asio::thread_pool& pool) : strand(asio::make_strand(pool)) {}
    asio::strand<asio::thread_pool::executor_type> strand;
    File file;
  };
  asio::io_context& home;
  asio::thread_pool pool{kThreads};
  std::map<core::NodeId, Node> nodes;
};

DiskFiles::DiskFiles(asio::io_context& home, std::string folder)
    : temporary_(folder.empty()), folder_(temporary_ ? temporary_folder() : std::move(folder)) {
  std::error_code error;
  if (!temporary_) std::filesystem::create_directories(folder_, error);
  if (error) throw OsError("cannot create the folder " + folder_ + ": " + error.message());
  // A run starts with empty disks; an earlier run's files would be mistaken for recovered state.
  if (!temporary_ && !std::filesystem::is_empty(folder_, error))
    throw OsError("the folder " + folder_ +
                  " holds the disks of another run: remove it, or record elsewhere");
  if (!temporary_) ::chmod(folder_.c_str(), 0700);
  impl_.reset(new Impl{home, {}, {}});
}

DiskFiles::~DiskFiles() {
  impl_->pool.join();
  impl_.reset();
  std::error_code ignored;
  if (temporary_) std::filesystem::remove_all(folder_, ignored);
}

std::string DiskFiles::path(core::NodeId node) const {
  return folder_ + "/node-" + std::to_string(node) + ".disk";
}

namespace {

// The node's entry, created on first use.
template <class Nodes, class Pool>
auto& get_or_create_node(Nodes& nodes, Pool& pool, core::NodeId id, const std::string& path) {
  auto [it, made] = nodes.try_emplace(id, pool);
  if (made) it->second.file.path = path;
  return it->second;
}

}  // namespace

std::future<void> DiskFiles::append(core::NodeId id, const std::vector<core::Bytes>& writes,
                                    bool synced, std::function<void(std::string)> done) {
  auto& node = get_or_create_node(impl_->nodes, impl_->pool, id, path(id));
  std::promise<void> finished;
  std::future<void> future = finished.get_future();
  asio::post(node.strand, [&node, &home = impl_->home, bytes = encode_records(writes), synced,
                           done = std::move(done), finished = std::move(finished)]() mutable {
    std::string failed = node.file.append(bytes, synced);
    asio::post(home, [done = std::move(done), failed = std::move(failed)] { done(failed); });
    finished.set_value();
  });
  return future;
}

void DiskFiles::replace(core::NodeId id, const std::vector<core::Bytes>& writes) {
  auto& node = get_or_create_node(impl_->nodes, impl_->pool, id, path(id));
  asio::post(node.strand, [&node, bytes = encode_records(writes)] {
    node.file.failure = node.file.replace(bytes);
  });
}

void DiskFiles::write_torn(core::NodeId id, const std::vector<core::Bytes>& writes) {
  auto& node = get_or_create_node(impl_->nodes, impl_->pool, id, path(id));
  core::Bytes bytes = encode_records(writes);
  bytes.resize(bytes.size() / 2);
  asio::post(node.strand, [&node, bytes = std::move(bytes)] {
    node.file.failure = node.file.append(bytes, true);
  });
}

std::vector<core::Bytes> DiskFiles::read(core::NodeId id) {
  auto& node = get_or_create_node(impl_->nodes, impl_->pool, id, path(id));
  auto found = std::make_shared<std::packaged_task<std::vector<core::Bytes>()>>(
      [&node] { return node.file.read(); });
  asio::post(node.strand, [found] { (*found)(); });
  return found->get_future().get();
}

}  // namespace world
