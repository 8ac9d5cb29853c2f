// The input shared by all format writers, and the list of writers: one function per format, in one
// or two files each.
#pragma once
#include <deque>
#include <functional>
#include <future>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "labs/engine/timeline/timeline.h"
#include "labs/output/charts/axis.h"
#include "labs/output/exports/atomic_output.h"
#include "labs/output/exports/exports.h"
#include "labs/output/exports/value_format.h"

namespace exports {

struct ExportContext {
  ExportContext(const record::Recording& recording, const ExportRequest& export_request,
                AtomicOutput& to);

  const record::Recording& run;
  const ExportRequest& request;
  AtomicOutput& out;
  std::size_t begin, end;  // The rows of the range.
  std::string warning;     // Set if the output is written but is too large for the reading program.

  // For a writer that makes several passes over the rows: the current pass, and the total.
  void set_progress_pass(std::size_t which, std::size_t of) {
    pass_ = which;
    passes_ = of;
  }
  // Calls visit(text, event, body) for every event, in their order, and writes what it appends to
  // `text`.
  template <class Visit>
  void for_each_event(const Visit& visit) {
    std::string text;
    for (std::size_t at = begin; at < end;) {
      const std::size_t stop = chunk_end_row(at);
      run.visit(at, stop,
                [&](const record::Event& e, core::BytesView body) { visit(text, e, body); });
      out.write(text);
      text.clear();
      report_progress(at = stop);
    }
  }
  // Builds a part for each segment of the rows on all cores, and hands the parts over in order.
  // `make(begin, end)` must not modify anything.
  template <class Make, class Take>
  void for_each_segment(const Make& make, const Take& take) {
    using Part = decltype(make(begin, end));
    const std::size_t ahead = 2 * std::max(1u, std::thread::hardware_concurrency());
    std::deque<std::pair<std::size_t, std::future<Part>>> going;
    for (std::size_t at = begin; at < end || !going.empty();) {
      for (; at < end && going.size() < ahead; at = going.back().first) {
        const std::size_t stop = chunk_end_row(at);
        going.emplace_back(
            stop, std::async(std::launch::async, [&make, at, stop] { return make(at, stop); }));
      }
      take(going.front().second.get());
      report_progress(going.front().first);
      going.pop_front();
    }
  }
  // Calls visit(text, event, body) for every event, on all cores: `visit` must not change anything
  // but `text`.
  template <class Visit>
  void for_each_parallel(const Visit& visit) {
    const auto make = [&](std::size_t from, std::size_t to) {
      std::string text;
      run.visit(from, to,
                [&](const record::Event& e, core::BytesView body) { visit(text, e, body); });
      return text;
    };
    for_each_segment(make, [&](const std::string& text) { out.write(text); });
  }
  // An index of the whole run, for writers that draw it.
  std::unique_ptr<timeline::Timeline> build_timeline() const;
  charts::TimeRange export_time_range() const;  // The range, clamped to the run.
  std::string format_body(const record::Event& e, core::BytesView bytes) const {
    return bytes.empty() ? "" : request.body_text(run, e, bytes);
  }

 private:
  std::size_t chunk_end_row(std::size_t at) const {
    return std::min(end, (at / record::kChunkRows + 1) * record::kChunkRows);
  }
  void report_progress(std::size_t row) const;  // Throws Cancelled.

  std::size_t pass_ = 0, passes_ = 1;
};

// Node names and recorded names, escaped for one format. Names added later are looked up on demand.
class EscapedNames {
 public:
  using EscapeFunction = void (*)(std::string& out, std::string_view text);
  EscapedNames(const record::Recording& run, EscapeFunction put);
  const std::string& node(core::NodeId id) const {
    const auto found = nodes_.find(id);
    return found == nodes_.end() ? nobody_ : found->second;
  }
  const std::string& name(record::NameId id) const {
    return id < names_.size() ? names_[id] : names_[0];
  }

 private:
  std::map<core::NodeId, std::string> nodes_;
  std::vector<std::string> names_;
  std::string nobody_;
};

// Messages that were sent and whose fate is not known yet. Either end may report a drop, so this
// tracks the sender.
class InFlightMessages {
 public:
  // Call for every event. If it ends a known message, returns the send event.
  std::optional<record::Event> match_send(const record::Event& e) {
    if (e.kind == record::EventKind::send) sent_.emplace(e.id, e);
    if (e.kind != record::EventKind::deliver && e.kind != record::EventKind::drop) return {};
    const auto it = sent_.find(e.ref);
    if (it == sent_.end()) return {};
    const record::Event sent = it->second;
    sent_.erase(it);
    return sent;
  }

 private:
  std::map<std::uint64_t, record::Event> sent_;
};

void write_csv(ExportContext& e);
void write_json(ExportContext& e);
void write_sqlite(ExportContext& e);
void write_perfetto(ExportContext& e);
void write_otlp(ExportContext& e);
void write_shiviz(ExportContext& e);
void write_dot(ExportContext& e);
void write_mermaid(ExportContext& e);
void write_edn(ExportContext& e);
void write_pcapng(ExportContext& e);
void write_openmetrics(ExportContext& e);
void write_prometheus(ExportContext& e);
void write_alerting_rules(ExportContext& e);
void write_svg(ExportContext& e);
void write_plot(ExportContext& e);
void write_html(ExportContext& e);

}  // namespace exports
