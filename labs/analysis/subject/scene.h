// What a board is built from, and the function that builds each word's board.
#pragma once
#include <functional>
#include <string>
#include <vector>

#include "labs/analysis/subject/board.h"
#include "labs/engine/timeline/timeline.h"
#include "mechanisms/core/picture.h"

namespace subject {

inline constexpr std::size_t kMaxUsualRows = 10;  // More are hard to read.

struct SceneNode {
  Row row;  // With its name and state, and nothing in it yet.
  bool leads = false, lies = false;
  core::Duration skew{};
  std::string epoch_word{};
  core::Picture picture{};
};

struct Scene {
  const record::Recording& run;
  const timeline::ClusterSnapshot& moment;
  core::Time since;
  const std::vector<std::string>& keys;
  std::vector<SceneNode> nodes{};

  bool has(core::NodeId id) const;
  std::string name_of(core::NodeId id) const;
};

// `S1`, `S1 and S2`, `S1, S2, S3 and 4 more`
std::string list_names(std::vector<std::string> names);
// The same, with the form of the verb that fits.
std::string list_with_verb(const std::vector<std::string>& names, const std::string& singular,
                           const std::string& plural);

// From the nodes' pictures.
Board balances_board(const Scene& scene);
Board transactions_board(const Scene& scene);
Board placement_board(const Scene& scene);
Board logs_board(const Scene& scene);
Board offsets_board(const Scene& scene);
Board files_board(const Scene& scene);
Board accuracy_board(const Scene& scene);
Board versions_board(const Scene& scene);
Board comparisons_board(const Scene& scene);
Board routes_board(const Scene& scene);
Board locks_board(const Scene& scene);
Board clocks_board(const Scene& scene);
Board beliefs_board(const Scene& scene);

// From the events so far, which each builder remembers between calls.
using BoardBuilder = std::function<Board(const Scene&)>;
BoardBuilder attacker_builder();
BoardBuilder tokens_builder();
BoardBuilder values_builder();
BoardBuilder changes_builder();
BoardBuilder operations_builder();
BoardBuilder deliveries_builder();

}  // namespace subject
