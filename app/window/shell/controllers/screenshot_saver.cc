#include "app/window/shell/controllers/screenshot_saver.h"

#include <cctype>
#include <utility>

#include "app/library/atomic_file.h"
#include "app/library/run_folder.h"
#include "app/window/platform/raster.h"
#include "app/window/widgets/ui_context.h"

namespace window {

// Saves requested screenshots, named after their content and the current time.
void ScreenshotSaver::save_pending() {
  for (const auto& wanted : std::exchange(pending_, {})) {
    const Picture whole = rasterize(*ImGui::GetDrawData(), theme().ground);
    const auto part = cropped(whole, static_cast<int>(wanted.left), static_cast<int>(wanted.top),
                              static_cast<int>(wanted.right - wanted.left),
                              static_cast<int>(wanted.bottom - wanted.top));
    std::string stem;
    for (const char c : wanted.name) stem += std::isalnum(static_cast<unsigned char>(c)) ? c : '-';
    try {
      if (context_.platform.folders.data.empty())
        throw library::StorageError("no data folder is available");
      const std::string folder = context_.platform.folders.data + "/pictures";
      library::make_folder(folder);
      const std::string path = library::unused_path(folder, stem, ".png");
      exports::write_file(path, encode_png(part), {.is_private = true});
      if (context_.platform.copy) context_.platform.copy(path);
      context_.actions.enqueue(ShowToast{"Saved as " + path + ". The path was copied."});
    } catch (const library::StorageError& why) {
      context_.actions.enqueue(ShowToast{why.what(), true});
    }
  }
}

}  // namespace window
