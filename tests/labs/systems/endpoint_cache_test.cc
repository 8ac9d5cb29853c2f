// Caches that keep the answers of a service's endpoints: in front of it, or beside its caller.
#include "tests/labs/systems/system_run.h"

namespace systems::endpoint_caches {
namespace {

const std::string kCatalog = group("catalog", "service", 1,
                                   "on.view = 'db.get item:{key}'\n"
                                   "on.edit = 'db.put item:{key} {value}'\n"
                                   "on.cart = 'db.get cart:{user}'") +
                             group("db", "raft", 1);

std::string users(const std::string& settings = "active = false") {
  return group("users", "users", 1, "to = ['front']\nsettings = { " + settings + " }");
}
const std::string kInFront = group("front", "cache", 2, "to = ['catalog']");
const std::string kBehindAProxy =
    group("front", "cache", 2, "to = ['lb']") + group("lb", "proxy", 1, "to = ['catalog']");
const std::string kBesideTheCaller = group("front", "service", 1,
                                           "on.view = 'catalog.view via hot'\non.edit = "
                                           "'catalog.edit via hot'\non.cart = 'catalog.cart'") +
                                     group("hot", "cache", 2);

std::string result_of(SystemRun& run, const std::string& request) {
  run.stats.begin_step();
  run.apply("send users call " + request);
  run.run_for(300ms);
  return run.stats.last_value_read();
}

TEST_IN_BOTH_WORLDS(EndpointCache, AsksOnceForEachKeyUntilACallMayHaveChangedIt) {
  for (const std::string& front : {kInFront, kBehindAProxy, kBesideTheCaller}) {
    SCOPED_TRACE(front);
    SystemRun run(users() + front + kCatalog);
    run.run_for(1s);
    for (const char* edit : {"edit a 1", "edit b 2"}) result_of(run, edit);
    for (int i = 0; i < 2; ++i) {
      EXPECT_EQ(result_of(run, "view a"), "1");
      EXPECT_EQ(result_of(run, "view b"), "2");
    }
    EXPECT_EQ(run.metric("catalog", "requests_total"), 4);
    result_of(run, "edit a 3");
    EXPECT_EQ(result_of(run, "view a"), "3");
    EXPECT_EQ(result_of(run, "view b"), "2");
    EXPECT_EQ(run.metric("catalog", "requests_total"), 6);
  }
}

TEST(EndpointCache, ServesWhileTheServiceIsDownButNeverAnAnswerThatKnowsItsUser) {
  for (const auto& [request, is_cached] :
       {std::pair("request.cart = 0", true), std::pair("request.view = 0", false)}) {
    SystemRun run(users("rate = 100, keys.count = 5, request.edit = 0, " + std::string(request)) +
                  kInFront + kCatalog);
    run.run_for(2s);
    run.apply("crash catalog");
    run.run_for(100ms);
    EXPECT_EQ(run.measure(2s).all.answered() > 0, is_cached) << request;
  }
}

TEST(EndpointCache, SaysWhyAnAnswerCannotBeKept) {
  const std::pair<std::string, std::string> mistakes[] = {
      {group("front", "service", 1, "on.cart = 'catalog.cart via hot'") + group("hot", "cache", 1) +
           kCatalog,
       "depends on more than the key"},
      {group("front", "service", 1, "on.view = 'catalog.view via hot'") + group("hot", "cache", 1) +
           group("catalog", "service", 1, "to = ['auth']\non.view = 'memory.get'") +
           group("auth", "auth-server", 1),
       "or on a token"},
      {kInFront + group("catalog", "service", 1, "on.me = 'memory.get {user}'"),
       "nothing to cache"}};
  for (const auto& [system, reason] : mistakes)
    EXPECT_NE(refusal(users() + system).find(reason), std::string::npos)
        << refusal(users() + system);
}

}  // namespace
}  // namespace systems::endpoint_caches
