#include "labs/analysis/review/judgment.h"

#include "labs/analysis/review/premises.h"

namespace review {

Verdict verdict_of(Status status, std::string figure, std::string sentence, Evidence run) {
  return {.status = status,
          .figure = std::move(figure),
          .sentence = std::move(sentence),
          .run = std::move(run)};
}

void add_doubt(Verdict& verdict, const Doubt& doubt) {
  if (doubt.empty()) return;
  verdict.status = Status::not_measured;
  verdict.sentence += " " + doubt.sentence;
  if (!doubt.run.empty()) verdict.run = doubt.run;
}

Judgment missed_for(Causes causes, std::string figure, double shortfall) {
  const Weakness first = causes.front().weakness;
  return {.verdict = verdict_of(Status::missed, std::move(figure), first.sentence, first.run),
          .causes = std::move(causes),
          .shortfall = shortfall};
}

Judgment judge_without_baseline(Examination& examination) {
  return {
      .verdict = verdict_of(Status::missed, "fails without a fault",
                            "It does not hold the usual load even without a fault. Fix that first.",
                            examination.usual().point.load_run),
      .shortfall = kFarOff};
}

Judgment missed_for(const BlindSpot& spot, Weakness::Type type, const Evidence& run) {
  return missed_for({{.weakness = {type, spot.group, spot.clause + ". " + spot.advice, run}}},
                    core::text(type), 1);
}

Cause overload_at(Examination& examination, const LoadResult& load) {
  Cause cause = diagnose_overload(load);
  cause.weakness.sentence += premise_of_job(load);
  const LoadPoint& usual = examination.usual().point;
  if (usual.holds && usual.busiest == cause.weakness.group &&
      cause.weakness.type != Weakness::Type::backlog)
    cause.growth = std::max(1.3, usual.utilization * load.point.rate / usual.rate / 0.7);
  return cause;
}

}  // namespace review
