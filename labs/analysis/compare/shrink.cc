#include "labs/analysis/compare/shrink.h"

#include <algorithm>

#include "labs/analysis/check/delta_debug.h"
#include "labs/guide/promises.h"
#include "mechanisms/core/codec.h"
#include "mechanisms/core/text.h"

namespace compare {
namespace {

constexpr unsigned kEventsBetweenWords = 4096;

// Listens for violations.
class ViolationObserver : public record::Listener {
 public:
  // `awaited`: the invariant that matters, or null: any.
  explicit ViolationObserver(const Violation* awaited) : awaited_(awaited) {}

  void on_name(record::NameId id, std::string_view name) override {
    if (names_.size() <= id) names_.resize(id + 1);
    names_[id] = name;
  }
  void on_event(const record::Event& e, core::BytesView body) override {
    using Kind = record::EventKind;
    if (e.kind == Kind::invoke) history.begin(core::decode<core::Invocation>(body));
    if (e.kind == Kind::complete) history.end(core::decode<core::Completion>(body));
    if (e.kind == Kind::command &&
        check::is_quiet_mark({reinterpret_cast<const char*>(body.data()), body.size()}))
      history.mark_quiescent();
    if (e.kind != Kind::violation || invariant) return;
    Violation found;
    found.kind = names_[e.type];
    found.at = e.at;
    found.reason.assign(body.begin(), body.end());
    // `Election Safety: S1 and S2 were both elected in term 3`: the invariant's name precedes the
    // colon.
    if (const auto colon = found.reason.find(": "); colon != std::string::npos)
      found.invariant = found.reason.substr(0, colon);
    if (awaited_ == nullptr || found.same_as(*awaited_)) invariant = std::move(found);
  }

  std::optional<Violation> invariant;
  check::History history;

