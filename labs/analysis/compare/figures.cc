#include "labs/analysis/compare/figures.h"

#include <algorithm>

#include "labs/guide/figures.h"

namespace compare {
namespace {

constexpr std::size_t kSlice = 4096;  // Rows between progress reports.

struct FigureAccumulator {
  explicit FigureAccumulator(const record::Recording& read)
      : run(read), facts(read.header().nodes), before(read.header().nodes) {
    for (record::NameId id = 1; id < run.names(); ++id) facts.on_name(id, run.name(id));
    if (!run.gaps().empty()) {
      facts.allow_gaps();
      before.allow_gaps();
    }
  }
  void scan_rows(std::size_t begin, std::size_t end, const Progress& progress) {
    for (std::size_t row = begin; row < end; row += kSlice) {
      run.visit(
          row, std::min(end, row + kSlice),
          [&](const record::Event& event, core::BytesView body) { facts.on_event(event, body); });
      progress(static_cast<double>(row) / static_cast<double>(run.size()));
    }
  }
  // The figures for what was read since the last call.
  std::vector<Figure> take_figures(core::Time now) {
    facts.advance_time(now);
    std::vector<Figure> figures;
    for (const auto& some : {guide::figures_of(facts, before), guide::final_gauge_figures(facts),
                             guide::mean_figures(facts, before)})
      for (const auto& figure : some) figures.push_back({figure.name, figure.unit, figure.value});
    before = facts;
    return figures;
  }

  const record::Recording& run;
  guide::LabState facts, before;
};

}  // namespace

std::vector<Figure> figures_of(const record::Recording& run, const Progress& progress) {
  FigureAccumulator readers(run);
  readers.scan_rows(0, run.size(), progress);
  return readers.take_figures(run.end());
}

SplitFigures split_figures_at(const record::Recording& run, core::Time moment,
                              const Progress& progress) {
  FigureAccumulator readers(run);
  const std::size_t row = run.first_at_or_after(moment);
  readers.scan_rows(0, row, progress);
  SplitFigures halves;
  halves.before = readers.take_figures(moment);
  readers.scan_rows(row, run.size(), progress);
  halves.after = readers.take_figures(run.end());
  return halves;
}

}  // namespace compare
