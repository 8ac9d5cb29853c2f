// When a peak comes, in everyday words.
#pragma once
#include "labs/guide/requirements/phrase.h"

namespace guide {

struct Occasion {
  double times = 1, hours = 0;  // In a week, and of each of them. 0: its words do not tell.
  double repeats = 1;           // Within each of those times: 2 for `at lunch and dinner`.
};

// `weekends`, `Friday and Saturday evenings` or `the launch`.
Occasion parse_occasion(Phrase& phrase);

}  // namespace guide
