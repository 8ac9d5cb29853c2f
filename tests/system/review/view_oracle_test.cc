// The review's proofs about views, against runs that look for a view which stays wrong. Each design mixes some
// ways to keep a view of rows. The review's own search may miss a rare order of steps, so the proofs must be
// enough by themselves. The oracle uses only a bare world: it strikes while users write, repairs all, and
// compares each row with its view.
#include <gtest/gtest.h>

#include "labs/analysis/review/review.h"
#include "labs/analysis/review/trials/interruptions.h"
#include "labs/analysis/review/verdicts.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/world/simulated.h"
#include "labs/text/strings.h"
#include "mechanisms/core/rng.h"
#include "tests/support/trials.h"

namespace {

using namespace std::chrono_literals;

constexpr int kKeys = 10;

class ViewGenerator {
 public:
  explicit ViewGenerator(std::uint64_t seed) : rng_(seed) {}

  std::string design() {
    const std::string groups = handlers() + stores();
    return "# Generated\n\n```requirements\nload = '60/s'\nconsistency = 'eventual'\n```\n\n"
           "```system\nlink.delay = '500us'\ngroup = [\n"
           "{ name = 'users', kind = 'users', to = ['api'], settings = { rate = 60, keys = { count "
           "= " +
           std::to_string(kKeys) + ", skew = 0 }, request = { save = 6, " +
           (erases_ ? "erase = 2, " : "") + "show = 1, peek = 1 } } },\n" + groups + "]\n```\n";
  }

 private:
  // Mostly the first, which is the careful way.
  std::string pick(const std::vector<std::string>& ways) {
    return rng_.below(3) > 0 ? ways.front() : ways[rng_.below(ways.size())];
  }
  std::string any(const std::vector<std::string>& ways) { return ways[rng_.below(ways.size())]; }
  static std::string service(const std::string& name, const std::string& rest) {
    return "{ name = '" + name + "', kind = 'service', " + rest + " },\n";
  }
  static std::string on(const std::string& trigger, const std::string& steps) {
    return ", on.'" + trigger + "' = '" + steps + "'";
  }

  std::string handlers() {
    const std::string api = "count = 2" + on("show", "view.get v:{key}") + on("peek", "db.get");
    const std::string write = operation_ + " {key} " + operand("{value}");
    const std::string carried = pick({"db." + write, "db.txn put audit:{id} 1 " + write});
    if (style_ == "feed")
      return service("api", api + on("save", carried) + on_erase("db.delete")) +
             subscriber({"db.changes"}, apply("put v:{key} {value}"));
    if (style_ == "flags")
      return service("api", api + on("save", "db.txn " + write + " put dirty:" +
                                                 any({"{id}", "{key}"}) + " {key}")) +
             service("cron", "count = " + pick({"1", "2"}) +
                                 on("every-2s", "db.scan dirty:; w.flag {item} each")) +
             service("w", "count = " + pick({"1", "2"}) +
                              on("flag", "db.get {key}; copier.copy {result}; db.delete {key}")) +
             service("copier", "count = 1" + on("copy", "db.get; view.put v:{key} {result}"));
    const std::string way = pick({" via outbox", ""}), topic = pick({"changed", "erased"});
    const bool rereads = style_ == "reread";
    const std::string key = rereads ? pick({"{key}", "{user}", "all"}) : "{key}";
    const auto publish = [&](const std::string& to, const std::string& value) {
      return "; log.publish " + to + " " + key + " " + (rereads ? "{key}" : value) + way;
    };
    const std::string change = operation_ + " v:{key} " + operand("{value}");
    std::string steps =
        rereads ? "db.get {value}; " + apply("put v:{value} {result}") : apply(change);
    if (!rereads && erases_)
      steps = "view." + change + " unless {value}=gone; view.delete v:{key} when {value}=gone";
    std::vector<std::string> triggers{"log.changed"};
    if (erases_ && topic != "changed") triggers.push_back("log." + topic);
    return service("api", api + on("save", carried + publish("changed", "{value}")) +
                              on_erase("db.delete" +
                                       pick({publish(topic, "gone"), "; view.delete v:{key}"}))) +
           subscriber(triggers, steps) + "{ name = 'log', " +
           pick({"kind = 'broker', count = 3", "kind = 'queue', count = 1"}) + " },\n";
  }

