// The libFuzzer target. It fuzzes the reader from tests/hostile that FUZZED_READER names, or lists
// the readers if that is unset. An empty folder among the arguments is first seeded with the
// reader's valid and stored inputs. If KEEP_IN names a file, each input tried is written to it
// (tests/hostile/kept.h). Called by tests/fuzz/run.
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iostream>

#include "tests/hostile/kept.h"
#include "tests/hostile/readers.h"

namespace {

namespace fs = std::filesystem;

std::string environment(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
}

const hostile::Reader& reader() {
  static const hostile::Reader* const one = hostile::find_reader(environment("FUZZED_READER"));
  if (one != nullptr) return *one;
  for (const auto& known : hostile::readers()) std::cout << known.name << "\n";
  std::cout.flush();
  std::_Exit(environment("FUZZED_READER").empty() ? 0 : 64);
}

}  // namespace

extern "C" int LLVMFuzzerInitialize(int* count, char*** words) {
  reader();
  for (int i = 1; i < *count; ++i) {
    const fs::path folder = (*words)[i];
    std::error_code none;
    if (!fs::is_directory(folder, none) || !fs::is_empty(folder, none)) continue;
    int number = 0;
    for (const auto& inputs : {reader().corpus(), hostile::kept(reader().name)})
      for (const auto& input : inputs)
        std::ofstream(folder / std::to_string(++number), std::ios::binary) << input;
  }
  return 0;
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const std::string keep = environment("KEEP_IN");
  const std::string bytes(reinterpret_cast<const char*>(data), size);
  if (!keep.empty() && !bytes.empty())
    std::ofstream(keep, std::ios::app) << hostile::as_line(bytes) << "\n";
  reader().read(bytes);
  return 0;
}
