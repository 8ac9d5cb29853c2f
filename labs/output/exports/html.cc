// A run's report as one HTML page: its overview, and then the details. It needs no network, follows the reader's dark or light preference, and prints well.
#include <algorithm>
#include <cmath>
#include <ctime>
#include <map>
#include <set>

#include "labs/analysis/check/messages/messages.h"
#include "labs/analysis/check/promise.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/outcome/account.h"
#include "labs/guide/promises.h"
#include "labs/output/exports/overview_html.h"
#include "labs/output/exports/svg.h"
#include "labs/output/exports/writers.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"
#include "mechanisms/core/codec.h"
#include "mechanisms/core/operation.h"
#include "mechanisms/core/text.h"

namespace exports {
namespace {

using record::Event;
// Table rows; beyond that, only a count is shown.
constexpr std::size_t kMaxCommands = 200, kMaxViolations = 50;
constexpr auto kJudgedFor = std::chrono::seconds(2);  // Each promise.
constexpr core::Duration kBeforeFault = std::chrono::milliseconds(100),
                         kAfterFault = std::chrono::milliseconds(400);

// What the page reports about all rows in the range.
struct ReportData {
  std::vector<std::pair<core::Time, std::string>> commands;  // With the triggering command, if any.
  struct Violation {
    core::Time at;
    core::NodeId node;
    std::string reason;
  };
  std::vector<Violation> violations;
  std::set<std::string> functions;  // Of its operations.
  check::History history;
  // Not a valid history: the run is damaged, or the range starts inside it.
  bool odd_history = false;
  core::Time fault = core::Time::max();  // The first command or failure.
};

class ReportCollector {
 public:
  ReportCollector(const ExportContext& e, ReportData& report) : e_(e), report_(report) {}

  void add_event(const Event& event, core::BytesView body) {
    using record::EventKind;
    switch (event.kind) {
      case EventKind::command:
        return add_command(event, {body.begin(), body.end()});
      case EventKind::crash:
        if (!begun_.empty() || event.at > core::kStart) note_first_fault(event.at);
        return;
      case EventKind::pause:
        return note_first_fault(event.at);
      case EventKind::violation:
        note_first_fault(event.at);
        return report_.violations.push_back(
            {event.at, event.node, std::string(body.begin(), body.end())});
      case EventKind::invoke:
      case EventKind::complete:
        return add_operation(event, body);
      default:
        return;
    }
  }

 private:
  void note_first_fault(core::Time at) { report_.fault = std::min(report_.fault, at); }

  void add_command(const Event& event, const std::string& text) {
    if (check::is_quiet_mark(text)) report_.history.mark_quiescent();
    else if (!text.starts_with("mark ")) note_first_fault(event.at);
    std::string label = text;
    if (event.type != 0) label += "   (" + e_.run.name(event.type) + ")";
    report_.commands.emplace_back(event.at, std::move(label));
  }

  void add_operation(const Event& event, core::BytesView body) {
    try {
      if (event.kind == record::EventKind::invoke) {
        const auto asked = core::decode<core::Invocation>(body);
        report_.functions.insert(core::text(asked.function));
        begun_.insert(asked.id);
        report_.history.begin(asked);
        return;
      }
      const auto completion = core::decode<core::Completion>(body);
      if (begun_.erase(completion.id) == 0) return void(report_.odd_history = true);
      report_.history.end(completion);
    } catch (const core::Malformed&) {
      report_.odd_history = true;
    } catch (const check::BadHistory&) {
      report_.odd_history = true;
    }
  }

  const ExportContext& e_;
  ReportData& report_;
  std::set<std::uint64_t> begun_;  // Operations in progress.
};

class ReportPage {
 public:
  ReportPage(ExportContext& e, const timeline::Timeline& line, const ReportData& report)
      : e_(e), run_(e.run), line_(line), report_(report) {
    const auto range = e.export_time_range();
    // The end of a run belongs to it.
    outcome_ =
        line.account().between(range.from, range.to < run_.end() ? range.to : core::Time::max());
    try {
      lab_ = guide::read_lab(run_.header().lab, run_.header().lab_text, catalog::kind_resolver());
    } catch (const guide::BadLab& bad) {
      no_lab_ = bad.what();
    }
  }

