#include "app/window/platform/native_window.h"

#define GLFW_INCLUDE_NONE
#include <GLFW/glfw3.h>

#include <algorithm>
#include <cstdlib>
#include <future>
#include <string_view>
#include <utility>

#include "app/window/platform/icon.h"
#include "backends/imgui_impl_opengl3.h"
#include "imgui.h"

// The two OpenGL calls that ImGui's backend leaves to the application.
extern "C" {
void glViewport(int x, int y, int width, int height);
void glClearColor(float red, float green, float blue, float alpha);
void glClear(unsigned int mask);
}

namespace window {

static_assert(kSpace == GLFW_KEY_SPACE && kA == GLFW_KEY_A && kZ == GLFW_KEY_Z &&
              k9 == GLFW_KEY_9 && kEnd == GLFW_KEY_END && kF12 == GLFW_KEY_F12 &&
              kRightSuper == GLFW_KEY_RIGHT_SUPER && kSlash == GLFW_KEY_SLASH &&
              kEqual == GLFW_KEY_EQUAL && kKeypadEnter == GLFW_KEY_KP_ENTER &&
              kShift == GLFW_KEY_LEFT_SHIFT && kMinus == GLFW_KEY_MINUS);

struct NativeWindow::Impl {
  GLFWwindow* window = nullptr;
  GLFWcursor* cursors[ImGuiMouseCursor_COUNT] = {};
  std::vector<std::string> dropped;
  int x = 0, y = 0, width = 0, height = 0;  // Before going full screen.
  ImFontAtlas atlas;
  Fonts letters;
};

namespace {

NativeWindow& native_window_of(GLFWwindow* window) {
  return *static_cast<NativeWindow*>(glfwGetWindowUserPointer(window));
}

std::string glfw_error_text() {
  const char* description = nullptr;
  glfwGetError(&description);
  return description != nullptr ? description : "no error reported by the display";
}

// Identifies a key by its label. GLFW uses positions on a US keyboard, where a German Z is a Y.
int key_for_layout(int key, int scancode) {
  const char* const name = key < kEscape ? glfwGetKeyName(key, scancode) : nullptr;
  if (name == nullptr || name[0] == 0 || name[1] != 0) return key;
  const char c = name[0];
  if (c >= 'a' && c <= 'z') return kA + (c - 'a');
  if (c == '+') return kEqual;
  const std::string_view supported = "0123456789,-./=";
  return supported.find(c) != supported.npos ? c : key;
}

void set_icon(GLFWwindow* window) {
  auto sizes = load_window_icons();
  std::vector<GLFWimage> images;
  for (auto& size : sizes) images.push_back({size.width, size.height, size.rgba.data()});
  glfwSetWindowIcon(window, static_cast<int>(images.size()), images.data());
}

void install_callbacks(GLFWwindow* window) {
  glfwSetCursorPosCallback(window, [](GLFWwindow* w, double x, double y) {
    native_window_of(w).touched = true;
    native_window_of(w).input.move(static_cast<float>(x), static_cast<float>(y));
  });
  glfwSetCursorEnterCallback(window, [](GLFWwindow* w, int entered) {
    native_window_of(w).touched = true;
    if (entered == 0) native_window_of(w).input.mouse_exited();
  });
  glfwSetMouseButtonCallback(window, [](GLFWwindow* w, int which, int action, int) {
    // Use the current pointer position for the press, not the one from the last frame.
    double x = 0, y = 0;
    glfwGetCursorPos(w, &x, &y);
    native_window_of(w).touched = true;
    native_window_of(w).input.move(static_cast<float>(x), static_cast<float>(y));
    native_window_of(w).input.button(which, action != GLFW_RELEASE);
  });
  glfwSetScrollCallback(window, [](GLFWwindow* w, double x, double y) {
    native_window_of(w).touched = true;
    native_window_of(w).input.wheel(static_cast<float>(x), static_cast<float>(y));
  });
  glfwSetKeyCallback(window, [](GLFWwindow* w, int key, int scancode, int action, int) {
    native_window_of(w).touched = true;
    if (action != GLFW_REPEAT)
      native_window_of(w).input.key(key_for_layout(key, scancode), action == GLFW_PRESS);
  });
  glfwSetCharCallback(window, [](GLFWwindow* w, unsigned int code) {
    native_window_of(w).touched = true;
    native_window_of(w).input.push_character(code);
  });
  glfwSetWindowFocusCallback(window, [](GLFWwindow* w, int focused) {
    native_window_of(w).touched = true;
    if (focused == 0) native_window_of(w).input.release_all();
  });
  glfwSetFramebufferSizeCallback(
      window, [](GLFWwindow* w, int, int) { native_window_of(w).touched = true; });
  glfwSetWindowRefreshCallback(window, [](GLFWwindow* w) { native_window_of(w).touched = true; });
}

}  // namespace

NativeWindow::NativeWindow(int width, int height, bool maximized, float letters) : impl_(new Impl) {
  std::future<Fonts> made;
  if (letters > 0)
    made = std::async(std::launch::async,
                      [this, letters] { return build_fonts(impl_->atlas, letters); });
#ifdef GLFW_PLATFORM  // GLFW 3.4 would also try Wayland, which prints errors if it is absent.
  if (std::getenv("WAYLAND_DISPLAY") == nullptr) glfwInitHint(GLFW_PLATFORM, GLFW_PLATFORM_X11);
#endif
  if (glfwInit() == 0) throw NoDisplayError(glfw_error_text());
  glfwWindowHint(GLFW_CONTEXT_VERSION_MAJOR, 3);
  glfwWindowHint(GLFW_CONTEXT_VERSION_MINOR, 3);
  glfwWindowHint(GLFW_OPENGL_PROFILE, GLFW_OPENGL_CORE_PROFILE);
  glfwWindowHint(GLFW_OPENGL_FORWARD_COMPAT, 1);
  glfwWindowHint(GLFW_MAXIMIZED, maximized ? 1 : 0);
  // Desktops find the menu entry and its icon by this name: see assets/desktop/faultline.desktop.
  // X11 needs both hints.
  glfwWindowHintString(GLFW_X11_CLASS_NAME, "faultline");
  glfwWindowHintString(GLFW_X11_INSTANCE_NAME, "faultline");
#ifdef GLFW_WAYLAND_APP_ID  // GLFW 3.4.
  glfwWindowHintString(GLFW_WAYLAND_APP_ID, "faultline");
#endif
  // Not every window manager shrinks a window that is larger than the screen.
  if (GLFWmonitor* const monitor = glfwGetPrimaryMonitor()) {
    int room_x = 0, room_y = 0;
    glfwGetMonitorWorkarea(monitor, nullptr, nullptr, &room_x, &room_y);
    if (room_x > 0 && room_y > 0) {
      width = std::min(width, room_x);
      height = std::min(height, room_y);
    }
  }
  impl_->window = glfwCreateWindow(width, height, "Faultline", nullptr, nullptr);
  if (impl_->window == nullptr) {
    const std::string why = glfw_error_text();
    glfwTerminate();
    throw NoDisplayError(why);
  }
  set_icon(impl_->window);
  glfwMakeContextCurrent(impl_->window);
  glfwSwapInterval(1);
  glfwSetWindowUserPointer(impl_->window, this);
  install_callbacks(impl_->window);
  glfwSetDropCallback(impl_->window, [](GLFWwindow* w, int count, const char** paths) {
    native_window_of(w).touched = true;
    native_window_of(w).impl_->dropped.assign(paths, paths + count);
  });
  const std::pair<int, int> shapes[] = {{ImGuiMouseCursor_Arrow, GLFW_ARROW_CURSOR},
                                        {ImGuiMouseCursor_TextInput, GLFW_IBEAM_CURSOR},
                                        {ImGuiMouseCursor_ResizeNS, GLFW_VRESIZE_CURSOR},
                                        {ImGuiMouseCursor_ResizeEW, GLFW_HRESIZE_CURSOR},
                                        {ImGuiMouseCursor_Hand, GLFW_HAND_CURSOR}};
  for (const auto& [which, shape] : shapes) impl_->cursors[which] = glfwCreateStandardCursor(shape);
  if (made.valid()) impl_->letters = made.get();
  // Create the context only now, so that the two threads shared no ImGui state.
  ImGui::CreateContext(&impl_->atlas);
  set_up_keys();
  ImGuiIO& io = ImGui::GetIO();
  io.IniFilename = nullptr;
  io.BackendFlags |= ImGuiBackendFlags_HasMouseCursors;
  io.SetClipboardTextFn = [](void* window, const char* text) {
    glfwSetClipboardString(static_cast<GLFWwindow*>(window), text);
  };
  io.GetClipboardTextFn = [](void* window) {
    return glfwGetClipboardString(static_cast<GLFWwindow*>(window));
  };
  io.ClipboardUserData = impl_->window;
  ImGui_ImplOpenGL3_Init("#version 330 core");
}

NativeWindow::~NativeWindow() {
  ImGui_ImplOpenGL3_Shutdown();
  ImGui::DestroyContext();
  glfwDestroyWindow(impl_->window);
  glfwTerminate();
}

void NativeWindow::wait_for_events(double seconds) {
  if (input.has_pending() || seconds <= 0) glfwPollEvents();
  else glfwWaitEventsTimeout(seconds);
}
void NativeWindow::wake() { glfwPostEmptyEvent(); }
bool NativeWindow::should_close() const { return glfwWindowShouldClose(impl_->window) != 0; }

void NativeWindow::begin_frame(double seconds) {
  touched = false;
  ImGuiIO& io = ImGui::GetIO();
  int width = 0, height = 0;
  glfwGetFramebufferSize(impl_->window, &width, &height);
  io.DisplaySize = {static_cast<float>(width), static_cast<float>(height)};
  io.DeltaTime = static_cast<float>(seconds > 1e-4 ? seconds : 1e-4);
  input.feed_imgui();
  ImGui_ImplOpenGL3_NewFrame();
}

void NativeWindow::end_frame(unsigned int ground) {
  const ImGuiIO& io = ImGui::GetIO();
  if (GLFWcursor* const cursor =
          impl_->cursors[ImGui::GetMouseCursor() < 0 ? 0 : ImGui::GetMouseCursor()])
    glfwSetCursor(impl_->window, cursor);
  glViewport(0, 0, static_cast<int>(io.DisplaySize.x), static_cast<int>(io.DisplaySize.y));
  const auto part = [&](int shift) { return static_cast<float>(ground >> shift & 255u) / 255.0f; };
  glClearColor(part(0), part(8), part(16), 1);
  glClear(0x4000);  // GL_COLOR_BUFFER_BIT
  ImGui_ImplOpenGL3_RenderDrawData(ImGui::GetDrawData());
  glfwSwapBuffers(impl_->window);
}

void NativeWindow::rebuild_font_texture() {
  ImGui_ImplOpenGL3_DestroyFontsTexture();
  ImGui_ImplOpenGL3_CreateFontsTexture();
}

const Fonts& NativeWindow::prebuilt_fonts() const { return impl_->letters; }
double NativeWindow::seconds_since_open() const { return glfwGetTime(); }
float NativeWindow::content_scale() const {
  float x = 1, y = 1;
  glfwGetWindowContentScale(impl_->window, &x, &y);
  return x;
}
void NativeWindow::size(int& width, int& height) const {
  glfwGetWindowSize(impl_->window, &width, &height);
}
bool NativeWindow::maximized() const {
  return glfwGetWindowAttrib(impl_->window, GLFW_MAXIMIZED) != 0;
}

void NativeWindow::set_full_screen(bool on) {
  Impl& in = *impl_;
  if (on) {
    glfwGetWindowPos(in.window, &in.x, &in.y);
    glfwGetWindowSize(in.window, &in.width, &in.height);
    GLFWmonitor* const monitor = glfwGetPrimaryMonitor();
    if (monitor == nullptr) return;
    const GLFWvidmode* const mode = glfwGetVideoMode(monitor);
    glfwSetWindowMonitor(in.window, monitor, 0, 0, mode->width, mode->height, mode->refreshRate);
  } else if (in.width > 0) {
    glfwSetWindowMonitor(in.window, nullptr, in.x, in.y, in.width, in.height, 0);
  }
}

void NativeWindow::copy_to_clipboard(const std::string& text) {
  glfwSetClipboardString(impl_->window, text.c_str());
}
std::vector<std::string> NativeWindow::take_dropped_files() {
  return std::exchange(impl_->dropped, {});
}

}  // namespace window
