// OpenTelemetry traces as JSON (OTLP), which the Jaeger UI and Tempo accept. Each client request is
// a trace, with one span for the request, one for each hop between nodes, one for the receiver's
// work on it, and one for each back-off.
//
// Readers group spans by service and name, so a service is a group, and a name is an endpoint or an
// operation. Nodes and keys are attributes.
//
// Readers require: trace and span ids as 32 and 16 hexadecimal digits; kinds and statuses as
// numbers; 64-bit numbers as strings; no resource without a span. Times count from when the run
// began: Jaeger drops spans that start at 0, and searches recent ones.
#include "labs/analysis/requests/requests.h"
#include "labs/output/exports/writers.h"
#include "mechanisms/core/text.h"

namespace exports {
namespace {

constexpr std::size_t kManyBytes = 20 * 1024 * 1024;  // More than readers accept at once.
// 2000-01-01, for a run without a start time.
constexpr record::WallTime kUndated{std::chrono::seconds(946'684'800)};
enum SpanKind { kInternal = 1, kServer, kClient, kProducer, kConsumer };

void put_hex(std::string& out, std::uint64_t number) {
  for (int shift = 60; shift >= 0; shift -= 4) out += "0123456789abcdef"[number >> shift & 15];
}

struct OtlpSpan {
  core::NodeId node{};
  std::size_t number = 0, parent = 0;  // Within the trace: 0 is the request.
  std::string_view name{};
  SpanKind kind{};
  core::Time from{}, to{};
  std::string_view failure{}, key{}, note{};
  std::uint32_t attempt = 1;
  core::NodeId callee = core::kNobody;
};

// Adds to the list that `out` ends in, unless the value is empty.
void put_otlp_attribute(std::string& out, std::string_view key, std::string_view value) {
  if (value.empty()) return;
  if (!out.ends_with('[')) out += ',';
  put_json_string(out += R"({"key":)", key);
  put_json_string(out += R"(,"value":{"stringValue":)", value);
  out += "}}";
}

class OtlpWriter {
 public:
  explicit OtlpWriter(ExportContext& e) : e_(e), began_(e.run.wall_start().value_or(kUndated)) {}

  void write() {
    const auto line = e_.build_timeline();
    requests::RequestTracer follower(*line);
    e_.out.write("{\"resourceSpans\":[");
    std::size_t row = e_.begin;
    e_.for_each_event([&](std::string& out, const record::Event& event, core::BytesView body) {
      if (const auto trace = follower.process_event(row++, event, body)) put_trace(out, *trace);
    });
    e_.out.write("\n]}\n");
    if (!any_)
      throw UnsupportedExport(
          "no client request completed in this run, so there is nothing to trace");
    if (bytes_ > kManyBytes)
      e_.warning =
          "the file exceeds the 20 MiB that most readers accept at once: use --from and --to to "
          "select a time range";
  }

 private:
  std::string service_of(core::NodeId id) const {
    const record::NodeInfo* const node = e_.run.node(id);
    return node == nullptr ? "unknown_service" : node->group;
  }

  void put_span(std::string& out, const requests::Trace& trace, const OtlpSpan& span) {
    out += any_ ? ",\n" : "\n";
    any_ = true;
    out += R"({"resource":{"attributes":[)";
    put_otlp_attribute(out, "service.name", service_of(span.node));
    put_otlp_attribute(out, "service.instance.id", e_.run.node_names().of(span.node));
    out += R"(]},"scopeSpans":[{"scope":{"name":"faultline"},"spans":[{"traceId":")";
    put_hex(out, e_.run.header().seed);
    put_hex(out, trace.asked.id);
    put_hex(out += R"(","spanId":")", span_id(trace, span.number));
    if (span.number != 0) put_hex(out += R"(","parentSpanId":")", span_id(trace, span.parent));
    put_json_string(out += R"(","name":)", span.name);
    put_number(out += R"(,"kind":)", static_cast<int>(span.kind));
    put_number(out += R"(,"startTimeUnixNano":")", unix_nanos(span.from));
    put_number(out += R"(","endTimeUnixNano":")", unix_nanos(span.to));
    put_number(out += R"(","attributes":[{"key":"faultline.attempt","value":{"intValue":")",
               span.attempt);
    out += R"("}})";
    put_otlp_attribute(out, "faultline.key", span.key);
    put_otlp_attribute(out, "faultline.note", span.note);
    if (span.callee != core::kNobody) {
      put_otlp_attribute(out, "peer.service", service_of(span.callee));
      put_otlp_attribute(out, "server.address", e_.run.node_names().of(span.callee));
    }
    out += R"(],"status":{"code":)";
    out += span.failure.empty() ? "1" : "2";
    if (!span.failure.empty()) put_json_string(out += R"(,"message":)", span.failure);
    out += "}}]}]}";
  }
  std::uint64_t unix_nanos(core::Time at) const {
    return static_cast<std::uint64_t>(began_.time_since_epoch().count()) +
           static_cast<std::uint64_t>(at.time_since_epoch().count());
  }
  static std::uint64_t span_id(const requests::Trace& trace, std::size_t number) {
    return trace.asked.id << 16 | (number + 1);
  }

