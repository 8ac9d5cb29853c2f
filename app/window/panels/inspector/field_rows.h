// Turns a value's text form into inspector rows, collapsing long parts and including each previous
// value.
#pragma once
#include <set>
#include <string>
#include <vector>

#include "labs/engine/timeline/text_tree.h"

namespace window {

struct FieldRow {
  std::string path;         // "followers/2/next": the key for expanding and comparing.
  std::string name, value;  // The value on one line; for an expanded list or struct, its size.
  std::string was;          // The previous value, if different; "" for a new field.
  bool changed = false, added = false;  // added: it did not exist in the previous step.
  bool folds = false, open = false;     // It has children; they are listed next.
  int depth = 0;
};

// `before`: null if there is no previous value. `unfolded`: the expanded paths. Long lists are
// truncated, with a final row that counts the rest.
std::vector<FieldRow> field_rows(const timeline::TextTree& tree, const timeline::TextTree* before,
                                 const std::set<std::string>& unfolded, std::size_t at_most = 40);

}  // namespace window
