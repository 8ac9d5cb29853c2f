// Exports tested against the rules of their formats. tests/system/exports has those for which
// Debian has a reader.
#include <gtest/gtest.h>

#include <fstream>
#include <map>
#include <nlohmann/json.hpp>
#include <regex>
#include <set>

#include "labs/analysis/check/linearizability.h"
#include "labs/analysis/check/promise.h"
#include "labs/analysis/check/read_history.h"
#include "labs/engine/catalog/templates.h"
#include "labs/output/exports/exports.h"
#include "mechanisms/core/codec.h"
#include "tests/labs/engine/record/made_run.h"
#include "tests/labs/output/exports/exported.h"
#include "tests/labs/output/exports/lab_run.h"

namespace exports {
namespace {

using record::EventKind;
using record::Folder;

Range seconds(double from, double to) {
  const auto at = [](double s) {
    return core::Time(core::Duration(static_cast<std::int64_t>(s * 1e9)));
  };
  return {at(from), at(to)};
}

// Nothing gets through a cut link, so its arrow is dashed. Losses are shown on the link where they
// happened.
TEST(ExportDot, ALinkOnWhichNothingArrivesIsDashed) {
  Folder folder;
  record::Recording run(record::made_header());
  run.on_name(1, "Ping");
  run.on_name(2, "partition");
  record::Event e;
  for (std::uint64_t i = 0; i < 6; ++i) {
    e = {};
    e.id = 2 * i + 1;
    e.kind = EventKind::send;
    e.type = 1;
    e.node = 1;
    e.peer = static_cast<core::NodeId>(2 + i % 2);
    run.on_event(e, {});
    const auto to = e.peer;
    e.ref = e.id;
    e.id = 2 * i + 2;
    e.kind = to == core::NodeId(2) ? EventKind::deliver : EventKind::drop;
    // One drop is recorded at the sender, the other at the receiver.
    e.type = e.kind == EventKind::drop ? 2 : 1;
    e.node = i < 3 && to != core::NodeId(2) ? core::NodeId(1) : to;
    e.peer = e.node == core::NodeId(1) ? to : core::NodeId(1);
    run.on_event(e, {});
  }
  exported(run, "dot", folder / "a.dot");
  const std::string dot = content(folder / "a.dot");
  EXPECT_NE(dot.find("n1 -> n2 [label=\"3 Ping\"];"), std::string::npos) << dot;
  EXPECT_NE(dot.find("n1 -> n3 [label=\"3 Ping, 3 lost\", style=dashed];"), std::string::npos)
      << dot;
  EXPECT_EQ(dot.find("n3 -> n1"), std::string::npos);
}

// The rules of Mermaid's sequence diagram parser, for the lines that we emit.
TEST(ExportMermaid, EveryLineIsOneThatMermaidReads) {
  Folder folder;
  const auto run = lab_run("raft-losing-the-leader", 3);
  const auto written = exported(*run, "mermaid", folder / "a.mmd", seconds(0, 0.35));
  EXPECT_EQ(written.warning, "");
  exported(*hostile_run(), "mermaid", folder / "evil.mmd");
  const std::regex lax(
      R"(  (participant n\d+ as .*|n\d+(->>|--x)n\d+: .*|Note over n\d+(,n\d+)?: .*))");
  for (const char* name : {"a.mmd", "evil.mmd"}) {
    const auto lines = lines_of(content(folder / name));
    ASSERT_GT(lines.size(), 20u);
    EXPECT_EQ(lines[0], "sequenceDiagram");
    for (std::size_t i = 1; i < lines.size(); ++i) {
      std::string bare = std::regex_replace(lines[i], std::regex("#\\w+;"), "");
      ASSERT_TRUE(std::regex_match(lines[i], lax)) << lines[i];
      ASSERT_EQ(bare.find_first_of(";#<{}%"), std::string::npos) << lines[i];
    }
  }
  EXPECT_NE(content(folder / "a.mmd").find("->>"), std::string::npos);
  EXPECT_NE(content(folder / "evil.mmd").find("--x"), std::string::npos);
  EXPECT_NE(exported(*run, "mermaid", folder / "b.mmd").warning.find("500 lines"),
            std::string::npos);
}

// ShiViz's default parser and the checks of its clocks (vectorTimestamp.js, logEvent.js).
struct ShiVizLog {
  std::map<std::string, std::vector<std::map<std::string, std::uint64_t>>> hosts;
  explicit ShiVizLog(const std::string& text) {
    const auto lines = lines_of(text);
    EXPECT_EQ(lines.size() % 2, 0u);
    const std::regex second(R"((\S*) (\{.*\}))");
    for (std::size_t i = 0; i + 1 < lines.size(); i += 2) {
      std::smatch parts;
      EXPECT_TRUE(std::regex_match(lines[i + 1], parts, second)) << lines[i + 1];
      if (parts.empty()) return;
      hosts[parts[1]].push_back(nlohmann::json::parse(parts[2].str()));
    }
  }
};

TEST(ExportShiViz, EveryClockFollowsShiVizsRules) {
  Folder folder;
  const auto run = lab_run("raft-losing-the-leader", 3);
  EXPECT_NE(exported(*run, "shiviz", folder / "whole.log").warning.find("more than 5,000 events"),
            std::string::npos);
  // Start in the middle, so that some messages were sent before the range.
  EXPECT_EQ(exported(*run, "shiviz", folder / "a.log", seconds(1, 1.5)).warning, "");
  exported(*hostile_run(), "shiviz", folder / "evil.log");
  for (const char* name : {"a.log", "evil.log"}) {
    const ShiVizLog log(content(folder / name));
    EXPECT_GE(log.hosts.size(), 3u);
    for (const auto& [host, clocks] : log.hosts) {
      std::map<std::string, std::uint64_t> before;
      for (std::size_t i = 0; i < clocks.size(); ++i) {
        ASSERT_EQ(clocks[i].count(host), 1u) << host;
        ASSERT_EQ(clocks[i].at(host), i + 1) << host;
        for (const auto& [other, count] : clocks[i]) {
          ASSERT_EQ(log.hosts.count(other), 1u) << other;
          ASSERT_LE(count, log.hosts.at(other).size()) << other;
          ASSERT_GE(count, 1u);
          ASSERT_GE(count, before[other]) << "a clock goes back";
          before[other] = count;
        }
      }
    }
  }
}

// A checker gives the same verdict for a run and for its exported history.
// Debian has neither Jaeger nor a collector: the rules of OTLP's JSON are checked here.
TEST(ExportOtlp, EverySpanBelongsToARequestAndLiesWithinItsParent) {
  Folder folder;
  const auto run = lab_run("retry-storm", 1);
  const record::WallTime began{std::chrono::seconds(1'700'000'000)};
  run->wall_start(began);
  exported(*run, "otlp", folder / "a.json", seconds(0, 4));
  const auto all = nlohmann::json::parse(content(folder / "a.json")).at("resourceSpans");
  std::map<std::string, nlohmann::json> spans;  // By trace and span.
  std::set<std::string> nodes;
  for (const auto& resource : all) {
    const auto& attribute = resource.at("resource").at("attributes").at(1);
    EXPECT_EQ(attribute.at("key"), "service.instance.id");
    nodes.insert(attribute.at("value").at("stringValue"));
    const auto& of = resource.at("scopeSpans").at(0).at("spans");
    ASSERT_FALSE(of.empty());
    for (const auto& span : of) {
      const std::string trace = span.at("traceId"), id = span.at("spanId");
      EXPECT_TRUE(std::regex_match(trace, std::regex("[0-9a-f]{32}"))) << trace;
      EXPECT_TRUE(std::regex_match(id, std::regex("[0-9a-f]{16}"))) << id;
      EXPECT_TRUE(span.at("kind").is_number_integer() && span.at("startTimeUnixNano").is_string());
      EXPECT_TRUE(spans.emplace(trace + id, span).second) << "two spans of one number";
    }
  }
  EXPECT_EQ(nodes, (std::set<std::string>{"servers-1", "users-1"}));
  const auto time = [](const nlohmann::json& span, const char* end) {
    return std::stoll(span.at(end).get<std::string>());
  };
  std::size_t within = 0;
  for (const auto& [key, span] : spans) {
    EXPECT_LE(time(span, "startTimeUnixNano"), time(span, "endTimeUnixNano"));
    EXPECT_GE(time(span, "startTimeUnixNano"), began.time_since_epoch().count())
        << "Jaeger drops spans that start at 0";
    if (!span.contains("parentSpanId")) continue;
    const auto parent = spans.find(key.substr(0, 32) + span.at("parentSpanId").get<std::string>());
    ASSERT_NE(parent, spans.end());
    EXPECT_GE(time(span, "startTimeUnixNano"), time(parent->second, "startTimeUnixNano"));
    ++within;
  }
  EXPECT_GT(within, 100u);
}

// The spans of a system's first two seconds, as `service name`. None may name its key or a node.
std::set<std::string> otlp_operations(const world::System& system) {
  world::SimulatedWorld world(system, 1);
  record::RunHeader header;
  header.level = record::DetailLevel::bodies;
  header.nodes = world.nodes();
  record::Recording run(header);
  world.add_listener(&run);
  world.run_for(std::chrono::seconds(2));
  if (counted(run)[EventKind::complete] == 0) return {};
  Folder folder;
  exported(run, "otlp", folder / "a.json");
  const auto file = nlohmann::json::parse(content(folder / "a.json"));
  std::set<std::string> operations;
  for (const auto& entry : file.at("resourceSpans")) {
    const auto& span = entry.at("scopeSpans").at(0).at("spans").at(0);
    const std::string name = span.at("name");
    std::map<std::string, std::string> attributes;
    for (const auto* owner : {&entry.at("resource"), &span})
      for (const auto& attribute : owner->at("attributes"))
        attributes[attribute.at("key").get<std::string>()] =
            attribute.at("value").value("stringValue", "");
    if (!operations.insert(attributes["service.name"] + " " + name).second) continue;
    EXPECT_NE(system.find(attributes["service.name"]), nullptr);
    for (const char* key : {"faultline.key", "server.address", "service.instance.id"})
      EXPECT_FALSE(name.ends_with(" " + attributes[key])) << name;
    EXPECT_TRUE(name != "get" || !attributes["faultline.key"].empty());
    EXPECT_TRUE(!name.empty() && name != "call");
  }
  return operations;
}

TEST(ExportOtlp, EachSpanIsNamedAfterWhatItsOwnServiceWasAsked) {
  const auto operations = otlp_operations(catalog::load_lab("everything-at-once").system);
  for (const char* expected :
       {"users browse", "api browse", "api order", "cache get", "catalog put"})
    EXPECT_TRUE(operations.contains(expected)) << expected;
  EXPECT_FALSE(operations.contains("catalog order"));
}

TEST(ExportOtlp, NoTemplateNamesASpanAfterAKeyOrANode) {
  for (const catalog::Template& item : catalog::templates()) {
    SCOPED_TRACE(std::string(item.name));
    otlp_operations(catalog::system_from_template(item));
  }
}

TEST(ExportOtlp, HasSpansForReplicasAndBackOffs) {
  Folder folder;
  exported(*lab_run("raft-log-replication", 1), "otlp", folder / "a.json", seconds(0, 1));
  const std::string text = content(folder / "a.json");
  EXPECT_NE(text.find(R"("name":"AppendEntries")"), std::string::npos);
  EXPECT_NE(text.find(R"("name":"back-off")"), std::string::npos)
      << "the clients wait for the first election";
}

TEST(ExportEdn, AHistoryGetsTheSameVerdictAsItsRun) {
  Folder folder;
  const auto judged = [](const check::History& h) {
    return check::check_promise(h, check::Promise::linearizable, check::Model::kv).answer;
  };
  for (const auto& [lab, wanted] :
       {std::pair{"raft-losing-the-leader", check::Verdict::Answer::kept},
        std::pair{"raft-stale-reads", check::Verdict::Answer::broken}}) {
    const auto run = lab_run(lab, 1);
    const std::string path = folder / (std::string(lab) + ".edn");
    exported(*run, "edn", path);
    const check::History history = check::read_history_file(path);
    EXPECT_EQ(history.operations().size(), counted(*run)[EventKind::invoke]);
    EXPECT_EQ(judged(history), wanted) << lab;
  }
}

TEST(ExportEdn, AnUnknownOutcomeIsInfoAndEndsItsProcess) {
  Folder folder;
  const auto run = lab_run("cap-choice", 3);
  std::size_t unknown = 0;
  run->visit(0, run->size(), [&](const record::Event& e, core::BytesView body) {
    unknown += e.kind == EventKind::complete &&
               core::decode<core::Completion>(body).outcome == core::Outcome::unknown;
  });
  exported(*run, "edn", folder / "a.edn");
  // As porcupine's tests read it.
  const std::regex invoke(
      R"x(\{:process (\d+), :type :invoke, :f :(get|put|append), :key "(.*)", :value (nil|".*")\})x");
  const std::regex end(
      R"x(\{:process (\d+), :type :(ok|fail|info), :f :(get|put|append), :key ".*", :value (nil|".*")\})x");
  std::set<std::string> open, over;
  std::size_t info = 0, nemesis = 0;
  for (const auto& line : lines_of(content(folder / "a.edn"))) {
    std::smatch parts;
    if (line.find(":nemesis") != line.npos) {
      ++nemesis;
    } else if (std::regex_match(line, parts, invoke)) {
      ASSERT_TRUE(open.insert(parts[1]).second) << line;
      ASSERT_EQ(over.count(parts[1]), 0u) << line;
    } else {
      ASSERT_TRUE(std::regex_match(line, parts, end)) << line;
      ASSERT_EQ(open.erase(parts[1]), 1u) << line;
      if (parts[2] == "info") {
        ++info;
        over.insert(parts[1]);
      }
    }
  }
  EXPECT_EQ(info, unknown);
  EXPECT_GT(unknown, 0u);
  EXPECT_GT(nemesis, 0u);
}

TEST(ExportEdn, ARunWithoutOperationsHasNoHistory) {
  Folder folder;
  EXPECT_THROW(exported(record::Recording(record::made_header()), "edn", folder / "a.edn"),
               UnsupportedExport);
  EXPECT_TRUE(std::filesystem::is_empty(folder.path()));
}

}  // namespace
}  // namespace exports
