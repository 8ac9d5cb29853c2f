#include "labs/output/exports/overview_html.h"

#include "labs/output/exports/html_page.h"
#include "labs/output/exports/svg.h"
#include "labs/output/overview/paint.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace exports {
namespace {

using overview::FigureRow;
using overview::Overview;
using overview::run_letter;

constexpr std::string_view kOverviewStyle =
    ".lab{margin:0 0 .2rem}.lead{font-size:1.05rem;max-width:62rem}"
    ".cards{display:grid;gap:1rem;grid-template-columns:repeat(auto-fit,minmax(min(100%,20rem),1fr)"
    ");margin:1rem 0 .5rem}"
    ".card{border:1px solid var(--rule);border-radius:10px;padding:.8rem "
    "1rem;break-inside:avoid;min-width:0}"
    ".card h3{font-size:1rem;margin:0 0 .3rem}.card svg{margin:.8rem auto}"
    ".letter{display:inline-block;width:1.5em;border:2px "
    "solid;border-radius:1em;text-align:center;font-weight:700;margin-right:.4rem}"
    ".columns{display:grid;gap:0 "
    "3rem;grid-template-columns:repeat(auto-fit,minmax(min(100%,21rem),1fr))}.columns>div{min-"
    "width:0}"
    ".columns "
    "table{width:100%}td,th{overflow-wrap:break-word}td.n{white-space:nowrap}td:last-child,th:last-"
    "child{padding-right:0}"
    ".slider input{width:100%;margin:.4rem 0}.moment{cursor:pointer}.now td{font-weight:600}"
    ".narrow{display:none}@media screen and "
    "(max-width:480px){.wide{display:none}.narrow{display:block}h1{font-size:1.35rem}}"
    "@media print{.slider input{display:none}.columns{grid-template-columns:1fr 1fr;gap:0 "
    "1.5rem}h1{font-size:1.3rem}}";

// It ends the element whose moments it shows.
constexpr std::string_view kSliderScript = R"js(<script>{
const scope = document.currentScript.parentElement, slider = scope.querySelector(".slider input");
const show = function(moment) {
  slider.value = moment;
  for (const each of scope.querySelectorAll("[data-moment]")) {
    if (each.tagName === "TR") each.classList.toggle("now", each.dataset.moment === moment);
    else each.hidden = each.dataset.moment !== moment;
  }
};
slider.hidden = slider.max === "0";
slider.addEventListener("input", function() { show(slider.value); });
for (const row of scope.querySelectorAll("tr[data-moment]")) row.addEventListener("click", function() { show(row.dataset.moment); });
}</script>
)js";

// What stands between backticks is a command.
std::string prose(std::string_view text) {
  std::string html;
  const std::vector<std::string_view> parts = strings::split(text, '`');
  for (std::size_t i = 0; i < parts.size(); ++i) {
    const bool is_code = i % 2 == 1 && i + 1 < parts.size();
    put_xml_escaped(html += is_code ? "<code>" : "", parts[i]);
    html += is_code ? "</code>" : "";
  }
  return html;
}

std::string element(const std::string& tag, const std::string& classes, const std::string& html) {
  return "<" + tag + (classes.empty() ? "" : " class=\"" + classes + "\"") + ">" + html + "</" +
         tag + ">";
}

std::string seconds(core::Time at) { return strings::format_seconds(at - core::kStart, 1); }

class OverviewPage {
 public:
  explicit OverviewPage(const Overview& overview)
      : overview_(overview), is_comparison_(overview.runs.size() > 1) {}

  std::string render() {
    put_page_head(out_, strings::replace_all(overview_.headline, "`", ""), kOverviewStyle);
    put_opening();
    put_cards();
    put_slider();
    out_ += "<div class=\"columns\"><div>\n";
    put_differences();
    put_figures("What users saw", overview_.user_figures);
    put_figures("Inside the system", overview_.inner_figures);
    put_moments();
    out_ += "</div><div>\n";
    put_plots();
    out_ += "</div></div>\n";
    out_ += kSliderScript;
    return std::move(out_);
  }

  std::string render_moments() {
    put_cards();
    put_slider();
    put_moments(false);
    return element("section", "", out_ + std::string(kSliderScript)) + "\n";
  }

