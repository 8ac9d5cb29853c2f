// `faultline new-family NAME`: copies assets/new_family, a small working family of mechanisms,
// to ./NAME under that name.
#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <iostream>

#include "app/cli/cli.h"
#include "app/library/atomic_file.h"
#include "labs/engine/catalog/libraries.h"
#include "labs/text/strings.h"

namespace cli {
namespace {

constexpr std::size_t kMaxFamilyNameLength = 40;

bool is_family_name(const std::string& name) {
  if (name.empty() || name.size() > kMaxFamilyNameLength) return false;
  if (name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") != std::string::npos)
    return false;
  return name.front() >= 'a' && name.back() != '-' && !name.contains("--");
}

// What already has this name; empty if it is free.
std::string owner_of_name(const std::string& name) {
  if (catalog::family_of(name) != nullptr) return "a kind of node";
  for (const catalog::Library& library : catalog::libraries()) {
    if (library.name == name) return "a family";
    if (std::ranges::count(library.fuzz_targets, name) > 0) return "a fuzz target";
  }
  return "";
}

// In a clone this is app/run, which keeps the program up to date and builds other families on
// demand.
std::string faultline_launcher() {
  const char* const build_script = std::getenv("FAULTLINE_BUILD");
  if (build_script != nullptr && *build_script != '\0')
    return std::filesystem::path(build_script).replace_filename("run");
  return std::filesystem::read_symlink("/proc/self/exe");
}

std::string fill_family_template(std::string text, const std::string& name) {
  text = strings::replace_all(text, "token-ring", name);
  const std::string title = strings::capitalize(strings::replace_all(name, "-", " "));
  text = strings::replace_all(text, "Token ring", title);
  // The script has the path in single quotes.
  return strings::replace_all(text, "@FAULTLINE@",
                              strings::replace_all(faultline_launcher(), "'", "'\\''"));
}

void copy_family_template(const std::filesystem::path& from, const std::string& name) {
  exports::AtomicOutput out(name, {.is_folder = true});
  for (const auto& entry : std::filesystem::directory_iterator(from)) {
    if (!entry.is_regular_file()) continue;
    const std::string file = fill_family_template(entry.path().filename(), name);
    const std::string text = library::read_file(entry.path(), 1u << 20).value_or("");
    out.write(fill_family_template(text, name),
              out.begin_file(file, /*is_executable=*/file == "run"));
  }
  out.finish();
}

}  // namespace

int create_family(const NewFamilyArguments& arguments) {
  const std::string& name = arguments.name;
  if (!is_family_name(name))
    return report_error(
        kUsage,
        "a family's name is lowercase words joined by hyphens, such as my-ring, with at most " +
            std::to_string(kMaxFamilyNameLength) + " characters; not `" + name + "`");
  if (const std::string owner = owner_of_name(name); !owner.empty())
    return report_error(kUsage,
                        "`" + name + "` is already the name of " + owner + "; choose another name");

  std::error_code error;
  const std::string source = catalog::engine_library_folder() + "/new_family";
  if (!std::filesystem::is_directory(source, error))
    return report_error(kBroken, source + " is missing; install Faultline again");
  if (std::filesystem::exists(name, error))
    return report_error(kCannotWrite,
                        "./" + name + " already exists; remove it, or choose another name");
  try {
    copy_family_template(source, name);
  } catch (const record::StoreError& failure) {
    return report_error(kCannotWrite, failure.what());
  }

  std::cout << fill_family_template(
      "Created token-ring/ with a small mechanism (token_ring.h), a lab, a test and a fuzz "
      "target.\n\n"
      "Build it and open its lab:\n  token-ring/run\n"
      "Run the lab over real sockets:\n  token-ring/run run token-ring.md --world loopback\n"
      "Search for bugs:\n  token-ring/run fuzz token-ring\n"
      "Run its tests:\n  token-ring/run test\n",
      name);
  return kValid;
}

}  // namespace cli
