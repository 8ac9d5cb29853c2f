#include "labs/analysis/check/messages/read_messages.h"

#include <algorithm>

namespace check {
namespace {

constexpr std::uint64_t kMaxSessions = 1 << 20;
constexpr std::size_t kMaxMessages = 2'000'000;

bool is_list(const Edn& value) { return value.kind == Edn::Kind::list; }
bool begins_with(const Edn& value, std::string_view word) {
  return is_list(value) && !value.items.empty() && value.items[0].kind == Edn::Kind::keyword &&
         value.items[0].text == word;
}

std::string scalar_text(const Edn& value, std::uint64_t line) {
  if (is_list(value) || value.kind == Edn::Kind::map)
    throw_bad_line(line, "expected a message or a partition, not a list");
  if (value.text.find_first_of(" =\n") != std::string::npos)
    throw_bad_line(line, "messages that contain spaces or `=` cannot be checked");
  return value.text;
}

}  // namespace

bool MessageReader::is_message_operation(const std::string& function, const Edn& value) {
  if (function == "assign" || function == "subscribe") return true;
  if (function != "send" && function != "poll" && function != "txn") return false;
  return is_list(value) && !value.items.empty() &&
         (begins_with(value.items[0], "send") || begins_with(value.items[0], "poll"));
}

void MessageReader::add_event(std::uint64_t line, std::uint64_t process, const std::string& type,
                              const Edn& map) {
  const std::string& function = map.find("f")->text;
  if (function == "assign" || function == "subscribe") return void(++sessions_[process]);
  const Edn& value = *map.find("value");
  if (type == "invoke") {
    if (!open_.emplace(process, OpenOperation{line, value}).second)
      throw_bad_line(line, "process " + std::to_string(process) +
                               " begins an operation while another is open");
    return;
  }
  if (type != "ok" && type != "fail" && type != "info")
    throw_bad_line(line, "expected invoke, ok, fail or info");
  if (open_.erase(process) == 0)
    throw_bad_line(line,
                   "process " + std::to_string(process) + " ends an operation that did not begin");
  if (const Edn* log = map.find("rebalance-log");
      log != nullptr && is_list(*log) && !log->items.empty())
    ++sessions_[process];
  const Edn* group = map.find("group");
  const Edn* mode = map.find("mode");
  end(line, process,
      type == "ok"     ? core::Outcome::ok
      : type == "fail" ? core::Outcome::failed
                       : core::Outcome::unknown,
      value, group == nullptr ? "" : scalar_text(*group, line),
      mode == nullptr ? "" : scalar_text(*mode, line));
}

void MessageReader::finish() {
  for (const auto& [process, open] : std::exchange(open_, {}))
    end(open.line, process, core::Outcome::unknown, open.value);
}

void MessageReader::end(std::uint64_t line, std::uint64_t process, core::Outcome outcome,
                        const Edn& value, const std::string& group, const std::string& mode) {
  for (const Edn& step : value.items) {
    if (begins_with(step, "send")) {
      if (step.items.size() != 3) throw_bad_line(line, "expected [:send PARTITION MESSAGE]");
      const Edn& payload = step.items[2];
      const bool placed = is_list(payload);
      if (placed && payload.items.size() != 2)
        throw_bad_line(line, "expected [:send PARTITION [OFFSET MESSAGE]]");
      const std::string offset =
          placed && payload.items[0].kind == Edn::Kind::number ? payload.items[0].text : "";
      add_operation(line, process,
                    {0, 0, core::Function::send, scalar_text(step.items[1], line),
                     scalar_text(placed ? payload.items[1] : payload, line), ""},
                    {0, outcome, {}, {}, offset});
    } else if (begins_with(step, "poll")) {
      if (step.items.size() == 1 || outcome != core::Outcome::ok) continue;
      const Edn& polled = step.items[1];
      if (polled.kind != Edn::Kind::map)
        throw_bad_line(line, "expected [:poll {PARTITION [[OFFSET MESSAGE] ..]}]");
      for (std::size_t i = 0; i + 1 < polled.items.size(); i += 2) {
        std::string text;
        for (const Edn& message : polled.items[i + 1].items) {
          if (!is_list(message) || message.items.size() != 2)
            throw_bad_line(line, "expected [OFFSET MESSAGE]");
          text += (text.empty() ? "" : " ") + scalar_text(message.items[0], line) + "=" +
                  scalar_text(message.items[1], line);
        }
        add_operation(line, process,
                      {0, 0, core::Function::poll, scalar_text(polled.items[i], line), group, mode},
                      {0, outcome, text, {}, ""});
      }
    } else {
      throw_bad_line(line, "expected :send or :poll");
    }
  }
}

void MessageReader::add_operation(std::uint64_t line, std::uint64_t process,
                                  const core::Invocation& asked,
                                  const core::Completion& completion) {
  if (last_id_ == kMaxMessages) throw_bad_line(line, "more than 2,000,000 operations");
  core::Invocation begin = asked;
  core::Completion end = completion;
  begin.id = end.id = ++last_id_;
  const std::uint64_t session = std::min(sessions_[process], kMaxSessions - 1);
  begin.process = process + (session << 32);
  history_.begin(begin, line);
  history_.end(end);
}

}  // namespace check
