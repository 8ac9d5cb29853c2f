#include "app/library/design_text.h"

#include "labs/analysis/advice/exercise.h"
#include "labs/analysis/review/runs/workload.h"
#include "labs/analysis/review/wording.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/catalog/templates.h"
#include "labs/guide/markdown.h"
#include "labs/text/strings.h"

namespace library {

std::string load_design_text(const std::string& name_or_path) {
  const bool is_template =
      std::ranges::count(catalog::templates(), name_or_path, &catalog::Template::name) > 0;
  for (const advice::Exercise& exercise : advice::exercises())
    if (name_or_path == "exercise:" + exercise.name ||
        (name_or_path == exercise.name && !is_template))
      return exercise.text;
  return catalog::load_outline(name_or_path).lab.text;
}

bool has_requirements(std::string_view text) {
  return !review::block_text(text, review::kRequirementsBlock).empty();
}

std::string with_default_requirements(const std::string& text) {
  constexpr double kUnknownLoad = 100;  // For users who set their own pace.
  if (has_requirements(text)) return text;
  const double offered =
      review::offered_rate(guide::read_lab("design", text, catalog::kind_resolver()).system);
  const double load = offered < 1 ? kUnknownLoad : offered;
  return review::with_entries(text, review::kRequirementsBlock,
                              {{"load", review::wording::rate(load)}});
}

std::string with_requirements_of(std::string_view other, std::string text) {
  for (const auto block : {review::kRequirementsBlock, review::kAssumptionsBlock})
    text = review::with_block(text, block, review::block_text(other, block));
  return text;
}

std::string with_new_system(std::string_view text, std::string_view system) {
  const std::string old_system = review::block_text(text, review::kSystemBlock);
  std::string new_system(system);
  for (const std::string& line : strings::split<std::string>(old_system, '\n'))
    if (line.starts_with(kBoxComment)) new_system += "\n" + line;
  std::string changed = review::with_block(text, review::kSystemBlock, new_system);
  try {
    guide::read_lab("design", changed, catalog::kind_resolver());
  } catch (const guide::BadLab&) {
    for (const guide::Block& block : guide::read_markdown(changed))
      if (guide::heading_title(block, "## ")) return changed.substr(0, block.offset);
  }
  return changed;
}

bool same_system(std::string_view a, std::string_view b) {
  return review::block_text(a, review::kSystemBlock) == review::block_text(b, review::kSystemBlock);
}

std::string design_title(std::string_view text) {
  for (const guide::Block& block : guide::read_markdown(text))
    if (const auto title = guide::heading_title(block, "# ")) return std::string(*title);
  return "Untitled";
}

}  // namespace library
