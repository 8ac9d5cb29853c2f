// The families' libraries: their lists are true, and the engine and the program contain none of
// them.
#include "labs/engine/catalog/libraries.h"

#include <gtest/gtest.h>

#include <map>
#include <set>

#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"
#include "tests/support/paths.h"
#include "tests/support/program.h"

namespace catalog {
namespace {

using Names = std::multiset<std::string>;

Names provided_kinds(const Library& family) {
  static auto& lists = *new std::map<std::string, KindList>;  // Kinds are never freed.
  KindList& list = lists[family.name];
  if (list.empty()) entry_point<void(KindList&)>(family.name, "faultline_kinds")(list);
  Names names;
  for (const ListedKind& listed : list)
    if (listed.kind->unreplicated == nullptr) names.insert(listed.kind->name);
  return names;
}

Names provided_fuzz_targets(const Library& family) {
  std::vector<check::FuzzTarget> targets;
  entry_point<decltype(faultline_fuzz_targets)>(family.name, "faultline_fuzz_targets")(targets);
  Names names;
  for (const check::FuzzTarget& target : targets) names.emplace(target.name);
  return names;
}

std::vector<std::string> binaries_without_families() {
  return {engine_library_folder() + "/libfaultline.so", faultline_path()};
}

// The first few symbols of the namespace `raft`.
std::string raft_symbols(const std::string& binary) {
  const program::Ran ran =
      program::run({"sh", "-c", R"(nm -C "$0" | grep '\braft::' | head -n 5)", binary});
  EXPECT_EQ(ran.err, "") << binary;
  return ran.out;
}

TEST(Libraries, EachListNamesExactlyWhatItsLibraryProvides) {
  ASSERT_GT(libraries().size(), 10u);
  for (const Library& family : libraries()) {
    ASSERT_TRUE(is_ready(family.name)) << why_not_ready(family.name);
    if (family.name == "gateways") continue;
    EXPECT_EQ(Names(family.kinds.begin(), family.kinds.end()), provided_kinds(family))
        << family.name;
    EXPECT_EQ(Names(family.fuzz_targets.begin(), family.fuzz_targets.end()),
              provided_fuzz_targets(family))
        << family.name;
  }
}

TEST(Libraries, NoKindIsInTwoFamilies) {
  for (const Library& family : libraries())
    for (const std::string& kind : family.kinds)
      EXPECT_EQ(family_of(kind)->name, family.name) << kind;
}

TEST(Libraries, TheEngineAndTheProgramLinkToNone) {
  for (const std::string& binary : binaries_without_families()) {
    const program::Ran ran = program::run({"readelf", "--dynamic", binary});
    ASSERT_TRUE(program::has(ran.out, "(NEEDED)")) << binary << ran.err;
    for (const Library& library : libraries())
      EXPECT_FALSE(program::has(ran.out, library.name + ".so]")) << binary << ran.out;
  }
}

TEST(Libraries, TheEngineAndTheProgramContainNoRaft) {
  EXPECT_NE(raft_symbols(family_of("raft")->path), "");
  for (const std::string& binary : binaries_without_families())
    EXPECT_EQ(raft_symbols(binary), "") << binary;
}

TEST(Libraries, AnUnknownOneIsNotReadyAndSaysWhy) {
  EXPECT_FALSE(is_ready("astrology"));
  EXPECT_FALSE(ensure_built("astrology"));
  EXPECT_TRUE(program::has(why_not_ready("astrology"), "`astrology`"))
      << why_not_ready("astrology");
  EXPECT_THROW(find_symbol("astrology", "faultline_kinds"), LibraryNotReady);
  EXPECT_EQ(family_of("horoscope"), nullptr);
}

TEST(Libraries, AMissingSymbolIsAnError) {
  EXPECT_THROW(find_symbol("serving", "no_such_function"), LibraryNotReady);
}

}  // namespace
}  // namespace catalog
