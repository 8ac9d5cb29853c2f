// A design is a lab file with a `requirements` block beside its `system` block, and perhaps an
// `assumptions` block. Its text is all there is to it: an edit replaces one block, and keeps the rest.
#pragma once
#include "labs/analysis/review/assumptions.h"
#include "labs/analysis/review/requirements.h"

namespace review {

inline constexpr std::string_view kSystemBlock = "system", kRequirementsBlock = "requirements",
                                  kAssumptionsBlock = "assumptions";

struct Design {
  std::string name, title, text;
  world::System system;
  Requirements requirements;
  Assumptions assumptions;
  std::vector<BadRequirement> unread{};  // They are not among `requirements`.
  bool follows_peak = false;             // Its runs begin with a peak: see variants/after_peak.h.
};

// Throws guide::BadLab, which may be a BadRequirement. So do the others.
Design read_design(std::string name, std::string_view text);
// The same while a person is still writing: a requirement that cannot be read is only listed.
Design read_draft(std::string name, std::string_view text);
Assumptions parse_assumptions(const Entries& entries);

// Of the first block of that name; empty if there is none.
std::string block_text(std::string_view text, std::string_view block);
Entries read_entries(std::string_view text, std::string_view block);
// The block is added if there is none, and removed if it would be empty.
std::string with_block(std::string_view text, std::string_view block, std::string_view content);
std::string with_entries(std::string_view text, std::string_view block, const Entries& entries);

Design with_system(const Design& design, const world::System& system);
// In each service, the version that is to run changes places with version 1.
Design in_running_versions(const Design& design);

}  // namespace review