  std::string render(const overview::Overview& overview) {
    out_ = overview_html(overview);
    put_operations();
    put_subscriptions();
    put_checks();
    put_first_fault_diagram();
    put_commands();
    put_setup();
    out_ += "</body>\n</html>\n";
    return std::move(out_);
  }

 private:
  void put_text(std::string_view text) { put_xml_escaped(out_, text); }
  void put_heading(std::string_view text) {
    out_ += "<h2>";
    put_text(text);
    out_ += "</h2>\n";
  }
  void put_paragraph(std::string_view text) {
    out_ += "<p>";
    put_text(text);
    out_ += "</p>\n";
  }
  void put_row(std::string_view label, std::string_view value) {
    out_ += "<tr><th>";
    put_text(label);
    out_ += "</th><td><code>";
    put_text(value);
    out_ += "</code></td></tr>\n";
  }
  void put_cell(std::string_view text, bool number = false) {
    out_ += number ? "<td class=\"n\">" : "<td>";
    put_text(text);
    out_ += "</td>";
  }
  // The columns after the first hold numbers.
  void put_table_head(std::string_view first, std::initializer_list<std::string_view> others) {
    ((out_ += "<div class=\"scroll\"><table>\n<tr><th>") += first) += "</th>";
    for (const std::string_view title : others) ((out_ += "<th class=\"n\">") += title) += "</th>";
    out_ += "</tr>\n";
  }
  static std::string time_text(core::Time at) {
    std::string out;
    put_time(out, at, 1'000'000'000);
    return out + " s";
  }
  std::string node_name(core::NodeId id) const {
    const auto* info = run_.node(id);
    return info != nullptr ? info->name : "";
  }

  void put_setup() {
    const auto& h = run_.header();
    put_heading("What was run");
    out_ += "<table>\n";
    put_row("Program", h.program);
    put_row("World", h.world);
    put_row("Seed", std::to_string(h.seed));
    for (const auto& setting : h.settings) put_row("Setting", setting);
    std::map<std::string, std::vector<std::string>> groups;
    for (const auto& node : h.nodes) groups[node.kind].push_back(node.name);
    for (const auto& [kind, members] : groups) {
      const std::string text = strings::join(members, ", ");
      put_row("Nodes of kind " + kind, ellipsize(text, 300));
    }
    if (const auto began = run_.wall_start()) {
      const std::time_t seconds =
          std::chrono::floor<std::chrono::seconds>(*began).time_since_epoch().count();
      std::tm utc{};
      char text[64] = "";
      if (::gmtime_r(&seconds, &utc) != nullptr)
        std::strftime(text, sizeof text, "%Y-%m-%d %H:%M:%S UTC", &utc);
      put_row("Begun", text);
    }
    put_row("Shown here", time_text(e_.export_time_range().from) + " to " +
                              time_text(e_.export_time_range().to) + " of " +
                              time_text(run_.end()));
    out_ += "</table>\n";
  }

  void put_commands() {
    put_heading("What was done");
    if (report_.commands.empty()) return put_paragraph("No commands were given.");
    charts::ActionLog log;
    log.catch_up(line_);
    const std::vector<charts::Action>& actions = log.actions();
    std::size_t next = 0;  // The first action that has no row yet.
    out_ += "<table>\n<tr><th class=\"n\">Time</th><th>Action</th><th>Command</th></tr>\n";
    for (std::size_t i = 0; i < std::min(kMaxCommands, report_.commands.size()); ++i) {
      out_ += "<tr>";
      const core::Time at = report_.commands[i].first;
      put_cell(time_text(at), true);
      while (next < actions.size() && actions[next].at < at) ++next;
      const bool begins = next < actions.size() && actions[next].at == at;
      put_cell(begins ? std::to_string(next + 1) + " " + actions[next].label() : "");
      if (begins) ++next;
      out_ += "<td><code>";
      put_text(report_.commands[i].second);
      out_ += "</code></td></tr>\n";
    }
    out_ += "</table>\n";
    if (report_.commands.size() > kMaxCommands)
      put_paragraph("And " + std::to_string(report_.commands.size() - kMaxCommands) + " more.");
  }

  void picture(const Picture& drawn) {
    ((out_ += "<div class=\"scroll\">\n") += drawn.svg) += "</div>\n";
  }

  void put_operations() {
    put_heading("Each endpoint");
    if (outcome_.endpoints.empty()) return put_paragraph("There were no client operations.");
    put_table_head("Endpoint", {"Requests", "Served", "Declined", "Failed", "Success", "p50", "p90",
                                "p99", "Longest"});
    for (const auto& [name, requests] : outcome_.endpoints) {
      out_ += "<tr>";
      put_cell(name);
      for (const auto count :
           {requests.offered(), requests.served, requests.declined, requests.failed})
        put_cell(std::to_string(count), true);
      put_cell(requests.ended() == 0 ? "\u2013"
                                     : strings::format_percent(1 - requests.failed_share(), 1),
               true);
      for (const double part : {0.5, 0.9, 0.99, 1.0}) {
        const std::optional<double> ms = requests.percentile_ms(part);
        put_cell(ms ? strings::format_duration(core::Duration(std::llround(*ms * 1e6))) : "\u2013",
                 true);
      }
      out_ += "</tr>\n";
    }
    out_ += "</table></div>\n";
    put_paragraph(
        "Latencies cover answered requests only. Declined means that the application answered no, "
        "which is not an error.");
  }

  void put_subscriptions() {
    if (outcome_.subscriptions.empty()) return;
    put_table_head("Subscription", {"Published", "Processed", "Waiting", "Lost", "Doubled"});
    for (const outcome::Subscription& each : outcome_.subscriptions) {
      out_ += "<tr>";
      put_cell(each.subscriber + ": " + each.topic);
      for (const auto count :
           {each.published, each.processed, each.waiting, each.lost, each.doubled})
        put_cell(std::to_string(count), true);
      out_ += "</tr>\n";
    }
    out_ += "</table></div>\n";
  }

  void put_checks() {
    put_heading("Guarantees");
    if (report_.violations.empty()) put_paragraph("No mechanism broke its own invariants.");
    if (!report_.violations.empty()) {
      out_ += "<table>\n<tr><th class=\"n\">Time</th><th>Node</th><th>What was broken</th></tr>\n";
      for (std::size_t i = 0; i < std::min(kMaxViolations, report_.violations.size()); ++i) {
        out_ += "<tr>";
        put_cell(time_text(report_.violations[i].at), true);
        put_cell(node_name(report_.violations[i].node));
        put_cell(report_.violations[i].reason);
        out_ += "</tr>\n";
      }
      out_ += "</table>\n";
      if (report_.violations.size() > kMaxViolations)
        put_paragraph("And " + std::to_string(report_.violations.size() - kMaxViolations) +
                      " more.");
    }
    put_verdicts();
  }

  // The promises that the whole client history keeps. A range that starts later cannot be checked.
  void put_verdicts() {
    if (report_.functions.empty()) return;
    if (report_.odd_history || e_.request.range.from > core::kStart)
      return put_paragraph(
          "Guarantees to clients cannot be checked: that needs the start of the run, which is "
          "missing here.");
    const bool messages = check::has_messages(report_.history);
    const auto model = messages ? check::Model::kv : check::find_model(report_.history);
    if (!model) return put_unchecked_notice();
    const auto promised = lab_ ? guide::mentioned_promises(*lab_) : std::vector<check::Promise>{};
    if (!promised.empty()) put_verdict_table("The lab speaks of", promised, *model);
    if (!lab_)
      put_paragraph(
          "This program cannot read the lab of this run, so the guarantees to clients are "
          "unknown: " +
          no_lab_);
    else if (promised.empty()) put_paragraph("The lab names no guarantees to clients.");
    auto others = check::applicable_promises(report_.history);
    std::erase_if(others, [&](const check::Promise promise) {
      return std::ranges::contains(promised, promise);
    });
    put_verdict_table(
        promised.empty() ? "What clients could rely on" : "What else clients could rely on", others,
        *model);
    put_paragraph("Their operations are checked against the model of " +
                  (messages ? "a log of messages" : model_text(*model)) + ".");
  }

  static std::string model_text(check::Model model) {
    if (check::is_transactional(model)) return "a database with transactions";
    if (model == check::Model::reg) return "a register";
    if (model == check::Model::cas_register) return "a register with compare and set";
    return model == check::Model::mutex ? "a lock" : "a key-value store";
  }

  void put_unchecked_notice() {
    std::string functions;
    for (const std::string& function : report_.functions)
      functions += (functions.empty() ? "" : ", ") + function;
    put_paragraph("Guarantees to clients are not checked: their operations (" +
                  ellipsize(functions, 200) +
                  ") do not fit a register or a key-value store, the only models available here.");
  }

  void put_verdict_table(std::string_view head, const std::vector<check::Promise>& promises,
                         check::Model model) {
    out_ += "<table>\n<tr><th>";
    put_text(head);
    out_ += "</th><th>Kept?</th><th>Why</th></tr>\n";
    check::SearchLimits limits;
    limits.time = kJudgedFor;
    limits.smallest = false;
    for (const auto promise : promises) {
      const auto verdict = check::check_promise(report_.history, promise, model, limits);
      using Answer = check::Verdict::Answer;
      const bool passed = verdict.answer == Answer::kept, broken = verdict.answer == Answer::broken;
      out_ += "<tr>";
      put_cell(core::name_of(promise));
      ((out_ += "<td><b class=\"") += passed ? "good" : broken ? "bad" : "warn") += "\">";
      put_text(passed ? "kept" : broken ? "broken" : "unknown");
      out_ += "</b></td>";
      put_cell(verdict.reason);
      out_ += "</tr>\n";
    }
    out_ += "</table>\n";
  }

  void put_first_fault_diagram() {
    if (report_.fault == core::Time::max() || run_.is_restored()) return;
    put_heading("The messages around the first fault");
    const auto whole_range = e_.export_time_range();
    const charts::TimeRange around{std::max(whole_range.from, report_.fault - kBeforeFault),
                                   std::min(whole_range.to, report_.fault + kAfterFault)};
    picture(space_time_picture(e_, line_, around, false));
  }

  ExportContext& e_;
  const record::Recording& run_;
  const timeline::Timeline& line_;
  const ReportData& report_;
  outcome::Outcome outcome_;
  std::optional<guide::Lab> lab_;  // Nullopt: `no_lab_` says why it cannot be read.
  std::string no_lab_;
  std::string out_;
};

}  // namespace

void write_html(ExportContext& e) {
  ReportData report;
  ReportCollector telling(e, report);
  e.for_each_event([&](std::string&, const Event& event, core::BytesView body) {
    telling.add_event(event, body);
  });
  const auto run = std::make_shared<compare::Run>();
  run->recording = {std::shared_ptr<void>(), &e.run};  // The caller owns it.
  run->line = e.build_timeline();
  const core::Time until =
      e.request.range.to < e.run.end() ? e.request.range.to : core::Time::max();
  e.out.write(ReportPage(e, *run->line, report)
                  .render(overview::make_overview({run}, e.request.range.from, until)));
}

}  // namespace exports