 private:
  static std::string letter(std::size_t run) {
    return element("span", "letter c" + std::to_string(run % 8), run_letter(run));
  }
  std::string of_moment(std::size_t moment) const {
    return " data-moment=\"" + std::to_string(moment) + "\"" +
           (moment == overview_.worst_moment ? "" : " hidden=\"\"");
  }

  void put_opening() {
    const std::string what =
        is_comparison_ ? std::to_string(overview_.runs.size()) + " runs" : "one run";
    out_ += element("p", "lab muted",
                    prose(overview_.title) + ": " + what +
                        " in Faultline, a lab for distributed systems") +
            "\n";
    out_ +=
        element("h1", "", strings::replace_all(prose(overview_.headline), " %", "&#160;%")) + "\n";
    out_ += element("p", "lead", prose(strings::join(overview_.lead, " "))) + "\n";
    for (const std::string& caveat : overview_.caveats)
      out_ += element("p", "warn", prose(caveat)) + "\n";
  }

  // A picture is made for two widths, so that its text can be read on a phone too.
  void put_sketch(const diagram::Sketch& sketch) {
    constexpr float kMargin = 4;
    for (const auto& [style, width] :
         {std::pair{"wide", is_comparison_ ? 600.0f : 1000.0f}, {"narrow", 380.0f}}) {
      SvgPainter svg("The system");
      const diagram::Layout layout = overview::lay_out_sketch(svg, sketch, width);
      const diagram::Box bounds = layout.bounds();
      const float whole = std::max(bounds.width() + 2 * kMargin, 0.85f * width);
      diagram::paint_sketch(svg, sketch, layout, {(whole - bounds.width()) / 2, kMargin}, 1);
      out_ += element("div", style, svg.to_document(bounds.height() + 2 * kMargin, false, whole));
    }
  }

  void put_cards() {
    out_ += "<div class=\"cards\">\n";
    for (std::size_t run = 0; run < overview_.runs.size(); ++run) {
      const overview::RunCard& card = overview_.runs[run];
      if (!is_comparison_ && card.sketches.empty()) continue;
      out_ += "<div class=\"card\">";
      if (is_comparison_)
        out_ += element("h3", "",
                        letter(run) + prose(card.label == card.name ? card.name : card.condition)) +
                element("p", "", prose(card.summary.verdict));
      for (std::size_t moment = 0; moment < card.sketches.size(); ++moment) {
        out_ += "<div" + of_moment(moment) + ">";
        put_sketch(card.sketches[moment]);
        out_ += "</div>\n";
      }
      out_ += "</div>\n";
    }
    out_ += "</div>\n";
  }

  void put_slider() {
    out_ +=
        "<div class=\"slider\"><input type=\"range\" hidden=\"\" aria-label=\"The "
        "moment that the diagram shows\" min=\"0\" max=\"" +
        std::to_string(overview_.moments.size() - 1) + "\" value=\"" +
        std::to_string(overview_.worst_moment) + "\"/>\n";
    const std::string left_out =
        overview_.groups_left_out == 0
            ? ""
            : " Left out: " + strings::format_integer(overview_.groups_left_out, "healthy group") +
                  ".";
    for (std::size_t i = 0; i < overview_.moments.size(); ++i) {
      const overview::Moment& moment = overview_.moments[i];
      const std::string when = moment.pictured == moment.at
                                   ? prose(moment.text) + ", at " + seconds(moment.at)
                                   : "The system at " + seconds(moment.pictured) +
                                         ", after \u201c" + prose(moment.text) + "\u201d at " +
                                         seconds(moment.at);
      out_ += "<p class=\"muted\"" + of_moment(i) + ">" + when +
              ". Blue is healthy, amber degraded and red failing." + left_out + "</p>\n";
    }
    out_ += "</div>\n";
  }

  void put_table_head(const std::string& title, const std::string& style, bool has_luck = false) {
    out_ += element("h2", "", title) + "\n<table>";
    if (!is_comparison_ && !has_luck) return;
    out_ += "<tr><th></th>";
    for (std::size_t run = 0; run < overview_.runs.size(); ++run)
      out_ += element("th", style, is_comparison_ ? letter(run) : "This run");
    out_ += has_luck ? "<th class=\"muted\">Other seeds</th></tr>\n" : "</tr>\n";
  }

