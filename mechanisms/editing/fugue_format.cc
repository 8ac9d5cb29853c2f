// Fugue's saved form: the visible text, and then the runs in order. A run's three ids can mostly be
// guessed from the runs before it, so it has one byte that says which guesses are right, its length,
// and only the ids that were not guessed.
#include <algorithm>

#include "mechanisms/core/codec.h"
#include "mechanisms/editing/fugue.h"

namespace editing {
namespace {

using Guesses = std::array<CharId, 3>;
constexpr unsigned kNotGuessed = 3;

// Follows the runs, in the writer and in the reader alike.
class Guesser {
 public:
  // A run continues the one before it, or is a parent that a left child has announced.
  Guesses id() const { return {previous_.last() + 1, child().right, previous_.left + 1}; }
  Guesses left(CharId id) const {
    return {previous_.last(), child().left, CharId{id.author, id.counter - 1}};
  }
  // Typing within a run makes the rest of that run the parent.
  Guesses right(CharId left) const { return {kNoChar, left + 1, child().right}; }

  void pass(const Run& run) {
    while (!left_children_.empty() && left_children_.back().right == run.id)
      left_children_.pop_back();
    if (run.right != kNoChar) left_children_.push_back(run);
    previous_ = run;
  }

 private:
  Run child() const { return left_children_.empty() ? Run{} : left_children_.back(); }

  Run previous_{.length = 1};
  std::vector<Run> left_children_;  // Those whose parent is still to come.
};

// Returns which guess is right. If none is, writes the id as its distance from `near`.
unsigned write_id(CharId id, const Guesses& guesses, CharId near, core::Bytes& out) {
  const auto guess = static_cast<unsigned>(std::ranges::find(guesses, id) - guesses.begin());
  if (guess != kNotGuessed) return guess;
  const bool has_author = id.author != near.author;
  core::encode((std::int64_t{id.counter} - near.counter) * 2 + has_author, out);
  if (has_author) core::encode(id.author, out);
  return kNotGuessed;
}

CharId read_id(unsigned guess, const Guesses& guesses, CharId near, core::Reader& in) {
  if (guess != kNotGuessed) return guesses[guess];
  std::int64_t distance = 0;
  in.get(distance);
  CharId id = near + static_cast<std::size_t>(distance >> 1);
  if ((distance & 1) != 0) in.get(id.author);
  return id;
}

}  // namespace

core::Bytes Fugue::save() const {
  core::Bytes headers, numbers;
  Guesser guess;
  runs_.for_each([&](const Run& run, std::string_view) {
    core::encode(run.length, numbers);
    unsigned header = static_cast<unsigned>(run.state);
    header |= write_id(run.id, guess.id(), guess.id()[0], numbers) << 2;
    header |= write_id(run.left, guess.left(run.id), run.id, numbers) << 4;
    header |= write_id(run.right, guess.right(run.left), run.id, numbers) << 6;
    headers.push_back(static_cast<std::uint8_t>(header));
    guess.pass(run);
  });
  core::Bytes saved = core::encode(text().str());
  core::encode(headers, saved);
  saved.insert(saved.end(), numbers.begin(), numbers.end());
  return saved;
}

Fugue Fugue::load(core::BytesView saved) {
  core::Reader in(saved);
  std::string visible;
  core::Bytes headers;
  in.get(visible);
  in.get(headers);
  std::string_view rest = visible;
  Fugue loaded;
  Guesser guess;
  for (const unsigned header : headers) {
    Run run{.state = static_cast<CharState>(header & 3)};
    in.get(run.length);
    run.id = read_id(header >> 2 & 3, guess.id(), guess.id()[0], in);
    run.left = read_id(header >> 4 & 3, guess.left(run.id), run.id, in);
    run.right = read_id(header >> 6, guess.right(run.left), run.id, in);
    if (run.state > CharState::deleted_everywhere || run.width() > rest.size() ||
        !loaded.are_unused(run.ids()))
      core::throw_malformed("a run of the saved text is damaged");
    loaded.runs_.push_back(run, rest.substr(0, run.width()));
    rest.remove_prefix(run.width());
    guess.pass(run);
  }
  if (!rest.empty() || !in.at_end()) core::throw_malformed("trailing bytes");
  return loaded;
}

}  // namespace editing
