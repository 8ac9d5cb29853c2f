// The stage shows which version each node runs.
#include "tests/app/window/whole.h"

namespace window {
namespace {

TEST(VersionTags, AreOnEachNodeOfAServiceThatHasVersions) {
  Whole whole;
  whole.want(OpenLab{"the-canary-that-lied", {}, false, {}});
  EXPECT_TRUE(whole.until([&] {
    whole.shell().enqueue(Play{true});
    return whole.sees("version:O1:v1") && whole.sees("version:O4:v1");
  })) << whole.all();
  EXPECT_FALSE(whole.sees("version:G1:v1"));
}

}  // namespace
}  // namespace window
