// Client requests: their latencies, the slowest ones, and where one request spent its time.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "app/window/panels/key_history.h"
#include "app/window/shell/view.h"
#include "app/window/widgets/ui_context.h"
#include "labs/analysis/requests/latency_histogram.h"
#include "labs/analysis/requests/requests.h"

namespace window {

class RequestsPanel {
 public:
  void draw(const RunView& view, Selection& selection, ActionQueue& actions);

 private:
  void sync_with_run(const RunView& view);
  void draw_latencies(const RunView& view, float width);
  void draw_latency_bins(const std::vector<requests::LatencyBin>& bars, std::size_t each, ImVec2 at,
                         float step, float tall) const;
  void draw_slowest(const RunView& view, float width);
  void draw_key_history(const RunView& view, Selection& selection, ActionQueue& actions);
  void draw_trace(const RunView& view, Selection& selection, ActionQueue& actions);
  void draw_waterfall(const RunView& view, Selection& selection, ActionQueue& actions);
  void draw_wait_row(const RunView& view, const requests::Hop& hop) const;
  void draw_hop(const RunView& view, const requests::Hop& hop, Selection& selection,
                ActionQueue& actions);
  void draw_waterfall_bar(ImVec2 at, float tall, core::Time from, core::Time to, Color color,
                          bool waiting = false) const;
  void draw_legend(ImVec2 at) const;
  static void paint_waiting_bar(ImVec2 least, ImVec2 greatest, Color ink);
  std::size_t traced_request() const;  // The request being traced; kNone if there is none.

  std::uint64_t line_ = 0;
  requests::RequestIndex index_;
  core::Time counted_at_{};
  std::size_t counted_ = 0;
  requests::LatencyHistogram lengths_;  // Latencies of requests started in the last few seconds.
  // The histogram bar that the user clicked.
  std::optional<requests::LatencyHistogram::BinRange> bin_;
  std::optional<std::size_t> chosen_;  // The request that the user clicked.
  std::optional<requests::Trace> trace_;
  std::size_t traced_ = timeline::kNone, traced_end_ = 0, traced_rows_ = 0;
  std::vector<std::size_t> order_;  // The trace's hops, from top to bottom.
  core::Time traced_at_{};
  std::string key_;                      // The key being followed; empty: a request is shown.
  std::optional<requests::Focus> only_;  // The selection's, in the frame before.
  KeyHistoryView history_;
  ImVec2 axis_{};  // The trace's time axis on the screen: start and width.
};

}  // namespace window