  void put_differences() {
    if (overview_.differences.empty()) return;
    put_table_head("What differs", "");
    for (const overview::Difference& difference : overview_.differences) {
      out_ += "<tr>" + element("td", "", prose(difference.name));
      for (const std::string& value : difference.values) out_ += element("td", "", prose(value));
      out_ += "</tr>\n";
      if (!difference.help.empty())
        out_ += "<tr><td class=\"muted\" colspan=\"" + std::to_string(overview_.runs.size() + 1) +
                "\">" + prose(difference.help) + "</td></tr>\n";
    }
    out_ += "</table>\n";
  }

  void put_figures(const std::string& title, const std::vector<FigureRow>& rows) {
    if (rows.empty()) return;
    const bool has_luck =
        std::ranges::any_of(rows, [](const FigureRow& row) { return !row.luck.empty(); });
    put_table_head(title, "n", has_luck);
    for (const FigureRow& row : rows) {
      out_ += "<tr>" + element("td", "", prose(row.figure.name));
      for (std::size_t run = 0; run < row.values.size(); ++run)
        out_ += element("td", "n",
                        row.best == run ? element("b", "good", "\u2713 " + prose(row.text(run)))
                                        : prose(row.text(run)));
      out_ += (has_luck ? element("td", "muted", row.luck) : "") + "</tr>\n";
    }
    out_ += "</table>\n";
    if (&rows == &overview_.user_figures && is_comparison_)
      out_ += element("p", "muted",
                      "\u2713 marks a value that is better by more than a tenth. Latencies are of "
                      "answered requests only.") +
              "\n";
  }

  void put_moments(bool has_heading = true) {
    if (overview_.moments.size() == 1) return;
    out_ += has_heading ? "<h2>What happened</h2>\n<table>" : "<table>";
    for (std::size_t i = 0; i < overview_.moments.size(); ++i) {
      const overview::Moment& moment = overview_.moments[i];
      out_ += "<tr class=\"moment" + std::string(i == overview_.worst_moment ? " now" : "") +
              "\" data-moment=\"" + std::to_string(i) + "\">" +
              element("td", "n muted", seconds(moment.at)) +
              (is_comparison_ ? element("td", "muted", moment.runs_text()) : "") +
              element("td", "", prose(moment.text)) + "</tr>\n";
    }
    out_ += "</table>\n";
  }

  void put_plots() {
    if (overview_.plots.empty()) return;
    out_ += "<h2>Over time</h2>\n";
    for (std::size_t run = 0; is_comparison_ && run < overview_.runs.size(); ++run)
      out_ += element("p", "", letter(run) + prose(overview_.runs[run].label)) + "\n";
    const float height = overview::plot_height(overview_);
    for (const overview::Plot& plot : overview_.plots)
      for (const auto& [style, width] : {std::pair{"wide", 520.0f}, {"narrow", 350.0f}}) {
        SvgPainter svg(plot.title);
        overview::paint_plot(svg, overview_, plot, {0, 0, width, height});
        out_ += element("div", style, svg.to_document(height, false, width));
      }
  }

  const Overview& overview_;
  const bool is_comparison_;
  std::string out_;
};

}  // namespace

std::string overview_html(const Overview& overview) { return OverviewPage(overview).render(); }

std::string moments_html(const Overview& overview) {
  return OverviewPage(overview).render_moments();
}

std::string_view overview_style() { return kOverviewStyle; }

std::string comparison_html(const Overview& overview) {
  std::string html = overview_html(overview) + "<h2>Each run by itself</h2>\n";
  for (std::size_t run = 0; run < overview.runs.size(); ++run) {
    const overview::RunCard& card = overview.runs[run];
    html +=
        element("p", "",
                element("b", "", run_letter(run) + ": " + prose(card.name) + ". ") +
                    prose(card.summary.verdict + " " + strings::join(card.summary.details, " "))) +
        element("p", "muted", prose(card.origin)) + "\n";
  }
  return html + "</body>\n</html>\n";
}

}  // namespace exports