  std::string operand(const std::string& value) const { return operation_ == "add" ? "1" : value; }
  std::string on_erase(const std::string& steps) const { return erases_ ? on("erase", steps) : ""; }

  std::string apply(const std::string& change) {
    return any({"view." + change, "view." + change, "work 20ms; view." + change,
                "view.txn expect seen:{id} \"\" put seen:{id} 1 " + change,
                "view.txn expect seen:{id} \"\" put seen:{id} 1 " + change,
                any({"view", "memory"}) + ".create seen:{id} 1; view." + change});
  }

  // It takes those steps itself, or leaves them to another service.
  std::string subscriber(const std::vector<std::string>& triggers, const std::string& steps) {
    const bool delegates = rng_.below(4) == 0;
    const std::string callee = delegates ? "indexer" : "view";
    std::string own = "count = " + any({"1", "2"}) +
                      pick({"", ", settings.to." + callee + ".retry.attempts = 3",
                            ", settings.to." + callee + ".timeout = '100ms'",
                            delegates ? ", settings.to.indexer.pass_deadline = false" : ""});
    for (const std::string& trigger : triggers)
      own += on(trigger, delegates ? "indexer.index" : steps);
    const std::string sweep = on("every-3s", "view.scan seen:; view.delete {item} each");
    return service("w", own) + pick({"", service("janitor", "count = 1" + sweep)}) +
           (delegates ? service("indexer", "count = " + pick({"1", "2"}) + on("index", steps))
                      : "");
  }

  std::string stores() {
    const std::vector<std::string> kinds{
        "kind = 'raft', count = 3",     "kind = 'database', count = 1",
        "kind = 'database', count = 3", "kind = 'ranges', count = 3, settings.ranges = 6",
        "kind = 'dynamo', count = 3",   "kind = 'multi-leader', count = 3",
        "kind = 'replica', count = 3"};
    const std::string groups =
        "{ name = 'db', " + any(kinds) + " },\n{ name = 'view', " + pick(kinds) + " },\n";
    return groups + any({"", "{ name = 'db-relay', kind = 'change-relay', count = 1 },\n"});
  }

  core::Rng rng_;
  const std::string operation_ = any({"put", "put", "insert", "add"}),
                    style_ = any({"value", "value", "reread", "reread", "feed", "flags"});
  const bool erases_ = style_ != "flags" && rng_.below(3) == 0;
};

class Striker : record::Listener {
 public:
  Striker(const world::System& system, std::uint64_t seed) : world_(system, seed), rng_(seed) {
    world_.hide_insides();
    world_.add_listener(this);
    world_.apply("load off");
    world_.run_for(5s);
  }

  // What has left a view different from its row for good. Empty if nothing has.
  std::string find_wrong_view(int rounds) {
    for (int round = 0; round < rounds; ++round) {
      const std::string fault = strike();
      for (const core::Duration wait : {5s, 40s, 120s}) {
        world_.run_for(wait);
        const std::string wrong = first_difference();
        if (wrong.empty()) break;
        if (wait == 120s) return wrong + " after `" + fault + "`";
      }
    }
    return "";
  }

 private:
  // Later writes would cover up a wrong view, so the users stop before the repair.
  std::string strike() {
    const auto [fault, repair] = draw_fault();
    const auto run_for_one_of = [&](const std::vector<core::Duration>& times) {
      world_.run_for(times[rng_.below(times.size())] + std::chrono::microseconds(rng_.below(9000)));
    };
    world_.apply("load 60");
    run_for_one_of({300ms, 1s});
    world_.apply(fault);
    run_for_one_of({0ms, 200ms, 1s, 8s});
    world_.apply("load off");
    run_for_one_of({100ms, 2s, 12s});
    world_.apply(repair);
    return fault;
  }

