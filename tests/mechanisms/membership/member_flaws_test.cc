// Each known bug of a member, and which promise it breaks.
#include <gtest/gtest.h>

#include "tests/mechanisms/membership/members.h"

namespace membership {
namespace {

struct Flaw {
  std::string name;
  bool Flaws::*bug;
  DetectorType detector;
  void (*story)(Members&);
  std::string broken;
};

void a_heartbeat_is_under_way_for_long(Members& m) {
  m.run_for(1s);
  m.delay = [](core::NodeId from, core::NodeId) { return from == 2 ? 900ms : 1ms; };
  m.run_for(250ms);
  m.delay = [](core::NodeId, core::NodeId) { return 1ms; };
  m.run_for(2s);
}
// It is unreachable for a while, and then the network heals.
void one_is_cut_off_and_comes_back(Members& m) {
  m.run_for(1s);
  for (const core::NodeId other : {1, 2, 3}) m.cut(4, other);
  m.run_for(5s);
  m.heal();
  m.run_for(5s);
}
void one_is_cut_off_and_restarts(Members& m) {
  one_is_cut_off_and_comes_back(m);
  m.crash(4);
  m.run_for(100ms);
  m.restart(4);
  m.run_for(100ms);
}

std::vector<Flaw> flaws() {
  return {
      {"count_old_heartbeats", &Flaws::count_old_heartbeats, DetectorType::heartbeat,
       a_heartbeat_is_under_way_for_long,
       "An old heartbeat of node 2 was counted as a sign of life"},
      {"accept_stale_updates", &Flaws::accept_stale_updates, DetectorType::swim,
       one_is_cut_off_and_comes_back, "Stale news about node"},
      {"forget_incarnation", &Flaws::forget_incarnation, DetectorType::swim,
       one_is_cut_off_and_restarts, "knows of a later incarnation of node 4 than node 4 itself"},
      {"no_refutation", &Flaws::no_refutation, DetectorType::swim, one_is_cut_off_and_comes_back,
       "alarmed"}};
}

// The invariant violation, or a report that some node still considers a live node dead.
std::string wrong(Members& m) {
  if (!m.broken().empty()) return m.broken();
  for (const core::NodeId id : m.ids)
    if (m[id].role_info().role == "alarmed") return "alarmed";
  return "";
}

class MemberFlaws : public testing::TestWithParam<Flaw> {};

TEST_P(MemberFlaws, IsCaught) {
  Settings settings = with(GetParam().detector);
  settings.flaws.*GetParam().bug = true;
  Members m(4, settings);
  GetParam().story(m);
  EXPECT_NE(wrong(m).find(GetParam().broken), std::string::npos) << wrong(m);
}

TEST_P(MemberFlaws, IsTheOnlyCause) {
  Members m(4, with(GetParam().detector));
  GetParam().story(m);
  EXPECT_EQ(wrong(m), "");
}

INSTANTIATE_TEST_SUITE_P(Each, MemberFlaws, testing::ValuesIn(flaws()),
                         [](const auto& item) { return item.param.name; });

}  // namespace
}  // namespace membership
