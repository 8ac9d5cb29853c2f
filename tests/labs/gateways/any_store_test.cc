// Every kind of store behind the RESP, HTTP and memcached gateways.
#include <gtest/gtest.h>

#include "labs/engine/catalog/labs.h"
#include "labs/guide/system_toml.h"
#include "visitor.h"

namespace any_store {
namespace {

std::vector<std::string> store_kinds() {
  std::vector<std::string> names;
  for (const world::Kind* kind : catalog::kinds_and_forms())
    if (kind->descriptor.operations.contains(core::Function::get)) names.push_back(kind->name);
  return names;
}

world::System idle_users_before(const std::string& name) {
  const std::string count = std::to_string(catalog::require_kind(name)->descriptor.nodes);
  return guide::parse_system_toml(
      "disk.files = false\n"
      "group = [{name = 'db', kind = '" +
          name + "', count = " + count +
          "}, {kind = 'users', to = ['db'], settings = {active = false}}]",
      catalog::kind_resolver());
}

class GatewayToAnyStore : public testing::TestWithParam<std::string> {
 protected:
  // The store may still be electing a leader, and a replica may lag.
  testing::AssertionResult answers(const std::string& protocol, const std::string& request,
                                   const std::string& expected) {
    if (!ports_.contains(protocol)) ports_[protocol] = town_.open(protocol);
    std::string response;
    const auto is_expected = [&] {
      visits::Visitor visitor = town_.visitor(ports_[protocol]);
      visitor.say(request);
      response = visitor.hear_out();
      return response.find(expected) != response.npos;
    };
    if (visits::run_until_true(town_, is_expected)) return testing::AssertionSuccess();
    return testing::AssertionFailure() << request << response;
  }

 private:
  visits::Town town_{idle_users_before(GetParam()), std::chrono::milliseconds(1500)};
  std::map<std::string, std::uint16_t> ports_;
};
INSTANTIATE_TEST_SUITE_P(, GatewayToAnyStore, testing::ValuesIn(store_kinds()),
                         [](const testing::TestParamInfo<std::string>& kind) {
                           std::string name = kind.param;
                           std::ranges::replace(name, '-', '_');
                           return name;
                         });

TEST_P(GatewayToAnyStore, WritesReadsAndDeletes) {
  EXPECT_TRUE(answers("resp", "SET a one\r\nQUIT\r\n", "+OK\r\n+OK\r\n"));
  EXPECT_TRUE(answers("resp", "GET a\r\nQUIT\r\n", "$3\r\none\r\n"));
  const bool deletes =
      catalog::require_kind(GetParam())->descriptor.operations.contains(core::Function::del);
  EXPECT_TRUE(answers("resp", "DEL a\r\nGET a\r\nQUIT\r\n",
                      deletes ? "$-1\r\n" : "does not support this: delete"));

  const std::string headers = " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n";
  EXPECT_TRUE(answers("http", "PUT /kv/b" + headers + "Content-Length: 3\r\n\r\ntwo", " 204 "));
  EXPECT_TRUE(answers("http", "GET /kv/b" + headers + "\r\n", "\r\n\r\ntwo"));

  EXPECT_TRUE(answers("memcached", "set c 0 0 5\r\nthree\r\nquit\r\n", "STORED\r\n"));
  EXPECT_TRUE(answers("memcached", "get c\r\nquit\r\n", "\r\nthree\r\n"));
}

}  // namespace
}  // namespace any_store
