#include "labs/gateways/kafka/kafka_groups.h"

#include <utility>

namespace gateways::kafka {
namespace {

const std::string* find_entry(const GroupRequest& request, const std::string& name) {
  for (const auto& [key, value] : request.entries)
    if (key == name) return &value;
  return nullptr;
}

WireWriter join_error_response(Error error) {
  return WireWriter().i16(error).i32(-1).text("").text("").text("").i32(0);
}

void respond_once(ResponseCallback& respond, const WireWriter& reply) {
  if (respond) std::exchange(respond, nullptr)(reply);
}

}  // namespace

Error GroupCoordinator::validate_member(const GroupRequest& request) const {
  const auto it = groups_.find(request.name);
  if (it == groups_.end() || !it->second.members.contains(request.member)) return kUnknownMember;
  return it->second.generation == request.generation ? kNone : kIllegalGeneration;
}

void GroupCoordinator::join(core::Time now, const GroupRequest& request,
                            const ResponseCallback& respond) {
  std::size_t members = 0;
  for (const auto& [name, existing] : groups_) members += existing.members.size();
  if (request.member.empty() && members >= kMaxMembers)
    return respond(join_error_response(kGroupFull));
  if (!request.member.empty() && validate_member(request) == kUnknownMember)
    return respond(join_error_response(kUnknownMember));
  if (request.session_ms < 100 || request.session_ms > 300'000)
    return respond(join_error_response(kInvalidSessionTimeout));
  Group& group = groups_[request.name];
  const auto common =
      std::find_if(request.entries.begin(), request.entries.end(), [&](const auto& protocol) {
        return std::all_of(group.members.begin(), group.members.end(), [&](const auto& entry) {
          return find_entry(entry.second.joined, protocol.first) != nullptr;
        });
      });
  if (common == request.entries.end()) return respond(join_error_response(kInconsistentProtocol));
  group.protocol = common->first;
  Member& member = group.members[request.member.empty() ? "member-" + std::to_string(++last_member_)
                                                        : request.member];
  respond_once(member.awaits_join, join_error_response(kRebalanceInProgress));
  member.joined = request;
  member.awaits_join = respond;
  rebalance(now, group);
}

// Begins a rebalance, and moves on to the next generation once every member has joined again.
void GroupCoordinator::rebalance(core::Time now, Group& group) {
  group.phase = Phase::joining;
  for (auto& [id, member] : group.members)
    respond_once(member.awaits_sync, WireWriter().i16(kRebalanceInProgress).blob(""));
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
      for (const auto& [other, other_member] : group.members)
        reply.text(other).blob(*find_entry(other_member.joined, group.protocol));
    member.renew_session(now);
    member.assignment.clear();
    respond_once(member.awaits_join, reply);
  }
}

void GroupCoordinator::sync(const GroupRequest& request, const ResponseCallback& respond) {
  if (const Error error = validate_member(request))
    return respond(WireWriter().i16(error).blob(""));
  Group& group = groups_[request.name];
  ResponseCallback& awaits = group.members[request.member].awaits_sync;
  if (group.phase == Phase::joining || awaits)
    return respond(WireWriter().i16(kRebalanceInProgress).blob(""));
  awaits = respond;
  if (group.phase == Phase::syncing && request.member == group.members.begin()->first) {
    group.phase = Phase::stable;
    for (const auto& [id, assignment] : request.entries)
      if (group.members.contains(id)) group.members[id].assignment = assignment;
  }
  if (group.phase != Phase::stable) return;
  for (auto& [id, member] : group.members)
    respond_once(member.awaits_sync, WireWriter().i16(kNone).blob(member.assignment));
}

Error GroupCoordinator::heartbeat(core::Time now, const GroupRequest& request) {
  if (const Error error = validate_member(request)) return error;
  Group& group = groups_[request.name];
  // Heartbeats alone must not hold up a rebalance forever.
  if (group.phase == Phase::stable) group.members[request.member].renew_session(now);
  return group.phase == Phase::joining ? kRebalanceInProgress : kNone;
}

Error GroupCoordinator::leave(core::Time now, const GroupRequest& request) {
  if (validate_member(request) == kUnknownMember) return kUnknownMember;
  Group& group = groups_[request.name];
  Member gone = std::move(group.members.extract(request.member).mapped());
  respond_once(gone.awaits_join, join_error_response(kUnknownMember));
  respond_once(gone.awaits_sync, WireWriter().i16(kUnknownMember).blob(""));
  rebalance(now, group);
  return kNone;
}

// A consumer that picks its own partitions commits without joining.
Error GroupCoordinator::validate_commit(const GroupRequest& request) const {
  return request.generation < 0 && !groups_.contains(request.name) ? kNone
                                                                   : validate_member(request);
}

void GroupCoordinator::expire(core::Time now) {
  const auto silent = [&](const auto& entry) {
    return !entry.second.awaits_join && !entry.second.awaits_sync && now > entry.second.deadline;
  };
  for (auto& [name, group] : groups_)
    if (std::erase_if(group.members, silent) > 0) rebalance(now, group);
  std::erase_if(groups_, [](const auto& entry) { return entry.second.members.empty(); });
}

}  // namespace gateways::kafka
