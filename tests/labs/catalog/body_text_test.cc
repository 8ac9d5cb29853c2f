// The text form of messages and writes, including those in old files that did not record their types.
#include "labs/catalog/body_text.h"

#include <gtest/gtest.h>

#include <map>

#include "labs/catalog/kinds.h"
#include "labs/catalog/recorded_lab.h"
#include "labs/record/open_run.h"
#include "mechanisms/sharding/shard_state.h"
#include "tests/support/paths.h"

namespace {

TEST(BodyText, RunsOfEarlierFormatsStillDecodeToText) {
  for (const char* file : {"format_2.run", "format_3.run"}) {
    const auto run = record::open_run(source_path("tests/labs/record/") + file);
    std::map<std::string, std::string> first;  // Text, by the message's or write's name.
    run->visit(0, run->size(), [&](const record::Event& e, core::BytesView body) {
      if (e.kind == record::EventKind::send || e.kind == record::EventKind::persist)
        first.emplace(run->name(e.type), catalog::body_text(*run, e, body));
    });
    EXPECT_EQ(first["RequestVote"].substr(0, 18), "RequestVote{term=1") << first["RequestVote"];
    EXPECT_NE(first["SaveEntries"].find("max_sessions"), std::string::npos) << first["SaveEntries"];
    for (const auto& [name, text] : first)
      EXPECT_EQ(text.find("malformed"), std::string::npos) << file << " " << name << " " << text;
  }
}

// Recorded when `quorum-store` still had ranges, which are now the kind `ranges`.
TEST(BodyText, PartsThatAKindNoLongerHasAreStillInWords) {
  const auto run = record::open_run(source_path("tests/labs/record/quorum_store_with_ranges.run"));
  std::map<record::EventKind, int> seen;
  run->visit(0, run->size(), [&](const record::Event& e, core::BytesView body) {
    using enum record::EventKind;
    if (body.empty() || (e.kind != send && e.kind != persist && e.kind != part && e.kind != show)) return;
    const std::string text = catalog::body_text(*run, e, body);
    EXPECT_TRUE(text.ends_with('}')) << run->name(e.type) << " " << text;
    ++seen[e.kind];
  });
  EXPECT_EQ(seen.size(), 4u);
  EXPECT_EQ(catalog::recorded_lab(run->header()).system.groups.at(0).kind->name, "ranges");
}

TEST(BodyText, AWriteIsReadUnderItsFormerName) {
  const auto text = catalog::find_kind("shard")->write_text("Gave", core::encode(sharding::HandoffSent{}), {});
  EXPECT_TRUE(text.value_or("").starts_with("HandoffSent{"));
}

}  // namespace
