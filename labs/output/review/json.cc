// A review as JSON. What was not measured is null, and so is the latency of requests that failed.
#include <nlohmann/json.hpp>

#include "labs/output/review/writers.h"
#include "mechanisms/core/text.h"

namespace reports {
namespace {

using Json = nlohmann::ordered_json;

class JsonEncoder {
 public:
  explicit JsonEncoder(RunIndex& runs) : runs_(runs) {}

  template <class T>
  Json encode(const std::vector<T>& items) {
    Json array = Json::array();
    for (const T& item : items) array.push_back(encode(item));
    return array;
  }
  template <class T>
  Json encode(const std::optional<T>& value) {
    return value ? encode(*value) : Json();
  }
  Json encode(double number) { return number; }
  Json encode(std::uint64_t count) { return count; }
  Json encode(core::Duration time) { return std::chrono::duration<double>(time).count(); }
  Json encode(review::Topic topic) { return core::text(topic); }

  Json encode(const review::Evidence& run) {
    if (run.empty()) return {};
    return {{"name", runs_.name_of(run)},
            {"focus_s", encode(run.focus - core::kStart)},
            {"is_estimate", run.is_estimate()}};
  }

  Json encode(const outcome::Contention& rows) {
    return {{"store", rows.store},
            {"attempts", rows.attempts},
            {"waits", rows.waits},
            {"conflicts", rows.conflicts}};
  }

  Json encode(const review::LoadPoint& p) {
    return {{"rate", p.rate},
            {"served", p.served},
            {"waits_grow", p.waits_grow && !p.is_over_limit},
            {"median_ms", p.median_ms},
            {"tail_ms", p.tail_ms},
            {"holds", p.holds},
            {"busiest", p.busiest},
            {"utilization", p.utilization},
            {"queue", p.queue},
            {"queue_utilization", p.queue_utilization},
            {"contention", p.contention ? encode(*p.contention) : Json()},
            {"run", encode(p.run)},
            {"load_run", encode(p.load_run)}};
  }

  Json encode(const review::LoadTest& load) {
    return {{"knee", load.knee > 0 ? Json(load.knee) : Json()},
            {"saturates", load.saturates},
            {"full_queue", load.full_queue},
            {"tenfold", load.tenfold},
            {"tenfold_run", encode(load.tenfold_run)},
            {"curve", encode(load.curve)}};
  }

  Json encode(const review::FaultResult& f) {
    constexpr std::array kHarms{"none", "some", "severe"};
    return {{"target", f.target},
            {"type", core::text(f.type)},
            {"harm", kHarms[static_cast<std::size_t>(f.harm)]},
            {"notice", f.notice},
            {"detail", f.detail},
            {"detection_s", encode(f.detection)},
            {"recovery_s", encode(f.recovery)},
            {"lost_writes", encode(f.lost_writes)},
            {"run", encode(f.run)},
            {"loss_run", encode(f.loss_run)}};
  }

  Json encode(const review::Availability::Cause& c) {
    return {{"title", c.title},
            {"per_year", c.per_year},
            {"downtime_s", c.downtime_seconds},
            {"run_count", c.runs},
            {"run", encode(c.worst)}};
  }

  Json encode(const review::Availability& a) {
    return {{"share", a.estimate}, {"low", a.low}, {"high", a.high}, {"causes", encode(a.causes)}};
  }

  Json encode(const review::Cost::Item& item) {
    return {{"title", item.title}, {"amount", item.amount}, {"dollars", item.dollars}};
  }

  Json encode(const review::Cost& c) {
    return {{"total", c.total()},           {"nodes", c.nodes},
            {"storage", c.storage},         {"traffic", c.traffic},
            {"outage_hour", c.outage_hour}, {"outages", encode(c.outages)},
            {"items", encode(c.items)},     {"run", encode(c.run)}};
  }

  Json encode(const review::Weakness& w) {
    return {{"type", core::text(w.type)},
            {"group", w.group},
            {"sentence", w.sentence},
            {"run", encode(w.run)}};
  }

  Json encode(const review::Fix& f) {
    return {{"changes", f.changes},     {"effect", f.effect},       {"sentence", f.sentence},
            {"is_enough", f.is_enough}, {"dollars", f.dollars},     {"latency_ms", f.latency_ms},
            {"system", f.system},       {"curve", encode(f.curve)}, {"run", encode(f.run)}};
  }

  Json encode(const review::Verdict& v) {
    return {
        {"requirement", encode(v.topic)}, {"status", core::text(v.status)}, {"figure", v.figure},
        {"sentence", v.sentence},         {"run", encode(v.run)},           {"fix", encode(v.fix)}};
  }

  Json encode(const review::Report& r) {
    return {{"title", r.title},
            {"passes", r.passes()},
            {"is_complete", r.is_complete},
            {"run_count", r.runs},
            {"verdicts", encode(r.verdicts)},
            {"weaknesses", encode(r.weaknesses)},
            {"load", encode(r.load)},
            {"faults", encode(r.faults)},
            {"availability", encode(r.availability)},
            {"cost", encode(r.cost)}};
  }

  Json encode(const Reviewed& reviewed) {
    Json json = encode(reviewed.report);
    json["passes"] = reviewed.passes();
    if (reviewed.exercise != nullptr)
      json["exercise"] = {{"name", reviewed.exercise->name},
                          {"broken_rule", reviewed.broken_rule},
                          {"score", encode(reviewed.score())}};
    json["requirements"] = review::read_entries(reviewed.design.text, review::kRequirementsBlock);
    for (const core::SettingInfo& info : core::describe_settings<review::Assumptions>())
      json["assumptions"][info.name] = core::get_setting(reviewed.design.assumptions, info.name);
    json["design"] = reviewed.design.text;
    return json;
  }

  Json encode(const Cell& cell) { return {{"text", cell.text}, {"run", encode(cell.run)}}; }
  Json encode(const Table& table) { return {{"title", table.title}, {"rows", encode(table.rows)}}; }

  Json encode(const advice::Candidate& c) {
    return {{"title", c.title}, {"reasons", c.reasons}, {"gives_up", c.gives_up},
            {"avoid", c.avoid}, {"monitor", c.monitor}, {"limits", c.limits},
            {"labs", c.labs},   {"design", c.text},     {"review", encode(c.report)}};
  }

  Json encode(const advice::Conflict& c) {
    return {{"requirements", encode(c.topics)}, {"sentence", c.sentence}, {"run", encode(c.run)}};
  }

  std::string finish(Json document) const {
    Json& runs = document["runs"] = Json::object();
    for (const RunIndex::Run& run : runs_.all())
      runs[run.name] = {
          {"title", run.evidence.title}, {"scale", run.evidence.scale}, {"lab", run.lab_file}};
    return document.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
  }

 private:
  RunIndex& runs_;
};

}  // namespace

std::string review_json(std::span<const Reviewed> designs, RunIndex& runs) {
  JsonEncoder json(runs);
  if (designs.size() == 1) return json.finish(json.encode(designs[0]));
  return json.finish({{"designs", Json::array({json.encode(designs[0]), json.encode(designs[1])})},
                      {"comparison", json.encode(comparison_tables(designs[0], designs[1]))}});
}

std::string advice_json(const advice::Advice& advice, RunIndex& runs) {
  JsonEncoder json(runs);
  return json.finish({{"is_complete", advice.is_complete},
                      {"candidates", json.encode(advice.candidates)},
                      {"conflicts", json.encode(advice.conflicts)}});
}

}  // namespace reports
