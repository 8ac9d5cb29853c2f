// When a peak comes, in everyday words.
#pragma once
#include "labs/guide/requirements/phrase.h"

namespace guide {

struct Occasion {
  double times = 1, hours = 0;  // In a week, and of each of them. 0: its words do not tell.
};

// `weekends`, `Friday and Saturday evenings` or `the launch`.
Occasion parse_occasion(Phrase& phrase);

}  // namespace guide
