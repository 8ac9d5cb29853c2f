#include "app/window/panels/gateways.h"

#include <algorithm>

#include "app/window/widgets/card.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/widgets.h"
#include "imgui.h"
#include "labs/gateways/gateways.h"
#include "labs/text/format.h"

namespace window {

void GatewaysPanel::draw(const RunView& view, ActionQueue& actions) {
  if (!view.loopback || !view.status.live) return;
  section_heading("Gateways for real clients");
  for (const auto& protocol : gateways::protocols()) {
    const auto& open = view.status.gateways;
    const auto it =
        std::find_if(open.begin(), open.end(), [&](const gateways::GatewayStatus& gateway_status) {
          return gateway_status.protocol == protocol.name;
        });
    bool on = it != open.end();
    ImGui::PushID(protocol.name.c_str());
    if (toggle(protocol.name, on, protocol.help)) {
      if (on) actions.enqueue(OpenGateway{protocol.name});
      else actions.enqueue(CloseGateway{protocol.name});
    }
    if (it != open.end()) {
      for (const auto& address : it->addresses) {
        if (flat_button(address, "Copy the address")) actions.enqueue(CopyText{address});
      }
      text((it->node.empty() ? "" : "to " + it->node + " \u00b7 ") +
               strings::format_count(it->clients, "client") + " \u00b7 " +
               strings::format_count(static_cast<double>(it->asked)) + " ops" +
               (it->cut_off > 0
                    ? " \u00b7 " + strings::format_count(static_cast<double>(it->cut_off)) +
                          " dropped"
                    : ""),
           theme().faint, ui().fonts.small);
    }
    ImGui::PopID();
  }
  gap(24);
}

}  // namespace window
