// The stage shows which version each node runs.
#include "tests/app/window/whole.h"

namespace window {
namespace {

TEST(VersionTags, AreOnEachNodeOfAServiceThatHasVersions) {
  Whole whole;
  whole.want(OpenLab{"the-canary-that-lied", {}, false, {}});
  EXPECT_TRUE(whole.until([&] {
    whole.shell().enqueue(Play{true});
    return whole.sees("version:orders-1:v1") && whole.sees("version:orders-4:v1");
  })) << whole.all();
  EXPECT_FALSE(whole.sees("version:gateway-1:v1"));
}

}  // namespace
}  // namespace window
