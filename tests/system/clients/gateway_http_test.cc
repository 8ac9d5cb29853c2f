// The HTTP gateway, tested with the real curl and wrk.
#include <gtest/gtest.h>

#include <regex>

#include "open_gateways.h"
#include "real_client.h"
#include "tests/support/wait.h"

namespace {

using program::OpenGateways;
using program::Words;
using visits::RealClient;
using visits::Town;

// The body, followed by the status on its own line.
std::string curl(Words words) {
  words.insert(words.begin(), {"curl", "-s", "-m", "10", "-w", "\n%{http_code}"});
  return program::run(words).out;
}

// Counts of 2xx, 503 or 504, and other responses, plus wrk's own output.
struct Wrk {
  long good = 0, cut_off = 0, others = 0;
  std::string said;
};
Wrk wrk(Town& town, const std::string& url, const std::string& method) {
  const program::Folder folder;
  const std::string script = folder.file("wrk.lua", "wrk.method = '" + method + R"('
wrk.body = wrk.method == 'PUT' and 'x' or nil
good, cut_off, others = 0, 0, 0
local threads = {}
function setup(thread) table.insert(threads, thread) end
function response(status)
  if status >= 200 and status < 300 then good = good + 1
  elseif status == 503 or status == 504 then cut_off = cut_off + 1
  else others = others + 1 end
end
function done()
  for _, t in ipairs(threads) do print(string.format('counted %d %d %d', t:get('good'), t:get('cut_off'), t:get('others'))) end
end
)");
  Wrk seen;
  seen.said =
      RealClient(town, "wrk -t 1 -c 20 -d 2 --timeout 5 -s '" + script + "' " + url).finish();
  std::smatch found;
  if (std::regex_search(seen.said, found, std::regex("counted (\\d+) (\\d+) (\\d+)"))) {
    seen.good = std::stol(found[1]);
    seen.cut_off = std::stol(found[2]);
    seen.others = std::stol(found[3]);
  }
  return seen;
}

TEST(GatewayHttp, CurlReadsWritesAppendsAndRemoves) {
  OpenGateways gateways(program::kCachedLab, {"http"});
  const std::string site = "http://" + gateways.address("http"), key = site + "/kv/a%20key";
  const program::Folder folder;
  EXPECT_EQ(curl({key}), "there is no such key\n\n404");
  EXPECT_EQ(curl({"-X", "PUT", "-d", "one", key}), "\n204");
  EXPECT_EQ(curl({"-d", "+two", key}), "\n204");
  EXPECT_EQ(curl({key}), "one+two\n200");
  EXPECT_EQ(curl({"--http1.0", key}), "one+two\n200");
  EXPECT_NE(curl({"-I", key}).find("Content-Length: 7\r\n"), std::string::npos);
  EXPECT_EQ(curl({"-X", "DELETE", key}), "\n204");
  EXPECT_EQ(curl({"-X", "DELETE", key}), "there is no such key\n\n404");
  // A body large enough for curl to send `Expect: 100-continue`, and a chunked one.
  const std::string large(1'000'000, 'v'), file = folder.file("large", large);
  EXPECT_EQ(curl({"-T", file, "-H", "Expect: 100-continue", key}), "\n204");
  EXPECT_EQ(curl({key}), large + "\n200");
  EXPECT_EQ(curl({"-T", file, "-H", "Transfer-Encoding: chunked", key}), "\n204");
  EXPECT_EQ(curl({"-T", folder.file("larger", large + large), key}),
            "the body is longer than 1048576 bytes\n\n413");
  EXPECT_EQ(curl({key, key}), large + "\n200" + large + "\n200")
      << "two requests of one connection";
  EXPECT_NE(curl({site}).find("curl -X PUT -d 1 localhost:"), std::string::npos);
  EXPECT_EQ(curl({site + "/healthz"}), "users-1 is up\n\n200");
  EXPECT_EQ(curl({"-H", "Host: evil.example", key}).substr(0, 12), "this is loca");
  EXPECT_TRUE(curl({"-H", "Host: evil.example", key}).ends_with("\n403"));
  EXPECT_TRUE(curl({"-H", "Origin: http://evil.example", key}).ends_with("\n403"));
  const std::string said = gateways.end();
  EXPECT_TRUE(std::regex_search(
      said, std::regex("gateway http: \\d+ operations, 3 cross-site requests refused\n")))
      << said;
}

TEST(GatewayHttp, WrkIsServedWhileTheStoreIsUpAndAfterItRecovers) {
  world::System system = visits::users_before_a_cache();
  for (const std::size_t server : {0, 1})
    system.groups[server].settings.emplace_back("workers", "32");
  Town town(system);
  const std::string url = "http://127.0.0.1:" + std::to_string(town.open("http")) + "/kv/a",
                    other = url + "nother";
  const auto ask = [&](const std::string& arguments) {
    return RealClient(town, "curl -s -w '\\n%{http_code}' " + arguments).finish();
  };
  const auto expect_served = [&](const std::string& method) {
    const Wrk healthy = wrk(town, url, method);
    EXPECT_GT(healthy.good, 0) << healthy.said;
    EXPECT_EQ(healthy.cut_off, 0) << healthy.said;
    EXPECT_EQ(healthy.others, 0) << healthy.said;
    EXPECT_EQ(healthy.said.find("Socket errors"), std::string::npos) << healthy.said;
  };
  ASSERT_EQ(ask("-X PUT -d x " + url) + ask("-X PUT -d kept " + other), "\n204\n204");
  expect_served("GET");
  expect_served("PUT");

  town.world.apply("partition store | cache");
  EXPECT_EQ(ask("-X PUT -d x " + url),
            "outcome unknown: the write may have been applied, or may still be\n\n504");
  // wrk keeps the wall's time. If the world stalls, wrk ends before any request has timed out.
  EXPECT_TRUE(eventually([&] {
    const Wrk cut = wrk(town, url, "PUT");
    EXPECT_EQ(cut.good, 0) << cut.said;
    EXPECT_EQ(cut.others, 0) << cut.said;
    return cut.cut_off > 0;
  }));
  EXPECT_EQ(ask(url), "the request timed out\n\n504")
      << "a write that may have been done made the cache forget it";
  EXPECT_EQ(ask(other), "kept\n200") << "this one the cache still has";

  town.world.apply("heal");
  ASSERT_TRUE(eventually([&] { return ask("-X PUT -d y " + url).ends_with("\n204"); }));
  expect_served("PUT");
}

}  // namespace
