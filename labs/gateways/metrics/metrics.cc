#include "labs/gateways/metrics/metrics.h"

#include <array>
#include <chrono>
#include <map>

#include "labs/gateways/http/http_site.h"
#include "labs/output/exports/metric_stream.h"

namespace gateways {
namespace {

using exports::MetricFormat;
using exports::MetricsWriter;
using MetricKind = core::Metric::Kind;

// The last value of every metric of every node.
class LatestMetrics final : public record::Listener {
 public:
  explicit LatestMetrics(world::LoopbackWorld& world)
      : world_(world),
        stream_(
            world.nodes(), [this](record::NameId id) { return names_[id]; },
            [this](const Series& series, core::Time, double value) { add_sample(series, value); }) {
    world_.add_listener(this);
  }
  ~LatestMetrics() override { world_.remove_listener(this); }
  LatestMetrics(const LatestMetrics&) = delete;
  LatestMetrics& operator=(const LatestMetrics&) = delete;

  void on_name(record::NameId id, std::string_view name) override { names_[id] = name; }
  void on_event(const record::Event& event, core::BytesView) override {
    stream_.on_event(event);
    if (event.kind == record::EventKind::crash)
      std::erase_if(latest_, [&](const auto& entry) { return entry.first->node == event.node; });
  }

  void write_metrics(MetricsWriter& text) const {
    std::string_view family;
    for (const auto& [series, latest] : latest_) {
      if (std::exchange(family, series->family.name) != series->family.name)
        text.begin(series->family);
      if (series->family.kind == MetricKind::timing)
        text.put_histogram(series->labels, latest.histogram);
      else text.put_value(series->labels, latest.value);
    }
  }

 private:
  using Series = exports::MetricStream::Series;
  struct Latest {
    double value = 0;
    exports::Histogram histogram;
  };
  void add_sample(const Series& series, double value) {
    if (series.family.kind == MetricKind::timing)
      latest_[&series].histogram.add(value * series.family.scale);
    else latest_[&series].value = value;
  }

  world::LoopbackWorld& world_;
  std::map<record::NameId, std::string> names_;
  exports::MetricStream stream_;
  std::map<const Series*, Latest, exports::MetricStream::SeriesOrder> latest_;
};

void write_node_up_metrics(MetricsWriter& text, const world::LoopbackWorld& world) {
  text.begin({"faultline_node_up", "", "Whether the node is up: 0 after a crash."});
  for (const auto& node : world.nodes())
    text.put_value(MetricsWriter::format_labels(node), world.node(node.id) != nullptr ? 1 : 0);
}

void write_gateway_metrics(MetricsWriter& text, const Gateways& gateways) {
  const auto statuses = gateways.status();
  const auto put = [&](const char* name, const char* help, MetricKind kind, const auto& of) {
    text.begin({name, "", help, kind});
    for (const GatewayStatus& gateway_status : statuses)
      text.put_value(
          MetricsWriter::format_labels(
              {{"gateway", gateway_status.protocol},
               {"address",
                gateway_status.addresses.empty() ? "" : gateway_status.addresses.front()}}),
          static_cast<double>(of(gateway_status)));
  };
  put("faultline_gateway_connections", "Clients currently connected.", MetricKind::gauge,
      [](const GatewayStatus& gateway_status) { return gateway_status.clients; });
  put("faultline_gateway_operations", "Operations that clients sent to the cluster.",
      MetricKind::counter,
      [](const GatewayStatus& gateway_status) { return gateway_status.asked; });
  put("faultline_gateway_cut_off",
      "Clients disconnected for exceeding a connection, time or size limit.", MetricKind::counter,
      [](const GatewayStatus& gateway_status) { return gateway_status.cut_off; });
  put("faultline_gateway_refused", "Cross-site requests that were rejected.", MetricKind::counter,
      [](const GatewayStatus& gateway_status) { return gateway_status.refused; });
}

// Caches both pages, so that frequent scrapes do not slow the cluster, which shares this thread.
class MetricsPageCache {
 public:
  explicit MetricsPageCache(const GatewayContext& house) : house_(house), last_(house.world) {}

  const HttpResponse& page(MetricFormat format) {
    const bool open = format == MetricFormat::openmetrics;
    Page& page = pages_[open ? 1 : 0];
    const auto now = std::chrono::steady_clock::now();
    if (page.made && now - *page.made < kWhile) return page.answer;
    page.answer = {200,
                   "",
                   {{"Cache-Control", "no-store"}},
                   open ? "application/openmetrics-text; version=1.0.0; charset=utf-8"
                        : "text/plain; version=0.0.4; charset=utf-8"};
    MetricsWriter text(page.answer.body, format);
    last_.write_metrics(text);
    write_node_up_metrics(text, house_.world);
    write_gateway_metrics(text, house_.gateways);
    text.end();
    page.made = now;
    return page.answer;
  }

 private:
  static constexpr auto kWhile = std::chrono::milliseconds(20);
  struct Page {
    HttpResponse answer;
    std::optional<std::chrono::steady_clock::time_point> made;
  };
  GatewayContext house_;
  LatestMetrics last_;
  std::array<Page, 2> pages_;
};

RequestHandler make_metrics_handler(Gateway& gateway) {
  return [pages = std::make_shared<MetricsPageCache>(gateway.house)](const HttpRequest& request,
                                                                     const HttpResponder& say) {
    const std::string_view path = request.path();
    if (path != "/" && path != "/metrics")
      return say({404, "there is no such page; the metrics are at /metrics\n"});
    if (refuse_other_methods(request, "GET, HEAD", say)) return;
    if (path == "/")
      return say({200, "The metrics of this run are at /metrics, for Prometheus.\n"});
    const std::string* accepted = request.header("accept");
    const bool open = accepted != nullptr && accepted->contains("application/openmetrics-text");
    say(pages->page(open ? MetricFormat::openmetrics : MetricFormat::prometheus));
  };
}

}  // namespace

std::unique_ptr<Gateway> open_metrics(const GatewayContext& house, std::uint16_t port,
                                      const Limits& limits) {
  return open_site(house, port, make_metrics_handler, limits);
}

}  // namespace gateways
