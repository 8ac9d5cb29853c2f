// A store's client library under test. There are no servers: the test supplies the replies.
#pragma once
#include <gtest/gtest.h>

#include "mechanisms/traffic/clients/library.h"

namespace clients {

template <class Library, class Request>
class LibraryDesk {
 public:
  static constexpr core::NodeId kCaller = 9;

  explicit LibraryDesk(const typename Library::Settings& settings = {}, std::uint64_t seed = 1)
      : library_({kCaller, {kCaller}, {{"servers", {1, 2, 3}}}}, settings, {}), rng_(seed) {}

  // Such as `put k v`.
  void call(const std::string& words, std::uint64_t user = 1) {
    KvOperation wants;
    ASSERT_TRUE(parse_operation(core::split_words(words), wants)) << words;
    users_[calls_ + 1] = user;
    receive(kCaller, interfaces::Call{.id = ++calls_,
                                      .user = user,
                                      .function = wants.function,
                                      .key = wants.key,
                                      .value = wants.value,
                                      .expected = wants.expected,
                                      .session = tokens_[user]});
  }
  void receive(core::NodeId from, const auto& message) {
    run([&] { library_.on_message(step_, from, message); });
  }
  // The attempt of the first session.
  void time_out() {
    run([&] { library_.on_timer(step_, {LibraryTimer::attempt, 0}); });
  }
  // On the last call.
  void give_up() {
    run([&] { library_.on_timer(step_, {LibraryTimer::deadline, calls_}); });
  }
  void wait(core::Duration time) { step_.now += time; }

  // Of the last step.
  bool has_asked() const { return !step_.sent<Request>().empty(); }
  std::optional<CallResult> result() const {
    const auto results = step_.sent<CallResult>();
    return results.empty() ? std::nullopt : std::optional(results[0]);
  }
  double counted(const core::Metric& metric) const {
    double sum = 0;
    for (const auto& sample : step_.samples) sum += sample.metric == &metric ? sample.value : 0;
    return sum;
  }

  // The last that it has sent, and to whom.
  Request request{};
  core::NodeId target{};

 private:
  void run(const auto& handler) {
    step_.clear();
    step_.rng = &rng_;
    step_.numbers = &numbers_;
    handler();
    for (const CallResult& ended : step_.sent<CallResult>())
      tokens_[users_[ended.id]].join_positions(ended.session);
    for (const auto& send : step_.sends) {
      if (send.to == kCaller) continue;
      request = step_.read<Request>(send.message).value();
      target = send.to;
      break;  // Any others are probes.
    }
  }

  Library library_;
  core::Rng rng_;
  core::UniqueNumbers numbers_;
  core::Step step_;
  std::uint64_t calls_ = 0;
  std::map<std::uint64_t, std::uint64_t> users_;              // By call.
  std::map<std::uint64_t, interfaces::SessionToken> tokens_;  // By user.
};

}  // namespace clients
