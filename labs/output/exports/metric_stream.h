// Turns events into the samples that Prometheus gets, from a file or from the gateway: each node's
// own metrics, and those that are derived from them.
#pragma once
#include <functional>
#include <map>

#include "labs/output/exports/derived_metrics.h"
#include "labs/output/exports/metrics_writer.h"

namespace exports {

class MetricStream {
 public:
  // Its address identifies it, and stays the same.
  struct Series {
    MetricFamily family;
    core::NodeId node{};
    MetricsWriter::Labels labels{};
  };
  // The order in which they are written: a family's series must be together.
  struct SeriesOrder {
    bool operator()(const Series* a, const Series* b) const;
  };
  using NameLookup = std::function<std::string(record::NameId)>;
  using Sink = std::function<void(const Series&, core::Time at, double value)>;

  MetricStream(const std::vector<record::NodeInfo>& nodes, NameLookup name_of, Sink sink);
  MetricStream(const MetricStream&) = delete;
  // It may begin in the middle of a run.
  void on_event(const record::Event& event);

 private:
  struct Derived {
    const DerivedMetric* metric;
    Series series;
    double gained = 0, against = 0;  // In this second.
    std::optional<core::Time> last_rose{};
  };
  struct Source {
    std::string name;
    std::optional<Series> series{};  // Empty if it is not exported itself.
    std::vector<Derived*> users{};
    std::optional<double> last{};
  };
  struct Node {
    record::NodeInfo info;
    std::vector<Derived> derived{};
    std::map<record::NameId, Source> sources{};
    bool is_up = true;
    bool saw_start = false;  // So its counters are known to begin at 0.
  };
  Source& source_of(Node& node, record::NameId id) const;
  void on_sample(Node& node, const record::Event& event);
  void end_second(Node& node, core::Time at);

  NameLookup name_of_;
  Sink sink_;
  std::map<core::NodeId, Node> nodes_;
  std::optional<core::Time> second_began_;
};

}  // namespace exports
