// The parsers of tokens, OAuth requests, access policies and encrypted values.
#pragma once
#include "tests/hostile/readers.h"

namespace hostile {

std::vector<Reader> security_readers();

}  // namespace hostile
