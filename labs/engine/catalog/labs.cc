#include "labs/engine/catalog/labs.h"

#include <filesystem>
#include <fstream>
#include <iterator>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/catalog/libraries.h"
#include "labs/engine/catalog/templates.h"
#include "mechanisms/core/text.h"

namespace catalog {

const std::vector<guide::Term>& glossary() {
  static const std::vector<guide::Term> terms = guide::parse_glossary(glossary_markdown());
  return terms;
}

std::string lab_title(std::string_view name) {
  for (const LabFile& file : lab_files())
    if (file.name == name && file.text.starts_with("# "))
      return std::string(file.text.substr(2, file.text.find('\n') - 2));
  return {};
}

guide::KindResolver kind_resolver() {
  const auto find = [](std::string_view name) {
    const world::Kind* const kind = find_kind(name);
    if (kind == nullptr && family_of(name) != nullptr)
      throw guide::BadLab(why_not_ready(family_of(name)->name));
    return kind;
  };
  const auto names = [] {
    std::vector<std::string> name_list;
    for (const Library& family : libraries())
      name_list.insert(name_list.end(), family.kinds.begin(), family.kinds.end());
    return name_list;
  };
  return {find, names, [] { return kinds(); }};
}

namespace {

// Finds the lab's text and returns `read(name, text)`.
template <class Read>
auto find_and_read_lab(const std::string& name_or_path, const Read& read) {
  std::vector<std::string> names;
  for (const LabFile& file : lab_files()) {
    if (file.name == name_or_path) return read(std::string(file.name), file.text);
    names.emplace_back(file.name);
  }
  for (const Template& item : templates()) {
    if (item.name == name_or_path)
      return read(name_or_path, free_play_text(item.title, item.help, item.system));
    names.emplace_back(item.name);
  }
  namespace fs = std::filesystem;
  std::error_code ignored;
  if (fs::is_regular_file(name_or_path, ignored)) {
    if (fs::file_size(name_or_path, ignored) > (1u << 20))
      throw guide::BadLab(name_or_path + ": a lab file can be at most 1 MiB");
    std::ifstream in(name_or_path, std::ios::binary);
    const std::string text{std::istreambuf_iterator<char>(in), {}};
    try {
      return read(fs::path(name_or_path).stem().string(), text);
    } catch (const guide::BadLab& bad) {
      throw guide::BadLab(name_or_path + ", " + bad.what());
    }
  }
  const std::string near = core::closest_match(name_or_path, names);
  throw guide::BadLab(
      "there is no lab `" + name_or_path + "`" +
      (near.empty() ? "; `faultline labs` lists them" : ", did you mean `" + near + "`?"));
}

}  // namespace

guide::Lab load_lab(const std::string& name_or_path) {
  return find_and_read_lab(name_or_path, [](std::string name, std::string_view text) {
    return guide::read_lab(std::move(name), text, kind_resolver());
  });
}

guide::LabOutline load_outline(const std::string& name_or_path) {
  return find_and_read_lab(name_or_path, guide::read_outline);
}

}  // namespace catalog
