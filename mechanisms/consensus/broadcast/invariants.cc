// Checks every delivery against the guarantee of its post.
#include "mechanisms/consensus/broadcast/process.h"

namespace broadcast {

std::string Process::Invariants::after(std::span<const Process* const> nodes, std::size_t stepped) {
  const Process* const process = nodes[stepped];
  if (process == nullptr) return "";
  LastState& last = last_states_[stepped];
  if (std::exchange(last.life, process->life_) != process->life_)
    last.checked = std::min(last.checked, process->restored_);
  while (last.checked < process->delivered_.size()) {
    const auto post = process->posts_.find(process->delivered_[last.checked++]);
    if (post == process->posts_.end()) continue;  // Lost from its disk.
    if (const std::string broken = check_delivery_order(post->second, last); !broken.empty())
      return process->roster_.names.display_name(process->roster_.self) + " delivers " +
             post->second.text + " " + broken;
  }
  return "";
}

std::string Process::Invariants::check_delivery_order(const Post& post, LastState& last) {
  if (!last.delivered.insert(post.id).second) return "twice";
  const auto& [sender, number] = post.id;
  if (post.guarantee >= Guarantee::fifo && number > 1 &&
      !last.delivered.contains({sender, number - 1}))
    return "before an earlier post of its sender";
  for (const auto& cause : post.causes.counts)
    if (post.guarantee >= Guarantee::causal && !last.delivered.contains(cause))
      return "before its cause";
  if (post.guarantee != Guarantee::total) return "";
  if (last.ordered == order_.size()) order_.push_back(post.id);
  return order_[last.ordered++] == post.id ? "" : "in a different order than another process";
}

}  // namespace broadcast
