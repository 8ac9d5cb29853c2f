// A review as one page that needs no network. Each figure links to a card that offers its run as a file.
#include <cctype>

#include "labs/engine/record/run_file.h"
#include "labs/engine/replay/record_recipe.h"
#include "labs/output/diagram/system_graph.h"
#include "labs/output/exports/html_page.h"
#include "labs/output/exports/overview_html.h"
#include "labs/output/exports/svg.h"
#include "labs/output/review/load_plot.h"
#include "labs/output/review/writers.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace reports {
namespace {

constexpr float kHtmlPlotHeight = 360;
constexpr core::Duration kCalmBefore = std::chrono::seconds(5);
constexpr std::string_view kReviewStyle = R"(
h1~h1{margin-top:4rem}th{font-weight:400}pre{overflow:auto}details{margin-top:1rem}
a{color:inherit}td a{text-decoration:underline dotted var(--rule)}td a:hover{text-decoration:underline}
.matrix{border-collapse:separate;border-spacing:5px}.matrix td,.matrix th{border:0;min-width:9rem}
.matrix td+td,.matrix th{text-align:center;padding:.4rem .8rem;border-radius:6px}
.matrix td+td:not(:empty){background:color-mix(in srgb,currentColor 12%,transparent)}
.run{display:none;position:fixed;inset:8vh 12vw;overflow:auto;padding:0 2rem 1rem;
background:var(--ground);border-radius:10px;box-shadow:0 0 0 100vmax #0009}.run:target{display:block}
@media print{.matrix td,.matrix th{min-width:0}}
)";

std::string escape_html(std::string_view text) {
  std::string out;
  exports::put_xml_escaped(out, text);
  return out;
}

std::string sentence_html(std::string_view sentence) {
  std::string out;
  bool is_code = false;
  for (const std::string_view part : strings::split(sentence, '`')) {
    out += is_code ? "<code>" + escape_html(part) + "</code>" : escape_html(part);
    is_code = !is_code;
  }
  return out;
}

std::string download_link(const std::string& name, std::string_view content) {
  std::string link = "<a download=\"" + name + "\" href=\"data:text/markdown;charset=utf-8,";
  for (const unsigned char c : content) {
    if (c < 0x80 && std::isalnum(c)) link += static_cast<char>(c);
    else link += "%" + strings::format_hex(c, 2);
  }
  return link + "\">Download " + name + "</a>";
}

// The first of the faults that do the most harm, or else the highest load. Null if nothing was run.
const review::Evidence* gravest_run(const review::Report& report) {
  const review::FaultResult* gravest = nullptr;
  for (const review::FaultResult& fault : report.faults)
    if (!fault.run.empty() && (gravest == nullptr || fault.harm > gravest->harm)) gravest = &fault;
  if (gravest != nullptr) return &gravest->run;
  const std::vector<review::LoadPoint>& curve = report.load.curve;
  return curve.empty() || curve.back().run.empty() ? nullptr : &curve.back().run;
}

class ReviewPage {
 public:
  ReviewPage(const std::string& title, RunIndex& runs) : runs_(runs) {
    exports::put_page_head(out_, title,
                           std::string(exports::overview_style()) + std::string(kReviewStyle));
  }

  void put_comparison(const Reviewed& first, const Reviewed& second) {
    put_element("h1", "Two designs compared");
    const Tables tables = comparison_tables(first, second);
    if (has_estimates(tables)) put_element("p", kEstimateNote);
    for (const Table& table : tables) put_table(table);
    put_plot(load_plot(first, second));
  }

  void put_review(const Reviewed& reviewed) {
    const review::Report& report = reviewed.report;
    const Tables summary{verdicts_table(report), fixes_table(report),
                         requirements_table(reviewed.design.text)};
    const Tables details = detail_tables(reviewed);
    put_element("h1", reviewed.design.title);
    put_element("p", "Measured in " + strings::format_integer(report.runs, "simulated run") +
                         ". Every figure links to the run that shows it.");
    if (!report.is_thorough) put_element("p", kQuickNote);
    if (!report.is_complete) put_element("p", "This review did not run to its end.");
    if (has_estimates(summary) || has_estimates(details)) put_element("p", kEstimateNote);
    put_element("p", exercise_result(reviewed));
    for (const Table& table : summary) put_table(table);
    put_diagram(reviewed.design.system);
    put_plot(load_plot(reviewed));
    if (!report.faults.empty()) put_element("h2", "If this fails, what do users notice?");
    for (const Table& table : fault_matrices(report)) put_table(table, "matrix");
    put_gravest_run(report);
    for (const Table& table : details) put_table(table);
    put_table(assumptions_table(reviewed.design.assumptions));
    out_ += "<details><summary>The design</summary><p>" +
            download_link("design.md", reviewed.design.text) + "</p><pre>" +
            escape_html(reviewed.design.text) + "</pre></details>\n";
  }

