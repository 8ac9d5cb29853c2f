// "Will it hold?" for systems with handlers, compared with the knees that a review measures.
#include <gtest/gtest.h>

#include "labs/analysis/capacity/capacity.h"
#include "labs/analysis/review/review.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/catalog/templates.h"
#include "labs/text/strings.h"

namespace {

review::Design template_design(const std::string& name,
                               const std::vector<std::string>& settings = {}) {
  const auto found = std::ranges::find(catalog::templates(), name, &catalog::Template::name);
  const std::string text =
      review::with_entries("# Template\n", review::kRequirementsBlock, {{"load", "200/s"}});
  review::Design design =
      review::read_design(name, review::with_block(text, review::kSystemBlock, found->system));
  guide::apply_settings(design.system, settings);
  return design;
}

catalog::GroupLoad load_of(const world::System& system, const std::string& group) {
  return catalog::estimate_capacity(system).groups[system.find(group) - system.groups.data()];
}

TEST(CapacityOfHandlers, FollowsWeightsCallsCachesAndTopics) {
  const world::System shop = template_design("shop").system;
  EXPECT_NEAR(load_of(shop, "catalog").offered, 180, 0.01);
  EXPECT_NEAR(load_of(shop, "payment").offered, 20, 0.01);
  EXPECT_NEAR(load_of(shop, "payment").capacity, 16 / (0.021 + 2 * 3e-6), 0.01);
  EXPECT_NEAR(load_of(shop, "mail").offered, 20, 0.01);
  EXPECT_NEAR(load_of(shop, "products").offered, 20, 1) << "each edit, and one miss after it";
}

TEST(CapacityOfHandlers, AWorkerIsHeldUntilTheLastWork) {
  const auto capacity = [](const std::string& steps) {
    return load_of(template_design("shop", {"inventory.on.reserve=" + steps}).system, "inventory")
        .capacity;
  };
  EXPECT_NEAR(capacity("work 1ms; payment.charge"), 16 / (0.002 + 4 * 3e-6), 0.01);
  EXPECT_NEAR(capacity("payment.charge; work 1ms"), 16 / 0.025, 0.01);
}

TEST(CapacityOfHandlers, FollowsRoutes) {
  const auto offered = [](const std::string& route, const std::string& group) {
    return load_of(template_design("functional-partitioning", {"gateway.route." + route}).system,
                   group)
        .offered;
  };
  EXPECT_NEAR(offered("detour=orders.order path /browse", "orders"), 80, 0.01);
  EXPECT_NEAR(offered("browse=catalog cache 10s", "catalog"), 70 / 8.0, 0.01);
}

TEST(CapacityOfHandlers, SaysWhatItDoesNotKnow) {
  for (const auto& [name, group] :
       {std::pair("news-feed", "db"), std::pair("partitioned-primaries", "db"),
        std::pair("vertical-partitioning", "names")}) {
    world::System system = template_design(name).system;
    guide::apply_settings(system, {std::string(group) + ".machine.cores=2"});
    EXPECT_EQ(system.groups[catalog::estimate_capacity(system).unknown.value()].name, group);
  }
}

TEST(CapacityOfHandlers, EveryTemplateWithUsersGetsAnAnswer) {
  for (const catalog::Template& entry : catalog::templates()) {
    const auto estimate =
        catalog::estimate_capacity(template_design(std::string(entry.name)).system);
    EXPECT_EQ(estimate.first || estimate.unknown, estimate.offered > 0 || estimate.own_pace)
        << entry.name;
  }
}

TEST(CapacityOfHandlers, AStoreThatNeedsItsCacheHoldsLessWhileThatIsCold) {
  const review::Design design = template_design("web-shop");
  const catalog::Capacity estimate = catalog::estimate_capacity(design.system);
  EXPECT_NEAR(estimate.holds_cold.value(), 400, 0.01);
  EXPECT_GT(estimate.holds, 1500);
}

class MeasuredKnee : public testing::TestWithParam<std::string> {};

TEST_P(MeasuredKnee, IsWithinAFifthOfTheEstimate) {
  review::Design design = template_design(GetParam());
  const catalog::Capacity estimate = catalog::estimate_capacity(design.system);
  if (GetParam() == "autoscaled-service") design.assumptions.warm_up = std::chrono::seconds(30);
  const review::LoadTest measured = review::run_load_test(design);
  EXPECT_FALSE(estimate.unknown);
  EXPECT_NEAR(estimate.holds, measured.knee, 0.2 * measured.knee) << measured.saturates;
}
INSTANTIATE_TEST_SUITE_P(
    Templates, MeasuredKnee,
    testing::Values("shop", "web-shop", "sharded-store", "replicated-partitions", "url-shortener",
                    "functional-partitioning", "cached-service", "autoscaled-service"),
    [](const auto& test) { return strings::replace_all(test.param, "-", "_"); });

}  // namespace
