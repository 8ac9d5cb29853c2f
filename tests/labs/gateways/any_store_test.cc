// Every kind of store behind the RESP, HTTP and memcached gateways, and every template behind HTTP.
#include <gtest/gtest.h>

#include "labs/engine/catalog/labs.h"
#include "labs/engine/catalog/templates.h"
#include "labs/guide/system_toml.h"
#include "labs/text/strings.h"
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

std::string parameter_name(const testing::TestParamInfo<std::string>& info) {
  return strings::replace_all(info.param, "-", "_");
}
INSTANTIATE_TEST_SUITE_P(, GatewayToAnyStore, testing::ValuesIn(store_kinds()), parameter_name);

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

// Sends what this `curl` command would, and returns the response.
std::string curl(visits::Town& town, const std::string& command) {
  const auto words =
      strings::split_nonempty<std::string>(command.substr(0, command.find('#')), ' ');
  std::string method, body;
  for (std::size_t i = 0; i + 1 < words.size(); ++i) {
    if (words[i] == "-X") method = words[i + 1];
    if (words[i] == "-d") body = words[i + 1];
  }
  if (method.empty()) method = body.empty() ? "GET" : "POST";
  const std::string& url = words.back();
  visits::Visitor visitor =
      town.visitor(static_cast<std::uint16_t>(std::stoi(url.substr(url.find(':') + 1))));
  visitor.say(method + " " + url.substr(url.find('/')) +
              " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: " +
              std::to_string(body.size()) + "\r\n\r\n" + body);
  return visitor.hear_out();
}

void expect_working_examples(world::System system) {
  system.disk.files = false;
  visits::Town town(system, std::chrono::milliseconds(0));
  town.world.apply("load off");
  const std::string page = curl(town, "curl localhost:" + std::to_string(town.open("http")) + "/");
  const bool needs_token = page.find("\n401: ") != page.npos;
  std::size_t examples = 0;
  for (const std::string& line : strings::split<std::string>(page, '\n')) {
    if (!line.starts_with("  curl ")) continue;
    ++examples;
    std::string response;
    // An attempt that timed out may have left siblings, or have removed the key.
    const auto works = [&] {
      response = curl(town, line);
      return response.starts_with("HTTP/1.1 2") || response.starts_with("HTTP/1.1 300") ||
             response.ends_with("there is no such key\n") ||
             (needs_token && response.starts_with("HTTP/1.1 401"));
    };
    EXPECT_TRUE(visits::run_until_true(town, works)) << line << "\n" << response;
  }
  EXPECT_GT(examples, 1u) << page;
}

using FrontPageOfStore = testing::TestWithParam<std::string>;
INSTANTIATE_TEST_SUITE_P(, FrontPageOfStore, testing::ValuesIn(store_kinds()), parameter_name);

TEST_P(FrontPageOfStore, EachExampleWorks) {
  expect_working_examples(idle_users_before(GetParam()));
}

std::vector<std::string> systems_with_clients() {
  std::vector<std::string> names{"everything-at-once"};
  const auto is_client = [](const world::Group& group) { return group.kind->takes_operations; };
  for (const catalog::Template& item : catalog::templates())
    if (std::ranges::any_of(catalog::system_from_template(item).groups, is_client))
      names.emplace_back(item.name);
  return names;
}

using FrontPageOfSystem = testing::TestWithParam<std::string>;
INSTANTIATE_TEST_SUITE_P(, FrontPageOfSystem, testing::ValuesIn(systems_with_clients()),
                         parameter_name);

TEST_P(FrontPageOfSystem, EachExampleWorks) {
  expect_working_examples(catalog::load_lab(GetParam()).system);
}

}  // namespace
}  // namespace any_store
