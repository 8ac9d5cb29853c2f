// A composite node. Each room is a whole node that counts its visitors and knows nothing of the
// house; a wing has its own rooms.
#include "mechanisms/core/parts.h"

#include <gtest/gtest.h>

#include "tests/mechanisms/said.h"

namespace {

using core::Step;

struct Enter {
  std::uint64_t guests{};
  FIELDS(Enter, guests)
};
struct Welcome {
  std::uint64_t inside{};
  FIELDS(Welcome, inside)
};
struct Open {
  std::uint64_t room{};
  FIELDS(Open, room)
};

class Room {
 public:
  enum class TimerKind : std::uint8_t { closing };
  friend constexpr auto names(TimerKind) { return std::array<std::string_view, 1>{"closing"}; }
  struct Durable {
    using Writes = core::Types<Enter>;
    void apply(const Enter& m) { inside += m.guests; }
    void write_snapshot(Step& step) const { step.persist(Enter{inside}); }
    std::uint64_t inside = 0;
  };
  using Messages = core::Types<Enter>;
  using Timers = core::Types<TimerKind>;

  explicit Room(Durable found) : durable_(found) {}
  void start(Step& step) { step.set_timer(TimerKind::closing, std::chrono::seconds(1)); }
  void on_message(Step& step, core::NodeId from, const Enter& m) {
    durable_.apply(m);
    step.persist(m);
    step.log("somebody came");
    step.send(from, Welcome{durable_.inside});
    full_ = durable_.inside >= 3;
  }
  void on_timer(Step&, core::Timer<TimerKind>) { durable_.inside = 0; }
  std::uint64_t inside() const { return durable_.inside; }
  bool take_full() { return std::exchange(full_, false); }

 private:
  Durable durable_;
  bool full_ = false;
};

class Wing {
  core::Parts<Room, "room"> rooms_;

 public:
  static constexpr std::tuple kParts{&Wing::rooms_};
  struct Durable : core::NoDurableState {
    core::DurableParts<Room, "room"> rooms;
    static constexpr std::tuple kParts{&Durable::rooms};
  };
  using Messages = core::Types<>;
  using Timers = core::Types<>;
  explicit Wing(Durable found) { rooms_.add_recovered(1, Room(found.rooms.take(1))); }
  void start(Step& step) { rooms_.start(step); }
  void on_part(Step&, core::Parts<Room, "room">&, std::uint64_t) {}
  const Room& room() const { return *rooms_.find(1); }
};

class House {
  core::Parts<Room, "room"> rooms_;
  core::Parts<Wing, "wing"> wing_;

 public:
  static constexpr std::tuple kParts{&House::rooms_, &House::wing_};
  struct Durable {
    using Writes = core::Types<Open>;
    void apply(const Open& m) { open.insert(m.room); }
    void write_snapshot(Step& step) const {
      for (const auto room : open) step.persist(Open{room});
    }
    std::set<std::uint64_t> open;
    core::DurableParts<Room, "room"> rooms;
    core::DurableParts<Wing, "wing"> wing;
    static constexpr std::tuple kParts{&Durable::rooms, &Durable::wing};
  };
  using Messages = core::Types<Open>;
  using Timers = core::Types<>;

  explicit House(Durable found) {
    for (const auto room : found.open) rooms_.add_recovered(room, Room(found.rooms.take(room)));
    wing_.add_recovered(0, Wing(found.wing.take(0)));
  }
  void start(Step& step) {
    rooms_.start(step);
    wing_.start(step);
  }
  void on_message(Step& step, core::NodeId, const Open& m) {
    step.persist(m);
    rooms_.add(step, m.room, Room({}));
  }
  // A full room is closed down.
  void on_part(Step& step, core::Parts<Room, "room">& rooms, std::uint64_t number) {
    if (auto* room = rooms.find(number); room->take_full()) {
      rooms.remove(step, number);
      step.log("closed room " + std::to_string(number));
    }
  }
  void on_part(Step&, core::Parts<Wing, "wing">&, std::uint64_t) {}
  const Room* room(std::uint64_t number) const { return rooms_.find(number); }
  const Wing& wing() const { return *wing_.find(0); }
};

struct Parts : testing::Test {
  Parts() { house.start(step); }
  template <class M>
  bool hear(std::string_view part, const M& m) {
    step.clear();
    const bool understood = core::deliver(house, step, part, 9, core::type_id<M>, core::encode(m));
    said::write_down(step, disk);
    return understood;
  }
  std::string who(const core::Effects::EncodedMessage& message) const {
    return std::string(step.part_name(message.part)) + ": " + std::string(message.name);
  }

