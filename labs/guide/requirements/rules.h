// The business rules in a file's `requirements` block. Every run of its system checks them, while only
// a review reads the rest of that block.
//
//   rules = "at most 10 sold; each pay adds 1 to charged:{key}; mail is at most 5 s behind"
#pragma once
#include "labs/guide/requirements/phrase.h"

namespace guide {

const RequirementField& rules_field();
// Both throw BadLab.
std::vector<world::Rule> parse_rules(Phrase& phrase);
std::vector<world::Rule> read_rules(std::string_view block, int first_line);
// A whole block with an empty line after it, or nothing if there are no rules.
std::string format_rules_block(const std::vector<world::Rule>& rules);

}  // namespace guide
