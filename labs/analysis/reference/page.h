// The reference page of a mechanism, as it is written in labs/course/design/reference. It holds no
// results: only experiments (experiment.h), and where to find the descriptor (facts.h).
#pragma once
#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "labs/engine/world/system.h"

namespace reference {

enum class Section : std::uint8_t {
  provides,
  needs,
  failure,
  recovery,
  combines,
  conflicts,
  latency,
  limit
};

struct SectionInfo {
  Section section;
  std::string_view key, title;  // In a file, and on the page.
};
inline constexpr std::array<SectionInfo, 8> kSections{{
    {Section::provides, "provides", "Provides"},
    {Section::needs, "requires", "Requires"},
    {Section::failure, "failure", "Failure modes"},
    {Section::recovery, "recovery", "Recovery"},
    {Section::combines, "combines", "Combines with"},
    {Section::conflicts, "conflicts", "Conflicts with"},
    {Section::latency, "latency", "Latency, alone and stacked"},
    {Section::limit, "limit", "Limits"},
}};

// One run of an experiment.
struct Variant {
  std::string label;
  std::string system;                 // Its name in systems.toml.
  std::vector<std::string> settings;  // As for `--set`.
  // Commands and `wait`s. The measurement begins at the line `measure`, or else after the last.
  std::vector<std::string> script;
};

struct Experiment {
  Section section{};
  std::string title;        // The claim in words.
  std::string claim;        // See claim.h.
  std::string measure;      // See measurement.h.
  std::string caption;      // The measure in words.
  core::Duration length{};  // Of the measurement.
  std::string partner{};    // Another page. The experiment is on both.
  std::vector<Variant> variants{};
};

struct Page {
  std::string name, title, summary;
  std::vector<std::string> labs;
  std::string system, group;  // Where the mechanism is at work.
  // The setting of that group which turns it on. Empty: it is the group's kind.
  std::string enabled_by;
  std::vector<std::string> settings;  // The main ones, and the flaws.
  std::vector<Experiment> experiments{};
};

// None of these three needs a family to be built.
const std::vector<Page>& pages();
const Page* find_page(std::string_view name_or_title);  // Null if there is none.
std::vector<std::string> kinds_needed_by(const Page& page);

// Throws guide::BadLab.
world::System build_system(const std::string& name, const std::vector<std::string>& settings = {});

}  // namespace reference