 private:
  const Violation* awaited_;
  std::vector<std::string> names_;
};

// `until_invariant`: stop as soon as it is violated.
ViolationObserver run_observed(const replay::Recipe& recipe, const Violation* awaited,
                               bool until_invariant, const Progress& progress) {
  ViolationObserver watch(awaited);
  replay::RecipeRunner making(recipe);
  making.world().add_listener(&watch);
  const auto whole =
      std::max<double>(1, static_cast<double>(recipe.end.time_since_epoch().count()));
  try {
    making.advance_to(recipe.end, [&, n = 0u]() mutable {
      if (++n % kEventsBetweenWords == 0)
        progress(static_cast<double>(making.world().now().time_since_epoch().count()) / whole);
      return until_invariant && watch.invariant;
    });
  } catch (const world::BadCommand&) {
    // Simulated time is stuck: use what has happened so far.
  }
  return watch;
}

std::optional<Violation> find_broken_promise(const check::History& history, check::Promise promise,
                                             core::Time end) {
  check::SearchLimits limits{200'000, std::chrono::seconds(5)};
  limits.smallest = false;  // It is checked many times.
  const check::Verdict verdict = check::check_promise(history, promise, check::Model::kv, limits);
  if (verdict.answer != check::Verdict::Answer::broken) return {};
  Violation broken;
  broken.promise = promise;
  broken.at = end;
  broken.reason = verdict.reason;
  return broken;
}

std::vector<check::Promise> lab_promises(const guide::Lab& lab) {
  auto promises = guide::mentioned_promises(lab);
  if (promises.empty()) promises.push_back(check::Promise::linearizable);
  return promises;
}

class Shrinker {
 public:
  Shrinker(const replay::Recipe& recipe, const Violation& broken, const Progress& progress)
      : progress_(progress), best_{recipe, broken, recipe.commands.size(), 0} {}

  ShrinkResult run() {
    if (!still_fails(best_.recipe))
      throw replay::NotReproducible("when replayed by this program, it does not violate `" +
                                    name_of(best_.broken) + "`");
    remove_commands();
    // Moving a command earlier may make another unnecessary.
    while (move_commands_earlier())
      if (!remove_commands()) break;
    // Nothing later is needed. Up to here, each trial ran as long as the original.
    if (!best_.broken.kind.empty())
      best_.recipe.end =
          std::min(best_.recipe.end, core::Time(std::chrono::ceil<std::chrono::milliseconds>(
                                         best_.broken.at.time_since_epoch() + core::Duration(1))));
    return std::move(best_);
  }

 private:
  // If it does, it becomes the best so far.
  bool still_fails(replay::Recipe candidate) {
    ++best_.reruns;
    const Progress still = [&](double) { progress_(share_); };
    const bool invariant = !best_.broken.kind.empty();
    const ViolationObserver watch =
        run_observed(candidate, invariant ? &best_.broken : nullptr, invariant, still);
    const auto found =
        invariant ? watch.invariant
                  : find_broken_promise(watch.history, best_.broken.promise, candidate.end);
    progress_(share_);
    if (!found) return false;
    best_.broken = *found;
    best_.recipe = std::move(candidate);
    return true;
  }

  bool remove_commands() {
    const auto commands = best_.recipe.commands;
    const auto remaining = check::shrink_list(commands, [&](const auto& some) {
      replay::Recipe candidate = best_.recipe;
      candidate.commands = some;
      const bool shorter = still_fails(std::move(candidate));
      if (shorter)
        share_ = std::max(
            share_, 0.7 * (1 - static_cast<double>(some.size()) /
                                   static_cast<double>(std::max<std::size_t>(1, best_.given))));
      return shorter;
    });
    share_ = std::max(share_, 0.7);
    return remaining.size() < commands.size();
  }

  // Moves each command, with all later ones, closer to its predecessor, and then rounds its time.
  bool move_commands_earlier() {
    bool any = false;
    for (std::size_t i = 0; i < best_.recipe.commands.size(); ++i) {
      const auto gap = [&] {
        return best_.recipe.commands[i].at -
               (i == 0 ? core::kStart : best_.recipe.commands[i - 1].at);
      };
      bool closer = gap() > core::Duration{} && try_move_earlier(i, gap());
      for (int halving = 0; !closer && halving < 4; ++halving) {
        const core::Duration half = gap() / 2;
        if (half < std::chrono::milliseconds(5) || !try_move_earlier(i, half)) break;
        any = true;
      }
      for (const core::Duration step :
           {core::Duration(std::chrono::seconds(1)), core::Duration(std::chrono::milliseconds(100)),
            core::Duration(std::chrono::milliseconds(10)),
            core::Duration(std::chrono::milliseconds(1))}) {
        const core::Duration rest = best_.recipe.commands[i].at.time_since_epoch() % step;
        if (rest == core::Duration{} || (rest <= gap() && try_move_earlier(i, rest))) break;
      }
      any = any || closer;
      share_ = std::min(0.99, share_ + 0.3 / static_cast<double>(best_.recipe.commands.size()));
    }
    return any;
  }

  bool try_move_earlier(std::size_t from, core::Duration earlier) {
    replay::Recipe candidate = best_.recipe;
    for (std::size_t i = from; i < candidate.commands.size(); ++i)
      candidate.commands[i].at -= earlier;
    return still_fails(std::move(candidate));
  }

  const Progress& progress_;
  ShrinkResult best_;
  double share_ = 0;  // The progress so far.
};

}  // namespace

std::string name_of(const Violation& broken) {
  if (broken.kind.empty()) return core::text(broken.promise);
  return broken.invariant.empty() ? "the guarantees of " + broken.kind
                                  : broken.invariant + " (" + broken.kind + ")";
}

std::optional<Violation> find_violation(const replay::Recipe& recipe,
                                        const std::vector<check::Promise>& promises,
                                        const Progress& progress) {
  const ViolationObserver watch = run_observed(recipe, nullptr, promises.empty(), progress);
  if (promises.empty() && watch.invariant) return watch.invariant;
  for (const check::Promise promise : promises.empty() ? lab_promises(recipe.lab) : promises)
    if (auto found = find_broken_promise(watch.history, promise, recipe.end)) return found;
  return {};
}

ShrinkResult shrink(const replay::Recipe& recipe, const Violation& broken,
                    const Progress& progress) {
  return Shrinker(recipe, broken, progress).run();
}

}  // namespace compare
