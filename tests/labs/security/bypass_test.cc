// Ways around a policy, and places where a token must not end up.
#include "labs/engine/catalog/kinds.h"
#include "tests/labs/gateways/visitor.h"
#include "tests/labs/systems/system_run.h"

namespace systems::bypass_tests {
namespace {

// They call `front`.
const std::string kSignedIn =
    group("auth", "auth-server", 1, "settings.algorithm = 'HS256'") +
    group("users", "users", 1,
          "to = ['front', 'auth']\nsettings = { rate = 50, users = 3, header.version = '2' }");

std::string service(const std::string& name, const std::string& lines) {
  return group(name, "service", 1, lines);
}

TEST(Delegation, AGetOrPutCarriesTheCallersTokenAndNotTheServices) {
  for (const std::string lines : {"", "to = ['auth']\n"}) {
    SystemRun run(kSignedIn + service("front", lines + "on.save = ['data.get', 'data.put']") +
                  service("data", "to = ['auth']\nsettings.allow.read = 'role users'"));
    EXPECT_TRUE(run.serves(1s));
    run.apply("set data.allow.write=\"role front\"");
    EXPECT_EQ(run.measure(1s).all.answered(), 0u);
  }
}

TEST(Delegation, AGetCarriesTheMarkOfAShadow) {
  SystemRun run(kSignedIn +
                group("front", "proxy", 1, "to = ['a', 'b']\nsettings.route.look = 'a mirror b'") +
                service("a", "on.look = ['work 1ms']") + service("b", "on.look = ['data.get']") +
                service("data", "on = { read = ['db.add views 1'], write = ['db.put'] }") +
                service("db", ""));
  run.run_for(1s);
  EXPECT_GT(run.metric("data", "requests_total"), 20);
  EXPECT_EQ(run.metric("db", "requests_total"), 0);
}

TEST(Delegation, NoStoreOrSideCacheSeesAToken) {
  for (const world::Kind* kind : catalog::kinds()) {
    if (kind->calls_interfaces() || !kind->descriptor.operations.contains(core::Function::get))
      continue;
    SystemRun run(kSignedIn + service("front", "on.save = ['db.get {key} via cache', 'db.put']") +
                  group("cache", "cache", 1) + group("db", kind->name, kind->descriptor.nodes));
    run.apply("attack db listen");
    run.apply("attack cache listen");
    run.run_for(1s);
    EXPECT_EQ(run.stats.violation(), "") << kind->name;
  }
}

TEST(Delegation, NothingInFrontOfAStoreWithoutALibraryShowsItAToken) {
  const std::vector<std::string> fronts{
      group("front", "proxy", 1, "to = ['db', 'auth']"), group("front", "cache", 1, "to = ['db']"),
      service("front", "to = ['auth']\non.buy = ['db.put undo db.delete', 'bank.pay']") +
          service("bank", "on.pay = ['work 1ms']\nsettings.errors = 1")};
  for (const world::Kind* kind : catalog::kinds()) {
    if (kind->calls_interfaces() || kind->library != nullptr ||
        !kind->descriptor.operations.contains(core::Function::get))
      continue;
    for (const std::string& front : fronts) {
      SystemRun run(kSignedIn + front + group("db", kind->name, kind->descriptor.nodes));
      run.apply("attack db listen");
      run.run_for(2s);
      EXPECT_EQ(run.stats.violation(), "") << kind->name << front;
    }
  }
}

TEST(Delegation, AServiceWithoutATokenUndoesWithItsCallersButDoesNotSaveIt) {
  SystemRun run(
      kSignedIn + service("front", "on.buy = ['stock.reserve undo stock.release', 'bank.pay']") +
      service("stock", "to = ['auth']\non = { reserve = ['work 1ms'], release = ['db.put'] }") +
      service("bank", "on.pay = ['work 1ms']\nsettings.errors = 1") + service("db", ""));
  run.run_for(1s);
  EXPECT_GT(run.metric("db", "requests_total"), 20);
  run.apply("steal front disk");
  EXPECT_EQ(run.stats.violation(), "");
}

TEST(RoutePolicies, AHeaderDoesNotGetACallerAroundARole) {
  for (const std::string settings :
       {"allow.edit = 'role staff', route.new = 'app version 2 auth token'",
        "allow.edit = 'role users', route.new = 'app version 2 auth role=staff'",
        "route.edit = 'app auth role=staff', route.new = 'app version 2 auth public'",
        "route.old = 'app version 2 auth role=staff', route.new = 'app path /edit auth public'",
        "route.old = 'app version 2 auth role=staff', route.new = 'app path / auth role=users'",
        "route.old = 'app path /edit auth role=staff', route.new = 'app path /edit version 2'"}) {
    SystemRun run(
        kSignedIn + service("app", "on.edit = ['work 1ms']") +
        group("front", "proxy", 1, "to = ['app', 'auth']\nsettings = { " + settings + " }"));
    EXPECT_EQ(run.measure(1s).all.answered(), 0u) << settings;
    SystemRun promoted(run.system);
    promoted.apply("set auth.roles=users:staff");
    EXPECT_TRUE(promoted.serves(1s)) << settings;
  }
}

TEST(GuardedStores, HaveNothingInFrontThatKnowsNoTokens) {
  const std::string guarded =
      service("app", "to = ['auth']") + group("proxy", "proxy", 1, "to = ['app']");
  for (const std::string line : {"to = ['app']", "to = ['proxy']"})
    for (const std::string kind : {"cache", "backup"}) {
      const std::string front = kind == "cache"
                                    ? group("front", kind, 1, line)
                                    : service("front", "") + group("copy", kind, 1, line);
      EXPECT_PRED_FORMAT2(testing::IsSubstring, "the store behind `app`",
                          refusal(kSignedIn + guarded + front));
    }
  EXPECT_EQ(refusal(kSignedIn + service("front", "to = ['auth', 'middle']") +
                    group("middle", "cache", 1, "to = ['db']") + group("db", "raft", 1)),
            "");
}

TEST(GuardedStores, AStreamJobWritesWithItsOwnToken) {
  const std::string around =
      kSignedIn + group("front", "queue", 1, "to = ['job']") + service("db", "") +
      service("app", "to = ['auth', 'db']\nsettings.allow.write = 'role job'");
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "needs a token for `app`",
                      refusal(around + group("job", "stream-job", 1, "to = ['app']")));
  SystemRun run(around + group("job", "stream-job", 1, "to = ['app', 'auth']"));
  run.run_for(6s);
  EXPECT_GT(run.metric("db", "requests_total"), 10);
}

TEST(GuardedStores, ACellRouterMovesUsersWithATokenThatItLendsToNobody) {
  SystemRun run(kSignedIn + group("front", "cell-router", 1, "to = ['app', 'auth']") +
                service("app", "to = ['auth']\ncells = 2") +
                group("strangers", "users", 1, "to = ['front']\nsettings.active = false"));
  run.run_for(1s);
  run.apply("send front move k1 2");
  EXPECT_EQ(run.measure(1s).all.failed, 0u);
  EXPECT_EQ(run.metric("front", "cell_moves_total"), 1);
  run.apply("send strangers get k1");
  run.run_for(1s);
  EXPECT_EQ(run.metric("strangers", "user_errors_total"), 1);
}

const std::string kCachedEcho =
    "[disk]\nfiles = false\n" +
    group("users", "users", 1,
          "to = ['front']\nsettings = { active = false, deadline = '20s', to.front.timeout = '20s' "
          "}") +
    group("front", "proxy", 1,
          "to = ['app']\nsettings = { route.echo = 'app cache 1h', to.app.timeout = '20s' }") +
    service("app", "on.echo = ['memory.put', 'memory.get']");

TEST(CachedCalls, DifferByTheValueThatACommandOrAHandlerChooses) {
  SystemRun run(kCachedEcho + service("job", "on.every-1s = ['front.echo q a', 'front.echo q b']"));
  for (const std::string value : {"one", "two", "one"}) {
    run.apply("send users call echo q " + value);
    run.run_for(1s);
  }
  EXPECT_EQ(run.metric("app", "requests_total"), 4);
}

TEST(RealClients, GetTheAnswerToTheirOwnBodyAndCannotPoseAsAShadow) {
  visits::Town town(parse(kCachedEcho));
  visits::Visitor client = town.visitor(town.open("http"));
  for (const auto& [body, headers] :
       {std::pair{"one", ""}, {"two", ""}, {"six", "Shadow: true\r\n"}}) {
    client.say(
        std::string("POST /api/echo/q HTTP/1.1\r\nHost: localhost\r\nContent-Length: 3\r\n") +
        headers + "\r\n" + body);
    client.hear("\r\n\r\n");
    EXPECT_EQ(client.hear_bytes(3), body);
  }
}

}  // namespace
}  // namespace systems::bypass_tests
