// A node of any of several kinds, so that one small world can host them all.
#pragma once
#include <gtest/gtest.h>

#include <string>
#include <variant>
#include <vector>

#include "mechanisms/core/parts.h"

namespace small_world {

template <class... Kinds>
class AnyNode {
 public:
  struct Durable {
    struct Write {
      std::string part;
      core::TypeId type{};
      core::Bytes bytes;
    };
    std::vector<Write> writes;
    friend void write_down(const core::Effects& effects, Durable& disk) {
      for (const auto& item : effects.writes)
        disk.writes.push_back({std::string(effects.part_name(item.part)),
                               item.type,
                               {effects.view(item).begin(), effects.view(item).end()}});
    }
    friend Durable reread(const Durable& disk) { return disk; }
  };
  using Any = std::variant<Kinds...>;

  explicit AnyNode(Any any) : any_(std::move(any)) {}

  template <class Of>
  static typename Of::Durable replay(const Durable& disk) {
    typename Of::Durable found;
    for (const auto& write : disk.writes)
      EXPECT_TRUE(core::apply_durable_write(found, write.part, write.type, write.bytes));
    return found;
  }
  template <class Of>
  static Of made(const core::Roster& roster, const typename Of::Settings& settings,
                 const Durable& disk) {
    return Of(roster, settings, replay<Of>(disk));
  }
  template <class Of>
  const Of& as() const {
    return std::get<Of>(any_);
  }
  template <class Of>
  Of& as() {
    return std::get<Of>(any_);
  }

  void start(core::Step& step) {
    std::visit(
        [&](auto& node) {
          if constexpr (requires { node.start(step); }) node.start(step);
        },
        any_);
  }
  std::string on_admin_command(core::Step& step, std::string_view words) {
    std::string why = "takes no words";
    std::visit(
        [&](auto& node) {
          if constexpr (requires { node.on_admin_command(step, words); })
            why = node.on_admin_command(step, words);
        },
        any_);
    return why;
  }
  friend bool deliver(AnyNode& node, core::Step& step, std::string_view part, core::NodeId from,
                      core::TypeId type, core::BytesView bytes) {
    return std::visit(
        [&](auto& item) { return core::deliver(item, step, part, from, type, bytes); }, node.any_);
  }
  friend void fire_timer(AnyNode& node, core::Step& step, std::string_view part,
                         core::TypeId timer_kind, std::uint64_t key) {
    std::visit([&](auto& item) { core::fire_timer(item, step, part, timer_kind, key); }, node.any_);
  }

 private:
  Any any_;
};

}  // namespace small_world
