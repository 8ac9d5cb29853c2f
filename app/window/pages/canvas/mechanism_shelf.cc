#include "app/window/pages/canvas/mechanism_shelf.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <tuple>
#include <utility>

#include "app/window/pages/canvas/diagnostics.h"
#include "app/window/panels/settings/values.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/widgets.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/text/strings.h"

namespace window {
namespace {

void paint_item(ImDrawList& list, ImVec2 at, ImVec2 size, const std::string& title, Color ground) {
  list.AddRectFilled(at, {at.x + size.x, at.y + size.y}, ground, px(5));
  const float line = ui().fonts.body->FontSize;
  draw_text(list, {at.x + px(11), at.y + (size.y - line) / 2 - px(1)},
            ellipsize_to_width(title, size.x - px(36)), theme().text);
  for (const float x : {14.0f, 10.0f})  // A drag handle.
    for (const float y : {-4.0f, 0.0f, 4.0f})
      list.AddCircleFilled({at.x + size.x - px(x), at.y + size.y / 2 + px(y)}, px(1),
                           theme().faint);
}

// How well a kind matches a search, the best first.
enum class ShelfMatch : std::uint8_t { name, title, product, part_of_product, description, none };

// A kind names its most typical product first. A kind without this product comes last.
std::ptrdiff_t place_among_products(const world::Kind& kind, std::string_view search) {
  const auto products = strings::split(kind.descriptor.products, ',');
  const auto found = std::ranges::find_if(
      products, [&](std::string_view product) { return matches_setting_search(product, search); });
  return found == products.end() ? PTRDIFF_MAX : found - products.begin();
}

ShelfMatch match_of(const world::Kind& kind, std::string_view search) {
  const core::Descriptor& about = kind.descriptor;
  const auto matches = [&](std::string_view text) { return matches_setting_search(text, search); };
  const auto equals = [&](std::string_view text) {
    return text.size() == search.size() && matches(text);
  };
  if (equals(about.title) || equals(about.name)) return ShelfMatch::name;
  if (matches(about.title) || matches(about.name)) return ShelfMatch::title;
  for (const std::string_view product : strings::split(about.products, ','))
    if (equals(strings::trim(product))) return ShelfMatch::product;
  if (matches(about.products)) return ShelfMatch::part_of_product;
  // A feature that is not a box of its own is a section of settings, as `autoscale` of a service.
  const auto is_feature = [&](const core::SettingInfo& info) {
    return !info.flaw && matches(core::setting_prefix(info.name));
  };
  // What a store measures names its parts, such as its log.
  const auto is_part = [&](const auto* metric) {
    return about.purpose == core::NodeCategory::data && matches(metric->name);
  };
  const bool is_described = matches(about.summary) ||
                            std::ranges::any_of(kind.settings, is_feature) ||
                            std::ranges::any_of(kind.metrics, is_part);
  return is_described ? ShelfMatch::description : ShelfMatch::none;
}

}  // namespace

std::vector<const world::Kind*> find_kinds(std::string_view search) {
  std::multimap<std::tuple<ShelfMatch, bool, std::ptrdiff_t>, const world::Kind*> ranked;
  for (const world::Kind* const kind : catalog::kinds())
    if (const ShelfMatch match = match_of(*kind, search); match != ShelfMatch::none)
      ranked.insert({{match, !kind->descriptor.common, place_among_products(*kind, search)}, kind});
  std::vector<const world::Kind*> found;
  for (const auto& [rank, kind] : ranked) found.push_back(kind);
  return found;
}

std::optional<MechanismShelf::PickedItem> MechanismShelf::draw_item(const std::string& title,
                                                                    std::string_view help,
                                                                    const PickedItem& item) {
  const ImVec2 at = ImGui::GetCursorScreenPos(), size{ImGui::GetContentRegionAvail().x, px(27)};
  const std::string name = item.kind != nullptr ? "part:" + item.kind->name
                                                : (item.draft != nullptr ? "draft:" : "template:") +
                                                      title;  // Titles are not unique.
  ImGui::PushID(name.c_str());
  const bool pressed = invisible_button("item", size);
  ImGui::PopID();
  const bool active = ImGui::IsItemActive(), left = ImGui::IsItemDeactivated();
  paint_item(*ImGui::GetWindowDrawList(), at, size, title,
             active || ImGui::IsItemHovered() ? theme().hovered : theme().raised);
  add_test_probe(name, at, {at.x + size.x, at.y + size.y});
  if (!active) tooltip(help);
  ImGui::SetCursorScreenPos({at.x, at.y + size.y + px(3)});
  if (active && ImGui::IsMouseDragging(0, px(4))) dragged_ = true;
  const ImVec2 mouse = ImGui::GetIO().MousePos;
  if (active && dragged_)
    paint_item(*ImGui::GetForegroundDrawList(), {mouse.x - size.x / 2, mouse.y - size.y / 2}, size,
               title, theme().pressed);
  if (left && std::exchange(dragged_, false))
    return PickedItem{item.kind, item.start, mouse, item.draft};
  return pressed ? std::optional(item) : std::nullopt;
}

std::optional<MechanismShelf::PickedItem> MechanismShelf::draw(const std::vector<Draft>& drafts,
                                                               const std::string& open,
                                                               std::string_view note) {
  std::optional<PickedItem> taken;
  const auto offer = [&](const std::string& title, std::string_view help,
                         const PickedItem& picked) {
    if (auto item = draw_item(title, help, picked)) taken = item;
  };
  text_field("search mechanisms", search_, "Find a mechanism");
  if (search_.empty()) {
    gap(6);
    section_heading("Start from");
    offer("Empty", "An empty canvas. Undo restores the current system.", {});
    gap(4);
    if (collapsible_header("templates", templates_shown_,
                           std::to_string(catalog::templates().size())))
      for (const auto& item : catalog::templates())
        offer(std::string(item.title), item.help, {nullptr, &item});
    // One row, always there, so that nothing moves under the mouse when the first draft is kept.
    const auto others =
        std::ranges::count_if(drafts, [&](const Draft& item) { return item.id != open; });
    gap(4);
    collapsible_header("other drafts", drafts_shown_, std::to_string(others));
    for (const Draft& item : drafts) {
      if (!drafts_shown_ || item.id == open) continue;
      std::string groups;
      for (const world::Group& group : item.system.groups)
        groups += (groups.empty() ? "" : ", ") + group.name;
      ImGui::PushID(item.id.c_str());
      offer(item.title, groups.empty() ? "An empty canvas" : groups, {.draft = &item});
      ImGui::PopID();
    }
  }
  if (!note.empty()) {
    gap(8);
    paragraph(note, theme().warn, ui().fonts.small);
  }
  const bool searches = !search_.empty();
  const std::vector<const world::Kind*> kinds = searches ? find_kinds(search_) : catalog::kinds();
  const auto offer_kinds = [&](bool building_blocks) {
    std::string_view heading;
    for (const world::Kind* const kind : kinds) {
      const core::Descriptor& about = kind->descriptor;
      if (is_building_block(*kind) != building_blocks) continue;
      if (!searches && !about.variant_of.empty()) continue;
      const std::string_view of_results =
          building_blocks ? "Best match first" : "Parts of single labs";
      if (const auto its = searches ? of_results : core::name_of(about.purpose); its != heading) {
        gap(8);
        section_heading(heading = its);
      }
      offer(std::string(about.title),
            kind->help +
                (about.products.empty() ? "" : "\nAs in " + std::string(about.products) + "."),
            {kind});
    }
  };
  offer_kinds(true);
  gap(8);
  if (searches || collapsible_header("parts of single labs", others_shown_)) offer_kinds(false);
  if (kinds.empty()) muted_text("No mechanism matches.");
  return taken;
}

}  // namespace window
