#include "labs/gateways/kafka/kafka_groups.h"

#include <utility>

namespace gateways::kafka {
namespace {

const std::string* entry_of(const GroupRequest& request, const std::string& name) {
  for (const auto& [key, value] : request.entries)
    if (key == name) return &value;
  return nullptr;
}

WireWriter join_refusal(Error error) { return WireWriter().i16(error).i32(-1).text("").text("").text("").i32(0); }

void respond_once(Respond& respond, const WireWriter& reply) {
  if (respond) std::exchange(respond, nullptr)(reply);
}

}  // namespace

Error Groups::verify(const GroupRequest& request) const {
  const auto it = groups_.find(request.name);
  if (it == groups_.end() || !it->second.members.contains(request.member)) return kUnknownMember;
  return it->second.generation == request.generation ? kNone : kIllegalGeneration;
}

void Groups::join(core::Time now, const GroupRequest& request, const Respond& respond) {
  std::size_t members = 0;
  for (const auto& [name, one] : groups_) members += one.members.size();
  if (request.member.empty() && members >= kMostMembers) return respond(join_refusal(kGroupFull));
  if (!request.member.empty() && verify(request) == kUnknownMember) return respond(join_refusal(kUnknownMember));
  if (request.session_ms < 100 || request.session_ms > 300'000) return respond(join_refusal(kInvalidSessionTimeout));
  Group& group = groups_[request.name];
  const auto common = std::find_if(request.entries.begin(), request.entries.end(), [&](const auto& protocol) {
    return std::all_of(group.members.begin(), group.members.end(),
                       [&](const auto& one) { return entry_of(one.second.joined, protocol.first) != nullptr; });
  });
  if (common == request.entries.end()) return respond(join_refusal(kInconsistentProtocol));
  group.protocol = common->first;
  Member& member = group.members[request.member.empty() ? "member-" + std::to_string(++last_member_) : request.member];
  respond_once(member.awaits_join, join_refusal(kRebalanceInProgress));
  member.joined = request;
  member.awaits_join = respond;
  rebalance(now, group);
}

// Begins a rebalance, and moves on to the next generation once every member has joined again.
void Groups::rebalance(core::Time now, Group& group) {
  group.phase = Phase::joining;
  for (auto& [id, member] : group.members) respond_once(member.awaits_sync, WireWriter().i16(kRebalanceInProgress).blob(""));
  for (const auto& [id, member] : group.members)
    if (!member.awaits_join) return;
  group.phase = Phase::syncing;
  ++group.generation;
  for (auto& [id, member] : group.members) {
    const std::string& leader = group.members.begin()->first;
    WireWriter reply;
    reply.i16(kNone)
        .i32(group.generation)
        .text(group.protocol)
        .text(leader)
        .text(id)
        .i32(id == leader ? group.members.size() : 0);
    if (id == leader)
      for (const auto& [other, one] : group.members) reply.text(other).blob(*entry_of(one.joined, group.protocol));
    member.renew(now);
    member.assignment.clear();
    respond_once(member.awaits_join, reply);
  }
}

void Groups::sync(const GroupRequest& request, const Respond& respond) {
  if (const Error error = verify(request)) return respond(WireWriter().i16(error).blob(""));
  Group& group = groups_[request.name];
  Respond& awaits = group.members[request.member].awaits_sync;
  if (group.phase == Phase::joining || awaits) return respond(WireWriter().i16(kRebalanceInProgress).blob(""));
  awaits = respond;
  if (group.phase == Phase::syncing && request.member == group.members.begin()->first) {
    group.phase = Phase::stable;
    for (const auto& [id, assignment] : request.entries)
      if (group.members.contains(id)) group.members[id].assignment = assignment;
  }
  if (group.phase != Phase::stable) return;
  for (auto& [id, member] : group.members) respond_once(member.awaits_sync, WireWriter().i16(kNone).blob(member.assignment));
}

Error Groups::heartbeat(core::Time now, const GroupRequest& request) {
  if (const Error error = verify(request)) return error;
  Group& group = groups_[request.name];
  // Heartbeats alone must not hold up a rebalance forever.
  if (group.phase == Phase::stable) group.members[request.member].renew(now);
  return group.phase == Phase::joining ? kRebalanceInProgress : kNone;
}

Error Groups::leave(core::Time now, const GroupRequest& request) {
  if (verify(request) == kUnknownMember) return kUnknownMember;
  Group& group = groups_[request.name];
  Member gone = std::move(group.members.extract(request.member).mapped());
  respond_once(gone.awaits_join, join_refusal(kUnknownMember));
  respond_once(gone.awaits_sync, WireWriter().i16(kUnknownMember).blob(""));
  rebalance(now, group);
  return kNone;
}

// A consumer that picks its own partitions commits without joining.
Error Groups::may_commit(const GroupRequest& request) const {
  return request.generation < 0 && !groups_.contains(request.name) ? kNone : verify(request);
}

void Groups::expire(core::Time now) {
  const auto silent = [&](const auto& one) {
    return !one.second.awaits_join && !one.second.awaits_sync && now > one.second.deadline;
  };
  for (auto& [name, group] : groups_)
    if (std::erase_if(group.members, silent) > 0) rebalance(now, group);
  std::erase_if(groups_, [](const auto& one) { return one.second.members.empty(); });
}

}  // namespace gateways::kafka
