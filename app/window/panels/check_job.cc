#include "app/window/panels/check_job.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <set>

#include "labs/analysis/check/messages/messages.h"
#include "labs/analysis/check/witness.h"
#include "mechanisms/core/codec.h"

namespace window {

void OperationLog::add(OperationEvent event) {
  if (!messages_ && event.what == OperationEvent::Kind::begins)
    messages_ = core::is_message_function(event.invocation.function);
  if (!last_) {
    last_ = std::make_shared<Block>();
    last_->reserve(kBlock);
  }
  last_->push_back(std::move(event));
  ++size_;
  if (last_->size() == kBlock) {
    full_.push_back(std::move(last_));
    last_ = nullptr;
  }
}

bool OperationLog::read_recording(const record::Recording& run, std::size_t until,
                                  std::size_t budget) {
  const std::size_t begin = rows_, end = std::min(until, begin + budget);
  std::size_t row = begin;
  const std::uint64_t previous_id = last_id_;
  run.visit(begin, end, [&](const record::Event& event, core::BytesView body) {
    const std::size_t here = row++;
    last_id_ = event.id;
    try {
      using What = OperationEvent::Kind;
      if (event.kind == record::EventKind::invoke)
        add({What::begins, core::decode<core::Invocation>(body), {}, here, event.at});
      if (event.kind == record::EventKind::complete)
        add({What::ends, {}, core::decode<core::Completion>(body), here, event.at});
      if (event.kind == record::EventKind::command &&
          check::is_quiet_mark({reinterpret_cast<const char*>(body.data()), body.size()}))
        add({What::quiet, {}, {}, here, event.at});
    } catch (const core::Malformed&) {
      // The file is untrusted: skip anything that does not decode.
    }
  });
  for (const record::Gap& gap : run.gaps())
    if (gap.last > previous_id && gap.first <= last_id_) missing_ = record::gap_text(gap);
  rows_ = std::max(begin, end);
  return rows_ >= until;
}

// Full blocks are shared; the last one is still growing, so it is copied.
OperationLog::Snapshot OperationLog::take_snapshot() const {
  Snapshot copy{full_, size_, missing_};
  if (last_) copy.blocks.push_back(std::make_shared<Block>(*last_));
  return copy;
}

namespace {

struct FullHistory {
  check::History history;
  std::vector<HistoryExcerpt::RowRange> places;
};

FullHistory build_full_history(const OperationLog::Snapshot& log) {
  if (!log.missing.empty()) throw check::BadHistory(log.missing);
  FullHistory whole;
  std::map<std::uint64_t, std::size_t> open;
  for (const auto& block : log.blocks)
    for (const OperationEvent& event : *block) {
      if (event.what == OperationEvent::Kind::quiet) {
        whole.history.mark_quiescent();
      } else if (event.what == OperationEvent::Kind::begins) {
        whole.history.begin(event.invocation);
        open[event.invocation.id] = whole.places.size();
        whole.places.push_back(
            {event.row, static_cast<std::size_t>(-1), event.at, core::Time::max()});
      } else {
        whole.history.end(event.completion);
        HistoryExcerpt::RowRange& place = whole.places[open[event.completion.id]];
        place.end_row = event.row;
        place.end = event.at;
        open.erase(event.completion.id);
      }
    }
  return whole;
}

// A key's certain value right after an operation with no concurrent access.
struct SettledValue {
  std::size_t operation = static_cast<std::size_t>(-1);
  std::uint64_t end = 0;  // Its position; 0: the start, where the key is absent.
  std::optional<std::string> value;
};

// The value that an operation leaves if nothing runs concurrently. Returns false if that is not
// determined.
bool resulting_value(const check::Operation& o, std::optional<std::string>& value) {
  if (o.outcome != core::Outcome::ok || o.end == check::Operation::kNever) return false;
  if (is_read(o)) {
    if (o.result_known) value = o.result;
    return o.result_known;
  }
  if (core::is_overwrite(o.function) || o.function == core::Function::cas ||
      o.function == core::Function::create) {
    value = o.value;
    return true;
  }
  if (o.function == core::Function::del) {
    value.reset();
    return true;
  }
  return false;
}

// A key's last certain point before a position. The key's operations must be in invocation order.
SettledValue settled_value_before(const std::vector<check::Operation>& operations,
                                  const std::vector<std::size_t>& of_key, std::uint64_t position) {
  SettledValue best;
  std::uint64_t busy_until = 0;  // The latest end of any earlier write to the key.
  for (std::size_t i = 0; i < of_key.size(); ++i) {
    const auto& o = operations[of_key[i]];
    if (o.call >= position) break;
    std::optional<std::string> value;
    const bool alone_before = busy_until < o.call;
    if (alone_before && o.end < position && resulting_value(o, value)) {
      // No write may start before this operation has ended.
      const auto disturbed = std::find_if(
          of_key.begin() + static_cast<std::ptrdiff_t>(i) + 1, of_key.end(), [&](std::size_t j) {
            return operations[j].call > o.end ||
                   (!is_read(operations[j]) && operations[j].end != check::Operation::kNever);
          });
      if (disturbed == of_key.end() || operations[*disturbed].call > o.end)
        best = {of_key[i], o.end, value};
    }
    // An unanswered operation may take effect at any later time. It is always kept, and is ignored
    // here.
    if (!is_read(o) && o.end != check::Operation::kNever) busy_until = std::max(busy_until, o.end);
  }
  return best;
}

// The operations to check: for each key, those from its certain point onward, plus those with an
// unknown outcome.
std::vector<std::size_t> select_operations(const FullHistory& whole, std::uint64_t position,
                                           std::map<std::string, SettledValue>& begins) {
  const auto& operations = whole.history.operations();
  std::map<std::string, std::vector<std::size_t>> keys;
  for (std::size_t i = 0; i < operations.size(); ++i) keys[operations[i].key].push_back(i);
  std::vector<std::size_t> chosen;
  for (const auto& [key, of_key] : keys) {
    const SettledValue certain = settled_value_before(operations, of_key, position);
    begins[key] = certain;
    for (const std::size_t i : of_key) {
      const bool later = operations[i].call > certain.end,
                 never = operations[i].end == check::Operation::kNever && !is_read(operations[i]);
      if (certain.end == 0 || later || never) chosen.push_back(i);
    }
  }
  std::sort(chosen.begin(), chosen.end());
  return chosen;
}

// Replays invocations and completions into a history in their original order.
class HistoryBuilder {
 public:
  explicit HistoryBuilder(HistoryExcerpt& excerpt) : excerpt_(excerpt) {}

