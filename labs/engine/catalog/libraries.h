// Each family of mechanisms is a shared library, and so are the gateways. The engine links to none
// of them: it loads one when a lab needs it. In a source tree they are built on demand, so the time
// to the first window does not depend on how many there are.
//
// They are in families/ beside the engine's own library, each as NAME.so, with NAME.txt that lists
// what it provides. CMake writes the list at once, and the library appears only when it is complete
// (labs/families/family.cmake). FAULTLINE_FAMILIES names more such folders, separated by colons.
#pragma once
#include <functional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace catalog {

struct Library {
  std::string name;  // `consensus`
  std::string path;  // It may not exist yet.
  std::vector<std::string> kinds{}, fuzz_targets{};
};
// All of them, built or not, by name. Those of FAULTLINE_FAMILIES come last.
const std::vector<Library>& libraries();
const Library* family_of(std::string_view kind);  // Null if there is no such kind.
// Where the engine's library is.
std::string engine_library_folder();

// It is built and loaded.
bool is_ready(std::string_view library);
// The same, after the builder has had its chance.
bool ensure_built(std::string_view library);
// Why it is not ready, and what to do about it.
std::string why_not_ready(std::string_view library);

// Called for a library that is needed but not built. It may build it before it returns, or begin
// to; unless it succeeds, it returns a sentence for why_not_ready(). It is called on any thread,
// but not on two at once.
using BuildCallback = std::function<std::string(const std::string& library)>;
void set_builder(BuildCallback builder);

struct LibraryNotReady : std::runtime_error {
  using std::runtime_error::runtime_error;
};
// An `extern "C"` function of the library. Throws LibraryNotReady.
void* find_symbol(std::string_view library, const char* symbol);
template <class Function>
Function* entry_point(std::string_view library, const char* symbol) {
  return reinterpret_cast<Function*>(find_symbol(library, symbol));
}

}  // namespace catalog
