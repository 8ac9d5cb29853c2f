// Whatever a person types, in any lab: a command may be refused and a guarantee may break, but the
// program itself never fails.
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "labs/engine/catalog/labs.h"
#include "labs/engine/replay/replay.h"
#include "labs/engine/world/simulated.h"
#include "labs/guide/lab_state.h"
#include "mechanisms/core/text.h"
#include "tests/support/trials.h"

namespace {

// Makes up commands from the forms that `help` prints.
class Typist {
 public:
  Typist(const world::World& world, std::uint64_t seed) : world_(world), rng_(seed) {}

  std::string command() {
    // Most failures need a node that has lost its memory or its disk.
    if (rng_.chance(0.3)) return one_of({"crash " + nodes(), "restart all", "restart all wipe"});
    if (rng_.chance(0.3)) return command(one_of({"set", "send"}));
    return command(std::string(any(world::command_syntaxes()).verb));
  }
  core::Duration pause() { return rng_.exponential(std::chrono::milliseconds(100)); }

 private:
  std::string command(const std::string& verb) {
    const std::map<std::string, std::string> arguments{
        {"partition", node().name + one_of({" | rest", " | rest reset", " -> rest"})},
        {"isolate", node().name},
        {"delay", links() + one_of({"30ms", "exponential(20ms)", "off"})},
        {"jitter", links() + "20ms"},
        {"loss", links() + "20%"},
        {"duplicate", links() + "20%"},
        {"reorder", links() + "20%"},
        {"corrupt", links() + "20%"},
        {"bandwidth", links() + "16KiB"},
        {"clog", links() + one_of({"", "off"})},
        {"attack", links() + one_of({"listen", "replay", "alter", "off"})},
        {"steal", nodes() + one_of({" disk", " token"})},
        {"crash", nodes()},
        {"restart", nodes() + one_of({"", " wipe"})},
        {"pause", node().name},
        {"resume", "all"},
        {"slow", nodes() + one_of({" 5ms", " off"})},
        {"skew", nodes() + one_of({" +2s", " -2s", " off"})},
        {"drift", nodes() + one_of({" +20%", " -20%"})},
        {"jump", nodes() + one_of({" +1h", " -1h", " -100ms"})},
        {"disk",
         nodes() + one_of({" slow 10ms", " full", " failing 5%", " torn", " lossy", " ok"})},
        {"lie", node().name + one_of({" silent", " equivocate", " forge", " replay", " off"})},
        {"load", one_of({"300", "off"})},
        {"set", setting(node())},
        {"send", admin_command(node())},
        {"move", "1 to ap-south-1b"},
        {"mark", "here"},
        {"flap", node().name + " | rest every 100ms for 1s"},
        {"strobe-skews", "200ms every 100ms for 1s"},
        {"fire", timer(node())},
    };
    return arguments.contains(verb) ? verb + " " + arguments.at(verb) : verb;
  }

  template <class T>
  const T& any(const std::vector<T>& all) {
    return all[rng_.below(all.size())];
  }
  std::string one_of(const std::vector<std::string>& all) { return any(all); }
  const record::NodeInfo& node() { return any(world_.nodes()); }
  std::string nodes() { return one_of({node().name, node().name, node().group, "all"}); }
  std::string links() { return nodes() + one_of({" ", " -> all "}); }

  std::string timer(const record::NodeInfo& of) {
    const auto& timers = world_.kind(of.id).timers;
    return of.name + " " + (timers.empty() ? "none" : any(timers));
  }

  std::string setting(const record::NodeInfo& of) {
    const auto& settings = world_.kind(of.id).settings;
    if (settings.empty()) return "none=1";
    const core::SettingInfo& setting_info = any(settings);
    using Type = core::SettingInfo::Type;
    const std::string value =
        setting_info.type == Type::toggle   ? one_of({"on", "off"})
        : setting_info.type == Type::choice ? any(setting_info.choices)
        : setting_info.type == Type::text
            ? one_of({"k1", "1", setting_info.initial})
            : one_of({setting_info.low, "1", "3", "50", "0.5", "7ms", "2s", "5ms..9ms"});
    return one_of({of.name, of.group}) + " " + setting_info.name + "=" + value;
  }

  // `move SHARD NODE` becomes `move 2 S3`.
  std::string admin_command(const record::NodeInfo& of) {
    const auto& forms = world_.kind(of.id).admin_commands;
    if (forms.empty()) return of.name + " none";
    std::string line = of.name;
    for (const std::string& word : core::split_words(any(forms).form)) {
      if (word.starts_with("NODE") || word == "FROM" || word == "TO") line += " " + node().name;
      else if (word == "K" || word == "KEY") line += one_of({" k1", " a1", " x"});
      else if (word == "DURATION") line += " 1s";
      else if (word[0] >= 'A' && word[0] <= 'Z') line += one_of({" 0", " 1", " 2", " 3", " 100"});
      else if (word[0] >= 'a' && word[0] <= 'z') line += " " + word;
    }
    return line;
  }

