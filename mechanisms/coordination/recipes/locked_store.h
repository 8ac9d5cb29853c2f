// The resource that a lock protects: a file store that the lock holder may write to. The store
// cannot know who holds the lock, so each holder sends a fencing token, a number that increases
// with each holder. The store rejects tokens older than the newest it has seen (Burrows: The Chubby
// Lock Service for Loosely-coupled Distributed Systems, 2006, section 2.4, calls them sequencers).
//
// Guarantee: no write of an earlier holder is accepted after one of a later holder.
#pragma once
#include <array>
#include <map>
#include <span>
#include <string>

#include "mechanisms/coordination/messages.h"
#include "mechanisms/core/picture.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/core/step.h"

namespace coordination {

struct WriteFile {
  std::uint64_t number{};  // Chosen by the writer, and echoed in the reply.
  std::string file{};
  std::uint64_t token{};
  std::string value{};
  FIELDS(WriteFile, number, file, token, value)
};
struct FileWritten {
  std::uint64_t number{};
  bool accepted{};
  std::uint64_t newest{};  // The highest token seen.
  FIELDS(FileWritten, number, accepted, newest)
  core::TrafficClass traffic() const {
    return accepted ? core::TrafficClass::ordinary : core::TrafficClass::failed;
  }
};

struct StoreFlaws {
  bool no_fencing{};
  FIELDS(StoreFlaws, no_fencing)
  static constexpr std::array kDeclared{core::Setting{
      "no_fencing", "", "", "", "Accepts every write, even from a client that has lost the lock."}};
};
struct StoreSettings {
  StoreFlaws flaws;
  FIELDS(StoreSettings, flaws)
  static constexpr std::array<core::Setting, 0> kDeclared{};
};

inline constexpr core::Metric kWrites{"locked_store_writes_total", core::Metric::Kind::counter,
                                      "writes", "Writes that were accepted.",
                                      core::BetterDirection::higher};
inline constexpr core::Metric kFenced{"locked_store_fenced_total",
                                      core::Metric::Kind::counter,
                                      "writes",
                                      "Writes rejected because a later holder had already written.",
                                      core::BetterDirection::lower,
                                      "",
                                      "% writes fenced off"};

class LockedStore {
 public:
  struct File {
    std::string value;
    core::NodeId by{};
    std::uint64_t token{};   // The token of this value,
    std::uint64_t newest{};  // and the highest token seen.
    std::uint64_t writes{};
    FIELDS(File, value, by, token, newest, writes)
  };
  struct SaveFile {
    std::string name;
    File file;
    FIELDS(SaveFile, name, file)
  };
  struct Durable {
    std::map<std::string, File> files;
    using Writes = core::Types<SaveFile>;
    void apply(const SaveFile& write) { files[write.name] = write.file; }
    void write_snapshot(core::Step& step) const {
      for (const auto& [name, file] : files) step.persist(SaveFile{.name = name, .file = file});
    }
  };
  struct Insides {
    std::uint64_t files{};
    std::vector<core::KeyState> newest;
    FIELDS(Insides, files, newest)
    friend core::Picture picture(const Insides& shown) {
      core::Picture result;
      result.keys = core::KeysSummary{shown.files, shown.newest, ""};
      return result;
    }
  };
  struct Invariants {
    std::string after(std::span<const LockedStore* const> nodes, std::size_t stepped) const {
      return nodes[stepped] == nullptr ? "" : nodes[stepped]->overwritten_;
    }
  };
  using Messages = core::Types<WriteFile>;
  using Timers = core::Types<>;
  using Settings = StoreSettings;
  using Step = core::Step;
  static constexpr std::array kMetrics{&kWrites, &kFenced};

  LockedStore(const core::Roster& roster, const Settings& settings, Durable durable)
      : names_(roster.names), settings_(settings), files_(std::move(durable.files)) {}
  void start(Step&) {}
  void on_message(Step& step, core::NodeId from, const WriteFile& m);
  void on_settings(Step&, const Settings& settings) { settings_ = settings; }
  Insides insides() const;
  core::RoleInfo role_info() const { return {"store", 0}; }
  friend bool operator==(const LockedStore&, const LockedStore&) = default;

 private:
  core::NodeNames names_;
  Settings settings_;
  std::map<std::string, File> files_;
  std::string overwritten_;  // Describes a violation of the guarantee. Set for one step only.
};

}  // namespace coordination
