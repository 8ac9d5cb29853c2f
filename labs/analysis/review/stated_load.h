// Reads a load as people write it: its rate, its mix and its peaks.
#pragma once
#include "labs/analysis/review/requirements.h"
#include "labs/guide/requirements/phrase.h"

namespace review {

inline constexpr std::string_view kReadWords = "reads|read|gets",
                                  kWriteWords = "writes|write|puts|updates";

// Such as `about`, `at most` and `tops`, around a figure that is a limit anyway.
void skip_hedges(guide::Phrase& phrase);

void parse_load(guide::Phrase& phrase, Requirements& into);

}  // namespace review
