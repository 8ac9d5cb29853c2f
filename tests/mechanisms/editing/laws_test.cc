// Whatever three people type, and in whatever order it arrives, their texts end up equal.
#include <gtest/gtest.h>
#include <rapidcheck.h>

#include <set>

#include "mechanisms/core/rng.h"
#include "mechanisms/editing/fugue.h"
#include "mechanisms/editing/last_write.h"
#include "mechanisms/editing/transformation.h"

namespace editing {
namespace {

using Seeds = std::vector<std::uint32_t>;  // One for each action.

Edit random_edit(core::Rng& rng, std::size_t size, CharId id) {
  Edit edit{.position = rng.chance(0.3) ? 0 : rng.below(size + 1)};
  edit.erased = std::min<std::size_t>(rng.below(3), size - edit.position);
  edit.inserted = {id, std::string(rng.below(4), static_cast<char>('a' + rng.below(26)))};
  return edit;
}

// Algorithm 1 of the Fugue paper, with its tree spelled out.
struct PaperTree {
  struct Child {
    CharId id, parent;
    bool is_right;
    char letter;
  };
  struct Node {
    std::set<CharId> left, right;
    char letter = 0;  // 0: deleted.
  };
  struct Operation {
    std::vector<CharId> erased;
    std::vector<Child> inserted;
  };
  std::map<CharId, Node> nodes;

  void walk(CharId id, std::vector<CharId>& order) {
    for (const CharId child : nodes[id].left) walk(child, order);
    order.push_back(id);
    for (const CharId child : nodes[id].right) walk(child, order);
  }
  std::vector<CharId> in_order(bool only_visible) {
    std::vector<CharId> order;
    walk(kNoChar, order);
    std::erase_if(order, [&](CharId id) { return only_visible && nodes[id].letter == 0; });
    return order;
  }
  Operation prepare(const Edit& edit) {
    const std::vector<CharId> all = in_order(false), visible = in_order(true);
    Operation operation;
    for (std::size_t i = 0; i < edit.erased; ++i)
      operation.erased.push_back(visible[edit.position + i]);
    CharId left = edit.position == 0 ? kNoChar : visible[edit.position - 1];
    for (std::size_t i = 0; i < edit.inserted.text.size(); ++i) {
      const bool is_right = nodes[left].right.empty();
      const CharId parent = is_right ? left : *(std::ranges::find(all, left) + 1);
      left = edit.inserted.id + i;
      operation.inserted.push_back({left, parent, is_right, edit.inserted.text[i]});
    }
    return operation;
  }
  void apply(const Operation& operation) {
    for (const CharId id : operation.erased) nodes[id].letter = 0;
    for (const Child& child : operation.inserted) {
      nodes[child.id].letter = child.letter;
      (child.is_right ? nodes[child.parent].right : nodes[child.parent].left).insert(child.id);
    }
  }
  std::string str() {
    std::string text;
    for (const CharId id : in_order(true)) text += nodes[id].letter;
    return text;
  }
};

// Three replicas that get each other's messages in a random causal order.
template <class Operation>
struct CausalNetwork {
  struct Message {
    Stamp stamp;
    Operation operation;
  };
  std::vector<Message> messages;
  std::array<Version, 3> versions;