  std::string finish() {
    for (const RunIndex::Run& run : runs_.all()) put_run(run);
    return out_ + "</body>\n</html>\n";
  }

 private:
  void put_element(const std::string& tag, std::string_view sentence) {
    if (!sentence.empty()) out_ += "<" + tag + ">" + sentence_html(sentence) + "</" + tag + ">\n";
  }

  std::string link(const review::Evidence& run, const std::string& html) {
    return run.empty() ? html : "<a href=\"#" + runs_.name_of(run) + "\">" + html + "</a>";
  }

  void put_table(const Table& table, const std::string& style = "") {
    if (table.rows.empty()) return;
    put_element("h2", table.title);
    out_ += "<div class=\"scroll\"><table class=\"" + style + "\"><tr>";
    for (const std::string& column : table.columns)
      out_ += "<th class=\"muted\">" + escape_html(column) + "</th>";
    for (const Row& row : table.rows) {
      out_ += "</tr>\n<tr>";
      for (const Cell& cell : row)
        out_ += "<td class=\"" + core::text(cell.tone) + "\" title=\"" + escape_html(cell.detail) +
                "\">" + link(cell.run, sentence_html(cell.text)) + "</td>";
    }
    out_ += "</tr></table></div>\n";
  }

  void put_diagram(const world::System& system) {
    constexpr float kMargin = 8;
    put_element("h2", "The system");
    exports::SvgPainter svg("The system");
    const float height = diagram::paint_system(svg, system, {kMargin, kMargin},
                                               exports::kPictureWidth - 2 * kMargin);
    out_ += "<div class=\"scroll\">" + svg.to_document(height + 2 * kMargin, false) + "</div>";
  }

  // A review keeps only the inputs of its runs, so this one is repeated.
  void put_gravest_run(const review::Report& report) {
    const review::Evidence* const evidence = gravest_run(report);
    if (evidence == nullptr) return;
    put_element("h2", evidence->title + ", step by step");
    try {
      const auto ignore = [](double) {};
      const auto run = compare::run_from_recording(
          replay::record_recipe(review::recipe_of(*evidence, ""), "", ignore).recording, "",
          ignore);
      const overview::Overview told =
          overview::make_overview({run}, std::max(core::kStart, evidence->focus - kCalmBefore));
      out_ +=
          "<p>" + sentence_html(told.headline) + ". " + link(*evidence, "Get this run.") + "</p>\n";
      put_element("p", scale_note(*evidence));
      out_ += exports::moments_html(told);
    } catch (const record::StoreError& error) {
      put_element("p", std::string("It could not be repeated: ") + error.what());
    }
  }

  void put_plot(const LoadPlot& plot) {
    if (plot.solid.points.empty()) return;
    put_element("h2", kLoadPlotTitle);
    exports::SvgPainter svg(kLoadPlotTitle);
    std::string links;
    for (const auto& [at, cell] :
         paint_load_plot(svg, {0, 0, exports::kPictureWidth, kHtmlPlotHeight}, plot))
      links +=
          link(cell.run, "<circle r=\"9\" opacity=\"0\" cx=\"" + strings::format_fixed(at.x, 0) +
                             "\" cy=\"" + strings::format_fixed(at.y, 0) + "\"><title>" +
                             escape_html(cell.text) + "</title></circle>");
    out_ += "<div class=\"scroll\">" + svg.to_document(kHtmlPlotHeight, false) + "</div>";
    out_.insert(out_.rfind("</svg>"), links);
  }

  void put_run(const RunIndex::Run& run) {
    out_ += "<section class=\"run\" id=\"" + run.name + "\">";
    put_element("h2", run.evidence.title);
    out_ += "<p>" + download_link(run.name + ".md", run.lab_file) +
            " \u00b7 <a href=\"#report\">Close</a></p>";
    put_element("p", "Repeat it with `faultline run " + run.name +
                         ".md --record a.run`, then `faultline open a.run` and go to " +
                         strings::format_time(run.evidence.focus) + ".");
    put_element("p", scale_note(run.evidence));
    out_ += "<pre>" + escape_html(run.lab_file) + "</pre></section>\n";
  }

  RunIndex& runs_;
  std::string out_;
};

}  // namespace

std::string review_html(std::span<const Reviewed> designs, RunIndex& runs) {
  ReviewPage page("Review of " + designs.back().design.title, runs);
  if (designs.size() == 2) page.put_comparison(designs[0], designs[1]);
  for (const Reviewed& reviewed : designs) page.put_review(reviewed);
  return page.finish();
}

}  // namespace reports
