// Passes writes on to a store, and logs what each has done. It needs nothing of the store but `get`.
//
// Writes to the same key take turns, so that the log has them in the store's order. Each goes through
// three stages:
//   reading_before   Keys that the archive lacks may be older than it, so their values are logged.
//   writing          Its intent is on disk first.
//   reading_after    Unless the reply proves the new values, they are read back.
//
// After a timeout or a crash, a write may still be on its way. Its keys are read again for a while.
#pragma once
#include "mechanisms/serving/upstream_client.h"
#include "mechanisms/storage/backup/archive.h"

namespace backup {

// Empty if the request only reads.
Keys keys_written_by(const serving::Request& request);

class Archiver {
 public:
  // Its calls to the store have this bit in their tags.
  static constexpr std::uint64_t kTagBit = std::uint64_t{1} << 63;
  struct Context {
    core::Step& step;
    Archive& archive;
    serving::UpstreamClient& store;
  };
  struct Write {
    serving::Ticket ticket{};  // Of a client's request; 0: the server's own.
    serving::Request request{};
    std::optional<core::Time> deadline{};
    serving::Reply reply{};  // Once it is finished.
  };

  Archiver(core::NodeId self, const Archive& archive);

  void submit(Context context, Write write);
  void on_result(Context context, const serving::UpstreamClient::Result& result);
  void recheck_unresolved(Context context);  // Once a second.
  std::vector<Write> take_finished() { return std::exchange(finished_, {}); }
  bool is_full() const { return tasks_.size() >= kMaxTasks; }
  serving::Request make_request(core::Step& step, core::Function function,
                                const std::string& key) const;

 private:
  // As in serving/outbox.h, a write that has not arrived after six seconds is taken to be lost.
  static constexpr std::uint32_t kRechecks = 6;
  static constexpr std::size_t kMaxTasks = 1000;

  enum class Stage : std::uint8_t { waiting, reading_before, writing, reading_after };
  struct Task {
    Keys keys;
    std::optional<Write> write{};  // None: it only reads its keys again.
    Stage stage = Stage::waiting;
    Keys unread{};     // In this stage.
    Changes values{};  // Found in this stage.
  };

  void add_task(Context context, Task task);
  void start_ready_tasks(Context context);
  void advance(Context context, std::uint64_t id);
  void send_write(Context context, std::uint64_t id);
  void on_read(Context context, std::uint64_t id, const serving::Reply& reply);
  void on_written(Context context, std::uint64_t id, const serving::Reply& reply);
  void resolve_intent(Context context, const Task& task);
  void finish(std::uint64_t id);

  core::NodeId self_;
  std::map<std::uint64_t, Task> tasks_;
  std::uint64_t last_task_ = kTagBit;
  std::map<std::string, std::set<std::uint64_t>>
      queues_;                                     // The tasks of each key. The first may run.
  std::set<std::uint64_t> candidates_;             // Waiting tasks whose turn may have come.
  std::map<std::string, std::uint32_t> rechecks_;  // Seconds until a key's value is final.
  std::vector<Write> finished_;
};

}  // namespace backup
