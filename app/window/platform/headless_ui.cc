#include "app/window/platform/headless_ui.h"

#include "imgui.h"

namespace window {

HeadlessUi::HeadlessUi(int width, int height) {
  ImGui::CreateContext();
  ImGuiIO& io = ImGui::GetIO();
  io.IniFilename = nullptr;
  io.ConfigInputTextCursorBlink = false;  // Keeps screenshots deterministic.
  io.BackendFlags |= ImGuiBackendFlags_RendererHasVtxOffset;
  io.DisplaySize = {static_cast<float>(width), static_cast<float>(height)};
  set_up_keys();
  ui_.scale = 0;
  ui_.probes = &probes_;
}
HeadlessUi::~HeadlessUi() { ImGui::DestroyContext(); }

void HeadlessUi::frame(const std::function<void()>& draw, double seconds) {
  if (scale != ui_.scale) {
    ui_.scale = scale;
    ui_.fonts = build_fonts(*ImGui::GetIO().Fonts, scale);
    ImGui::GetIO().Fonts->SetTexID(reinterpret_cast<ImTextureID>(1));
  }
  ui_.theme = colors;
  set_style(*colors, scale);
  ui_.clock += seconds;
  set_ui_context(ui_);
  probes_.clear();
  ImGui::GetIO().DeltaTime = static_cast<float>(seconds);
  input.feed_imgui();
  ImGui::NewFrame();
  draw();
  ImGui::Render();
}

void HeadlessUi::draw_until_stable(const std::function<void()>& draw, double seconds) {
  do frame(draw, seconds);
  while (input.has_pending());
  frame(draw, seconds);
  frame(draw, seconds);
}

Picture HeadlessUi::picture() const { return rasterize(*ImGui::GetDrawData(), colors->ground); }

const TestProbe* HeadlessUi::find(const std::string& name) const {
  for (const TestProbe& probe : probes_)
    if (probe.name == name) return &probe;
  return nullptr;
}

}  // namespace window
