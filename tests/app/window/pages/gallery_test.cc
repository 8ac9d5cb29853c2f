#include "app/window/pages/gallery/gallery.h"

#include <gtest/gtest.h>

#include "app/window/pages/gallery/emblem.h"
#include "labs/engine/catalog/labs.h"
#include "tests/app/window/panels/scene.h"
#include "tests/app/window/pictures.h"
#include "tests/app/window/tester.h"

namespace window {
namespace {

const std::vector<guide::Lab>& all_labs() {
  static std::vector<guide::Lab> labs;
  if (!labs.empty()) return labs;
  for (const auto& file : catalog::lab_files())
    labs.push_back(guide::read_lab(std::string(file.name), file.text, catalog::kind_resolver()));
  return labs;
}

struct Browsing {
  explicit Browsing(int width = 1280, int height = 756, float scale = 1)
      : stage(width, height),
        tester(stage, [this] { gallery.draw(labs, progress, runs, commands, offers); }) {
    stage.scale = scale;
  }
  void go_to(const std::string& section) {
    tester.frame();
    tester.click("section:" + section);
  }
  std::vector<std::string> opened() const {
    std::vector<std::string> all;
    for (const auto& item : wanted<OpenLab>(commands)) all.push_back(item.lab);
    return all;
  }
  std::vector<guide::Lab> labs = all_labs();
  std::map<std::string, library::LabProgress> progress;
  std::vector<library::RunEntry> runs;
  StartupNotices offers;
  ActionQueue commands;
  Gallery gallery;
  HeadlessUi stage;
  Tester tester;
};

library::LabProgress done(std::size_t steps) {
  library::LabProgress progress;
  progress.steps_done = steps;
  return progress;
}

TEST(Gallery, EveryLabHasACardWithAnEmblem) {
  const auto cards = lab_cards(all_labs(), {});
  EXPECT_EQ(cards.size(), catalog::lab_files().size());
  for (const auto& card : cards)
    EXPECT_FALSE(make_emblem(card.lab->system, faults_in_lab(*card.lab)).empty()) << card.lab->name;
}

TEST(Gallery, PointsOutTheFirstLabToNewcomersOnly) {
  const auto first = [](const auto& cards) {
    return std::count_if(cards.begin(), cards.end(), [](const auto& c) { return c.first; });
  };
  EXPECT_EQ(first(lab_cards(all_labs(), {})), 1);
  EXPECT_EQ(first(lab_cards(all_labs(), {{"raft-elections", done(1)}})), 0);
}

TEST(Gallery, KnowsWhichLabsAreStartedAndFinished) {
  const auto cards =
      lab_cards(all_labs(), {{"raft-elections", done(2)}, {"raft-losing-the-leader", done(4)}});
  for (const auto& card : cards) {
    EXPECT_EQ(card.begun, card.lab->name == "raft-elections") << card.lab->name;
    EXPECT_EQ(card.finished, card.lab->name == "raft-losing-the-leader") << card.lab->name;
  }
}

TEST(LabSearch, FindsAllOfItsWordsInAnyOrderAndCase) {
  const auto labs = all_labs();
  LabSearch search;
  EXPECT_EQ(search.find(labs, "LEADER losing").at(0), "raft-losing-the-leader");
  EXPECT_TRUE(search.find(labs, "leader xyzzy").empty());
  for (const char* syntax : {"\"", "*", "NOT", "a OR", "name:", "(", "-^"})
    EXPECT_NO_THROW(search.find(labs, syntax));
  EXPECT_EQ(search.find(labs, "\"losing\" (leader").at(0), "raft-losing-the-leader");
}

TEST(LabSearch, AnswersQuestionsAndKnowsProducts) {
  const auto labs = all_labs();
  LabSearch search;
  for (const auto& [query, wanted] :
       {std::pair{"how does Kafka lose messages", "acks-and-loss"},
        {"split brain", "split-brain-and-fencing"},
        {"postgres", "lost-update"},
        {"2PC", "two-phase-commit-blocks"},
        {"one customer gets all the traffic on my shard", "hot-shard"},
        {"why does my consumer get the same message twice?", "at-least-once"},
        {"is a Redis lock safe during a GC pause?", "two-hold-the-lock"},
        {"two-phase commit", "two-phase-commit-blocks"},
        {"why is p99 high", "cross-shard-queries"}}) {
    std::vector<std::string> first = search.find(labs, query);
    first.resize(3);
    EXPECT_EQ(std::ranges::count(first, wanted), 1)
        << query << ": " << testing::PrintToString(first);
  }
}

TEST(Gallery, AnEmblemShowsWhatALabDoes) {
  const auto has = [](const std::string& name, EmblemShape::Kind kind) {
    const guide::Lab lab = catalog::load_lab(name);
    const auto shapes = make_emblem(lab.system, faults_in_lab(lab));
    return std::any_of(shapes.begin(), shapes.end(),
                       [&](const auto& shape) { return shape.kind == kind; });
  };
  EXPECT_TRUE(has("raft-losing-the-leader", EmblemShape::Kind::cut));
  EXPECT_FALSE(has("raft-elections", EmblemShape::Kind::cut));
  EXPECT_TRUE(has("raft-elections", EmblemShape::Kind::lost_node));
  EXPECT_TRUE(has("raft-elections", EmblemShape::Kind::chosen_node));
  EXPECT_FALSE(has("siblings-and-merge", EmblemShape::Kind::chosen_node)) << "nobody leads there";
}

TEST(Gallery, NoEmblemReachesFarOutOfItsSquareAtAnyNodeCount) {
  for (const std::size_t count : {1u, 2u, 3u, 7u, 500u}) {
    world::System system;
    system.groups.push_back({"servers", nullptr, count, {}, {}});
    system.groups.push_back({"clients", nullptr, 1, {}, {}});
    const auto shapes = make_emblem(system, {true, true, true, true});
    EXPECT_LT(shapes.size(), 80u);
    for (const auto& shape : shapes) {
      EXPECT_LE(std::abs(shape.x), 1.1f);
      EXPECT_LE(std::abs(shape.y), 1.1f);
    }
  }
}

TEST(Gallery, ArrowsMoveRowByRow) {
  Browsing b;
  b.go_to("Basics");
  for (const auto& [key, index] :
       {std::pair{kDown, 0}, {kDown, 2}, {kRight, 3}, {kUp, 1}, {kUp, 1}, {kLeft, 0}, {kLeft, 0}}) {
    b.tester.key({key});
    EXPECT_TRUE(b.tester.sees("focused:" + b.labs[index].name)) << index;
  }
}

TEST(Gallery, ACardOpensItsLab) {
  Browsing b;
  b.go_to("Basics");
  EXPECT_TRUE(b.tester.sees("action:Start here:first-message")) << b.tester.all();
  b.tester.click("lab:first-message");
  EXPECT_EQ(b.opened(), std::vector<std::string>{"first-message"});
}

TEST(Gallery, AnUnfinishedLabResumesOrRestarts) {
  Browsing b;
  b.progress["first-message"] = done(2);
  b.go_to("Basics");
  EXPECT_TRUE(b.tester.sees("action:Continue:first-message")) << b.tester.all();
  b.tester.click("lab:first-message");
  b.tester.click("again:first-message");
  b.tester.click("lab:first-retry");
  const auto opened = wanted<OpenLab>(b.commands);
  ASSERT_EQ(opened.size(), 3u);
  EXPECT_EQ(opened[0].step, 2u);
  EXPECT_EQ(opened[1].lab, "first-message");
  EXPECT_EQ(opened[1].step, 0u);
  EXPECT_EQ(opened[2].step, 0u);
}

TEST(Gallery, EnterOpensTheCardSelectedWithTheArrows) {
  Browsing b;
  b.go_to("Basics");
  b.tester.key({kEnter});
  EXPECT_TRUE(b.opened().empty());  // Nothing is selected yet.
  b.tester.key({kRight});
  b.tester.key({kRight});
  const auto cards = lab_cards(b.labs, {});
  EXPECT_TRUE(b.tester.sees("focused:" + cards[1].lab->name)) << b.tester.all();
  b.tester.key({kEnter});
  EXPECT_EQ(b.opened(), std::vector<std::string>{cards[1].lab->name});
}

TEST(Gallery, TypingInTheSearchFieldFiltersTheLabs) {
  Browsing b;
  b.tester.frame();
  b.tester.click("field:search labs");
  b.tester.type("losing");
  EXPECT_TRUE(b.tester.sees("lab:raft-losing-the-leader")) << b.tester.all();
  EXPECT_FALSE(b.tester.sees("lab:raft-elections"));
  b.tester.key({kEnter});
  EXPECT_EQ(b.opened(), std::vector<std::string>{"raft-losing-the-leader"});
}

TEST(Gallery, OffersAnInterruptedRun) {
  Browsing b;
  library::RunEntry run;
  run.path = "/tmp/a.run";
  run.name = "Elections, Monday";
  run.cut_off = true;
  b.runs = {run};
  b.tester.frame();
  b.tester.click("button:Open it");
  ASSERT_EQ(wanted<OpenRun>(b.commands).size(), 1u);
  EXPECT_EQ(wanted<OpenRun>(b.commands)[0].path, "/tmp/a.run");
}

TEST(Gallery, OffersToResume) {
  Browsing b;
  const library::LastView last{"/tmp/a.run", "Elections",
                               core::kStart + std::chrono::milliseconds(12'480), "S3", ""};
  b.offers.last = &last;
  b.tester.frame();
  EXPECT_TRUE(b.tester.sees("text:your last run, at 00:12.480")) << b.tester.all();
  b.tester.click("continue:run");
  EXPECT_EQ(wanted<ResumeLastRun>(b.commands).size(), 1u);
}

// It is the same run: one offer is enough, and it leads back to the moment.
TEST(Gallery, AnInterruptedRunThatCanBeResumedIsOfferedOnce) {
  Browsing b;
  const library::LastView last{"/tmp/a.run", "Elections", core::kStart, "", ""};
  library::RunEntry run;
  run.path = "/tmp/a.run";
  run.name = "Elections, Monday";
  run.cut_off = true;
  b.runs = {run};
  b.offers.last = &last;
  b.tester.frame();
  EXPECT_FALSE(b.tester.sees("continue:run"));
  b.tester.click("button:Open it");
  EXPECT_EQ(wanted<ResumeLastRun>(b.commands).size(), 1u);
}

TEST(Gallery, ShowsACrashReportUntilItIsDismissed) {
  Browsing b;
  b.offers.report = "/home/me/crashes/crash-20261121-170400-7.txt";
  b.tester.frame();
  b.tester.click("button:Copy path");
  ASSERT_EQ(wanted<CopyText>(b.commands).size(), 1u);
  EXPECT_EQ(wanted<CopyText>(b.commands)[0].text, b.offers.report);
  b.tester.click("button:Dismiss");
  EXPECT_EQ(wanted<DismissCrashReport>(b.commands).size(), 1u);
}

TEST(Gallery, AUserLabCanBeDeletedFromItsCardAndRestored) {
  Browsing b;
  b.labs.push_back(b.labs.front());
  b.labs.back().name = "/home/me/labs/mine.md";
  b.labs.back().title = "Mine";
  b.labs.back().family = "Yours";
  b.go_to("Consensus");
  EXPECT_FALSE(b.tester.sees("delete:raft-elections")) << "the program's own stay";
  b.go_to("Yours");
  b.tester.click("delete:/home/me/labs/mine.md");
  ASSERT_EQ(wanted<DeleteLab>(b.commands).size(), 1u);
  EXPECT_EQ(wanted<DeleteLab>(b.commands)[0].path, "/home/me/labs/mine.md");
  EXPECT_TRUE(b.opened().empty()) << "and not opened";
  b.labs.pop_back();
  b.tester.frame();
  b.tester.click("button:Undo");
  ASSERT_EQ(wanted<RestoreLab>(b.commands).size(), 1u);
  EXPECT_EQ(wanted<RestoreLab>(b.commands)[0].path, "/home/me/labs/mine.md");
  EXPECT_FALSE(b.tester.sees("button:Undo"));
}

TEST(Syllabus, CoversEveryLabAndNamesOnlyLabsThatExist) {
  const guide::Syllabus syllabus = guide::parse_syllabus(catalog::syllabus_toml());
  const LabCards cards = lab_cards(all_labs(), {});
  for (const guide::Lab& lab : all_labs())
    EXPECT_EQ(std::ranges::count(syllabus.subjects, lab.family, &guide::Syllabus::Subject::family),
              1)
        << lab.name;
  for (const auto& subject : syllabus.subjects)
    EXPECT_FALSE(cards_of_family(cards, subject.family).empty()) << subject.family;
  for (const auto& entry : syllabus.entries) {
    EXPECT_EQ(cards_named(cards, {entry.lab}).empty(), entry.lab.empty()) << entry.lab;
    EXPECT_EQ(cards_of_family(cards, entry.family).empty(), entry.family.empty()) << entry.family;
  }
  for (const auto& path : syllabus.paths) {
    const LabCards steps = cards_named(cards, path.labs);
    EXPECT_EQ(steps.size(), path.labs.size()) << path.title;
    EXPECT_TRUE(std::ranges::is_sorted(steps, {}, &LabCard::lab))
        << path.title << " is not in teaching order";
  }
  EXPECT_THROW(guide::parse_syllabus("subjects = [{ family = 'a' }]"), guide::BadLab);
}

TEST(Syllabus, TheLabsOfAProductsPathNameTheProduct) {
  const guide::Syllabus syllabus = guide::parse_syllabus(catalog::syllabus_toml());
  for (const char* product : {"Raft", "Kafka"}) {
    const auto path = std::ranges::find_if(
        syllabus.paths, [&](const auto& item) { return item.title.starts_with(product); });
    ASSERT_NE(path, syllabus.paths.end());
    for (const LabCard& card : cards_named(lab_cards(all_labs(), {}), path->labs))
      EXPECT_NE((card.lab->title + card.lab->summary).find(product), std::string::npos)
          << card.lab->name;
  }
}

TEST(Gallery, SearchingForLoopbackExplainsItAndFindsLabsThatRunThere) {
  Browsing b;
  b.tester.frame();
  b.tester.click("field:search labs");
  b.tester.type("loopback");
  save_picture(b.stage, "gallery-search");
  EXPECT_TRUE(b.tester.sees("definition:Loopback")) << b.tester.all();
  b.tester.key({kEnter});
  EXPECT_TRUE(catalog::load_lab(b.opened().at(0)).loopback);
}

TEST(Gallery, TheOnCallCardTakesTheFirstUnfinishedIncident) {
  Browsing b;
  const LabCards incidents = cards_of_family(lab_cards(b.labs, {}), "incidents");
  const guide::Lab& first = *incidents.at(0).lab;
  b.tester.frame();
  b.tester.click("entry:You are on call");
  b.progress[first.name] = done(first.steps.size());
  for (const guide::Challenge& challenge : first.challenges)
    b.progress[first.name].challenges[challenge.title].won = true;
  b.tester.click("entry:You are on call");
  EXPECT_EQ(b.opened(), (std::vector{first.name, incidents.at(1).lab->name}));
  EXPECT_TRUE(b.tester.sees("text:1 of " + std::to_string(incidents.size())));
}

TEST(Gallery, APathShowsItsProgressAndWhereToGoOn) {
  Browsing b;
  b.progress["acks-and-loss"] = done(99);
  b.progress["at-least-once"] = done(1);
  b.offers.draft = "My shop";
  b.tester.frame();
  save_picture(b.stage, "gallery-start");
  EXPECT_NE(b.tester.all().find("text:1 of 8 labs"), std::string::npos);
  EXPECT_TRUE(b.tester.sees("continue:at-least-once"));
  EXPECT_TRUE(b.tester.sees("continue:draft"));
  b.tester.click("path:Kafka without surprises");
  save_picture(b.stage, "gallery-path");
  EXPECT_TRUE(b.tester.sees("action:Done:acks-and-loss")) << b.tester.all();
  EXPECT_TRUE(b.tester.sees("action:Start here:unclean-election"));
}

TEST(Gallery, ListsEveryChallengeWithItsBestScore) {
  Browsing b;
  const guide::Challenge won = catalog::load_lab("late-message").challenges.at(0);
  b.progress["late-message"].challenges[won.title] = {
      .tries = 1, .won = true, .best = 2, .score = won.score.text};
  b.go_to("Challenges");
  save_picture(b.stage, "gallery-challenges");
  EXPECT_TRUE(b.tester.sees("text:your best: " + guide::score_text(won.score, 2)));
  for (const guide::Lab& lab : b.labs)
    for (std::size_t i = 0; i < lab.challenges.size(); ++i)
      EXPECT_TRUE(b.tester.sees("challenge:" + lab.name + ":" + std::to_string(i))) << lab.name;
}

TEST(Gallery, EverythingAtOnceComesFirstAndOpensForFreePlay) {
  Browsing b;
  b.progress["everything-at-once"] = done(2);
  b.tester.frame();
  EXPECT_LT(b.tester.center("entry:Everything at once").y,
            b.tester.center("entry:Break a Raft cluster").y);
  b.tester.click("entry:Everything at once");
  const OpenLab open = wanted<OpenLab>(b.commands).at(0);
  EXPECT_EQ(open.lab, "everything-at-once");
  EXPECT_TRUE(open.free_play);
  EXPECT_EQ(open.step, 0u) << "healthy, wherever its lesson was left";
}

TEST(Gallery, AsksForANewExperiment) {
  Browsing b;
  b.tester.frame();
  b.tester.click("entry:Draw a system");
  ASSERT_EQ(wanted<OpenDialog>(b.commands).size(), 1u);
  EXPECT_EQ(wanted<OpenDialog>(b.commands)[0].dialog, "new");
}

TEST(Gallery, NothingIsClippedAtAnySizeAndScale) {
  const std::tuple<int, int, float> sizes[] = {{1280, 720, 1.0f},  {1280, 720, 0.75f},
                                               {2560, 1440, 1.0f}, {2560, 1440, 2.0f},
                                               {1280, 720, 2.5f},  {700, 900, 1.0f}};
  for (const auto& [width, height, scale] : sizes) {
    Browsing b(width, height, scale);
    b.progress["raft-elections"] = done(2);
    const library::LastView last{"/tmp/a.run", "What a leader owes", core::kStart, "", ""};
    b.labs.push_back(b.labs.front());
    b.labs.back().name = "/home/me/labs/mine.md";
    b.labs.back().title = "An experiment of my own";
    b.labs.back().family = "Your own";
    b.offers = {&last, "/tmp/crash-20261121-170400-7.txt"};
    b.tester.frame();
    EXPECT_EQ(b.tester.clipped(), "") << width << "x" << height << " at " << scale;
    save_picture(b.stage, "gallery-offers-" + std::to_string(width) + "-" +
                              std::to_string(static_cast<int>(scale * 100)));
    b.go_to("Consensus");
    EXPECT_EQ(b.tester.clipped(), "") << width << "x" << height << " at " << scale;
  }
}

}  // namespace
}  // namespace window
