// OAuth 2.0 through `faultline run --gateway http`, tested with the real Authlib and jose.
#include <gtest/gtest.h>

#include "open_gateways.h"

namespace {

const std::string kSignedInLab = R"(# Signed in

```system
[disk]
files = false

[[group]]
name = "users"
kind = "users"
to = ["shop", "auth"]
settings = { active = false, deadline = "20s", to.shop.timeout = "20s" }

[[group]]
name = "shop"
kind = "service"
to = ["auth"]
on.show = ["memory.get"]
on.edit = ["memory.put"]
settings = { allow.edit = "role admin", to.auth = { fetch_every = "100ms", attempt_timeout = "5s" } }

[[group]]
name = "auth"
kind = "auth-server"
```

## Watch

```until
ops ok >= 1
```
)";

TEST(GatewayOAuth, AuthlibSignsInWithPkceAndJoseVerifiesItsToken) {
  program::OpenGateways gateways(kSignedInLab, {"http"});
  const auto client =
      program::run({"/usr/bin/python3", source_path("tests/system/clients/oauth_client.py"),
                    "http://" + gateways.address("http")});
  EXPECT_EQ(client.out, "passed\n") << client.err;
}

TEST(GatewayOAuth, RoutesSeeTheHostPathAndHeadersOfRealRequests) {
  program::OpenGateways gateways(R"(# Routes

```system
[[group]]
name = "users"
kind = "users"
to = ["proxy"]
settings = { active = false, deadline = "20s", to.proxy.timeout = "20s" }

[[group]]
name = "proxy"
kind = "proxy"
to = ["shop"]
settings = { route.beta = "shop.new host beta.example path /api/old header x-plan=gold", to.shop.timeout = "20s" }

[[group]]
name = "shop"
kind = "service"
on.old = ["memory.put a old", "memory.get a"]
on.new = ["memory.put a new", "memory.get a"]
```
)",
                                 {"http"});
  const std::string url = "http://" + gateways.address("http") + "/api/old";
  EXPECT_EQ(program::run({"curl", "-s", "-H", "X-Plan: gold", url}).out, "old");
  EXPECT_EQ(program::run(
                {"curl", "-s", "-H", "X-Plan: gold", "-H", "X-Forwarded-Host: beta.example", url})
                .out,
            "new");
}

}  // namespace
