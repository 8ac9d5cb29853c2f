// The systems that ship as templates do what they say.
#include "labs/engine/catalog/templates.h"

#include "labs/analysis/fuzz/system_target.h"
#include "labs/analysis/requests/requests.h"
#include "labs/engine/record/recording.h"
#include "mechanisms/core/key_fact.h"
#include "tests/labs/systems/system_run.h"

namespace systems {
namespace {

world::System template_system(const std::string& name,
                              const std::vector<std::string>& settings = {}) {
  world::System system = catalog::load_lab(name).system;
  guide::apply_settings(system, settings);
  return system;
}

// The keys with this prefix that a group has, from what its nodes report.
class StoredKeys : public record::Listener {
 public:
  StoredKeys(SystemRun& run, std::string prefix) : prefix_(std::move(prefix)) {
    run.world.add_listener(this);
  }
  void on_name(record::NameId, std::string_view) override {}
  void on_event(const record::Event& event, core::BytesView body) override {
    if (event.kind != record::EventKind::fact) return;
    const auto fact = core::decode<core::KeyFact>(body);
    if (fact.proposed || !fact.key.starts_with(prefix_)) return;
    const std::string id = fact.key.substr(prefix_.size());
    values[id] = fact.value;
    if (fact.value.empty()) ids.erase(id);
    else ids.insert(id);
  }
  std::set<std::string> ids;
  std::map<std::string, std::string> values;

