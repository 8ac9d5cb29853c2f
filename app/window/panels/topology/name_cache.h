// The names in a recording, with the style of each message type.
#pragma once
#include <string>
#include <vector>

#include "app/window/widgets/message_style.h"
#include "labs/engine/record/recording.h"

namespace window {

// A recording's names, each read once.
struct NameEntry {
  std::string text;
  MessageStyle style;
  bool message = false;  // A message type of some kind in this run.
  bool sent = false;     // It has been seen in flight.
};
class NameCache {
 public:
  // Reads all names so far, and which message types were sent up to this row. Each call scans a
  // bounded number of rows.
  void catch_up(const record::Recording& run, std::size_t rows);
  const NameEntry& at(record::NameId id) const {
    return id < names_.size() ? names_[id] : names_[0];
  }
  record::NameId find(std::string_view text) const;  // 0: not seen yet.
  std::size_t size() const { return names_.size(); }

 private:
  std::vector<NameEntry> names_{NameEntry{}};
  std::size_t read_rows_ = 0;
};

}  // namespace window
