#include "labs/guide/syllabus.h"

#include "labs/guide/toml_parsing.h"

namespace guide {
namespace {

std::string optional_string(const toml::node& table, const std::string& key) {
  return table.at_path(key).value_or(std::string());
}

std::string required_string(const toml::node& table, const std::string& key) {
  std::string value = optional_string(table, key);
  if (value.empty()) fail_at(table, 1, "`" + key + "` is missing");
  return value;
}

const toml::array& required_array(const toml::node& table, const char* key) {
  const toml::array* const array = table.at_path(key).as_array();
  if (array == nullptr) fail_at(table, 1, std::string("the list `") + key + "` is missing");
  return *array;
}

Syllabus::Entry::Picture parse_entry_picture(const toml::node& entry) {
  const std::string name = required_string(entry, "picture");
  if (name == "cluster") return Syllabus::Entry::Picture::cluster;
  if (name == "boxes") return Syllabus::Entry::Picture::boxes;
  if (name == "outage") return Syllabus::Entry::Picture::outage;
  if (name != "stage") fail_at(entry, 1, "`picture` must be stage, cluster, boxes or outage");
  return Syllabus::Entry::Picture::stage;
}

}  // namespace

Syllabus parse_syllabus(std::string_view text) {
  const toml::table file = parse_toml(text, 1, "syllabus");
  Syllabus syllabus;
  for (const toml::node& subject : required_array(file, "subjects"))
    syllabus.subjects.push_back({.family = required_string(subject, "family"),
                                 .title = required_string(subject, "title"),
                                 .summary = required_string(subject, "summary"),
                                 .practice = subject.at_path("practice").value_or(false)});
  for (const toml::node& entry : required_array(file, "entries"))
    syllabus.entries.push_back({.title = required_string(entry, "title"),
                                .summary = required_string(entry, "summary"),
                                .button = required_string(entry, "button"),
                                .lab = optional_string(entry, "lab"),
                                .family = optional_string(entry, "family"),
                                .picture = parse_entry_picture(entry),
                                .free_play = entry.at_path("free_play").value_or(false)});
  for (const toml::node& table : required_array(file, "paths")) {
    Syllabus::Path& path = syllabus.paths.emplace_back();
    path.title = required_string(table, "title");
    path.summary = required_string(table, "summary");
    for (const toml::node& lab : required_array(table, "labs"))
      path.labs.push_back(lab.value_or(std::string()));
  }
  return syllabus;
}

}  // namespace guide
