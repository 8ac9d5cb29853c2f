// A reader must parse any input or reject it with a message, without crashing or taking a second or
// a gigabyte. Valid inputs are mutated at random, and each mutant has a number. A failing one is
// reported and saved.
//
//   FAULTLINE_MUTANTS=50000 build/tests/hostile_test
//       this many per reader
//   FAULTLINE_MUTANTS=57..57 build/tests/hostile_test --gtest_filter=*filter
//       repeats one of them
#include <gtest/gtest.h>

#include <cstdlib>
#include <exception>

#include "guard.h"
#include "kept.h"
#include "mechanisms/core/text.h"
#include "mutate.h"
#include "readers.h"

namespace hostile {
namespace {

// tests/hostile/sanitized.sh tries more of them.
constexpr std::uint64_t kUsual = 2'000;

struct Range {
  std::uint64_t first = 1, last = kUsual;
};

Range wanted() {
  Range range;
  const char* words = std::getenv("FAULTLINE_MUTANTS");
  if (words == nullptr) return range;
  const std::string_view text = words;
  const auto dots = text.find("..");
  const bool read = dots == std::string_view::npos
                        ? core::parse(text, range.last)
                        : core::parse(text.substr(0, dots), range.first) &&
                              core::parse(text.substr(dots + 2), range.last);
  if (!read) throw std::runtime_error("FAULTLINE_MUTANTS is a number, or A..B");
  return range;
}

// Empty if the input is parsed, or rejected with a one-line message. Otherwise, what went wrong.
std::string trouble(const Reader& reader, const std::string& bytes, bool& read) {
  try {
    const std::string refused = reader.read(bytes);
    read = refused.empty();
    if (refused.size() > 1000)
      return "what it says is " + std::to_string(refused.size()) + " bytes long";
    return refused.find('\n') == std::string::npos ? ""
                                                   : "what it says is more than a line: " + refused;
  } catch (const std::exception& error) {
    return std::string(typeid(error).name()) + ": " + error.what();
  }
}

class HostileInput : public ::testing::TestWithParam<Reader> {
 protected:
  static void SetUpTestSuite() { limit_memory(); }
  const Reader& reader() const { return GetParam(); }
};

TEST_P(HostileInput, ValidInputsAreRead) {
  for (const std::string& sound : reader().corpus())
    EXPECT_EQ(reader().read(sound), "") << sound.substr(0, 200);
}

TEST_P(HostileInput, StoredInputsAreReadOrRejected) {
  const std::string name = "hostile-kept-" + std::string(reader().name);
  for (const std::string& bytes : kept(reader().name)) {
    const Try watched(name, bytes);
    bool was_read = false;
    EXPECT_EQ(trouble(reader(), bytes, was_read), "") << as_line(bytes);
    EXPECT_EQ(from_line(as_line(bytes)), bytes);
  }
}

TEST_P(HostileInput, MutantsAreReadOrRejectedWithinTimeAndMemoryLimits) {
  const std::vector<std::string> corpus = reader().corpus();
  const Range range = wanted();
  std::uint64_t read = 0, tried = 0;
  for (std::uint64_t number = range.first; number <= range.last; ++number) {
    const std::string bytes = mutant(corpus, number);
    const std::string name = "hostile-" + std::string(reader().name) + "-" + std::to_string(number);
    const Try watched(name, bytes);
    bool was_read = false;
    const std::string why = trouble(reader(), bytes, was_read);
    EXPECT_EQ(why, "") << "mutant " << number << ", kept as " << Try::keep()
                       << "; again: FAULTLINE_MUTANTS=" << number << ".." << number
                       << " build/tests/hostile_test --gtest_filter=*" << reader().name;
    read += was_read;
    ++tried;
  }
  std::printf("%llu of %llu mutants could be read\n", static_cast<unsigned long long>(read),
              static_cast<unsigned long long>(tried));
  if (tried < 1000) return;
  EXPECT_GT(read, 0u) << "no change was harmless";
  if (reader().name != "maelstrom") {
    EXPECT_LT(read, tried) << "no change did harm";
  }
}

INSTANTIATE_TEST_SUITE_P(Readers, HostileInput, ::testing::ValuesIn(readers()),
                         [](const auto& reader) { return std::string(reader.param.name); });

}  // namespace
}  // namespace hostile
