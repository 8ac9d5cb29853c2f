// An encryptor's data keys: wrapped on its disk, and plain only in its memory. After a restart it is
// locked until the key service has unwrapped them. It shows them to that service periodically, and
// gets them back under the newest master key.
#pragma once
#include <set>

#include "mechanisms/security/encryption/key_service.h"

namespace encryption {

struct DataKeyFlaws {
  bool save_plain_keys{};
  FIELDS(DataKeyFlaws, save_plain_keys)
  static constexpr std::array kDeclared{core::Setting{
      "save_plain_keys", "", "", "",
      "Also writes the unwrapped data keys to its disk, to start without the key service."}};
};

struct SavedKeys {
  KeyRing wrapped{};
  KeyRing plain{};  // Empty, except with the flaw.
  FIELDS(SavedKeys, wrapped, plain)
};

enum class KeyTimer : std::uint8_t { rewrap };
constexpr auto names(KeyTimer) { return std::array<std::string_view, 1>{"rewrap"}; }

class DataKeys {
 public:
  DataKeys(core::NodeId service, const SavedKeys& saved)
      : service_(service), saved_(saved), plain_(saved.plain) {}

  void ask_service(core::Step& step);  // At the start, and on KeyTimer::rewrap.
  void on_reply(core::Step& step, const WrappedKeys& m, const DataKeyFlaws& flaws);
  // Returns an error, or an empty string.
  std::string add_key(core::Step& step);

  bool is_locked() const { return plain_.empty(); }
  const KeyRing& plain() const { return plain_; }
  const KeyRing& wrapped() const { return saved_.wrapped; }
  // Those that the key service can no longer unwrap.
  const std::set<std::uint64_t>& lost() const { return lost_; }

 private:
  core::NodeId service_;
  SavedKeys saved_;
  KeyRing plain_;
  std::set<std::uint64_t> lost_;
  std::optional<std::uint64_t> request_;  // The open one. `saved_` has not changed since it began.
  bool wants_key_ = false;
};

}  // namespace encryption