 private:
  std::string prefix_;
};

TEST(Templates, EachIsWrittenAndReadBackUnchanged) {
  for (const catalog::Template& item : catalog::templates()) {
    const world::System system = catalog::system_from_template(item);
    const std::string text = guide::format_system_toml(system);
    const world::System again = parse(text);
    EXPECT_EQ(guide::format_system_toml(again), text);
    ASSERT_EQ(again.groups.size(), system.groups.size()) << item.name;
    for (std::size_t i = 0; i < system.groups.size(); ++i) {
      const world::SettingValues &before = system.groups[i].settings,
                                 &after = again.groups[i].settings;
      EXPECT_TRUE(std::ranges::is_permutation(before, after))
          << item.name << ": " << system.groups[i].name;
    }
  }
}

TEST(Shop, ItsGatewayIsNotMistakenForTheLimitsOfRealClients) {
  const world::System shop = template_system("shop", {"gateway.count=3", "gateway.clients=7"});
  EXPECT_EQ(shop.find("gateway")->count, 3u);
  EXPECT_EQ(shop.gateway.clients, 7u);
}

TEST(Shop, IsHealthy) { EXPECT_TRUE(SystemRun(template_system("shop")).is_healthy(5s)); }

// A shared machine can stall for longer than a timeout.
double excused_share() { return OnLoopback::is_on ? 0.2 : 0; }

TEST_IN_BOTH_WORLDS(Shop, WithPaymentDownCheckoutsFailBrowsingWorksAndStockIsReleased) {
  SystemRun run(template_system("shop"));
  StoredKeys reserved(run, "reserved:"), orders(run, "order:");
  run.run_for(3s);
  run.apply("crash payment");
  const outcome::Outcome measured = run.measure(4s);
  EXPECT_EQ(requests_to(measured, "checkout").answered(), 0u);
  EXPECT_TRUE(requests_to(measured, "checkout").reason.starts_with("`payment`"));
  EXPECT_LE(requests_to(measured, "browse").failed_share(), excused_share());
  run.apply("load off");
  run.run_for(8s);
  EXPECT_GT(run.metric("orders", "service_compensations_total"), 50);
  EXPECT_GT(orders.ids.size(), 20u);
  EXPECT_EQ(reserved.ids, orders.ids);
}

TEST_IN_BOTH_WORLDS(Shop, BrowsingFallsBackWithoutRecommendations) {
  SystemRun run(template_system("shop"));
  run.run_for(2s);
  run.apply("crash recommendations");
  EXPECT_TRUE(run.serves());
  EXPECT_GT(run.metric("catalog", "service_fallbacks_total"), 400);
}

// The orders without a mail, after the log was down and the order services crashed meanwhile.
std::size_t orders_without_mail(const std::string& publish, bool checkouts_succeed) {
  SystemRun run(template_system(
      "shop",
      {"mail.on.events.placed=memory.put mail:{id}",
       "orders.on.checkout=inventory.reserve & payment.charge; order-store.put order:{id}; " +
           publish}));
  StoredKeys orders(run, "order:"), mails(run, "mail:");
  run.run_for(3s);
  run.apply("crash events");
  const double failed = requests_to(run.measure(2s), "checkout").failed_share();
  EXPECT_EQ(failed <= excused_share(), checkouts_succeed) << failed;
  for (const char* command : {"crash orders", "load off", "restart orders", "restart events"})
    run.apply(command);
  run.run_for(12s);
  EXPECT_GT(orders.ids.size(), 50u);
  EXPECT_TRUE(std::ranges::includes(orders.ids, mails.ids)) << "a mail without an order";
  return orders.ids.size() - mails.ids.size();
}

TEST_IN_BOTH_WORLDS(Shop, WithAnOutboxEveryMailFollows) {
  EXPECT_EQ(orders_without_mail("events.publish placed via outbox", true), 0u);
}

TEST_IN_BOTH_WORLDS(Shop, WithoutAnOutboxMailsAreLost) {
  EXPECT_GT(orders_without_mail("events.publish placed", false), 0u);
}

TEST_IN_BOTH_WORLDS(Shop, TheStreamsTotalsEqualTheStoresThroughCrashes) {
  SystemRun run(template_system("shop", {"users.request.browse=0", "users.rate=50"}));
  StoredKeys orders(run, "order:"), windows(run, "k");
  for (const char* command :
       {"mark calm", "crash sales-stream-worker", "restart all", "crash sales", "restart all",
        "partition events -> orders", "heal", "load off"}) {
    run.apply(command);
    run.run_for(1200ms);
  }
  run.run_for(3s);
  std::map<std::string, int> stored, counted;
  for (const auto& [id, product] : orders.values) ++stored[product];
  for (const auto& [window, result] : windows.values)
    counted["k" + window.substr(0, window.find(':'))] += std::stoi(result);
  EXPECT_GT(orders.ids.size(), 150u);
  EXPECT_EQ(counted, stored);
  EXPECT_EQ(run.stats.violation(), "");
}

// The trace of one checkout, sent by hand after this command.
struct TracedCheckout {
  explicit TracedCheckout(const std::string& command) {
    SystemRun run(template_system("shop", {"users.active=false"}));
    world::World& world = run.world;
    record::RunHeader header;
    header.nodes = world.nodes();
    record::Recording recording(header);
    world.add_listener(&recording);
    world.run_for(3s);
    world.apply(command);
    world.apply("send users call checkout");
    world.run_for(2s);
    world.remove_listener(&recording);
    timeline::Timeline line(recording);
    while (!line.catch_up(1s)) {}
    requests::RequestIndex index;
    while (!index.scan_more_rows(recording, recording.size())) {}
    trace = requests::trace_request(line, index.all().at(0));
    for (const requests::Hop& hop : trace.hops)
      edges.insert(recording.node(hop.from)->group + ">" + recording.node(hop.to)->group);
  }
  requests::Trace trace;
  std::set<std::string> edges;
};

TEST_IN_BOTH_WORLDS(Shop, ACheckoutsTraceHasEveryHop) {
  const TracedCheckout checkout("mark nothing");
  for (const char* edge :
       {"users>gateway", "gateway>orders", "orders>inventory", "inventory>stock", "orders>payment",
        "orders>order-store", "order-store-relay>events", "events>mail"})
    EXPECT_TRUE(checkout.edges.contains(edge)) << edge;
  EXPECT_EQ(checkout.trace.reason, "");
}

TEST(Shop, AFailedCheckoutsTraceNamesItsReason) {
  EXPECT_TRUE(TracedCheckout("crash payment")
                  .trace.sentence.ends_with("`payment` does not answer in time"));
}

TEST(Shop, ItsGuaranteesFollowFromItsParts) {
  const auto holds = [](const world::System& system, const std::string& endpoint,
                        core::Property property) {
    for (const core::Guarantee& guarantee : check::user_guarantees(system))
      if (guarantee.endpoint == endpoint && guarantee.property == property) return guarantee.holds;
    ADD_FAILURE() << endpoint << " says nothing about " << core::name_of(property);
    return false;
  };
  using enum core::Property;
  const world::System shop = template_system("shop");
  EXPECT_TRUE(holds(shop, "checkout", published));
  EXPECT_TRUE(holds(shop, "checkout", durable));
  EXPECT_TRUE(holds(shop, "browse", available))
      << "recommendations have one node, but are optional";
  EXPECT_FALSE(holds(shop, "edit", durable));
  EXPECT_FALSE(holds(template_system("shop", {"payment.count=1"}), "checkout", available));
  EXPECT_FALSE(
      holds(template_system("shop", {"orders.on.checkout=inventory.reserve & payment.charge; "
                                     "order-store.put; events.publish placed"}),
            "checkout", published));
}

TEST(Templates, EachKeepsItsGuaranteesUnderFaults) {
  for (const catalog::Template& item : catalog::templates()) {
    const auto target = check::make_system_target("", catalog::system_from_template(item));
    const check::FuzzResult run = check::run_plan(check::make_plan(target, 1, {}));
    EXPECT_EQ(run.failure, check::FuzzResult::Failure::none) << item.name << ": " << run.reason;
  }
}

TEST_IN_BOTH_WORLDS(NightlyJob, RunsOnceEachNightAlthoughASchedulerCrashes) {
  SystemRun run(template_system("nightly-job"));
  StoredKeys nights(run, "night:");
  run.run_for(7s);
  EXPECT_EQ(run.metric("jobs", "service_timer_runs_total"), 3);
  run.apply("crash " + run.nodes_of("jobs")[0]);
  run.run_for(6s);
  EXPECT_EQ(run.metric("jobs", "service_timer_runs_total"), 6);
  EXPECT_EQ(nights.ids.size(), 6u);
}

}  // namespace
}  // namespace systems
