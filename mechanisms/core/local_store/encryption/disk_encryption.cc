#include "mechanisms/core/local_store/encryption/disk_encryption.h"

#include <algorithm>

#include "mechanisms/core/containers/sized_value.h"

namespace encryption {
namespace {

constexpr core::Duration kRewrapEvery = std::chrono::seconds(1);
constexpr core::Duration kUnlockEvery = std::chrono::milliseconds(200);

std::string record_key(const core::Crypto& crypto, const std::string& data_key) {
  return crypto.hmac_sha256(data_key, "disk");
}

}  // namespace

DiskEncryption::DiskEncryption(const core::Roster& roster, const Settings& settings,
                               Durable durable)
    : service_(roster.key_service),
      settings_(settings),
      saved_(std::move(durable.keys)),
      plain_(saved_.plain) {}

void DiskEncryption::start(Step& step) {
  if (service_.empty()) return step.refuse("stays locked, because it has no key service");
  ask_service(step);
}

void DiskEncryption::ask_service(Step& step) {
  if (!request_) request_ = step.rng->next();
  else std::rotate(service_.begin(), service_.begin() + 1, service_.end());  // That node is silent.
  step.send(service_.front(), WrapKeys{.id = *request_,
                                       .wrapped = saved_.wrapped,
                                       .unwrap = plain_.size() < saved_.wrapped.size(),
                                       .add = wants_key_ || saved_.wrapped.empty()});
  step.set_timer(KeyTimer::rewrap, has_keys() ? kRewrapEvery : kUnlockEvery);
}

void DiskEncryption::on_message(Step& step, core::NodeId, const WrappedKeys& m) {
  // An earlier reply may be under a master key that has been destroyed since.
  if (request_ != m.id) return;
  request_.reset();
  master_ = m.master;
  plain_.insert(m.plain.begin(), m.plain.end());
  SavedKeys next{.wrapped = m.wrapped};
  lost_.clear();
  for (const auto& key : saved_.wrapped)
    if (next.wrapped.insert(key).second) lost_.insert(key.first);
  if (!lost_.empty())
    step.report_violation("No key is lost: the key service can no longer unwrap data key " +
                          std::to_string(*lost_.begin()));
  const bool has_new_key = next.wrapped.size() > saved_.wrapped.size();
  if (settings_.flaws.save_plain_keys) next.plain = plain_;
  if (next == saved_) return;
  saved_ = std::move(next);
  // Before any record that needs a new key.
  if (has_new_key) rewrite_disk(step);
  else step.persist(saved_);
  wants_key_ = wants_key_ && !has_new_key;
}

void DiskEncryption::rewrite_disk(Step& step) const {
  step.persist(saved_);
  step.rewrites_disk = true;
}

void DiskEncryption::on_settings(Step& step, const Settings& settings) {
  if (std::exchange(settings_, settings).storage != settings.storage) rewrite_disk(step);
}

std::string DiskEncryption::on_admin_command(Step& step, std::string_view line) {
  if (line != "rotate") return "expected `rotate`";
  if (!is_wanted() || service_.empty()) return "its disk is not encrypted";
  if (saved_.wrapped.size() >= kMaxKeys)
    return "it has " + std::to_string(kMaxKeys) + " data keys. Rotate the master key instead";
  wants_key_ = true;
  ask_service(step);
  return "";
}

// The nonce follows from the bytes, as in RFC 5297, so no restart can repeat it for others.
EncryptedRecord DiskEncryption::encrypt(const core::Crypto& crypto, core::BytesView bytes) const {
  const auto& [number, key] = *plain_.rbegin();
  const std::string_view plaintext(reinterpret_cast<const char*>(bytes.data()), bytes.size());
  const std::string cipher_key = record_key(crypto, key);
  const std::string nonce = crypto.hmac_sha256(crypto.hmac_sha256(key, "nonce"), plaintext)
                                .substr(0, core::Crypto::kNonceSize);
  return {.key = number,
          .ciphertext = crypto.encrypt(cipher_key, nonce, "", plaintext),
          .size_mark = core::size_mark(core::unheld_size(bytes))};
}

std::optional<core::Bytes> DiskEncryption::decrypt(const core::Crypto& crypto,
                                                   const EncryptedRecord& record) const {
  const auto key = plain_.find(record.key);
  if (key == plain_.end()) return std::nullopt;
  const auto plaintext = crypto.decrypt(record_key(crypto, key->second), "", record.ciphertext);
  if (!plaintext) return std::nullopt;
  return core::Bytes(plaintext->begin(), plaintext->end());
}

DiskEncryption::Insides DiskEncryption::insides() const {
  constexpr std::size_t kShown = 4;
  Insides shown{.lost = lost_, .master = master_};
  for (auto key = saved_.wrapped.rbegin();
       key != saved_.wrapped.rend() && shown.keys.size() < kShown; ++key)
    shown.keys.insert(shown.keys.begin(), key->first);
  return shown;
}

core::Picture picture(const DiskEncryption::Insides& shown) {
  using enum core::FileView::State;
  core::FileGroup group{.name = "Data keys"};
  for (const std::uint64_t number : shown.keys) {
    core::FileView file{.name = "data key " + std::to_string(number), .contents = "wrapped"};
    if (shown.master != 0) file.contents = "in master " + std::to_string(shown.master);
    if (shown.lost.contains(number))
      file = {.name = file.name, .contents = "lost", .state = damaged};
    group.files.push_back(std::move(file));
  }
  return {.files = {group}};
}

}  // namespace encryption
