#include "app/window/pages/canvas/draft.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <map>
#include <sstream>
#include <utility>

#include "app/library/design_text.h"
#include "app/window/pages/canvas/cells.h"
#include "app/window/pages/canvas/handler_edits.h"
#include "labs/analysis/review/design.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/world/layers/store_wiring.h"
#include "labs/engine/world/regions/deployment.h"
#include "labs/engine/world/wiring.h"
#include "labs/guide/markdown.h"
#include "labs/guide/toml_parsing.h"
#include "labs/guide/unfinished_system.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace window {
namespace {

std::string to_single_line(std::string text) {
  for (char& c : text)
    if (static_cast<unsigned char>(c) < ' ') c = ' ';
  return std::string(strings::trim(text));
}

std::string unique_group_name(const world::System& system, const std::string& wanted) {
  const auto taken = [&](const std::string& name) {
    return std::any_of(system.groups.begin(), system.groups.end(),
                       [&](const auto& group) { return group.name == name; });
  };
  std::string name = wanted;
  for (int i = 2; taken(name); ++i) name = wanted + std::to_string(i);
  return name;
}

using library::kBoxComment;

constexpr std::string_view kOwnSummary = "A custom system: ";
constexpr std::string_view kBlankLab =
    "# Title\n\n```lab\n```\n\nBreak it and see what happens.\n\n```system\n```\n";

std::string system_block_text(const Draft& draft) {
  std::string text = guide::format_system_toml(draft.system);
  if (draft.spots.empty() || draft.spots == auto_layout(draft.system)) return text;
  text += "\n";
  for (std::size_t i = 0; i < draft.spots.size(); ++i)
    text += std::string(kBoxComment) + to_single_line(draft.system.groups[i].name) + " at " +
            std::to_string(std::lround(draft.spots[i].x)) + " " +
            std::to_string(std::lround(draft.spots[i].y)) + "\n";
  return text;
}

// The lines of the source's lab block that still hold, and those that the draft decides.
std::string lab_block_text(const Draft& draft, const std::vector<std::string>& old, bool steps) {
  std::string other_lines, nodes;
  bool summary = false;
  for (const std::string& line : old) {
    const std::string key = to_single_line(line.substr(0, line.find('=')));
    if (key == "family" || key == "number" || key == "seed") continue;
    if (key == "summary" && line.contains(kOwnSummary)) continue;
    other_lines += line + "\n";
    summary = summary || key == "summary";
  }
  if (!steps) {
    other_lines.clear();
    summary = false;
  }
  for (const auto& group : draft.system.groups)
    nodes += (nodes.empty() ? "" : ", ") + std::to_string(group.count) + " " + group.name;
  if (!summary)
    other_lines += "summary = " + guide::toml_quoted(std::string(kOwnSummary) + nodes + ".") + "\n";
  std::uint64_t seed = 1;
  core::parse(draft.seed, seed);
  return "family = " + guide::toml_quoted(kOwnFamily) + "\n" + other_lines +
         "seed = " + std::to_string(seed) + "\n";
}

// The source with the draft's title, lab block and system block. Without `steps`, it ends before
// the first step or challenge.
std::string rewrite_lab_text(const Draft& draft, bool steps) {
  std::string_view source = draft.source.empty() ? kBlankLab : draft.source;
  if (source.starts_with("\xef\xbb\xbf")) source.remove_prefix(3);
  std::string body;
  std::vector<std::string> lab_lines;
  std::size_t copy_from = 0;
  bool has_title = false;
  for (const guide::Block& block : guide::read_markdown(source)) {
    if (!steps && guide::heading_title(block, "## ")) {
      source = source.substr(0, block.offset);
      break;
    }
    const bool title = guide::heading_title(block, "# ") && !std::exchange(has_title, true);
    const std::string info = guide::is_top_level_code(block) ? block.info : "";
    if (!title && info != "lab" && info != "system") continue;
    body += source.substr(copy_from, block.offset - copy_from);
    copy_from = block.offset + block.source.size();
    if (info == "system") body += "```system\n" + system_block_text(draft) + "```\n";
    if (info == "lab")
      for (const guide::Span& line : block.spans)
        lab_lines.push_back(line.text.substr(0, line.text.size() - 1));
  }
  body += source.substr(copy_from);
  if (!body.ends_with('\n')) body += '\n';
  body.erase(0, body.find_first_not_of("\r\n"));
  return "# " + to_single_line(draft.title) + "\n\n```lab\n" +
         lab_block_text(draft, lab_lines, steps) + "```\n\n" + body;
}

// A box without a position, such as one that a fix has added, must not cover another.
void place_boxes(Draft& draft, const std::map<std::string, BoxPosition>& positions) {
  std::vector<BoxPosition> taken;
  for (const auto& [name, position] : positions) taken.push_back(position);
  for (std::size_t i = 0; i < draft.spots.size(); ++i) {
    const auto given = positions.find(draft.system.groups[i].name);
    if (given != positions.end()) draft.spots[i] = given->second;
    else draft.spots[i] = taken.emplace_back(free_position(taken, draft.spots[i]));
  }
}

bool parses_as_lab(const std::string& text) {
  try {
    guide::read_lab("canvas", text, catalog::kind_resolver());
    return true;
  } catch (const guide::BadLab&) {
    return false;
  }
}

}  // namespace

