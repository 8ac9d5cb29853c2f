// A review's verdicts as text, for the message of a failed test.
#pragma once
#include "labs/analysis/review/report.h"

inline std::string unmet_requirements(const review::Report& report) {
  std::string text = report.title + "\n";
  for (const review::Verdict& verdict : report.verdicts)
    if (verdict.status != review::Status::met)
      text += "  " + verdict.title + ": " + verdict.sentence + "\n";
  return text;
}
