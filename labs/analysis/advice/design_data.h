// Reads the TOML in the files below labs/course/design.
#pragma once
#include <vector>

#include "labs/guide/toml_parsing.h"

namespace advice {

// Empty if there is no such key.
inline std::vector<std::string> texts_at(const toml::table& table, std::string_view key) {
  std::vector<std::string> texts;
  if (const toml::array* const list = table[key].as_array())
    for (const toml::node& item : *list) texts.push_back(item.value_or(std::string()));
  return texts;
}

inline std::string text_at(const toml::table& table, std::string_view key) {
  return table[key].value_or(std::string());
}

}  // namespace advice
