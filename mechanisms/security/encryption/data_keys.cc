#include "mechanisms/security/encryption/data_keys.h"

namespace encryption {

constexpr core::Duration kRewrapEvery = std::chrono::seconds(1);
constexpr core::Duration kUnlockEvery = std::chrono::milliseconds(200);

void DataKeys::ask_service(core::Step& step) {
  if (!request_) request_ = step.rng->next();
  step.send(service_, WrapKeys{.id = *request_,
                               .wrapped = saved_.wrapped,
                               .unwrap = plain_.size() < saved_.wrapped.size(),
                               .add = wants_key_ || saved_.wrapped.empty()});
  step.set_timer(KeyTimer::rewrap, is_locked() ? kUnlockEvery : kRewrapEvery);
}

void DataKeys::on_reply(core::Step& step, const WrappedKeys& m, const DataKeyFlaws& flaws) {
  // An earlier reply may be under a master key that has been destroyed since.
  if (request_ != m.id) return;
  request_.reset();
  plain_.insert(m.plain.begin(), m.plain.end());
  SavedKeys next{.wrapped = m.wrapped};
  lost_.clear();
  for (const auto& key : saved_.wrapped)
    if (next.wrapped.insert(key).second) lost_.insert(key.first);
  if (next.wrapped.size() > saved_.wrapped.size()) wants_key_ = false;
  if (flaws.save_plain_keys) next.plain = plain_;
  if (next == saved_) return;
  saved_ = std::move(next);
  step.persist(saved_);  // Before any value that needs a new key leaves the node.
}

std::string DataKeys::add_key(core::Step& step) {
  if (saved_.wrapped.size() >= kMaxKeys)
    return "it has " + std::to_string(kMaxKeys) +
           " data keys, and values may need each of them. Rotate the master key instead";
  wants_key_ = true;
  ask_service(step);
  return "";
}

}  // namespace encryption
