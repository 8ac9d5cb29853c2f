#include "labs/analysis/requests/request_reach.h"

#include <map>

#include "labs/analysis/requests/focus.h"
#include "mechanisms/core/codec.h"

namespace requests {

std::vector<RequestReach> request_reach(const record::Recording& run, std::size_t begin,
                                        std::size_t end) {
  std::vector<RequestReach> all;
  std::map<std::uint64_t, std::size_t>
      index_of;  // By operation, including those begun to serve it.
  run.visit(begin, end, [&](const record::Event& event, core::BytesView body) {
    try {
      if (event.kind == record::EventKind::invoke) {
        auto invocation = core::decode<core::Invocation>(body);
        index_of.try_emplace(event.ref, all.size());
        all.push_back({event.node, invocation.function, std::move(invocation.key)});
      } else if (event.kind == record::EventKind::child) {
        const auto parent = index_of.find(core::decode<std::uint64_t>(body));
        if (parent != index_of.end()) index_of[event.ref] = parent->second;
      } else if (event.kind == record::EventKind::send) {
        const auto call = decode_call_ids(run, event, body);
        if (call && !call->answer && index_of.contains(call->operation))
          all[index_of[call->operation]].nodes.insert(event.peer);
      }
    } catch (const core::Malformed&) {
      // A damaged row says nothing about the others.
    }
  });
  return all;
}

}  // namespace requests
