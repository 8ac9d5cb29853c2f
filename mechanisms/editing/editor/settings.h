// The settings of an editor, and the known bugs that can be switched on.
#pragma once
#include "mechanisms/core/contract.h"
#include "mechanisms/core/settings.h"

namespace editing {

enum class MergeRule : std::uint8_t { last_write_wins, transformation, fugue };
constexpr auto names(MergeRule) {
  return std::array<std::string_view, 3>{"last_write_wins", "transformation", "fugue"};
}

struct Flaws {
  bool rga_order{};
  bool no_server{};
  bool collect_at_once{};
  FIELDS(Flaws, rga_order, no_server, collect_at_once)
  static constexpr std::array kDeclared{
      core::Setting{"rga_order", "", "", "",
                    "Concurrent insertions are ordered by timestamp, as in RGA, which can shuffle "
                    "two words."},
      core::Setting{"no_server", "", "", "",
                    "Editors transform each other's operations directly, without a server."},
      core::Setting{"collect_at_once", "", "", "",
                    "Tombstones are collected before every editor has seen the deletion."}};
};

struct Settings {
  MergeRule merge = MergeRule::fugue;
  std::uint32_t max_length = 400;
  core::Duration sync = std::chrono::milliseconds(500);
  Flaws flaws;
  FIELDS(Settings, merge, max_length, sync, flaws)
  static constexpr std::array kDeclared{
      core::Setting{
          "merge", "", "", "",
          "How concurrent edits are merged. It applies to all keystrokes, also past ones."},
      core::Setting{"max_length", "16", "10000", "bytes",
                    "Nothing more can be typed into a text of this length."},
      core::Setting{
          "sync", "10ms", "1h", "",
          "How often unacknowledged edits are sent again, and tombstones are collected."}};

  core::Contract contract(const core::GroupContext& group) const {
    core::Offer offer = group.declared;
    offer.endpoints = {"edit"};
    for (core::Guarantee& guarantee : offer.guarantees) {
      guarantee.endpoint = offer.endpoints[0];
      if (guarantee.property == core::Property::durable)
        guarantee.holds = merge != MergeRule::last_write_wins;
    }
    return {.offer = std::move(offer)};
  }
};

}  // namespace editing