void update_wiring(Draft& draft) {
  world::add_implied_parts(draft.system, [](std::string_view) { return nullptr; });
  world::connect_groups(draft.system);
}

Draft make_draft(std::string title, std::uint64_t seed, world::System system) {
  Draft draft{std::move(title), std::to_string(seed), std::move(system), {}};
  for (world::Group& group : draft.system.groups) world::remove_wide_area_defaults(group);
  draft.spots.resize(draft.system.groups.size());
  for (std::size_t i = draft.spots.size(); i-- > 0;)
    if (const world::Group& group = draft.system.groups[i];
        !group.owner.empty() && group.settings.empty() && group.place.empty())
      remove_group(draft, i);
  draft.spots = auto_layout(draft.system);
  update_wiring(draft);
  return draft;
}

Draft make_draft(const guide::Lab& lab, std::string title, std::uint64_t seed,
                 world::System system) {
  constexpr int kFarthest = 100'000;
  Draft draft = make_draft(std::move(title), seed, std::move(system));
  draft.source = lab.text;
  std::map<std::string, BoxPosition> positions;  // By group.
  std::istringstream in(lab.text);
  for (std::string line; std::getline(in, line);) {
    if (!line.starts_with(kBoxComment)) continue;
    std::istringstream fields(line.substr(kBoxComment.size()));
    std::string name, at;
    int x = 0, y = 0;
    if (!(fields >> name >> at >> x >> y) || std::min(x, y) < -kFarthest ||
        std::max(x, y) > kFarthest)
      continue;
    positions[name] = {static_cast<float>(x), static_cast<float>(y)};
  }
  if (!positions.empty()) place_boxes(draft, positions);
  return draft;
}

Draft draft_of_design(std::string id, const std::string& text) {
  const guide::Lab lab = guide::read_outline("design", text).lab;
  const std::string system = review::block_text(text, review::kSystemBlock);
  Draft draft = make_draft(lab, lab.title, lab.seed,
                           guide::parse_unfinished_system_toml(system, catalog::kind_resolver()));
  draft.id = std::move(id);
  return draft;
}

std::string design_text_of(const Draft& draft) {
  const std::string text = lab_text(draft);
  try {
    return text == lab_text(draft_of_design("", draft.source)) ? draft.source : text;
  } catch (const guide::BadLab&) {
    return text;
  }
}

std::size_t add_group(Draft& draft, const world::Kind& kind, BoxPosition spot) {
  draft.system.groups.push_back(
      {unique_group_name(draft.system, kind.name), &kind, kind.descriptor.nodes, {}, {}});
  draft.spots.push_back(free_position(draft.spots, spot));
  update_wiring(draft);
  return draft.spots.size() - 1;
}

