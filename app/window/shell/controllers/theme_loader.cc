#include "app/window/shell/controllers/theme_loader.h"

#include <filesystem>

#include "app/library/export_job.h"
#include "app/window/widgets/theme_file.h"

namespace window {

const Theme& ThemeLoader::load_current_theme() {
  if (context_.preferences.theme == theme_name_) return *theme_;
  try {
    if (is_theme_path(context_.preferences.theme)) {
      // The next start may be from another folder.
      context_.preferences.theme =
          std::filesystem::absolute(library::expand_home(context_.preferences.theme))
              .lexically_normal()
              .string();
      theme_files_.push_back(load_theme(context_.preferences.theme));
      theme_ = &theme_files_.back();
      const auto warnings = contrast_warnings(*theme_);
      if (!warnings.empty())
        context_.actions.enqueue(ShowToast{
            "The theme is in use, but " + warnings.front() +
            (warnings.size() > 1 ? ", and " + std::to_string(warnings.size() - 1) + " more" : "") +
            "."});
    } else if (const Theme* const named = find_theme(context_.preferences.theme)) {
      theme_ = named;
    } else {
      throw ThemeError("unknown theme " + context_.preferences.theme);
    }
    theme_name_ = context_.preferences.theme;
  } catch (const ThemeError& why) {
    context_.preferences.theme = theme_name_;
    context_.actions.enqueue(
        ShowToast{std::string("The theme was not changed: ") + why.what() + ".", true});
  }
  return *theme_;
}

}  // namespace window
