// A short label for a node without a picture, made from the first small numbers in its insides.
#pragma once
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace window {

// Splits `Shown{term=4 last=7 newest=[1 1 4]}` into name-value pairs.
std::vector<std::pair<std::string, std::string>> parse_state_fields(std::string_view text);

// Such as "keys 12 · open 3".
// `epoch_word`: a field to skip because the node already displays it.
std::string make_node_label(std::string_view shown, std::string_view epoch_word);

}  // namespace window