std::size_t copy_group(Draft& draft, std::size_t which) {
  world::Group copy = draft.system.groups[which];
  copy.name = unique_group_name(draft.system, copy.name);
  draft.system.groups.push_back(std::move(copy));
  draft.spots.push_back(free_position(draft.spots, draft.spots[which]));
  update_wiring(draft);
  return draft.spots.size() - 1;
}

void remove_group(Draft& draft, std::size_t which) {
  auto& groups = draft.system.groups;
  const std::string old = groups[which].name;
  groups.erase(groups.begin() + static_cast<std::ptrdiff_t>(which));
  draft.spots.erase(draft.spots.begin() + static_cast<std::ptrdiff_t>(which));
  for (auto& group : groups) {
    std::erase(group.to, old);
    for (const bool messages : {false, true}) forget_in_settings(group, old, messages);
  }
  update_wiring(draft);
}

void rename_group(Draft& draft, std::size_t which, const std::string& name) {
  const std::string old = std::exchange(draft.system.groups[which].name, name);
  for (auto& group : draft.system.groups) {
    std::replace(group.to.begin(), group.to.end(), old, name);
    rename_in_settings(group, old, name);
  }
  update_wiring(draft);
}

void change_kind(Draft& draft, std::size_t which, const world::Kind& kind) {
  world::Group& changed = draft.system.groups[which];
  changed.kind = &kind;
  if (!world::can_be_sharded(kind)) changed.shards = 1;
  if (!kind.has_local_store) changed.preload = changed.data = 0;
  changed.count = kind.descriptor.nodes * changed.cluster_count();
  update_wiring(draft);
  for (world::Group& group : draft.system.groups)
    std::erase_if(group.settings, [&](const auto& entry) {
      const bool is_affected =
          &group == &changed || entry.first.starts_with(world::connection_prefix(changed.name));
      return is_affected && !group.kind->check_setting(entry.first, entry.second).empty();
    });
}

bool is_connected(const world::System& system, std::size_t from, std::size_t to) {
  const auto& targets = system.groups[from].to;
  return std::ranges::contains(targets, system.groups[to].name);
}

void connect(Draft& draft, std::size_t from, std::size_t to) {
  auto& groups = draft.system.groups;
  const bool is_called = std::ranges::any_of(groups, [&](const world::Group& group) {
    return std::ranges::count(group.to, groups[to].name) > 0;
  });
  // A box joins the cells of its first caller.
  if (!is_called && groups[to].cells == 1) set_cells(groups[to], groups[from].cells);
  if (!is_connected(draft.system, from, to)) groups[from].to.push_back(groups[to].name);
  // As soon as one box checks tokens, users who cannot sign in would be shut out.
  if (!is_called && groups[to].kind->descriptor.provides.contains(core::Interface::identity))
    for (std::size_t i = 0; i < groups.size(); ++i)
      if (const core::Descriptor& kind = groups[i].kind->descriptor;
          i != from && kind.generates_load() && kind.uses.contains(core::Interface::identity))
        groups[i].to.push_back(groups[to].name);
  update_wiring(draft);
}

void disconnect(Draft& draft, std::size_t from, std::size_t to) {
  world::Group &source = draft.system.groups[from], &target = draft.system.groups[to];
  std::erase(source.to, std::string(target.name));
  if (world::is_subscription(source, target) || world::is_feed_line(source, target))
    forget_in_settings(target, source.name, true);
  else forget_in_settings(source, target.name, false);
  update_wiring(draft);
}

std::vector<std::size_t> callees_of(const world::System& system, std::size_t from) {
  std::vector<std::size_t> called;
  for (const auto& name : system.groups[from].to)
    for (std::size_t i = 0; i < system.groups.size(); ++i)
      if (system.groups[i].name == name) called.push_back(i);
  return called;
}

