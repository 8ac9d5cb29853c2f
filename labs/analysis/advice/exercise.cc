#include "labs/analysis/advice/exercise.h"

#include "labs/analysis/advice/design_data.h"
#include "labs/engine/catalog/labs.h"
#include "labs/guide/markdown.h"
#include "labs/text/strings.h"
#include "mechanisms/core/check.h"
#include "mechanisms/core/text.h"

namespace advice {
namespace {

constexpr std::string_view kExerciseBlock = "exercise";

struct Section {
  std::string title;
  std::string text{};
};

// The first is under the file's title.
std::vector<Section> split_sections(std::string_view text) {
  std::vector<Section> sections;
  std::size_t begin = 0;
  for (const guide::Block& block : guide::read_markdown(text)) {
    const auto title = guide::heading_title(block, sections.empty() ? "# " : "## ");
    if (!title) continue;
    if (!sections.empty()) sections.back().text.resize(block.offset - begin);
    begin = block.offset + block.source.size();
    sections.push_back({std::string(*title), std::string(text.substr(begin))});
  }
  return sections;
}

std::string prose_of(std::string text) {
  for (const std::string_view block : {kExerciseBlock, review::kRequirementsBlock,
                                       review::kAssumptionsBlock, review::kSystemBlock})
    text = review::with_block(text, block, "");
  return std::string(strings::trim(text, "\n"));
}

void read_exercise_block(const std::string& text, Exercise& exercise) {
  const toml::table table = guide::parse_toml(text, 1, "exercise");
  exercise.summary = text_at(table, "summary");
  exercise.labs = texts_at(table, "labs");
  exercise.given = texts_at(table, "given");
  exercise.entry_kinds = texts_at(table, "entry");
  CHECK(core::parse(text_at(table, "missed"), exercise.missed));
  if (const toml::table* const duties = table["must"].as_table())
    for (const auto& [request, list] : *duties)
      exercise.duties[std::string(request.str())] = texts_at(*duties, request.str());
}

std::string first_design(const Exercise& exercise, const std::string& head,
                         const std::string& system) {
  std::string text = "# " + exercise.title + "\n\n" + exercise.summary + "\n";
  text = review::with_entries(text, kExerciseBlock, {{"name", exercise.name}});
  for (const std::string_view block : {review::kRequirementsBlock, review::kAssumptionsBlock})
    text = review::with_block(text, block, review::block_text(head, block));
  return review::with_block(text, review::kSystemBlock, system);
}

// `path/2-replicas.md` is called `replicas`. Without a system of its own, it begins with `inherited`.
Exercise read_exercise(const catalog::LabFile& file, std::size_t step,
                       const std::string& inherited) {
  const std::vector<Section> sections = split_sections(file.text);
  const Section& head = sections.at(0);
  const std::size_t name_begin = file.name.find('-') + 1;
  Exercise exercise{
      .name = std::string(file.name.substr(name_begin, file.name.rfind('.') - name_begin)),
      .title = head.title,
      .summary = "",
      .step = step,
      .brief = prose_of(head.text)};
  read_exercise_block(review::block_text(head.text, kExerciseBlock), exercise);
  const std::string system = review::block_text(head.text, review::kSystemBlock);
  exercise.text = first_design(exercise, head.text, system.empty() ? inherited : system);
  for (const auto& [title, text] : std::span(sections).subspan(1)) {
    // In an interview, an answer lists only what it adds to the canvas.
    const Exercise::Solution answer{
        .title = std::string(strings::trim(std::string_view(title).substr(title.find(':') + 1))),
        .explanation = prose_of(text),
        .system =
            (step == 0 ? system + "\n" : "") + review::block_text(text, review::kSystemBlock)};
    if (title == "Hint") exercise.hint = answer.explanation;
    else if (title.starts_with("First try:")) exercise.first_try = answer;
    else exercise.solutions.push_back(answer);
  }
  return exercise;
}

std::vector<Exercise> read_exercises() {
  std::vector<Exercise> all;
  for (const catalog::LabFile& file : catalog::design_files())
    if (file.name.starts_with("path/"))
      all.push_back(read_exercise(file, all.size() + 1,
                                  all.empty() ? "" : all.back().solutions.at(0).system));
  for (const catalog::LabFile& file : catalog::design_files())
    if (file.name.starts_with("exercises/")) all.push_back(read_exercise(file, 0, ""));
  return all;
}

}  // namespace

const std::vector<Exercise>& exercises() {
  static const std::vector<Exercise> all = read_exercises();
  return all;
}

const Exercise* find_exercise(std::string_view name) {
  const auto found = std::ranges::find(exercises(), name, &Exercise::name);
  return found == exercises().end() ? nullptr : &*found;
}

const Exercise* exercise_of(std::string_view text) {
  try {
    return find_exercise(review::read_entries(text, kExerciseBlock)["name"]);
  } catch (const guide::BadLab&) {
    return nullptr;
  }
}

}  // namespace advice
