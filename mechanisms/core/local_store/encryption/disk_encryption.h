// Encryption at rest, below all that a node writes: its log, its snapshots and its engine's files. The
// protocol above sees plain data, so it loses no operation. This is transparent data encryption, with
// envelope keys (NIST SP 800-57).
//
// Each record is encrypted with AES-GCM under the node's newest data key. That key is on the disk only
// in wrapped form, so after a restart the node is locked until its key service has unwrapped it. The
// node shows its keys to that service periodically, and gets them back under the newest master key.
//
// It is written like a node (core/step.h). The host joins it to the node whose disk it encrypts.
//
// Guarantees
//   1. No data and no unwrapped key is on the disk, and a record that was altered is never read.
//   2. No request fails or waits because a master key or a data key is rotated, and no key is lost.
#pragma once
#include <set>

#include "mechanisms/core/crypto.h"
#include "mechanisms/core/local_store/encryption/key_messages.h"
#include "mechanisms/core/picture.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/core/step.h"

namespace encryption {

struct DiskFlaws {
  bool save_plain_keys{};
  FIELDS(DiskFlaws, save_plain_keys)
  static constexpr std::array kDeclared{core::Setting{
      "save_plain_keys", "", "", "",
      "Also writes the unwrapped data keys to its disk, to start without the key service."}};
};
struct DiskSettings {
  bool encrypt = false;
  FIELDS(DiskSettings, encrypt)
  static constexpr std::array kDeclared{core::Setting{
      "encrypt", "", "", "",
      "Encrypt all that is on its disks. A key service comes along, and a restart needs it."}};
};
inline constexpr std::string_view kEncryptSetting = "storage.encrypt";

struct SavedKeys {
  KeyRing wrapped{};
  KeyRing plain{};  // Empty, except with the flaw.
  FIELDS(SavedKeys, wrapped, plain)
};
struct EncryptedRecord {
  std::uint64_t key{};
  std::string ciphertext{};
  std::string size_mark{};  // For what large values leave out: core/containers/sized_value.h.
  FIELDS(EncryptedRecord, key, ciphertext, size_mark)
};

enum class KeyTimer : std::uint8_t { rewrap };
constexpr auto names(KeyTimer) { return std::array<std::string_view, 1>{"rewrap"}; }

class DiskEncryption {
 public:
  static constexpr std::string_view kPart = "encryption";
  struct Settings {
    DiskSettings storage;
    DiskFlaws flaws;
    FIELDS(Settings, storage, flaws)
    static constexpr std::array<core::Setting, 0> kDeclared{};
  };
  struct Durable {
    SavedKeys keys;
    using Writes = core::Types<SavedKeys>;
    void apply(const SavedKeys& write) { keys = write; }
    void write_snapshot(core::Step& step) const {
      if (!keys.wrapped.empty()) step.persist(keys);
    }
  };
  struct Insides {
    std::vector<std::uint64_t> keys{};  // The newest.
    std::set<std::uint64_t> lost{};
    std::uint64_t master{};  // That wraps the others. 0: not known yet.
    FIELDS(Insides, keys, lost, master)
  };
  using Messages = core::Types<WrappedKeys>;
  using Timers = core::Types<KeyTimer>;
  using Step = core::Step;
  static constexpr std::array kAdminCommands{
      core::AdminCommand{"rotate", "Encrypt the disk again, with a new data key."}};

  DiskEncryption(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const WrappedKeys& m);
  void on_timer(Step& step, core::Timer<KeyTimer>) { ask_service(step); }
  void on_settings(Step& step, const Settings& settings);
  std::string on_admin_command(Step& step, std::string_view line);
  Insides insides() const;
  core::RoleInfo role_info() const { return {has_keys() ? "unlocked" : "locked", 0}; }

  bool is_wanted() const { return settings_.storage.encrypt; }
  bool has_keys() const { return !plain_.empty(); }
  // Requires keys. The same bytes give the same record.
  EncryptedRecord encrypt(const core::Crypto& crypto, core::BytesView bytes) const;
  // Nullopt if it was altered, or its key is missing.
  std::optional<core::Bytes> decrypt(const core::Crypto& crypto,
                                     const EncryptedRecord& record) const;

 private:
  void ask_service(Step& step);
  void rewrite_disk(Step& step) const;

  std::vector<core::NodeId> service_;
  Settings settings_;
  SavedKeys saved_;
  KeyRing plain_;
  std::set<std::uint64_t> lost_;  // Those that the key service can no longer unwrap.
  std::uint64_t master_ = 0;
  std::optional<std::uint64_t> request_;  // The open one. `saved_` has not changed since it began.
  bool wants_key_ = false;
};

core::Picture picture(const DiskEncryption::Insides& shown);

}  // namespace encryption
