#include "labs/engine/record/bookmarks.h"

#include <algorithm>

#include "labs/engine/record/run_file.h"

namespace record {

Bookmarks normalize_bookmarks(Bookmarks all) {
  std::stable_sort(all.begin(), all.end(),
                   [](const Bookmark& a, const Bookmark& b) { return a.at < b.at; });
  if (all.size() > kMaxBookmarks) all.resize(kMaxBookmarks);
  bool opens = false;
  for (Bookmark& bookmark : all) {
    bookmark.opens = bookmark.opens && !opens;
    opens = opens || bookmark.opens;
    if (bookmark.text.size() <= kMaxBookmarkBytes) continue;
    // Not in the middle of a UTF-8 character.
    std::size_t end = kMaxBookmarkBytes;
    while (end > 0 && (bookmark.text[end] & 0xc0) == 0x80) --end;
    bookmark.text.resize(end);
  }
  return all;
}

core::Bytes encode_bookmarks(const Bookmarks& all) { return core::encode(all); }

Bookmarks decode_bookmarks(core::BytesView bytes) {
  if (bytes.empty()) return {};
  if (bytes.size() > kMaxBookmarks * (kMaxBookmarkBytes + 64))
    throw BadRun("its bookmarks are too long");
  try {
    Bookmarks all = core::decode<Bookmarks>(bytes);
    if (all.size() > kMaxBookmarks) throw BadRun("it has too many bookmarks");
    for (const Bookmark& bookmark : all)
      if (bookmark.at < core::kStart || bookmark.text.size() > kMaxBookmarkBytes)
        throw BadRun("a bookmark is damaged");
    return normalize_bookmarks(std::move(all));
  } catch (const core::Malformed& bad) {
    throw BadRun(std::string("its bookmarks are damaged: ") + bad.what());
  }
}

}  // namespace record