  std::pair<std::string, std::string> draw_fault() {
    const auto draw_node = [&] {
      for (;;)
        if (const record::NodeInfo& node = world_.nodes()[rng_.below(world_.nodes().size())];
            node.kind != "users" &&
            (node.group == "w" || node.group == "indexer" || rng_.below(3) == 0))
          return node.name;
    };
    const std::string node = draw_node();
    if (rng_.below(3) == 0) return {"crash " + node, "restart " + node};
    if (rng_.below(2) == 0) return {"pause " + node, "resume " + node};
    return {"jitter " + node + " 400ms", "jitter " + node + " off"};
  }

  std::string first_difference() {
    for (int index = 0; index < kKeys; ++index) {
      const std::string key = "k" + std::to_string(index), row = ask("peek " + key),
                        view = ask("show " + key);
      if (row != view) return key + " is `" + row + "`, and its view is `" + view + "`";
    }
    return "";
  }

  std::string ask(const std::string& call) {
    answer_.reset();
    world_.apply("send users call " + call);
    for (int turn = 0; turn < 300 && !answer_; ++turn) world_.run_for(10ms);
    if (!answer_ || answer_->outcome != core::Outcome::ok) return "no answer to " + call;
    std::vector<std::string> words = core::split_words(answer_->value.value_or(""));
    std::erase(words, "|");  // A change feed has it between siblings.
    std::ranges::sort(words);
    return strings::join(words, " ");
  }

  void on_name(record::NameId, std::string_view) override {}
  void on_event(const record::Event& event, core::BytesView body) override {
    if (event.kind == record::EventKind::complete && world_.nodes()[event.node - 1].kind == "users")
      answer_ = core::decode<core::Completion>(body);
  }

  world::SimulatedWorld world_;
  core::Rng rng_;
  std::optional<core::Completion> answer_;
};

// Nullopt if those kinds cannot do what those handlers ask of them.
std::optional<review::Design> read_generated(const std::string& text) try {
  return review::read_design("generated", text);
} catch (const guide::BadLab&) {
  return std::nullopt;
}

std::string wrong_view_in(const review::Design& design, std::uint64_t seed, int rounds) {
  world::System system = design.system;
  system.judge = false;
  return Striker(system, seed).find_wrong_view(rounds);
}

// Such as one whose subscriber fails at every message. That takes no proof.
bool misses_its_load(review::Design design) {
  design.requirements.consistency.reset();
  return review::run_review(design, {.is_thorough = false, .tries_fixes = false})
             .verdicts.front()
             .status == review::Status::missed;
}

// In two halves, for two cores.
class ViewOracle : public testing::TestWithParam<std::uint64_t> {};

TEST_P(ViewOracle, FindsNoWrongViewInADesignThatPassesTheProofs) {
  int passed = 0;
  for (std::uint64_t seed = GetParam(); seed < trials(60, 1000); seed += 2) {
    const std::string text = ViewGenerator(seed).design();
    const std::optional<review::Design> design = read_generated(text);
    if (!design || !review::doubts_about_consistency(*design).empty()) continue;
    ++passed;
    std::string wrong = wrong_view_in(*design, seed, trials<int>(6, 20));
    // If the review's interruptions find something here, then either they or the proofs are wrong.
    review::Runner runner{.go_on = [] { return true; }};
    wrong += review::search_wrong_answers(runner, *design).sentence;
    EXPECT_TRUE(wrong.empty() || misses_its_load(*design))
        << "Seed " << seed << ": " << wrong << "\n"
        << text;
  }
  std::cout << passed << " designs have passed the proofs." << std::endl;
  EXPECT_GT(passed, 0);
}
INSTANTIATE_TEST_SUITE_P(, ViewOracle, testing::Values(0u, 1u));

TEST(ViewOracleItself, FindsAWrongViewInSomeDesignsThatDoNot) {
  int found = 0;
  for (std::uint64_t seed = 0; seed < 30 && found < 2; ++seed)
    if (const auto design = read_generated(ViewGenerator(seed).design());
        design && !review::doubts_about_consistency(*design).empty())
      found += !wrong_view_in(*design, seed, 5).empty();
  EXPECT_EQ(found, 2);
}

}  // namespace
