// Hand-written, interleaved transactions. Each line is one step, and each step runs at its own
// time:
//
//   given x 10 y 20
//   T1 get x
//   T2 put x 11
//   T2 commit
//   T1 get x
//   T1 commit
//
// `given` sets the initial values. The steps are those of mechanisms/interfaces/store/access.h,
// plus `commit`.
#pragma once
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace desk {

struct BadScript : std::runtime_error {
  using std::runtime_error::runtime_error;
};

constexpr std::size_t kMaxTransactions = 4, kMaxSteps = 40;

struct Step {
  std::size_t who = 0;  // 0 is T1.
  std::string words;    // `put x 11`
  friend bool operator==(const Step&, const Step&) = default;
};
struct Script {
  std::vector<std::pair<std::string, std::string>> given;
  std::vector<Step> steps;
  std::size_t transaction_count() const;
  friend bool operator==(const Script&, const Script&) = default;
};

// Throw BadScript, with the line and what was expected.
Script parse_script(std::string_view text);
void validate_script(const Script& script);
// Why this text is not a valid step; empty if it is.
std::string step_syntax_error(const std::string& text);

std::string format_script(const Script& script);
inline std::string transaction_name(std::size_t who) { return "T" + std::to_string(who + 1); }

}  // namespace desk
