// Bookmarks: user notes attached to points in a run. They are not part of the events or the digest,
// so they can be edited after the run ends. They are stored in the run file, so its recipient sees
// what its author saw.
#pragma once
#include <string>
#include <vector>

#include "mechanisms/core/codec.h"
#include "mechanisms/core/fields.h"
#include "mechanisms/core/time.h"

namespace record {

struct Bookmark {
  core::Time at{};
  std::string text;    // May be empty.
  bool opens = false;  // The run opens here. At most one per run.
  FIELDS(Bookmark, at, text, opens)
};
using Bookmarks = std::vector<Bookmark>;  // By time.

inline constexpr std::size_t kMaxBookmarks = 1000, kMaxBookmarkBytes = 4096;
// The key in `meta`. Absent if there are no bookmarks.
inline constexpr const char* kBookmarksKey = "bookmarks";

// Sorts them, keeps at most one opening bookmark, and enforces the count and length limits.
Bookmarks normalize_bookmarks(Bookmarks bookmarks);

// The file encoding. Decoding throws BadRun.
core::Bytes encode_bookmarks(const Bookmarks& bookmarks);
Bookmarks decode_bookmarks(core::BytesView bytes);

// Saves into a finished run file. The file is treated as untrusted, and stays valid if the process
// is killed meanwhile. Throws BadRun, or StoreError if it cannot be written.
void save_bookmarks(const std::string& path, const Bookmarks& bookmarks);

}  // namespace record
