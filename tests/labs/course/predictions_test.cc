// Predictions are worth making: the text does not give the answer away, and the right choice is not
// always in the same position.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>

#include "labs/engine/catalog/labs.h"

namespace {

bool is_letter(char c) { return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9'); }

// The stems of the content words: `copied rows` -> copi, row. Numbers count as well.
std::set<std::string> telling_words(std::string_view text) {
  static const std::set<std::string> kCommon{
      "that",  "this",   "with",  "from",   "they",  "them",    "their", "there", "then",
      "than",  "when",   "what",  "which",  "have",  "been",    "were",  "will",  "would",
      "could", "should", "after", "before", "about", "because", "other", "only",  "also",
      "more",  "most",   "some",  "each",   "into",  "over",    "under", "does",  "doing",
      "done",  "very",   "much",  "many",   "still", "same",    "your"};
  std::set<std::string> words;
  std::string word;
  for (std::size_t i = 0; i <= text.size(); ++i) {
    const char c = i < text.size()
                       ? static_cast<char>(std::tolower(static_cast<unsigned char>(text[i])))
                       : ' ';
    if (is_letter(c)) {
      word += c;
      continue;
    }
    const bool number = !word.empty() && std::all_of(word.begin(), word.end(),
                                                     [](char d) { return d >= '0' && d <= '9'; });
    if (number || (word.size() > 3 && kCommon.count(word) == 0)) {
      for (const std::string_view end : {"ing", "ed", "es", "s"})
        if (word.ends_with(end) && word.size() > end.size() + 3) {
          word.erase(word.size() - end.size());
          break;
        }
      words.insert(word);
    }
    word.clear();
  }
  return words;
}

std::vector<std::string> sentences(const std::string& text) {
  std::vector<std::string> all{""};
  for (std::size_t i = 0; i < text.size(); ++i) {
    all.back() += text[i] == '\n' ? ' ' : text[i];
    if ((text[i] == '.' || text[i] == '?' || text[i] == '!') && i + 1 < text.size() &&
        (text[i + 1] == ' ' || text[i + 1] == '\n'))
      all.emplace_back();
  }
  return all;
}

// The words of the right choice that are neither in the question nor in another choice.
std::set<std::string> own_words(const guide::Question& ask) {
  std::set<std::string> tell, other = telling_words(ask.question);
  for (const auto& choice : ask.choices) {
    const auto words = telling_words(choice.text);
    (choice.right ? tell : other).insert(words.begin(), words.end());
  }
  for (const auto& word : other) tell.erase(word);
  return tell;
}

// A title is short and stands out, so a third of these words is too much.
bool title_gives_away(const std::string& title, const guide::Question& ask) {
  const auto tell = own_words(ask), words = telling_words(title);
  const auto said = std::count_if(tell.begin(), tell.end(),
                                  [&](const std::string& word) { return words.count(word) > 0; });
  return said > 0 && static_cast<std::size_t>(said) * 3 >= tell.size();
}

// A sentence that a person reads before the question, and that says what only the right choice
// says; empty: none does.
std::string gives_away(const std::string& seen, const guide::Question& ask) {
  const std::set<std::string> tell = own_words(ask);
  if (tell.size() < 3) return {};  // Two words may match by chance.
  for (const auto& sentence : sentences(seen)) {
    const auto words = telling_words(sentence);
    const auto said = std::count_if(tell.begin(), tell.end(),
                                    [&](const std::string& word) { return words.count(word) > 0; });
    if (said >= 3 && static_cast<double>(said) >= 0.75 * static_cast<double>(tell.size()))
      return sentence;
  }
  return {};
}

TEST(Predictions, NoEarlierTextGivesTheAnswerAway) {
  for (const auto& file : catalog::lab_files()) {
    const guide::Lab lab = catalog::load_lab(std::string(file.name));
    for (std::size_t i = 0; i < lab.steps.size(); ++i)
      for (const auto& ask : lab.steps[i].asks) {
        const std::string told = gives_away(
            (i == 0 ? lab.prose + "\n" : "") + lab.steps[i].title + ".\n" + lab.steps[i].prose,
            ask);
        EXPECT_EQ(told, "") << lab.name << ", " << lab.steps[i].title << ": " << ask.question;
        EXPECT_FALSE(title_gives_away(lab.steps[i].title, ask))
            << lab.name << ": rename the step " << lab.steps[i].title;
      }
  }
}

TEST(Predictions, TheTestDetectsAnAnswerThatIsGivenAway) {
  const guide::Question ask{
      "What does it do?",
      {{"The client retries after 200 ms", "", true}, {"It gives up", "", false}}};
  EXPECT_NE(gives_away("Nobody answers. Then the client retries after 200 ms.", ask), "");
  EXPECT_EQ(gives_away("Clients wait 200 ms for an answer.", ask), "");
  EXPECT_TRUE(title_gives_away("The client retries", ask));
  EXPECT_FALSE(title_gives_away("A lost request", ask));
}

// Choices are shuffled in the window, but a page is read as it was written.
TEST(Predictions, TheRightChoiceIsInEachPositionAboutEquallyOften) {
  std::map<std::size_t, double> places;
  double count = 0;
  for (const auto& file : catalog::lab_files()) {
    const guide::Lab lab = catalog::load_lab(std::string(file.name));
    for (const auto& step : lab.steps)
      for (const auto& ask : step.asks)
        for (std::size_t i = 0; i < ask.choices.size() && ask.choices.size() == 3; ++i)
          if (ask.choices[i].right) {
            ++places[i];
            ++count;
          }
  }
  for (std::size_t i = 0; i < 3; ++i) {
    EXPECT_GT(places[i] / count, 0.22) << "place " << i + 1;
    EXPECT_LT(places[i] / count, 0.45) << "place " << i + 1;
  }
}

}  // namespace
