#include "labs/analysis/check/read_history.h"

#include <algorithm>
#include <charconv>
#include <fstream>
#include <iterator>

#include "labs/analysis/check/edn.h"
#include "labs/analysis/check/isolation/transactions.h"
#include "labs/analysis/check/messages/messages.h"
#include "labs/analysis/check/messages/read_messages.h"
#include "labs/analysis/check/transaction.h"
#include "mechanisms/core/codec.h"
#include "mechanisms/core/text.h"

namespace check {
namespace {

constexpr std::size_t kMaxFile = 256u << 20;
constexpr std::size_t kMaxOperations = 2'000'000;  // A few hundred bytes each.
constexpr const char* kPreconditionFailed = "precondition-failed";
constexpr const char* kNoOperation = "it contains no operations";

// What a register or a key holds: one value.
const std::string& require_scalar(const Edn& value, std::uint64_t line) {
  if (value.kind == Edn::Kind::list || value.kind == Edn::Kind::map)
    throw_bad_line(line, "the value of a register or key cannot be a list or a map");
  return value.text;
}

// Elle's keys may be any value. The checkers get those that are vectors or maps as strings.
std::string transaction_text(Edn value, std::uint64_t line) {
  for (Edn& step : value.items) {
    if (step.items.size() != 3 ||
        (step.items[1].kind != Edn::Kind::list && step.items[1].kind != Edn::Kind::map))
      continue;
    Edn key;
    key.kind = Edn::Kind::text;
    key.text = text(step.items[1]);
    step.items[1] = std::move(key);
  }
  isolation::validate_step_syntax(value, line);
  return text(value);
}

core::Function parse_function(const std::string& word, std::uint64_t line) {
  core::Function function{};
  if (core::parse(word, function)) return function;
  const auto function_names = names(function);
  const std::string near = core::closest_match(
      word.substr(0, 40), std::vector<std::string>(function_names.begin(), function_names.end()));
  throw_bad_line(line, quote_for_error(word) + " is not a known operation" +
                           (near.empty() ? "" : ", did you mean `" + near + "`?"));
}

// Pairs each process's beginnings and ends, for any format.
class HistoryBuilder {
 public:
  explicit HistoryBuilder(History& history) : history_(history) {}

  void add_event(std::uint64_t line, std::uint64_t process, const std::string& type,
                 core::Function function, const std::string& key, const Edn& value,
                 const std::string& why) {
    if (type != "invoke" && type != "ok" && type != "fail" && type != "info")
      throw_bad_line(line, "expected invoke, ok, fail or info, not " + quote_for_error(type));
    if (type != "invoke" && function == core::Function::txn && last_id_ == 0)
      return completions_.push_back({line, type, value});
    if (!completions_.empty())
      throw_bad_line(completions_.front().line, "this ends an operation that did not begin");
    if (type == "invoke") return begin(line, process, function, key, value);
    end(line, process, type, function, value, why);
  }

  // Elle also takes transactions without their invocations. Nothing says when they began, so all
  // are concurrent.
  void finish() {
    for (std::size_t i = 0; i < completions_.size(); ++i)
      begin(completions_[i].line, i, core::Function::txn, "", completions_[i].value);
    for (std::size_t i = 0; i < completions_.size(); ++i)
      end(completions_[i].line, i, completions_[i].type, core::Function::txn, completions_[i].value,
          "");
  }

 private:
  struct OpenOperation {
    std::uint64_t id;
    core::Function function;
    bool crashed;  // Ended with :info. It may still take effect, so its process must not be reused.
  };
  struct Completion {
    std::uint64_t line;
    std::string type;
    Edn value;
  };

  void end(std::uint64_t line, std::uint64_t process, const std::string& type,
           core::Function function, const Edn& value, const std::string& why) {
    const auto open = open_.find(process);
    const std::string who = "process " + std::to_string(process);
    if (open == open_.end() || open->second.crashed)
      throw_bad_line(line, who + " ends an operation that did not begin");
    if (open->second.function != function)
      throw_bad_line(line, who + " ends " + quote_for_error(core::name_of(function)) +
                               " but began " +
                               quote_for_error(core::name_of(open->second.function)));
    const bool reads = core::is_read(function);
    const bool precondition_failed = type == "fail" && why == kPreconditionFailed;
    core::Completion c;
    c.id = open->second.id;
    c.outcome = type == "ok"     ? core::Outcome::ok
                : type == "fail" ? core::Outcome::failed
                                 : core::Outcome::unknown;
    // The value of a failed or unknown operation is not a result.
    if (type == "ok" && reads && value.kind != Edn::Kind::nil &&
        !(history_.empty_is_absent && require_scalar(value, line).empty()))
      c.value = require_scalar(value, line);
    if (type == "ok" && function == core::Function::txn) c.value = transaction_text(value, line);
    if (type == "info") open->second.crashed = true;
    else open_.erase(open);
    history_.end(c, type != "fail" || precondition_failed);
  }

