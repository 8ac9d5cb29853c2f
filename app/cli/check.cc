// `faultline check HISTORY --guarantee G --model M`. Exit 0: all hold; 1: one is violated;
// 2: none is violated but one is unknown. --json prints the same as JSON, versioned by kJsonFormat.
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <iostream>
#include <nlohmann/json.hpp>

#include "app/cli/cli.h"
#include "app/cli/text/terminal_escape.h"
#include "labs/analysis/check/isolation/isolation.h"
#include "labs/analysis/check/messages/messages.h"
#include "labs/analysis/check/object_model.h"
#include "labs/analysis/check/promise.h"
#include "labs/analysis/check/read_history.h"
#include "labs/engine/catalog/open_run_with_kinds.h"
#include "mechanisms/core/codec.h"
#include "mechanisms/core/text.h"

namespace cli {
namespace {

using Json = nlohmann::ordered_json;
using Answer = check::Verdict::Answer;

// Increment when a field is removed or changes meaning. Adding fields is always allowed.
constexpr int kJsonFormat = 1;

check::History load_history(const std::string& path) {
  std::error_code ignored;
  if (!std::filesystem::exists(path, ignored)) throw check::BadHistory("no such file");
  if (std::filesystem::is_directory(path, ignored)) throw check::BadHistory("it is a folder");
  if (::access(path.c_str(), R_OK) != 0) throw check::BadHistory("it cannot be read");
  if (!record::is_run_file(path)) return check::read_history_file(path);
  return check::recorded_history(*catalog::open_run(path));
}

// Prints the verdict, prefixed with the promise's name if several were requested.
void print_verdict(const check::History& history, check::Promise promise,
                   const check::Verdict& verdict, bool one_of_several) {
  std::cout << (one_of_several && verdict.answer == Answer::unknown ? core::text(promise) + ": "
                                                                    : "")
            << check::format_answer(promise, verdict.answer) << "\n";
  const std::string before = one_of_several ? "  " : "";
  if (history.operations().empty())
    std::cout << before << "The history has no client operations, so there is nothing to check.\n";
  if (!verdict.reason.empty()) std::cout << before << escape_text(verdict.reason) << "\n";
  if (promise == check::Promise::linearizable && verdict.answer == Answer::broken)
    std::cout << before << "The shortest offending prefix is the first " << verdict.prefix << " of "
              << history.event_count() << " invocations and completions.\n";
}

std::string isolation_verdict_text(check::Promise level, Answer answer) {
  return (answer == Answer::unknown ? "unknown whether " : "") +
         (answer == Answer::unknown ? core::text(level) : check::format_answer(level, answer));
}

// Prints each anomaly once, below the levels it rules out. Anomalies that the strongest of them
// permits are skipped.
void print_verdict(const check::History& history, const isolation::IsolationReport& report,
                   check::Promise strongest) {
  for (const isolation::Anomaly& anomaly : report.anomalies)
    if (isolation::weakest_excluding_level(anomaly.phenomenon) >= strongest)
      std::cout << "  " << escape_text(isolation::format_anomaly(history, report, anomaly)) << "\n";
  if (!report.unclear.empty()) std::cout << "  " << escape_text(report.unclear) << "\n";
}

const char* answer_name(Answer answer) {
  return answer == Answer::kept ? "kept" : answer == Answer::broken ? "broken" : "unknown";
}

// Unknown or inapplicable fields are omitted.
Json operation_json(const check::Operation& o) {
  Json json{
      {"id", o.id}, {"process", o.process}, {"function", core::text(o.function)}, {"key", o.key}};
  if (o.function == core::Function::cas) json["expected"] = o.expected;
  if (!check::is_read(o) && o.function != core::Function::del) json["value"] = o.value;
  json["outcome"] = core::text(o.outcome);
  if (check::is_read(o) && o.outcome == core::Outcome::ok && o.result_known) {
    json["result"] = o.result ? Json(*o.result) : Json();
    if (!o.siblings.empty()) json["siblings"] = o.siblings;
  }
  if (!o.version.empty()) json["version"] = o.version;
  json["began"] = o.call;
  if (o.end != check::Operation::kNever) json["ended"] = o.end;
  if (o.line > 0) json["line"] = o.line;
  return json;
}

Json operation_json(const check::History& history, check::Promise promise,
                    const check::Verdict& verdict) {
  Json json{{"guarantee", core::text(promise)}, {"answer", answer_name(verdict.answer)}};
  if (!verdict.reason.empty()) json["reason"] = escape_text(verdict.reason);
  if (promise == check::Promise::linearizable && verdict.answer == Answer::broken)
    json["prefix"] = verdict.prefix;
  if (verdict.answer == Answer::broken) json["witness"] = Json::array();
  for (const std::size_t i : verdict.relevant)
    json["witness"].push_back(operation_json(history.operations()[i]));
  return json;
}

}  // namespace

int check_history_file(const CheckArguments& a) {
  try {
    // A mistake in the options is reported before the file is read.
    check::Model model = check::find_model(a.model.empty() ? "kv" : a.model);
    auto promises = check::promises_kept_by(a.promises.empty() ? "linearizable" : a.promises);
    const check::History history = load_history(a.path);
    if (a.model.empty()) model = check::find_model(history).value_or(model);
    if (a.promises.empty() && check::is_transactional(model))
      promises = check::promises_kept_by("isolation");
    if (a.promises == "all" && (check::is_transactional(model) || check::has_messages(history)))
      promises = check::applicable_promises(history);
    if (a.promises.empty() && check::has_messages(history)) {
      promises = check::applicable_promises(history);
      if (!history.quiescent_since()) std::erase(promises, check::Promise::caught_up);
    }
    // All levels are derived from the same anomalies.
    std::optional<isolation::IsolationReport> anomalies;
    if (a.dot || std::any_of(promises.begin(), promises.end(), check::is_isolation_level))
      anomalies = isolation::check_isolation(history);
    if (a.dot) {
      std::cout << isolation::to_graphviz(history, *anomalies);
      return anomalies->anomalies.empty() ? kValid : kInvalid;
    }
    check::SearchLimits limits;
    limits.time = std::chrono::seconds(a.seconds);
    bool broken = false, unknown = false;
    Json json{{"format", kJsonFormat},
              {"history", a.path},
              {"model", check::model_names()[static_cast<std::size_t>(model)]},
              {"operations", history.operations().size()},
              {"events", history.event_count()},
              {"answer", ""},
              {"guarantees", Json::array()}};
    for (const check::Promise promise : promises) {
      check::Verdict verdict = check::is_isolation_level(promise)
                                   ? isolation::verdict_for_level(history, *anomalies, promise)
                                   : check::check_promise(history, promise, model, limits);
      // Most likely a lab without clients. An empty history proves nothing.
      if (history.operations().empty() && record::is_run_file(a.path))
        verdict.answer = Answer::unknown;
      broken = broken || verdict.answer == check::Verdict::Answer::broken;
      unknown = unknown || verdict.answer == check::Verdict::Answer::unknown;
      if (a.json) json["guarantees"].push_back(operation_json(history, promise, verdict));
      else if (check::is_isolation_level(promise))
        std::cout << isolation_verdict_text(promise, verdict.answer) << "\n";
      else print_verdict(history, promise, verdict, promises.size() > 1);
    }
    const auto strongest =
        std::find_if(promises.begin(), promises.end(), check::is_isolation_level);
    if (anomalies && !a.json) print_verdict(history, *anomalies, *strongest);
    json["answer"] = answer_name(broken    ? Answer::broken
                                 : unknown ? Answer::unknown
                                           : Answer::kept);
    // Client values may not be valid UTF-8.
    if (a.json) std::cout << json.dump(2, ' ', false, Json::error_handler_t::replace) << "\n";
    return broken ? kInvalid : unknown ? kUnknown : kValid;
  } catch (const check::UnknownModel& bad) {
    return report_error(kUsage, bad.what());
  } catch (const check::UnknownPromise& bad) {
    return report_error(kUsage, bad.what());
  } catch (const check::BadHistory& bad) {
    return report_error(kBadData, a.path + ": " + bad.what());
  } catch (const core::Malformed& bad) {
    return report_error(kBadData, a.path + " is damaged: " + bad.what());
  } catch (const record::BadRun& bad) {
    return report_error(kBadData, bad.what());
  }
}

}  // namespace cli
