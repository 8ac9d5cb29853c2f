#include "labs/engine/world/layers/encrypted_node.h"

#include "labs/engine/world/crypto/host_crypto.h"
#include "labs/engine/world/kind_of.h"
#include "labs/engine/world/layers/layered_node.h"
#include "mechanisms/core/local_store/encryption/disk_encryption.h"

namespace world {
namespace {

using encryption::DiskEncryption;
using encryption::EncryptedRecord;

// AES-GCM in hardware takes about this long for a byte.
constexpr core::Duration kCipherTime = std::chrono::nanoseconds(1);

bool is_encrypted(const core::Bytes& write) {
  return decode_disk_write(write).type == core::type_id<EncryptedRecord>;
}

// A crash would lose whatever was encrypted with a key before that key is on the disk.
bool has_saved_key(std::span<const core::Bytes> disk, std::uint64_t number) {
  return std::ranges::any_of(disk, [&](const core::Bytes& bytes) {
    const auto write = decode_disk_write(bytes);
    return write.type == core::type_id<encryption::SavedKeys> &&
           core::decode<encryption::SavedKeys>(write.bytes).wrapped.contains(number);
  });
}

class EncryptedNode final : public LayeredNode {
 public:
  // What the inner node is made from, once the disk can be read.
  struct LockedDisk {
    core::Roster roster;
    SettingValues settings;
    std::vector<core::Bytes> writes;
  };

  // Until then, one with an empty disk stands in for it. That one takes no step.
  EncryptedNode(const LayeredKind& kind, std::unique_ptr<AnyNode> layer, LockedDisk disk)
      : LayeredNode(kind, kind.inner().make(disk.roster, disk.settings, {}), std::move(layer)),
        locked_(std::move(disk)) {}
  std::unique_ptr<AnyNode> clone() const override { return std::make_unique<EncryptedNode>(*this); }

  void start(core::Step& step) override {
    begin_step(step);
    as_layer(step, [&] { layer_->start(step); });
    end_step(step);
  }
  bool on_message(core::Step& step, std::string_view part, core::NodeId from, core::TypeId type,
                  core::BytesView message) override {
    if (locked_ && type != core::type_id<encryption::WrappedKeys>) return true;
    return LayeredNode::on_message(step, part, from, type, message);
  }
  std::string on_admin_command(core::Step& step, std::string_view command_line) override {
    if (locked_) return "it is locked until the key service unwraps its keys";
    return LayeredNode::on_admin_command(step, command_line);
  }
  std::string set(core::Step& step, std::string_view setting, std::string_view value) override {
    if (locked_) locked_->settings.emplace_back(setting, value);
    return locked_ && !kind_->is_layer_setting(setting) ? ""
                                                        : LayeredNode::set(step, setting, value);
  }
  void set_connection(core::Step& step, std::size_t connection, std::string_view setting,
                      std::string_view value) override {
    if (locked_) locked_->roster.upstream.at(connection).settings.emplace_back(setting, value);
    else LayeredNode::set_connection(step, connection, setting, value);
  }
  core::RoleInfo role_info() const override { return locked_ ? kLocked : inner_->role_info(); }
  std::optional<core::RoleInfo> insides(std::string_view part, core::Bytes& out) const override {
    const std::optional<core::RoleInfo> role = LayeredNode::insides(part, out);
    return locked_ && part.empty() ? kLocked : role;
  }
  const AnyNode* innermost() const override { return locked_ ? nullptr : inner_->innermost(); }
  std::optional<std::vector<core::Bytes>> compact_disk(
      std::span<const core::Bytes> disk) const override;

 private:
  static constexpr core::RoleInfo kLocked{"locked", 0};

  const DiskEncryption& keys() const {
    return static_cast<const HostedNode<DiskEncryption>&>(*layer_).node();
  }
  bool encrypts() const { return keys().is_wanted() && keys().has_keys(); }
  void begin_step(core::Step& step) override { first_write_ = step.writes.size(); }
  void end_step(core::Step& step) override;
  void try_unlock(core::Step& step);
  core::Bytes encrypt(const core::Bytes& write) const;
  std::optional<std::vector<core::Bytes>> decrypt(std::span<const core::Bytes> disk) const;