  House::Durable disk;
  House house{{}};
  Step step;
};

TEST_F(Parts, SendUnderTheirOwnNamesAndKnowNothingOfTheirOwner) {
  ASSERT_TRUE(hear("", Open{7}));
  ASSERT_TRUE(hear("room 7", Enter{2}));
  ASSERT_EQ(step.sends.size(), 1u);
  EXPECT_EQ(who(step.sends[0].message), "room 7: Welcome");
  EXPECT_EQ(who(step.writes.at(0)), "room 7: Enter");
  EXPECT_EQ(step.part_name(step.notes.at(0).part), "room 7");
  ASSERT_TRUE(hear("wing / room 1", Enter{1}));
  EXPECT_EQ(who(step.sends.at(0).message), "wing / room 1: Welcome");
  EXPECT_EQ(house.wing().room().inside(), 1u);
}

TEST_F(Parts, AMessageForAnUnknownPartIsNotUnderstood) {
  hear("", Open{7});
  EXPECT_FALSE(hear("", Enter{1})) << "the house itself is no room";
  EXPECT_FALSE(hear("room 8", Enter{1})) << "there is none";
  EXPECT_FALSE(hear("cellar", Enter{1}));
  EXPECT_FALSE(hear("room 7", Open{1}));
  EXPECT_ANY_THROW(hear("room seven", Enter{1}));
  EXPECT_EQ(house.room(7)->inside(), 0u);
}

TEST_F(Parts, TheOwnerTakesWhatAPartHasDecidedInTheSameStep) {
  hear("", Open{7});
  hear("room 7", Enter{2});
  ASSERT_NE(house.room(7), nullptr);
  hear("room 7", Enter{1});
  EXPECT_EQ(house.room(7), nullptr);
  EXPECT_EQ(step.notes.back().text, "closed room 7");
  EXPECT_EQ(step.notes.back().part, 0u);
  EXPECT_EQ(who(step.writes.back()), "room 7: DeletePart");
}

TEST_F(Parts, TimersFireAtThePartThatSetThem) {
  hear("", Open{7});
  const auto timer = step.timers.at(0);
  EXPECT_EQ(step.part_name(timer.part), "room 7");
  hear("room 7", Enter{2});
  hear("wing / room 1", Enter{2});
  core::fire_timer(house, step, "room 7", timer.timer_kind, timer.key);
  EXPECT_EQ(house.room(7)->inside(), 0u);
  EXPECT_EQ(house.wing().room().inside(), 2u);
  // The part is gone, so the timer is ignored.
  core::fire_timer(house, step, "room 8", timer.timer_kind, timer.key);
}

TEST_F(Parts, ARestartFindsTheOwnerAndItsPartsOnOneDisk) {
  for (const std::uint64_t room : {1, 2, 3}) hear("", Open{room});
  hear("room 1", Enter{1});
  hear("room 2", Enter{3});
  hear("wing / room 1", Enter{2});
  for (const auto& found : {disk, said::reread(disk)}) {
    const House again(found);
    EXPECT_EQ(again.room(1)->inside(), 1u);
    EXPECT_EQ(again.room(2)->inside(), 0u)
        << "it was removed, and what was opened under its number is new";
    EXPECT_EQ(again.wing().room().inside(), 2u);
  }
}

// The number appears on disk and on the wire, so it must not differ between compilers.
TEST(Types, AreNumberedByTheirFullNames) {
  EXPECT_EQ(core::detail::full_type_name<core::DeletePart>(), "core::DeletePart");
  EXPECT_EQ(core::type_id<core::DeletePart>, core::detail::fnv1a("core::DeletePart"));
}

}  // namespace