  CharId fresh_id(std::size_t at) const {
    return CharId{core::NodeId(at + 1), 0} + 3 * versions[at].of(core::NodeId(at + 1));
  }
  Message send(std::size_t at, Operation operation) {
    messages.push_back({{core::NodeId(at + 1), versions[at]}, std::move(operation)});
    versions[at].tick(core::NodeId(at + 1));
    return messages.back();
  }
  std::optional<Message> receive(std::size_t at, core::Rng& rng) {
    std::vector<const Message*> ready;
    for (const Message& m : messages)
      if (!m.stamp.is_in(versions[at]) && versions[at].covers(m.stamp.context)) ready.push_back(&m);
    if (ready.empty()) return std::nullopt;
    const Message& chosen = *ready[rng.below(ready.size())];
    versions[at].tick(chosen.stamp.author);
    return chosen;
  }
  bool is_stable(const Stamp& stamp, std::size_t at) const {
    return std::ranges::all_of(versions, [&](const Version& v) { return stamp.is_in(v); }) &&
           std::ranges::all_of(messages, [&](const Message& m) {
             return m.stamp.is_in(versions[at]) || stamp.is_in(m.stamp.context);
           });
  }
  // type(at, rng) sends a message, and apply(at, message) takes one.
  void play(const Seeds& seeds, const auto& type, const auto& apply) {
    core::Rng rng;
    for (const std::uint32_t seed : seeds) {
      rng = core::Rng(seed);
      const std::size_t at = rng.below(3);
      while (rng.chance(0.75))
        if (const auto m = receive(at, rng)) apply(at, *m);
      apply(at, send(at, type(at, rng)));
    }
    for (std::size_t at = 0; at < 3; ++at)
      while (const auto m = receive(at, rng)) apply(at, *m);
  }
};

TEST(EditingLaws, FugueIsThePapersTreeDespiteDuplicatesCollectionAndSaving) {
  EXPECT_TRUE(rc::check([](const Seeds& seeds, bool collects) {
    CausalNetwork<std::pair<Fugue::Operation, PaperTree::Operation>> network;
    std::array<Fugue, 3> replicas;
    std::array<PaperTree, 3> trees;
    const auto type = [&](std::size_t at, core::Rng& rng) {
      std::vector<IdSpan> stable;
      for (const auto& [stamp, both] : network.messages) {
        if (!collects && stamp.is_in(network.versions[at]) && rng.chance(0.2))
          replicas[at].apply(both.first);
        if (collects && network.is_stable(stamp, at))
          stable.insert(stable.end(), both.first.erased.begin(), both.first.erased.end());
      }
      replicas[at].collect(stable);
      if (rng.chance(0.1)) replicas[at] = Fugue::load(replicas[at].save());
      const Edit edit = random_edit(rng, replicas[at].size(), network.fresh_id(at));
      return std::pair{replicas[at].prepare(edit), trees[at].prepare(edit)};
    };
    network.play(seeds, type, [&](std::size_t at, const auto& m) {
      replicas[at].apply(m.operation.first);
      trees[at].apply(m.operation.second);
      RC_ASSERT(replicas[at].text().str() == trees[at].str());
    });
    for (const Fugue& replica : replicas) RC_ASSERT(replica.text().str() == trees[0].str());
  }));
}

std::array<Transformation, 3> three_parties(const std::string& text) {
  std::array<Transformation, 3> parties;
  for (std::uint32_t i = 0; i < 3; ++i) {
    parties[i] = Transformation::among({1, 2, 3}, i + 1);
    parties[i].text.apply({.inserted = {{9, 0}, text}});
  }
  return parties;
}

TEST(EditingLaws, TransformationWithAServerConverges) {
  EXPECT_TRUE(rc::check([](const Seeds& seeds) {
    CausalNetwork<Transformation::Operation> network;
    auto parties = three_parties("abc");
    const auto type = [&](std::size_t at, core::Rng& rng) {
      return Transformation::Operation{
          primitives_of(random_edit(rng, parties[at].text.str().size(), network.fresh_id(at)))};
    };
    network.play(seeds, type, [&](std::size_t at, const auto& m) {
      if (const auto repeated = parties[at].apply(m.stamp, m.operation))
        parties[at].apply(network.send(at, *repeated).stamp, *repeated);
    });
    for (const Transformation& party : parties)
      RC_ASSERT(party.text.str() == parties[0].text.str());
  }));
}

TEST(EditingLaws, TheLastWriteWinsEverywhereWhateverTheClocksSay) {
  EXPECT_TRUE(rc::check([](const Seeds& seeds) {
    CausalNetwork<LastWrite> network;
    std::array<LastWrite, 3> copies;
    const auto type = [&](std::size_t at, core::Rng& rng) {
      LastWrite next = copies[at];
      const Edit edit = random_edit(rng, next.text.str().size(), network.fresh_id(at));
      next.write(edit, core::NodeId(at + 1), core::kStart + core::Duration(rng.below(9)));
      RC_ASSERT(next.wins_over(copies[at]));
      return next;
    };
    network.play(seeds, type, [&](std::size_t at, const auto& m) {
      if (m.operation.wins_over(copies[at])) copies[at] = m.operation;
    });
    for (const LastWrite& copy : copies) RC_ASSERT(copy.text.str() == copies[0].text.str());
  }));
}

// Party i makes edits[i], and then gets the others' directly.
std::set<std::string> texts_without_server(const std::string& text,
                                           const std::vector<Edit>& edits) {
  std::set<std::string> texts;
  auto parties = three_parties(text);
  for (std::size_t at = 0; at < edits.size(); ++at) {
    for (std::size_t i = 0; i < edits.size(); ++i) {
      const std::size_t author = (at + i) % edits.size();
      parties[at].apply({core::NodeId(author + 1)},
                        {.primitives = primitives_of(edits[author]), .bypasses_server = true});
    }
    texts.insert(parties[at].text.str());
  }
  return texts;
}

TEST(EditingLaws, TwoPartiesNeedNoServerButThreeDo) {
  EXPECT_EQ(texts_without_server("efecte", {{1, 0, {{1, 0}, "f"}}, {5, 1}}),
            std::set<std::string>{"effect"});
  EXPECT_EQ(texts_without_server("abc", {{2, 0, {{1, 0}, "x"}}, {1, 1}, {1, 0, {{3, 0}, "y"}}}),
            (std::set<std::string>{"axyc", "ayxc"}));
}

}  // namespace
}  // namespace editing
