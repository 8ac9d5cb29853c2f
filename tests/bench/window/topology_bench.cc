// The topology view with a hundred nodes and 5,000 messages in flight: alone, with a space-time
// diagram of 20,000 events, and partitioned in half. Folding and submitting it to a draw list is
// compared with a bare loop that submits the same shapes. Nothing is rendered.
#include "tests/bench/bench.h"
#include "tests/bench/flood.h"

namespace bench {
namespace {

using namespace window;
const int kRounds = scaled(200);

void add(Report& report, const std::string& what, const Cost& cost, const std::string& goal) {
  report.add({what + ", fold and submit", cost.whole_ms, "ms", ""});
  report.add({what + ", bare loop of the same shapes", cost.bare_ms, "ms", ""});
  report.add({what + " / bare", cost.times(), "", goal});
}

}  // namespace

void topology_bench(Report& report) {
  Flood flood(100, 50);
  flood.play(std::chrono::milliseconds(40));
  {
    const RunView view = flood.view();
    const Sight single(view), traffic_between(view, 1);
    const Cost cost = topology_cost(view, single, kRounds);
    report.add({"messages in the topology", static_cast<double>(cost.messages), "", ""});
    add(report, "topology", cost, "<= 2");
    const Cost flowing = topology_cost(view, traffic_between, kRounds);
    report.add({"flows in the topology", static_cast<double>(flowing.lines), "", ""});
    add(report, "topology as flows", flowing, "");
    Below below(view);
    report.add(
        {"events in the space-time diagram below it", static_cast<double>(below.events()), "", ""});
    add(report, "topology and space-time", topology_cost(view, single, kRounds, below.also()),
        "<= 2");
  }
  // Partition the nodes in half: 2,500 links, cut in both directions.
  flood.play(std::chrono::milliseconds(10), {"partition N1..N50 | N51..N100"});
  const RunView view = flood.view();
  const Cost cut = topology_cost(view, Sight(view), kRounds);
  report.add({"links cut, both ways", static_cast<double>(view.moment.links.size()), "", ""});
  report.add({"dashes, crosses", static_cast<double>(cut.lines), "", ""});
  add(report, "topology cut in half", cut, "<= 2");
}

}  // namespace bench
