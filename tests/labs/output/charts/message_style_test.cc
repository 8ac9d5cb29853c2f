#include "labs/output/charts/message_style.h"

#include <gtest/gtest.h>

#include <map>
#include <set>

#include "labs/engine/catalog/kinds.h"

namespace {

// Otherwise they would be indistinguishable in a legend.
TEST(MessageStyle, NoTwoMessagesOfAMechanismLookTheSame) {
  for (const std::string_view mechanism : {"consensus", "single_leader", "ntp"}) {
    std::set<std::string> messages;
    for (const auto* kind : catalog::kinds_and_forms())
      if (kind->mechanism == mechanism)
        messages.insert(kind->messages.begin(), kind->messages.end());
    EXPECT_GE(messages.size(), 2u) << mechanism;
    std::map<std::pair<std::size_t, charts::Glyph>, std::string> seen;
    for (const auto& message : messages) {
      const auto style = charts::style_of_message(message);
      const auto [at, fresh] = seen.emplace(std::pair(style.series, style.glyph), message);
      EXPECT_TRUE(fresh) << message << " looks like " << at->second;
    }
  }
}

}  // namespace
