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

  // `2,000`, `99.9`, `50k`
  double number();
  double unit(std::initializer_list<Unit> units, const std::string& what);
  // With the spellings of each enumerator, in their order.
  template <class Enum>
  Enum choice(const std::array<std::string_view, names(Enum{}).size()>& spellings,
              const std::string& what) {
    for (std::size_t i = 0; i < spellings.size(); ++i)
      if (take(spellings[i])) return static_cast<Enum>(i);
    expected(what);
  }
  double per_second();
  core::Duration duration();
  bool has_duration_next() const;
  double percentage();

 private:
  void skip(std::size_t bytes);

  const RequirementField& field_;
  std::string rest_;
  bool follows_comma_ = false;  // Or a semicolon.
};

}  // namespace guide
