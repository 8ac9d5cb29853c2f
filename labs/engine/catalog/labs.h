// The built-in labs: the Markdown files of labs/course, embedded in the program so that it works
// wherever it is installed.
#pragma once
#include <string_view>
#include <vector>

#include "labs/guide/glossary.h"
#include "labs/guide/lab.h"

namespace catalog {

struct LabFile {
  std::string_view name, text;
};
// In teaching order. Generated at build time: see embed.cmake.
const std::vector<LabFile>& lab_files();

std::string_view glossary_markdown();  // glossary.md, likewise.
const std::vector<guide::Term>& glossary();
std::string_view syllabus_toml();         // syllabus.toml, likewise: see guide/syllabus.h.
std::string_view playbooks_toml();        // See guide/playbook.h.
std::string_view derived_metrics_toml();  // See exports/derived_metrics.h.

// The files below labs/course/design, likewise. Their names are paths such as `exercises/chat.md`.
const std::vector<LabFile>& design_files();

guide::KindResolver kind_resolver();
// By name or file path. Throws guide::BadLab, which suggests the closest match.
guide::Lab load_lab(const std::string& name_or_path);
// The same without its system, so it needs no family.
guide::LabOutline load_outline(const std::string& name_or_path);
// The title of a built-in lab, without parsing all of it; empty if there is no such lab.
std::string lab_title(std::string_view name);

}  // namespace catalog
