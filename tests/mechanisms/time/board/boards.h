// Boards for tests: B1, B2, ... Either the test or simulated users post to them.
#pragma once
#include "mechanisms/time/board/invariants.h"
#include "tests/mechanisms/small_world.h"

namespace board {

using namespace std::chrono_literals;

inline Settings quiet(SortBy by = SortBy::physical) {
  Settings settings;
  settings.active = false;
  settings.sort_by = by;
  return settings;
}

class Boards : public small_world::Group<Board, Invariants> {
 public:
  explicit Boards(std::size_t count, const Settings& settings = quiet(), std::uint64_t seed = 1)
      : Group(count, settings, seed, {.name_prefix = "B"}) {}
  Boards(const Boards&) = delete;
  Boards& operator=(const Boards&) = delete;

  // Returns the reason for a refusal, or nothing.
  std::string try_tell(core::NodeId id, std::string_view words) { return World::tell(id, words); }
  void tell(core::NodeId id, std::string_view words) { CHECK(try_tell(id, words).empty()); }
  // Increases the delay from one board to the other.
  void slow(core::NodeId from, core::NodeId to, core::Duration by) {
    slow_[{from, to}] = by;
    delay = [this](core::NodeId a, core::NodeId b) {
      return slow_.count({a, b}) ? slow_[{a, b}] : 1ms;
    };
  }
  // A board's texts, in display order.
  std::vector<std::string> texts(core::NodeId id) {
    std::vector<std::string> all;
    for (const PostId& post : (*this)[id].sorted_posts())
      all.push_back((*this)[id].posts().at(post).text);
    return all;
  }

 private:
  std::map<std::pair<core::NodeId, core::NodeId>, core::Duration> slow_;
};

}  // namespace board
