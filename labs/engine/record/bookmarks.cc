#include "labs/engine/record/bookmarks.h"

#include <algorithm>

#include "labs/engine/record/run_file.h"

namespace record {

Bookmarks normalize_bookmarks(Bookmarks bookmarks) {
  std::stable_sort(bookmarks.begin(), bookmarks.end(),
                   [](const Bookmark& a, const Bookmark& b) { return a.at < b.at; });
  if (bookmarks.size() > kMaxBookmarks) bookmarks.resize(kMaxBookmarks);
  bool opens = false;
  for (Bookmark& bookmark : bookmarks) {
    bookmark.opens = bookmark.opens && !opens;
    opens = opens || bookmark.opens;
    if (bookmark.text.size() <= kMaxBookmarkBytes) continue;
    // Not in the middle of a UTF-8 character.
    std::size_t end = kMaxBookmarkBytes;
    while (end > 0 && (bookmark.text[end] & 0xc0) == 0x80) --end;
    bookmark.text.resize(end);
  }
  return bookmarks;
}

core::Bytes encode_bookmarks(const Bookmarks& bookmarks) { return core::encode(bookmarks); }

Bookmarks decode_bookmarks(core::BytesView bytes) {
  if (bytes.empty()) return {};
  if (bytes.size() > kMaxBookmarks * (kMaxBookmarkBytes + 64))
    throw BadRun("its bookmarks are too long");
  try {
    Bookmarks bookmarks = core::decode<Bookmarks>(bytes);
    if (bookmarks.size() > kMaxBookmarks) throw BadRun("it has too many bookmarks");
    for (const Bookmark& bookmark : bookmarks)
      if (bookmark.at < core::kStart || bookmark.text.size() > kMaxBookmarkBytes)
        throw BadRun("a bookmark is damaged");
    return normalize_bookmarks(std::move(bookmarks));
  } catch (const core::Malformed& bad) {
    throw BadRun(std::string("its bookmarks are damaged: ") + bad.what());
  }
}

}  // namespace record
