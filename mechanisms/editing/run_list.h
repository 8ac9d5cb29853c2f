// How Fugue's characters are stored: in the order of the text, found by position or by id.
//
// Characters that were typed one after the other share a run. Runs lie in small chunks, each with
// its visible text. A search by position starts at the chunk of the last one, because people go on
// typing where they are; a search by id uses an index.
#pragma once
#include <map>
#include <string_view>

#include "mechanisms/editing/text.h"

namespace editing {

// A character only ever moves down this list.
enum class CharState : std::uint8_t { visible, deleted, deleted_everywhere };

struct Run {
  CharId id{};
  // The origins (fugue.h) of the first character. Each of the others has the one before it as its
  // left origin, and no right one.
  CharId left{}, right{};
  std::uint32_t length{};
  CharState state{};

  IdSpan ids() const { return {id, length}; }
  CharId last() const { return id + (length - 1); }
  std::uint32_t width() const { return state == CharState::visible ? length : 0; }
};

class RunList {
 public:
  // Points to a character, until the list changes.
  struct Cursor {
    std::size_t chunk{}, run{}, offset{};
  };

  RunList();  // With an invisible first character, kNoChar, at Cursor{}.

  std::size_t size() const { return size_; }  // Of the visible text.
  const Run& operator[](Cursor at) const { return chunks_[at.chunk].runs[at.run]; }
  Cursor seek(std::size_t position) const;  // Requires position < size().
  std::optional<Cursor> find(CharId id) const;
  std::optional<Cursor> find_first(IdSpan ids) const;  // The lowest of them that is here.
  std::optional<Cursor> next_run(Cursor at) const;

  void split_after(Cursor at);                                          // Keeps `at` valid.
  void insert_after(Cursor at, const Run& run, std::string_view text);  // After its whole run.
  void push_back(const Run& run, std::string_view text);
  void mark(IdSpan ids, CharState state);  // Skips those that are not here.

  // Calls visit(run, its visible text) in order, without kNoChar.
  template <class Visit>
  void for_each(const Visit& visit) const {
    for (std::size_t chunk = 0; chunk != kNoChunk; chunk = chunks_[chunk].next) {
      std::string_view text = chunks_[chunk].text;
      for (const Run& run : chunks_[chunk].runs) {
        if (run.id != kNoChar) visit(run, text.substr(0, run.width()));
        text.remove_prefix(run.width());
      }
    }
  }

 private:
  static constexpr std::size_t kNoChunk = ~std::size_t{0}, kMaxRuns = 48;
  struct Chunk {
    std::vector<Run> runs{};  // Never empty.
    std::string text{};
    std::size_t previous = kNoChunk, next = kNoChunk;
  };
  struct Finger {
    std::size_t chunk = 0, position = 0;  // Where that chunk begins.
  };

  void add_run(Cursor after, const Run& run);
  void join_with_next(std::size_t chunk, std::size_t run);
  void replace_text(std::size_t chunk, std::size_t run, std::size_t erased, std::string_view text);
  void split_if_full(std::size_t chunk);

  std::vector<Chunk> chunks_;               // A linked list that starts at 0.
  std::map<CharId, std::size_t> chunk_of_;  // By the first id of each run.
  std::size_t last_chunk_ = 0, size_ = 0;
  mutable Finger finger_;
};

}  // namespace editing
