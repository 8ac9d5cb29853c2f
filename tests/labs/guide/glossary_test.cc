#include "labs/guide/glossary.h"

#include <gtest/gtest.h>

#include <set>

#include "labs/engine/catalog/labs.h"

namespace {

const std::string kPage =
    "# Glossary\n\nIntro.\n\n## Quorum (quorums)\nEnough nodes\nto decide. See "
    "`quorum-table`.\n\n## Sloppy quorum\nOthers stand "
    "in.\n";

TEST(Glossary, IsReadFromAPage) {
  const auto terms = guide::parse_glossary(kPage);
  ASSERT_EQ(terms.size(), 2u);
  EXPECT_EQ(terms[0].name, "Quorum");
  EXPECT_EQ(terms[0].text, "Enough nodes to decide.");
  EXPECT_EQ(terms[0].lab, "quorum-table");
  EXPECT_EQ(terms[1].lab, "");
  EXPECT_EQ(guide::find_term(terms, "QUORUMS"), &terms[0]);
  EXPECT_EQ(guide::find_term(terms, "quo"), nullptr);
}

TEST(Glossary, FindsWholeWordsAndTheLongestTerm) {
  const auto terms = guide::parse_glossary(kPage);
  const auto found =
      guide::TermFinder(terms).find("A sloppy quorum, two quorums, and a quorumless sloppy one.");
  ASSERT_EQ(found.size(), 2u);
  EXPECT_EQ(found[0].term->name, "Sloppy quorum");
  EXPECT_EQ(found[0].at, 2u);
  EXPECT_EQ(found[1].term->name, "Quorum");
  EXPECT_EQ(found[1].length, 7u);
}

TEST(Glossary, HasTheBasicTermsOfEachFamily) {
  for (const char* const word :
       {"client", "server", "saga", "poison message", "publish and subscribe", "outlier detection",
        "routing table", "atomicity", "herd effect", "bully", "three-phase commit"})
    EXPECT_NE(guide::find_term(catalog::glossary(), word), nullptr) << word;
}

TEST(Glossary, NoFormStandsForTwoTermsAndEachLabExists) {
  std::set<std::string> forms;
  EXPECT_GE(catalog::glossary().size(), 100u);
  for (const auto& term : catalog::glossary()) {
    for (const auto& form : term.forms)
      EXPECT_TRUE(forms.insert(form).second) << form << " is in two terms";
    EXPECT_GT(term.text.size(), 30u) << term.name;
    EXPECT_LE(term.text.size(), 260u) << term.name << ": one or two sentences";
    EXPECT_EQ(term.text.find("See `"), std::string::npos) << term.name;
    if (!term.lab.empty()) {
      EXPECT_NE(catalog::lab_title(term.lab), "") << term.name << ": there is no lab " << term.lab;
    }
  }
}

}  // namespace