  void add_initial_value(const std::string& key, const std::string& value) {
    excerpt_.history.begin(
        {++id_, next_synthetic_process_id(), core::Function::put, key, value, ""});
    excerpt_.history.end({id_, core::Outcome::ok, std::nullopt});
    excerpt_.places.emplace_back();
  }
  void add_operations(const FullHistory& whole, const std::vector<std::size_t>& chosen) {
    struct Moment {
      std::uint64_t position;
      std::size_t operation;
      bool begins;
    };
    std::vector<Moment> moments;
    const auto& operations = whole.history.operations();
    for (const std::size_t i : chosen) {
      moments.push_back({operations[i].call, i, true});
      if (operations[i].end != check::Operation::kNever)
        moments.push_back({operations[i].end, i, false});
    }
    std::sort(moments.begin(), moments.end(),
              [](const Moment& a, const Moment& b) { return a.position < b.position; });
    std::map<std::size_t, std::uint64_t> ids;
    for (const Moment& m : moments) {
      const auto& o = operations[m.operation];
      if (m.begins) {
        ids[m.operation] = ++id_;
        // An operation with an unknown outcome occupies its process forever, so give each one its
        // own process.
        const std::uint64_t who =
            o.end == check::Operation::kNever ? next_synthetic_process_id() : o.process;
        excerpt_.history.begin({id_, who, o.function, o.key, o.value, o.expected});
        excerpt_.places.push_back(whole.places[m.operation]);
      } else {
        excerpt_.history.end({ids[m.operation], o.outcome, o.result, o.siblings, o.version});
      }
    }
    excerpt_.operations = chosen.size();
  }