  std::optional<LockedDisk> locked_;
  std::size_t first_write_ = 0;  // Of the handler that is running.
};

core::Bytes EncryptedNode::encrypt(const core::Bytes& write) const {
  const core::Bytes record = core::encode(keys().encrypt(*host_crypto(), write));
  return encode_disk_write({.part = "", .type = core::type_id<EncryptedRecord>, .bytes = record});
}

std::optional<std::vector<core::Bytes>> EncryptedNode::decrypt(
    std::span<const core::Bytes> disk) const {
  std::vector<core::Bytes> writes;
  for (const core::Bytes& write : disk) {
    auto plain = is_encrypted(write)
                     ? keys().decrypt(*host_crypto(),
                                      core::decode<EncryptedRecord>(decode_disk_write(write).bytes))
                     : write;
    if (!plain) return std::nullopt;
    writes.push_back(std::move(*plain));
  }
  return writes;
}

void EncryptedNode::try_unlock(core::Step& step) {
  if (keys().is_wanted() && !keys().has_keys()) return;
  const auto writes = decrypt(locked_->writes);
  if (!writes) return;
  inner_ = kind_->inner().make(locked_->roster, locked_->settings, *writes);
  locked_.reset();
  inner_->start(step);
  step.effort.changes = 0;  // As when any node starts.
}

// The wrapped keys are the only writes that stay readable.
void EncryptedNode::end_step(core::Step& step) {
  if (locked_) try_unlock(step);
  if (!encrypts() || step.writes.size() == first_write_) return;
  step.encrypted_writes.resize(step.writes.size());
  for (std::size_t i = first_write_; i < step.writes.size(); ++i) {
    if (step.part_name(step.writes[i].part) == DiskEncryption::kPart) continue;
    const core::Bytes plain = encode_disk_write(step, step.writes[i]);
    step.compute(kCipherTime * static_cast<core::Duration::rep>(plain.size()));
    step.encrypted_writes[i] = encrypt(plain);
  }
}

std::optional<std::vector<core::Bytes>> EncryptedNode::compact_disk(
    std::span<const core::Bytes> disk) const {
  const auto plain = decrypt(disk);
  if (!plain) return std::vector(disk.begin(), disk.end());
  std::vector<core::Bytes> fewest = kind_->compact_disk(*plain);
  if (encrypts() && !has_saved_key(fewest, keys().insides().keys.back()))
    return std::vector(disk.begin(), disk.end());
  for (core::Bytes& write : fewest)
    if (encrypts() && decode_disk_write(write).part != DiskEncryption::kPart)
      write = encrypt(write);
  return fewest;
}

const Kind& disk_encryption_kind() {
  static const Kind* const kind = new KindOf<DiskEncryption>({.name = DiskEncryption::kPart});
  return *kind;
}

class EncryptedKind final : public LayeredKind {
 public:
  explicit EncryptedKind(const Kind& plain)
      : LayeredKind(plain, disk_encryption_kind(), DiskEncryption::kPart) {}

  // Without a key service, nothing can ever be encrypted, so the node needs no layer.
  std::unique_ptr<AnyNode> make(const core::Roster& roster, const SettingValues& values,
                                std::span<const core::Bytes> disk) const override {
    if (roster.key_service.empty() && !wants_encryption(values))
      return inner().make(roster, values, disk);
    DiskShares shares = divide_disk(disk);
    return std::make_unique<EncryptedNode>(
        *this, layer().make(roster, values, shares.layer),
        EncryptedNode::LockedDisk{
            .roster = roster, .settings = values, .writes = std::move(shares.inner)});
  }
  std::string change_error(const SettingValues& values, const core::Roster& roster) const override {
    if (!roster.key_service.empty() || !wants_encryption(values)) return "";
    return "it has no key service. Switch encryption on before the run starts, or connect a key "
           "service";
  }
};

}  // namespace

Kind* with_encryption(const Kind& plain) { return new EncryptedKind(plain); }

bool wants_encryption(const SettingValues& settings) {
  bool is_on = false;
  for (const auto& [setting, value] : settings)
    if (setting == encryption::kEncryptSetting) core::parse(value, is_on);
  return is_on;
}

}  // namespace world
