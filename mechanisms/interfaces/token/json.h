// As much JSON (RFC 8259) as tokens need, since a mechanism uses no library. The input is untrusted.
// Names must be unique (RFC 7515, section 4), and \u escapes must stand for ASCII.
#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace security {

struct Json {
  enum class Type {
    literal,
    string,
    array,
    object
  };  // A literal is a number, true, false or null.
  Type type = Type::object;
  std::string text{};                // Of a literal or a string.
  std::vector<Json> items{};         // Of an array or an object,
  std::vector<std::string> names{};  // and in an object, their names.

  static Json literal(std::string value) {
    return {.type = Type::literal, .text = std::move(value)};
  }
  static Json string(std::string value) { return {.type = Type::string, .text = std::move(value)}; }
  static Json array(const std::vector<std::string>& strings = {});
  static std::optional<Json> parse(std::string_view source);

  // Adds a member to an object.
  Json& add(std::string name, Json value);
  Json& add(std::string name, std::string value) {
    return add(std::move(name), string(std::move(value)));
  }
  // An empty object if there is no such member.
  const Json& operator[](std::string_view name) const;
  // Those of an array, or the string itself.
  std::vector<std::string> strings() const;
  std::string dump() const;
};

}  // namespace security
