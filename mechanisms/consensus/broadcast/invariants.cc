// Checks every delivery against the guarantee of its post.
#include "mechanisms/consensus/broadcast/process.h"

namespace broadcast {

std::string Process::Invariants::after(std::span<const Process* const> all, std::size_t stepped) {
  const Process* const process = all[stepped];
  if (process == nullptr) return "";
  LastState& seen = last_states_[stepped];
  if (std::exchange(seen.life, process->life_) != process->life_)
    seen.checked = std::min(seen.checked, process->restored_);
  while (seen.checked < process->delivered_.size()) {
    const auto post = process->posts_.find(process->delivered_[seen.checked++]);
    if (post == process->posts_.end()) continue;  // Lost from its disk.
    if (const std::string broken = check_delivery_order(post->second, seen); !broken.empty())
      return process->roster_.names.display_name(process->roster_.self) + " delivers " +
             post->second.text + " " + broken;
  }
  return "";
}

std::string Process::Invariants::check_delivery_order(const Post& post, LastState& seen) {
  if (!seen.delivered.insert(post.id).second) return "twice";
  const auto& [sender, number] = post.id;
  if (post.guarantee >= Guarantee::fifo && number > 1 &&
      !seen.delivered.contains({sender, number - 1}))
    return "before an earlier post of its sender";
  for (const auto& cause : post.causes.counts)
    if (post.guarantee >= Guarantee::causal && !seen.delivered.contains(cause))
      return "before its cause";
  if (post.guarantee != Guarantee::total) return "";
  if (seen.ordered == order_.size()) order_.push_back(post.id);
  return order_[seen.ordered++] == post.id ? "" : "in a different order than another process";
}

}  // namespace broadcast