  void begin(std::uint64_t line, std::uint64_t process, core::Function function,
             const std::string& key, const Edn& value) {
    const auto [open, fresh] = open_.emplace(process, OpenOperation{last_id_ + 1, function, false});
    if (!fresh)
      throw_bad_line(line,
                     "process " + std::to_string(process) +
                         (open->second.crashed ? " begins an operation, but its last one ended in "
                                                 ":info, so the process cannot be reused"
                                               : " begins an operation while another is open"));
    if (last_id_ == kMaxOperations) throw_bad_line(line, "more than 2,000,000 operations");
    core::Invocation i{++last_id_, process, function, key, {}, {}};
    if (function == core::Function::cas) {
      if (value.kind != Edn::Kind::list || value.items.size() != 2)
        throw_bad_line(line, "a cas needs [from to]");
      i.expected = require_scalar(value.items[0], line);
      i.value = require_scalar(value.items[1], line);
    } else if (function == core::Function::txn) {
      i.value = transaction_text(value, line);
    } else if (!core::is_read(function) && function != core::Function::acquire &&
               function != core::Function::release) {
      i.value = require_scalar(value, line);
    }
    history_.begin(i, line);
  }

  History& history_;
  std::map<std::uint64_t, OpenOperation> open_;
  std::uint64_t last_id_ = 0;
  std::vector<Completion> completions_;  // Of a history without invocations.
};

bool parse_process_id(const Edn& value, std::uint64_t& process) {
  const auto [end, error] =
      std::from_chars(value.text.data(), value.text.data() + value.text.size(), process);
  return value.kind == Edn::Kind::number && error == std::errc() &&
         end == value.text.data() + value.text.size();
}

// `:error :precondition-failed`, or with details: [:precondition-failed "expected 1"].
std::string error_of(const Edn& map) {
  const Edn* error = map.find("error");
  if (error != nullptr && error->kind == Edn::Kind::list && !error->items.empty())
    error = &error->items[0];
  return error != nullptr && error->kind == Edn::Kind::keyword ? error->text : "";
}

// `[key value]`, and not the `[from to]` of a cas or a transaction's two steps.
bool is_key_value_pair(const Edn& value, core::Function function) {
  if (value.kind != Edn::Kind::list || value.items.size() != 2 ||
      value.items[0].kind == Edn::Kind::list)
    return false;
  return function != core::Function::cas || value.items[1].kind == Edn::Kind::list;
}

bool is_list_of_lists(const Edn& value) {
  return value.kind == Edn::Kind::list && std::ranges::all_of(value.items, [](const Edn& item) {
           return item.kind == Edn::Kind::list;
         });
}

void read_operation_map(const Edn& map, std::uint64_t line, History& history,
                        HistoryBuilder& builder, MessageReader& messages) {
  const Edn* process = map.find("process");
  const Edn* type = map.find("type");
  const Edn* function = map.find("f");
  const Edn* value = map.find("value");
  // Elle's transactions need neither :f nor :process.
  static const Edn kTxn{Edn::Kind::keyword, "txn", {}};
  static const Edn kFirstProcess{Edn::Kind::number, "0", {}};
  if (value != nullptr && is_list_of_lists(*value)) {
    if (function == nullptr) function = &kTxn;
    if (process == nullptr) process = &kFirstProcess;
  }
  if (process == nullptr || type == nullptr || function == nullptr)
    throw_bad_line(line, "expected :process, :type and :f");
  std::uint64_t number = 0;
  if (process->kind == Edn::Kind::keyword || process->kind == Edn::Kind::word) {  // :nemesis
    if (function->text == "quiet") history.mark_quiescent();
    return;
  }
  if (!parse_process_id(*process, number))
    throw_bad_line(line, quote_for_error(process->text) + " is not a process");
  const Edn nothing;
  const Edn* payload = value != nullptr ? value : &nothing;
  if (value != nullptr && MessageReader::is_message_operation(function->text, *value))
    return messages.add_event(line, number, type->text, map);
  // Jepsen's Kafka workload has further operations, such as :crash, that say nothing about
  // messages.
  if (core::Function parsed{}; has_messages(history) && !core::parse(function->text, parsed))
    return;
  const core::Function parsed = parse_function(function->text, line);
  std::string key;
  if (const Edn* named = map.find("key")) {
    key = require_scalar(*named, line);
    // Porcupine's keyed strings start empty, and get returns the whole value.
    history.empty_is_absent = true;
  } else if (is_key_value_pair(*payload, parsed)) {
    key = require_scalar(payload->items[0], line);  // A tuple of Jepsen's independent keys.
    payload = &payload->items[1];
  }
  builder.add_event(line, number, type->text, parsed, key, *payload, error_of(map));
}

History read_edn_history(std::string_view text) {
  History history;
  HistoryBuilder builder(history);
  MessageReader messages(history);
  EdnReader in(text);
  in.at_end();
  const std::uint64_t begins = in.line();
  bool anything = false;
  const char close = in.consume('[') ? ']' : in.consume('(') ? ')' : '\0';
  bool closed = false;
  while (!closed && !in.at_end()) {
    closed = close != '\0' && in.consume(close);
    if (closed) break;
    const std::uint64_t line = in.line();
    const Edn map = in.read_top_level();
    if (map.kind != Edn::Kind::map)
      throw_bad_line(line,
                     "expected a map such as {:process 0, :type :invoke, :f :read, :value nil}");
    read_operation_map(map, line, history, builder, messages);
    anything = true;
  }
  if (close != '\0' && !closed)
    throw_bad_line(begins, std::string(close == ']' ? "`[`" : "`(`") + " is not closed");
  if (!in.at_end()) in.fail("unexpected text after the history");
  builder.finish();
  messages.finish();
  // A history with only nemesis operations has nothing to check.
  if (!anything) throw BadHistory(kNoOperation);
  return history;
}

void read_jepsen_log_line(std::string_view line, std::uint64_t at, HistoryBuilder& builder) {
  const auto dash = line.find(" - ");
  if (dash == std::string_view::npos) return;
  EdnReader in(line.substr(dash + 3), at);
  if (in.at_end()) return;
  const Edn process = in.read_value();
  std::uint64_t number = 0;
  if (!parse_process_id(process, number)) return;  // :nemesis, or another line of the log.
  const Edn type = in.read_value(), function = in.read_value();
  const Edn value = in.at_end() ? Edn{} : in.read_value();
  // `:timed-out` after an :info is not a value. In these logs a cas fails only because the value
  // differed.
  builder.add_event(at, number, type.text, parse_function(function.text, at), "",
                    value.kind == Edn::Kind::keyword ? Edn{} : value, kPreconditionFailed);
}

History read_jepsen_log(std::string_view text) {
  History history;
  HistoryBuilder builder(history);
  for (std::uint64_t number = 1; !text.empty(); ++number) {
    const auto end = text.find('\n');
    const std::string_view line = text.substr(0, end);
    text.remove_prefix(end == std::string_view::npos ? text.size() : end + 1);
    if (line.starts_with("INFO")) read_jepsen_log_line(line, number, builder);
  }
  builder.finish();
  if (history.operations().empty()) throw BadHistory(kNoOperation);
  return history;
}

}  // namespace

History read_history(std::string_view text) {
  if (text.size() > kMaxFile) throw BadHistory("larger than 256 MiB");
  if (text.starts_with("\xef\xbb\xbf")) text.remove_prefix(3);  // A UTF-8 byte order mark.
  const auto first = text.find_first_not_of(" \t\r\n,");
  if (first == std::string_view::npos) throw BadHistory("the file is empty");
  const bool edn = text[first] == '{' || text[first] == '[' || text[first] == '(' ||
                   text[first] == '#' || text[first] == '^' || text[first] == ';';
  if (!edn && text.substr(first, 4) != "INFO")
    throw_bad_line(1 + static_cast<std::uint64_t>(std::count(
                           text.begin(), text.begin() + static_cast<std::ptrdiff_t>(first), '\n')),
                   "expected EDN maps, or lines that begin with INFO");
  return edn ? read_edn_history(text) : read_jepsen_log(text);
}

History read_history_file(const std::string& path) {
  std::ifstream in(path, std::ios::binary);
  if (!in) throw BadHistory("cannot read " + path);
  in.seekg(0, std::ios::end);
  if (in.tellg() < 0 || static_cast<std::uint64_t>(in.tellg()) > kMaxFile)
    throw BadHistory(path + " is larger than 256 MiB");
  in.seekg(0);
  const std::string text{std::istreambuf_iterator<char>(in), {}};
  return read_history(text);
}

History recorded_history(const record::Recording& run, core::Time until) {
  if (run.is_restored()) throw BadHistory(record::kOnlyTables);
  // A missing write would make a correct read look wrong.
  for (const record::Gap& gap : run.gaps())
    if (run.size() > 0 && gap.last < run.at(run.size() - 1).event.id)
      throw BadHistory("its operations cannot be checked: " + record::gap_text(gap));
  History history;
  run.visit(0, run.first_at_or_after(until), [&](const record::Event& e, core::BytesView body) {
    if (e.kind == record::EventKind::invoke) history.begin(core::decode<core::Invocation>(body));
    if (e.kind == record::EventKind::complete) history.end(core::decode<core::Completion>(body));
    if (e.kind == record::EventKind::command &&
        is_quiet_mark({reinterpret_cast<const char*>(body.data()), body.size()}))
      history.mark_quiescent();
  });
  return history;
}

}  // namespace check