  void put_trace(std::string& out, const requests::Trace& trace) {
    const std::size_t before = out.size();
    const auto& request = trace.request;
    const std::string name = trace.asked.function == core::Function::call
                                 ? trace.asked.value
                                 : core::text(trace.asked.function);
    const bool is_ok = request.outcome == core::Outcome::ok;
    put_span(out, trace,
             {.node = trace.client,
              .name = name,
              .kind = kClient,
              .from = request.at,
              .to = request.at + request.took,
              .failure = is_ok ? "" : core::name_of(request.outcome),
              .key = trace.asked.key});
    for (std::size_t i = 0; i < trace.hops.size(); ++i) put_hop(out, trace, i);
    bytes_ += out.size() - before;
  }

  // Hop i is span 3i + 1 on the caller's side and span 3i + 2 on the callee's. Span 3i + 3 is the
  // wait before it.
  void put_hop(std::string& out, const requests::Trace& trace, std::size_t i) {
    using End = requests::Hop::HopOutcome;
    const requests::Hop& hop = trace.hops[i];
    const bool call = hop.message.empty();
    const std::size_t span = 3 * i + 1,
                      parent = hop.parent == timeline::kNone ? 0 : 3 * hop.parent + 2;
    const std::string_view failure = hop.end == End::refused  ? "refused"
                                     : hop.end == End::failed ? "failed"
                                     : hop.end == End::lost   ? "lost in the network"
                                     : hop.end == End::silent ? "no answer"
                                                              : "";
    if (hop.held > core::Duration{})
      put_span(out, trace,
               {.node = hop.from,
                .number = span + 2,
                .parent = parent,
                .name = call ? "back-off" : "stored",
                .kind = kInternal,
                .from = hop.asked - hop.held,
                .to = hop.asked,
                .attempt = hop.attempt});
    const bool consumed = hop.end == End::processed || hop.end == End::failed;
    const std::string& name = call ? hop.name : hop.message;
    put_span(out, trace,
             {.node = hop.from,
              .number = span,
              .parent = parent,
              .name = name,
              .kind = consumed ? kProducer : kClient,
              .from = hop.asked,
              .to = std::max(hop.asked, hop.ended),
              .failure = failure,
              .key = hop.key,
              .attempt = hop.attempt,
              .callee = hop.to});
    if (hop.arrived == requests::kNever) return;
    const core::Time end =
        std::max(hop.arrived, hop.replied == requests::kNever ? hop.ended : hop.replied);
    put_span(out, trace,
             {.node = hop.to,
              .number = span + 1,
              .parent = span,
              .name = name,
              .kind = consumed ? kConsumer : kServer,
              .from = hop.arrived,
              .to = end,
              .failure = hop.end == End::refused || consumed ? failure : "",
              .key = hop.key,
              .note = hop.note,
              .attempt = hop.attempt});
  }

  ExportContext& e_;
  record::WallTime began_;
  bool any_ = false;
  std::size_t bytes_ = 0;
};

}  // namespace

void write_otlp(ExportContext& e) { OtlpWriter(e).write(); }

}  // namespace exports
