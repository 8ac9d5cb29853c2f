// Drops a file onto a window of an X server as a file manager does: the XDND protocol, version 5.
#pragma once
#include <string>

namespace window {

// Whether Xlib can be loaded at run time. The program itself does not need it.
bool can_drop_files();
// Drops at this screen position. Returns "finished", or the reply that did not arrive.
std::string drop_file(const std::string& display, const std::string& uri, int x, int y);

}  // namespace window