const std::string* find_setting_override(const world::SettingValues& values,
                                         const std::string& name) {
  for (const auto& [setting_name, value] : values)
    if (setting_name == name) return &value;
  return nullptr;
}

void set_setting_override(world::SettingValues& values, const core::SettingInfo& info,
                          const std::string& value) {
  std::erase_if(values, [&](const auto& entry) { return entry.first == info.name; });
  bool on = false;
  const bool same =
      value == info.initial || (info.type == core::SettingInfo::Type::toggle &&
                                core::parse(value, on) && core::text(on) == info.initial);
  if (!same) values.emplace_back(info.name, value);
}

std::string file_stem_of(const std::string& title) {
  std::string stem;
  for (const unsigned char c : title) {
    if (std::isalnum(c)) stem += static_cast<char>(std::tolower(c));
    else if (!stem.empty() && stem.back() != '-') stem += '-';
  }
  if (stem.ends_with('-')) stem.pop_back();
  return stem.empty() ? "experiment" : stem;
}

std::string lab_text(const Draft& draft) {
  return rewrite_lab_text(draft, !would_drop_lab_steps(draft));
}

bool would_drop_lab_steps(const Draft& draft) {
  return !draft.source.empty() && !parses_as_lab(rewrite_lab_text(draft, true)) &&
         parses_as_lab(rewrite_lab_text(draft, false));
}

std::string content_fingerprint(const Draft& draft) {
  return to_single_line(draft.title) + "\n" + draft.seed + "\n" +
         guide::format_system_toml(draft.system) + draft.source;
}

std::string validation_error(const Draft& draft) {
  const std::string title = to_single_line(draft.title);
  std::uint64_t seed = 0;
  if (draft.system.groups.empty())
    return "Drag a mechanism onto the canvas, or start from a template.";
  if (title.empty()) return "The system needs a title.";
  if (title.size() > 80) return "A title can have at most 80 characters.";
  if (!core::parse(draft.seed, seed) ||
      seed > static_cast<std::uint64_t>(std::numeric_limits<std::int64_t>::max()))
    return "The seed must be an integer, such as 42.";
  try {
    guide::read_lab("canvas", lab_text(draft), catalog::kind_resolver());
    return "";
  } catch (const guide::BadLab& bad) {
    // The line number refers to a file that the user has never seen.
    const std::string why = bad.what();
    const auto colon = why.find(": ");
    return why.starts_with("line ") && colon != std::string::npos ? why.substr(colon + 2) : why;
  }
}

namespace {

bool drafts_equal(const Draft& a, const Draft& b) {
  return a.spots == b.spots && content_fingerprint(a) == content_fingerprint(b);
}

}  // namespace

void UndoHistory::checkpoint(const Draft& draft) {
  if (std::exchange(begun_, true) && !drafts_equal(draft, current_)) {
    past_.push_back(current_);
    undone_.clear();
  }
  current_ = draft;
}

void UndoHistory::set_source(const std::string& id, const std::string& source) {
  const auto update = [&](Draft& draft) {
    if (draft.id == id) draft.source = source;
  };
  std::ranges::for_each(past_, update);
  std::ranges::for_each(undone_, update);
  update(current_);
}

bool UndoHistory::move_between_stacks(std::vector<Draft>& from, std::vector<Draft>& to,
                                      Draft& draft) {
  if (from.empty()) return false;
  to.push_back(std::move(draft));
  draft = std::move(from.back());
  if (draft.id == to.back().id) draft.saved = to.back().saved;  // Saving is not undone.
  from.pop_back();
  return true;
}

bool UndoHistory::undo(Draft& draft) {
  checkpoint(draft);
  const bool done = move_between_stacks(past_, undone_, draft);
  current_ = draft;
  return done;
}

bool UndoHistory::redo(Draft& draft) {
  checkpoint(draft);
  const bool done = move_between_stacks(undone_, past_, draft);
  current_ = draft;
  return done;
}

}  // namespace window