 private:
  std::uint64_t next_synthetic_process_id() { return made_up_--; }
  HistoryExcerpt& excerpt_;
  std::uint64_t id_ = 0, made_up_ = ~std::uint64_t{0};
};

}  // namespace

HistoryExcerpt make_excerpt(const OperationLog::Snapshot& log, std::size_t last,
                            check::Promise promise) {
  HistoryExcerpt excerpt;
  FullHistory whole;
  try {
    whole = build_full_history(log);
  } catch (const check::BadHistory& bad) {
    excerpt.trouble = bad.what();
    return excerpt;
  }
  const auto& operations = whole.history.operations();
  if (last == 0 || operations.size() <= last) {
    excerpt.operations = operations.size();
    excerpt.history = std::move(whole.history);
    excerpt.places = std::move(whole.places);
    return excerpt;
  }
  if (promise != check::Promise::linearizable) {
    std::vector<bool> included(operations.size());
    std::fill(included.end() - static_cast<std::ptrdiff_t>(last), included.end(), true);
    check::Subhistory part = check::make_subhistory(whole.history, check::Model::kv, included);
    for (const std::size_t i : part.operations) excerpt.places.push_back(whole.places[i]);
    excerpt.operations = part.operations.size();
    excerpt.left_out = operations.size() - excerpt.operations;
    excerpt.history = std::move(part.history);
    return excerpt;
  }
  std::map<std::string, SettledValue> begins;
  const auto chosen = select_operations(whole, operations[operations.size() - last].call, begins);
  HistoryBuilder retelling(excerpt);
  for (const auto& [key, certain] : begins)
    if (certain.end != 0 && certain.value) retelling.add_initial_value(key, *certain.value);
  retelling.add_operations(whole, chosen);
  excerpt.left_out = operations.size() - chosen.size();
  return excerpt;
}

namespace {

check::Verdict check_isolation(const check::History& history, check::Promise level,
                               isolation::AnomalyGraph& graph) {
  const auto report = isolation::check_isolation(history);
  if (const auto* const anomaly = isolation::worst_violation(report, level))
    graph = isolation::build_anomaly_graph(history, report, *anomaly);
  return isolation::verdict_for_level(history, report, level);
}

}  // namespace

CheckResult check_guarantee(const OperationLog::Snapshot& log, std::size_t last,
                            check::Promise promise, const std::atomic<bool>& stop) {
  const auto began = std::chrono::steady_clock::now();
  CheckResult finding;
  finding.promise = promise;
  finding.entries = log.size;
  if (!log.blocks.empty()) finding.until = log.blocks.back()->back().at;
  try {
    // A message that a consumer should have received may have been sent much earlier.
    const HistoryExcerpt excerpt =
        make_excerpt(log, check::is_message_promise(promise) ? 0 : last, promise);
    finding.judged = excerpt.operations;
    finding.left_out = excerpt.left_out;
    if (!excerpt.trouble.empty()) throw check::BadHistory(excerpt.trouble);
    check::SearchLimits limits;
    limits.stop = &stop;
    const check::Verdict verdict =
        check::is_isolation_level(promise)
            ? check_isolation(excerpt.history, promise, finding.graph)
            : check::check_promise(excerpt.history, promise, check::Model::kv, limits);
    finding.answer = verdict.answer;
    finding.reason = verdict.reason;
    if (verdict.answer == check::Verdict::Answer::broken) {
      std::set<std::size_t> about(verdict.relevant.begin(), verdict.relevant.end());
      about.insert(verdict.operation);
      for (const std::size_t i : about)
        finding.operations.push_back({check::format_operation(excerpt.history.operations()[i]),
                                      excerpt.history.operations()[i].process, excerpt.places[i],
                                      i == verdict.operation});
    }
  } catch (const check::BadHistory& bad) {
    finding.answer = check::Verdict::Answer::unknown;
    finding.reason = bad.what();
  }
  finding.seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - began).count();
  return finding;
}

std::unique_ptr<CheckTask> start_checks(OperationLog::Snapshot log, std::size_t last,
                                        std::vector<check::Promise> promises) {
  return std::make_unique<CheckTask>(
      [log = std::move(log), last, promises = std::move(promises)](library::Task& task) {
        std::vector<CheckResult> findings;
        for (const check::Promise promise : promises)
          if (!task.cancelled())
            findings.push_back(check_guarantee(log, last, promise, task.cancelled()));
        return findings;
      });
}

}  // namespace window
