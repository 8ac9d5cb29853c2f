#include "mechanisms/serving/service/memory_store.h"

#include "mechanisms/core/containers/sized_value.h"
#include "mechanisms/interfaces/store/scan.h"

namespace serving {

std::size_t MemoryStore::bytes_after(const WriteResult& result) const {
  std::size_t bytes = bytes_;
  for (const auto& [key, value] : result.writes) {
    if (const auto old = values_.find(key); old != values_.end())
      bytes -= key.size() + core::full_size(old->second.first);
    if (value) bytes += key.size() + core::full_size(*value);
  }
  return bytes;
}

Reply MemoryStore::execute(Step& step, const Request& request) {
  Reply reply;
  if (request.function == Function::scan) {
    for (auto at = values_.lower_bound(request.key);
         at != values_.end() && at->first < request.value &&
         reply.items.size() < clients::kMaxScanRows;
         ++at)
      reply.items.emplace_back(at->first, at->second.first);
    return reply;
  }
  const auto it = values_.find(request.key);
  if (request.function == Function::get) {
    if (it == values_.end()) reply.status = Status::absent;
    else {
      reply.value = it->second.first;
      reply.version = it->second.second;
    }
    return reply;
  }
  WriteResult done = compute_writes(request, [this](const std::string& key) {
    const auto found = values_.find(key);
    return found == values_.end() ? nullptr : &found->second.first;
  });
  const std::size_t bytes = bytes_after(done);
  if (bytes > kMaxBytes) return make_reply(Status::failed, "the memory of a service is full");
  bytes_ = bytes;
  if (!done.writes.empty()) done.reply.version = ++versions_;
  else if (it != values_.end() && request.function != Function::txn)
    done.reply.version = it->second.second;
  for (auto& [key, value] : done.writes) {
    step.report_stored(key, value.value_or(""));
    if (value) values_[key] = {std::move(*value), versions_};
    else values_.erase(key);
  }
  return done.reply;
}

}  // namespace serving
