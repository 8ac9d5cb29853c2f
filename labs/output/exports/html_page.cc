#include "labs/output/exports/html_page.h"

#include "labs/output/exports/svg.h"

namespace exports {
namespace {

constexpr std::string_view kPageStyle =
    "body{font:15px/1.5 Inter,'DejaVu "
    "Sans',Helvetica,Arial,sans-serif;max-width:1200px;margin:2rem auto;padding:0 "
    "1rem;background:var(--ground);color:var(--text)}"
    "h1{font-size:1.7rem;margin:0 0 .3rem}h2{font-size:1.2rem;margin:2.2rem 0 .5rem}p{margin:.4rem "
    "0}"
    "table{border-collapse:collapse;font-variant-numeric:tabular-nums}td,th{padding:.2rem 1.2rem "
    ".2rem "
    "0;text-align:left;vertical-align:top;"
    "border-bottom:1px solid var(--rule)}td.n,th.n{text-align:right}code{font-family:'JetBrains "
    "Mono','DejaVu Sans "
    "Mono',monospace;font-size:.9em;display:inline-block;max-width:100%;overflow-wrap:break-word}"
    "svg{width:100%;height:auto;display:block;margin:.5rem 0}.scroll{overflow-x:auto}.scroll "
    "svg{min-width:900px}b.bad,b.good,b.warn{font-weight:600}"
    "@media "
    "print{body{margin:0;max-width:none;font-size:11px}h2{break-after:avoid}svg,tr{break-inside:"
    "avoid}.scroll "
    "svg{min-width:0;max-height:88vh}}";

void put_page_style(std::string& out, std::string_view more_css) {
  const auto put = [&](const charts::Theme& theme) {
    out += ":root{--ground:" + css_color(theme.sunken) + ";--text:" + css_color(theme.text) +
           ";--rule:" + css_color(theme.line);
    (out += "}") += palette_css(theme);
  };
  out += "<style>:root{color-scheme:light dark}";
  put(charts::light_theme());
  out += kPageStyle;
  out += more_css;
  // Paper is white.
  out += "@media screen and (prefers-color-scheme:dark){";
  put(charts::dark_theme());
  out += "}</style>\n";
}

}  // namespace

void put_page_head(std::string& out, std::string_view title, std::string_view more_css) {
  out += "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\"/>\n";
  out += "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\"/>\n<title>";
  put_xml_escaped(out, title);
  out += "</title>\n";
  put_page_style(out, more_css);
  out += "</head>\n<body>\n";
}

}  // namespace exports
