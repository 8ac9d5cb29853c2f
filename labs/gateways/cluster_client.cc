#include "labs/gateways/cluster_client.h"

#include <algorithm>
#include <asio/io_context.hpp>
#include <asio/post.hpp>
#include <asio/steady_timer.hpp>

#include "labs/gateways/resp/as_transaction.h"
#include "mechanisms/core/codec.h"

namespace gateways {

ClusterClient::ClusterClient(world::LoopbackWorld& world, core::NodeId node, std::shared_ptr<ValueSizes> sizes)
    : world_(world),
      node_(node),
      sizes_(std::move(sizes)),
      name_(node == core::kNobody ? "nobody" : world.nodes()[node - 1].name) {
  if (node != core::kNobody)
    for (std::size_t i = 0; i < core::kStoreFunctionCount; ++i) {
      const std::string_view word = core::name_of(static_cast<core::Function>(i));
      // Nodes list what they support as admin commands: `cas K FROM TO`.
      const auto& tells = world.kind(node).admin_commands;
      can_.push_back(std::any_of(tells.begin(), tells.end(),
                                 [&](const core::AdminCommand& one) { return one.form.substr(0, one.form.find(' ')) == word; }));
    }
  world_.listen(this);
}

ClusterClient::~ClusterClient() {
  world_.stop_listening(this);
  *here_ = false;
}

bool ClusterClient::can(core::Function function) const {
  return understands(function) || (understands(core::Function::txn) && as_transaction({function, "", "", ""}));
}

bool ClusterClient::understands(core::Function function) const {
  const auto which = static_cast<std::size_t>(function);
  return which < can_.size() && can_[which];
}

ClusterClient::Turn ClusterClient::turn(Source& of, std::size_t operations) {
  const Turn first = std::max(of.next, turn_);
  of.next = first + operations;
  return first;
}

void ClusterClient::ask(Turn turn, clients::KvOperation what, Then then) {
  if (open_.size() >= kMostOpen || !waiting_.empty()) {
    waiting_.emplace(turn, Waiting{std::move(what), std::move(then)});
    return;
  }
  turn_ = std::max(turn_, turn);
  begin({std::move(what), std::move(then)});
}

void ClusterClient::after(core::Duration time, std::function<void()> then) {
  const auto timer = std::make_shared<asio::steady_timer>(world_.loop(), time);
  timer->async_wait([here = here_, timer, then = std::move(then)](const std::error_code&) {
    if (*here) then();
  });
}

void ClusterClient::note_sizes(Waiting& one) {
  const clients::KvOperation& what = one.what;
  if (what.function != core::Function::get) {
    const std::size_t before = what.function == core::Function::append ? sizes_->of(what.key) : 0;
    return sizes_->note_at_least(what.key, before + what.value.size());
  }
  one.then = [this, key = what.key, then = std::move(one.then)](const Answer& got) {
    std::size_t bytes = got.value ? got.value->size() : 0;
    for (const std::string& sibling : got.siblings) bytes += sibling.size();
    if (got.outcome == core::Outcome::ok) sizes_->note(key, bytes);
    then(got);
  };
}

void ClusterClient::begin(Waiting one) {
  ++asked_;
  note_sizes(one);
  const bool possible = can(one.what.function);
  const auto function = one.what.function;
  if (possible && !understands(function)) {
    one.what = *as_transaction(one.what);
    one.then = [function, then = std::move(one.then)](Answer answer) {
      answer.value = function == core::Function::get && answer.value ? value_read(*answer.value) : std::nullopt;
      then(answer);
    };
  }
  beginning_ = true;
  const std::uint64_t operation = possible ? world_.ask(node_, std::move(one.what)) : 0;
  beginning_ = false;
  if (operation == 0) {
    early_.clear();
    ended_.emplace_back(std::move(one.then),
                        Answer{core::Outcome::failed,
                               {},
                               {},
                               possible ? name_ + " is unavailable or overloaded"
                                        : "the backing store does not support this: " + std::string(core::name_of(function))});
    return notify_later();
  }
  open_.emplace(operation, std::move(one.then));
  for (auto& [id, answer] : std::exchange(early_, {}))
    if (id == operation) end(id, std::move(answer));
}

void ClusterClient::on_event(const record::Event& event, core::BytesView body) {
  if (event.node != node_) return;
  if (event.kind == record::EventKind::complete) {
    auto done = core::decode<core::Completion>(body);
    Answer answer{done.outcome, std::move(done.value), std::move(done.siblings), ""};
    if (done.outcome == core::Outcome::failed) answer.why = std::exchange(answer.value, {}).value_or("");
    if (beginning_) early_.emplace_back(event.ref, std::move(answer));
    else end(event.ref, std::move(answer));
  } else if (event.kind == record::EventKind::crash) {
    // It has forgotten its operations, so their outcome is unknown.
    std::vector<std::uint64_t> lost;
    for (const auto& [id, then] : open_) lost.push_back(id);
    for (const std::uint64_t id : lost) end(id, {core::Outcome::unknown, {}, {}, name_ + " crashed"});
  }
}

void ClusterClient::end(std::uint64_t operation, Answer answer) {
  const auto it = open_.find(operation);
  if (it == open_.end()) return;  // One of the node's own operations.
  ended_.emplace_back(std::move(it->second), std::move(answer));
  open_.erase(it);
  notify_later();
}

void ClusterClient::notify_later() {
  if (std::exchange(telling_, true)) return;
  asio::post(world_.loop(), [this, here = here_] {
    if (*here) notify();
  });
}

void ClusterClient::notify() {
  telling_ = false;
  for (auto& [then, answer] : std::exchange(ended_, {})) then(answer);
  while (!waiting_.empty() && open_.size() < kMostOpen) {
    auto next = waiting_.extract(waiting_.begin());
    turn_ = std::max(turn_, next.key());
    begin(std::move(next.mapped()));
  }
}

}  // namespace gateways
