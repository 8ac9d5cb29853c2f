// The words and numbers in which people write a requirement, such as `10,000 a day`.
#pragma once
#include "labs/guide/system_toml.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace guide {

// The message says what to write.
struct BadRequirement : BadLab {
  BadRequirement(std::string name, const std::string& why) : BadLab(why), key(std::move(name)) {}
  std::string key;
};

struct RequirementField {
  std::string_view key, title;
  std::vector<std::string_view> examples;  // Each is valid. The first is the most usual.
};

// Reads the text of one requirement from left to right.
class Phrase {
 public:
  static constexpr double kSecondsInMonth = 730 * 3600;

  struct Unit {
    std::string_view spellings;
    double factor;
  };

  Phrase(const RequirementField& field, std::string_view text);

  [[noreturn]] void refuse(const std::string& why) const;
  [[noreturn]] void expected(const std::string& what) const;
  bool at_end() const { return rest_.empty(); }
  bool begins_clause() const { return at_end() || follows_comma_; }
  bool has_number_next() const { return rest_[0] >= '0' && rest_[0] <= '9'; }

  // The first of these, separated by `|`, that comes next as whole words.
  bool take(std::string_view spellings);

  // Skips any of these, in any order.
  void skip_words(std::string_view spellings);
  // Of an endpoint, a group or some keys. Empty if something else comes next.
  std::string name();

  // Words that change no figure, such as `about` and `must be`.
  void skip_fillers();
  bool take_denial(std::string_view of);  // `must not go` or `never`, and then one of these.
  bool take_upper_bound();                // `at most`, `never exceeds`
  bool take_lower_bound();
  bool take_limit();  // Also `under`, for a figure at which equality does not matter.
  // A word of any kind. A remark ends at the next number, or with its clause.
  bool skip_word_of_remark();
  bool has_next(std::string_view spellings) const { return Phrase(*this).take(spellings); }

  // `2,000`, `99.9`, `50k`, `half a`
  double number();
  // `2-3k`, or one number for both ends. It refuses `1.500`, which many people write for 1,500.
  struct Range {
    double low, high;
  };
  Range range();
  double unit(std::initializer_list<Unit> units, const std::string& what);
  // With the spellings of each enumerator, in their order.
  template <class Enum>
  Enum choice(const std::array<std::string_view, names(Enum{}).size()>& spellings,
              const std::string& what) {
    for (std::size_t i = 0; i < spellings.size(); ++i)
      if (take(spellings[i])) return static_cast<Enum>(i);
    expected(what);
  }
  // `rps`, or `orders a day` with any noun.
  std::optional<double> take_rate_unit();
  // The `order` of `new orders/s`, if such a unit is next. Empty if it is a word for any request.
  std::string counted_noun() const;
  double per_second();
  double period();  // A unit of time, in seconds.
  double seconds();
  core::Duration duration();  // Up to ten minutes.
  bool has_duration_next() const;
  double percentage();

 private:
  void skip(std::size_t bytes);
  bool take_word();
  double digits();
  double magnitude();

  const RequirementField& field_;
  std::string rest_;
  bool follows_comma_ = false;  // Or a semicolon.
};

}  // namespace guide
