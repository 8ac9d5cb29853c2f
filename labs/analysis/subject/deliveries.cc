// `deliveries`: what became of the messages for one group of consumers. The format of sends and
// polls is in check/messages/messages.h.
#include <array>
#include <deque>
#include <map>
#include <set>

#include "labs/analysis/subject/event_fold.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"
#include "mechanisms/core/fingerprint.h"
#include "mechanisms/core/operation.h"

namespace subject {
namespace {

constexpr core::Time kNever = core::Time::max();

struct SentMessage {
  std::uint64_t partition{}, content{};  // Fingerprints; the second includes the first.
  core::NodeId producer{};
  bool succeeded = false;     // As far as its producer knows.
  bool acknowledged = false;  // The producer was told its offset.
  std::uint32_t deliveries = 0;
  core::Time first_delivery = kNever, last_delivery = kNever;
};

enum Fate : std::size_t { kSent, kAcknowledged, kDelivered, kLost, kDoubled, kFateCount };
using Fates = std::array<bool, kFateCount>;

// One row for each fate, with the messages from left to right.
Board deliveries_board(const std::deque<Fates>& messages) {
  constexpr std::array kNames{"Sent", "Acknowledged", "Delivered", "Lost", "Doubled"};
  constexpr std::array kTones{Tone::plain, Tone::strong, Tone::good, Tone::bad, Tone::pending};
  const double width = 1 / std::max(50.0, static_cast<double>(messages.size()));
  std::array<std::uint64_t, kFateCount> counts{};
  Board board{.columns = {{.text = "messages in the order of sending"}}};
  for (std::size_t fate = 0; fate < kFateCount; ++fate) {
    Row row{.name = kNames[fate]};
    for (std::size_t i = 0; i < messages.size(); ++i) {
      if (!messages[i][fate]) continue;
      const double at = static_cast<double>(i) * width;
      if (i == 0 || !messages[i - 1][fate]) row.bars.push_back({.from = at, .tone = kTones[fate]});
      row.bars.back().to = at + width;
      ++counts[fate];
    }
    row.note = strings::format_integer(counts[fate]);
    if (fate >= kLost && counts[fate] > 0) row.tone = kTones[fate];
    board.rows.push_back(std::move(row));
  }
  std::vector<std::string> problems;
  for (const Fate fate : {kLost, kDoubled})
    if (counts[fate] > 0)
      problems.push_back(strings::format_integer(counts[fate], "message") +
                         (counts[fate] == 1 ? " was " : " were ") +
                         (fate == kLost ? "lost." : "delivered more than once."));
  if (problems.empty()) board.summarize("No message was lost or doubled.");
  else board.summarize(strings::join(problems, " "), counts[kLost] > 0 ? Tone::bad : Tone::pending);
  return board;
}

class Deliveries {
 public:
  void apply(const Scene& scene, const record::Event& event, core::BytesView body) {
    if (event.kind == record::EventKind::invoke)
      begin(scene, event, core::decode<core::Invocation>(body));
    if (event.kind == record::EventKind::complete && open_.contains(event.ref))
      end(event, core::decode<core::Completion>(body));
  }

  // A message is lost if its producer believes that it was sent, and the consumers have skipped it
  // for a later one of the same producer.
  Board board(const Scene& scene) const {
    std::deque<Fates> shown;
    std::map<std::pair<std::uint64_t, core::NodeId>, core::Time> overtaken_at;
    for (auto m = messages_.rbegin(); m != messages_.rend(); ++m) {
      if (!polled_.empty() && !polled_.contains(m->partition)) continue;
      core::Time& overtaken =
          overtaken_at.try_emplace({m->partition, m->producer}, kNever).first->second;
      const bool is_lost = m->succeeded && m->deliveries == 0 && overtaken != kNever;
      if ((m->deliveries > 0 ? m->last_delivery : overtaken) >= scene.since)
        shown.push_front({true, m->acknowledged, m->deliveries > 0, is_lost, m->deliveries > 1});
      if (is_ordered_) overtaken = std::min(overtaken, m->first_delivery);
    }
    return deliveries_board(shown);
  }

 private:
  static constexpr std::size_t kMaxMessages = 8192;
  struct OpenOperation {
    bool is_poll = false;
    std::uint64_t partition{};
    std::vector<std::uint64_t> contents{};  // Of a send.
  };

  void begin(const Scene& scene, const record::Event& event, const core::Invocation& request) {
    const bool is_poll = request.function == core::Function::poll && scene.has(event.node);
    if (!is_poll && request.function != core::Function::send) return;
    if (open_.size() == kMaxMessages) open_.erase(open_.begin());
    OpenOperation& operation = open_[event.ref];
    operation = {.is_poll = is_poll, .partition = core::fingerprint(0, request.key)};
    if (is_poll) {
      polled_.insert(operation.partition);
      is_ordered_ = request.expected != "unordered";
      return;
    }
    for (const std::string_view value : strings::split_nonempty(request.value, ' ')) {
      operation.contents.push_back(core::fingerprint(operation.partition, value));
      add({.partition = operation.partition,
           .content = operation.contents.back(),
           .producer = event.node});
    }
  }

  void end(const record::Event& event, const core::Completion& result) {
    const OpenOperation operation = std::move(open_.extract(event.ref).mapped());
    if (result.outcome != core::Outcome::ok) return;
    for (const std::uint64_t content : operation.contents)
      if (SentMessage* const message = find(content)) {
        message->succeeded = true;
        message->acknowledged = !result.version.empty();
      }
    if (!operation.is_poll || !result.value) return;
    for (const std::string_view entry : strings::split_nonempty(*result.value, ' ')) {
      const std::string_view value = entry.substr(entry.find('=') + 1);
      if (SentMessage* const message = find(core::fingerprint(operation.partition, value))) {
        if (message->deliveries++ == 0) message->first_delivery = event.at;
        message->last_delivery = event.at;
      }
    }
  }

  // Sending it again does not make it another message.
  void add(const SentMessage& message) {
    if (!numbers_.emplace(message.content, forgotten_ + messages_.size()).second) return;
    messages_.push_back(message);
    if (messages_.size() <= kMaxMessages) return;
    numbers_.erase(messages_.front().content);
    messages_.pop_front();
    ++forgotten_;
  }

  SentMessage* find(std::uint64_t content) {
    const auto number = numbers_.find(content);
    return number == numbers_.end() ? nullptr : &messages_[number->second - forgotten_];
  }

  std::deque<SentMessage> messages_;              // The latest, in the order of sending.
  std::size_t forgotten_ = 0;                     // How many came before them.
  std::map<std::uint64_t, std::size_t> numbers_;  // By content.
  std::map<std::uint64_t, OpenOperation> open_;
  std::set<std::uint64_t> polled_;  // Other partitions are for other consumers.
  bool is_ordered_ = true;
};

}  // namespace

BoardBuilder deliveries_builder() { return EventFold<Deliveries>(); }

}  // namespace subject
