#include "app/library/run_labels.h"

#include <algorithm>

#include "app/library/atomic_file.h"

namespace library {
namespace {

using nlohmann::json;

constexpr std::size_t kMaxName = 200, kMaxNote = 4000, kMaxTags = 32, kMaxTag = 40;

std::string truncate_utf8(std::string text, std::size_t at_most) {
  if (text.size() <= at_most) return text;
  while (at_most > 0 && (static_cast<unsigned char>(text[at_most]) & 0xc0u) == 0x80u) --at_most;
  return text.substr(0, at_most);
}

}  // namespace

void set_run_name(json& labels, const std::string& name) {
  if (name.empty()) labels.erase("name");
  else labels["name"] = truncate_utf8(name, kMaxName);
}

void set_run_note(json& labels, const std::string& note) {
  if (note.empty()) labels.erase("note");
  else labels["note"] = truncate_utf8(note, kMaxNote);
}

void set_run_tags(json& labels, const std::vector<std::string>& tags) {
  std::vector<std::string> unique_tags;
  for (const auto& tag : tags)
    if (const auto item = truncate_utf8(tag, kMaxTag);
        !item.empty() && unique_tags.size() < kMaxTags && !std::ranges::contains(unique_tags, item))
      unique_tags.push_back(item);
  if (unique_tags.empty()) labels.erase("tags");
  else labels["tags"] = unique_tags;
}

void copy_labels_to_entry(const json& labels, RunEntry& entry) {
  if (const auto name = json_member_or<std::string>(labels, "name", ""); !name.empty())
    entry.name = name;
  entry.note = json_member_or<std::string>(labels, "note", "");
  entry.tags = json_member_or<std::vector<std::string>>(labels, "tags", {});
  entry.kept = entry.kept || json_member_or<bool>(labels, "kept", false);
}

}  // namespace library
