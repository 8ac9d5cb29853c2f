// Client requests: their latencies, the slowest ones, and where one request spent its time.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "app/window/panels/key_history.h"
#include "app/window/shell/view.h"
#include "app/window/widgets/look.h"
#include "labs/analysis/requests/lengths.h"
#include "labs/analysis/requests/requests.h"

namespace window {

class RequestsPanel {
 public:
  void draw(const View& view, Selection& selection, ActionQueue& actions);

 private:
  void know(const View& view);
  void draw_times(const View& view, float width);
  void draw_bars(const std::vector<requests::LengthBin>& bars, std::size_t each, ImVec2 at, float step, float tall) const;
  void draw_slowest(const View& view, float width);
  void draw_key(const View& view, Selection& selection, ActionQueue& actions);
  void draw_trace(const View& view, Selection& selection, ActionQueue& actions);
  void draw_waterfall(const View& view, Selection& selection, ActionQueue& actions);
  void draw_held(const View& view, const requests::Hop& hop) const;
  void draw_hop(const View& view, const requests::Hop& hop, Selection& selection, ActionQueue& actions);
  void draw_bar(ImVec2 at, float tall, core::Time from, core::Time to, Colour colour, bool waiting = false) const;
  void draw_legend(ImVec2 at) const;
  static void paint_waiting(ImVec2 least, ImVec2 greatest, Colour ink);
  std::size_t shown() const;  // The request being traced; kNone if there is none.

  std::uint64_t line_ = 0;
  requests::Requests all_;
  core::Time counted_at_{};
  std::size_t counted_ = 0;
  requests::Lengths lengths_;                   // Latencies of requests started in the last few seconds.
  std::optional<requests::Lengths::Bins> bin_;  // The histogram bar that the user clicked.
  std::optional<std::size_t> chosen_;           // The request that the user clicked.
  std::optional<requests::Trace> trace_;
  std::size_t traced_ = timeline::kNone, traced_end_ = 0, traced_rows_ = 0;
  std::vector<std::size_t> order_;  // The trace's hops, from top to bottom.
  core::Time traced_at_{};
  std::string key_;                        // The key being followed; empty: a request is shown.
  std::optional<requests::Subject> only_;  // The selection's, in the frame before.
  KeyHistoryView history_;
  ImVec2 axis_{};  // The trace's time axis on the screen: start and width.
};

}  // namespace window
