#include "app/window/widgets/guarantee_list.h"

#include <algorithm>
#include <tuple>

#include "app/window/widgets/widgets.h"

namespace window {
namespace {

std::string_view guarantee_text(const core::Guarantee& guarantee) {
  switch (guarantee.property) {
    case core::Property::linearizable:
      return guarantee.holds ? "A read returns the latest write" : "A read can be stale";
    case core::Property::durable:
      return guarantee.holds ? "A confirmed write survives a crash"
                             : "A confirmed write can be lost";
    case core::Property::available:
      return guarantee.holds ? "It recovers without any one node" : "One lost node can stop it";
    case core::Property::published:
      return guarantee.holds ? "Every write is followed by its message"
                             : "A write's message can be lost";
  }
  return "";
}

}  // namespace

void draw_guarantee_list(const core::Offer& offer) {
  // What does not hold comes first, where it is in sight.
  std::vector<core::Guarantee> guarantees = offer.guarantees;
  std::ranges::stable_sort(guarantees, {}, [](const core::Guarantee& guarantee) {
    return std::tie(guarantee.endpoint, guarantee.holds);
  });
  const std::string* endpoint = nullptr;
  for (const core::Guarantee& guarantee : guarantees) {
    if (endpoint == nullptr || *endpoint != guarantee.endpoint) {
      endpoint = &guarantee.endpoint;
      gap(14);
      section_heading(*endpoint == core::kStoreRequests ? "What callers are guaranteed"
                                                        : "Guarantees of " + *endpoint);
    }
    const ImVec2 at = ImGui::GetCursorScreenPos();
    draw_icon(*ImGui::GetWindowDrawList(), guarantee.holds ? Icon::check : Icon::cross,
              {at.x + px(6), at.y + px(9)}, px(12), guarantee.holds ? theme().good : theme().bad);
    ImGui::Indent(px(20));
    paragraph(guarantee_text(guarantee), theme().text);
    std::string reason = guarantee.reason;
    std::erase(reason, '`');
    paragraph(reason, theme().muted, ui().fonts.small);
    ImGui::Unindent(px(20));
    gap(3);
  }
}

}  // namespace window
