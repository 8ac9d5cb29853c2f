// `operations`: the clients' latest requests, and what each was told.
#include <deque>
#include <optional>

#include "labs/analysis/subject/event_fold.h"
#include "labs/text/format.h"
#include "mechanisms/core/key_fact.h"
#include "mechanisms/core/operation.h"

namespace subject {
namespace {

struct ClientOperation {
  core::NodeId client{};
  core::Time began{}, ended{};
  core::Invocation request{};
  std::optional<core::Completion> result{};
};

std::string describe_request(const core::Invocation& request) {
  if (request.function == core::Function::txn) return "transaction";
  if (request.function == core::Function::call) return request.value + " " + request.key;
  return std::string(core::name_of(request.function)) + " " + request.key +
         (request.value.empty() ? "" : " " + request.value);
}

Tile result_tile(const ClientOperation& operation) {
  if (!operation.result) return {.text = "waiting", .tone = Tone::pending};
  const core::Completion& result = *operation.result;
  Tile tile{.text = "confirmed",
            .tone = Tone::good,
            .caption = "after " + strings::format_duration(operation.ended - operation.began),
            .tooltip = result.reason};
  if (result.outcome != core::Outcome::ok) {
    tile.text = result.outcome == core::Outcome::failed ? "failed" : "outcome unknown";
    tile.tone = Tone::bad;
  } else if (core::is_read(operation.request.function)) {
    std::string value = result.value.value_or("");
    for (const std::string& sibling : result.siblings)
      value.append(core::kBetweenSiblings).append(sibling);
    tile.tone = Tone::plain;  // It may be stale.
    tile.text = value.empty() ? "not found" : "\"" + value + "\"";
  }
  return tile;
}

class LatestOperations {
 public:
  void apply(const Scene& scene, const record::Event& event, core::BytesView body) {
    if (event.kind == record::EventKind::invoke && scene.has(event.node)) {
      auto request = core::decode<core::Invocation>(body);
      if (!scene.keys.empty() && std::ranges::count(scene.keys, request.key) == 0) return;
      if (latest_.size() == kShown) latest_.pop_front();
      latest_.push_back({.client = event.node, .began = event.at, .request = std::move(request)});
    }
    if (event.kind != record::EventKind::complete) return;
    for (ClientOperation& operation : latest_) {
      if (operation.request.id != event.ref) continue;
      operation.result = core::decode<core::Completion>(body);
      operation.ended = event.at;
    }
  }

  Board board(const Scene& scene) const {
    Board board{.columns = {{.text = "request"}, {.text = "result"}}};
    for (const ClientOperation& operation : latest_) {
      if (operation.result && operation.ended <= scene.since) continue;
      const Tile request{.text = describe_request(operation.request), .tone = Tone::plain};
      board.rows.push_back(
          {.name = scene.name_of(operation.client),
           .note = "at " + strings::format_seconds(operation.began - core::kStart, 1),
           .node = operation.client,
           .tiles = {request, result_tile(operation)}});
    }
    return board.rows.empty() ? Board{.summary = "No request yet."} : board;
  }

 private:
  static constexpr std::size_t kShown = 4;
  std::deque<ClientOperation> latest_;
};

}  // namespace

BoardBuilder operations_builder() { return EventFold<LatestOperations>(); }

}  // namespace subject