  const world::World& world_;
  core::Rng rng_;
};

// A node that fails one of its own checks is stopped, with this word.
struct FailedChecks : record::Listener {
  void on_name(record::NameId, std::string_view) override {}
  void on_event(const record::Event& event, core::BytesView body) override {
    const std::string_view why(reinterpret_cast<const char*>(body.data()), body.size());
    if (event.kind == record::EventKind::crash && why.starts_with("bug:")) all.emplace(why);
  }
  std::set<std::string> all;
};

struct Typed {
  std::string script;  // The commands that were accepted.
  std::string error;
  std::set<std::string> verbs;
};

Typed type_into(const guide::Lab& lab, std::uint64_t seed) {
  constexpr int kCommands = 40;
  constexpr std::uint64_t kMaxEvents = 60'000;
  world::SimulatedWorld world(lab.system, lab.seed);
  guide::LabState facts(world.nodes());
  FailedChecks failed;
  world.add_listener(&facts);
  world.add_listener(&failed);
  Typist typist(world, core::derive_seed(seed, lab.name));
  Typed typed;
  try {
    for (int i = 0; i < kCommands; ++i) {
      const std::uint64_t enough = world.event_count() + kMaxEvents / kCommands;
      world.run_until(world.now() + typist.pause(), [&] { return world.event_count() > enough; });
      const std::string line = typist.command();
      try {
        world.apply(line);
        typed.script += "at " + core::text(world.now().time_since_epoch()) + " " + line + "\n";
        typed.verbs.insert(line.substr(0, line.find(' ')));
      } catch (const world::BadCommand&) {}
    }
  } catch (const std::exception& error) {
    typed.error = error.what();
  }
  if (!failed.all.empty() && !world.has_violation()) typed.error += *failed.all.begin();
  return typed;
}

TEST(RandomCommands, NodesThatLoseTheirDisksUseNoProcessOrOperationTwice) {
  world::SimulatedWorld world(catalog::load_lab("raft-log-replication").system, 1);
  guide::LabState facts(world.nodes());
  world.add_listener(&facts);
  for (int life = 0; life < 3; ++life) {
    world.run_for(std::chrono::seconds(1));
    world.apply("crash all");
    world.apply("restart all wipe");
  }
  std::set<std::uint64_t> ids;
  for (const check::Operation& operation : facts.history().operations())
    EXPECT_TRUE(ids.insert(operation.id).second);
  EXPECT_GT(ids.size(), 10u);
}

TEST(RandomCommands, ReplayWithoutADivergenceInAnyLab) {
  int refusals = 0;
  for (const auto& file : catalog::lab_files()) {
    const guide::Lab lab = catalog::load_lab(std::string(file.name));
    world::SimulatedWorld world(lab.system, lab.seed);
    record::RunHeader header;
    header.lab = lab.name;
    header.lab_text = lab.text;
    header.world = "simulated";
    header.seed = lab.seed;
    header.nodes = world.nodes();
    record::Recording recording(header);
    world.add_listener(&recording);
    Typist typist(world, core::derive_seed(1, lab.name));
    for (int i = 0; i < trials<int>(10, 40, 100) && world.event_count() < 60'000; ++i) {
      world.run_for(typist.pause() / 10);
      try {
        world.apply(i == 0 ? "send 1 nonsense" : typist.command());
      } catch (const world::RefusedByNode&) {
        ++refusals;
      } catch (const world::BadCommand&) {}
    }
    const auto [matched_rows, divergence] = replay::replay(recording);
    EXPECT_FALSE(divergence) << lab.name << ", after " << matched_rows << " events";
    EXPECT_EQ(matched_rows, recording.size()) << lab.name;
  }
  EXPECT_GT(refusals, 100);
}

TEST(RandomCommands, EndInNoInternalErrorInAnyLab) {
  std::set<std::string> verbs{"wait"};
  for (const auto& file : catalog::lab_files()) {
    const guide::Lab lab = catalog::load_lab(std::string(file.name));
    for (std::uint64_t seed = 1; seed <= trials(2, 20, 200); ++seed) {
      const Typed typed = type_into(lab, seed);
      EXPECT_EQ(typed.error, "") << "lab " << lab.name << ", seed " << seed << ":\n"
                                 << typed.script;
      verbs.insert(typed.verbs.begin(), typed.verbs.end());
    }
  }
  for (const world::CommandSyntax& form : world::command_syntaxes())
    EXPECT_TRUE(verbs.contains(std::string(form.verb))) << "never accepted: " << form.verb;
}

}  // namespace
