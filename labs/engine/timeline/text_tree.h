// Parses the text form of values (mechanisms/core/text.h) into a tree, for the inspector and for
// filters on body fields. It is independent of any mechanism. It never throws: input that is not in
// that form becomes one plain value.
#pragma once
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace timeline {

struct TextTree {
  enum class Shape : std::uint8_t {
    plain,      // 3, 150ms, "words", none: `value` is all of it.
    structure,  // Shown{term=3 voted_for=1}: `type`, and its members by name.
    list,       // [1 2 3], or {1 2 3}, or {1:2 3:4}: then the parts' names are the keys.
  };
  Shape shape = Shape::plain;
  std::string name;   // A member name or map key; empty for a list element or the root.
  std::string type;   // For a structure.
  std::string value;  // Its full original text.
  std::vector<TextTree> parts;
};

TextTree parse_text_tree(std::string_view text);

// Visits the plain values of all members with this name, at any depth, in order, with strings
// unquoted. Builds no tree. Stops when `visit` returns true, and returns whether it did.
bool any_field_matches(std::string_view text, std::string_view name,
                       const std::function<bool(std::string_view)>& visit);

// `"words"` without its quotes and escapes; anything else as it is.
std::string unquoted(std::string_view value);

}  // namespace timeline
