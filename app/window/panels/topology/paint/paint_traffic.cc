// What a link between circles shows besides its messages: retries, failures and a request's path.
#include "app/window/panels/topology/paint/paint.h"
#include "app/window/widgets/widgets.h"

namespace window {

Color color_of_retries() { return theme().series[3]; }

// Retries and failures are strands on the outer side of the line, as wide as their share of it.
float paint_retry_and_failure_shares(ImDrawList& list, const DrawnFlow& flow, float strength) {
  if (flow.rate <= 0 || flow.again + flow.failed <= 0) return flow.width;
  const float rest =
      std::max(px(1), flow.width * static_cast<float>(1 - (flow.again + flow.failed) / flow.rate));
  const Point side = right_normal(flow.a, flow.b);
  float at = rest / 2 + px(1);
  for (const bool again : {true, false}) {
    const double rate = again ? flow.again : flow.failed;
    if (rate <= 0) continue;
    const float width =
        std::max(px(1.6f), flow.width * static_cast<float>(std::min(1.0, rate / flow.rate)));
    const Point a = flow.a + side * (at + width / 2), b = flow.b + side * (at + width / 2);
    if (again) paint_dashed(list, a, b, faded(color_of_retries(), strength), width, 3);
    else list.AddLine(to_imvec(a), to_imvec(b), faded(theme().bad, strength), width);
    if (ui().probes != nullptr)
      add_test_probe((again ? "retries:" : "failures:") + std::to_string(flow.from) + ">" +
                         std::to_string(flow.to),
                     to_imvec(a), to_imvec(a));
    at += width + px(1);
  }
  return rest;
}

void paint_hop(ImDrawList& list, const DrawnRequestHop& hop) {
  const Point way = hop.last_direction(), base = hop.b - way * px(12),
              side = right_normal({}, way) * px(6);
  Route{hop.a, base, hop.corners}.for_each_leg([&](Point a, Point b) {
    list.AddLine(to_imvec(a), to_imvec(b), faded(theme().accent, 0.22f), px(16));
    list.AddLine(to_imvec(a), to_imvec(b), theme().accent, px(2));
  });
  list.AddTriangleFilled(to_imvec(hop.b), to_imvec(base + side), to_imvec(base - side),
                         theme().accent);
  add_test_probe("way:" + std::to_string(hop.from) + ">" + std::to_string(hop.to), to_imvec(base),
                 to_imvec(base));
}

}  // namespace window
