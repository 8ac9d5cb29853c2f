#include "labs/analysis/check/sessions.h"

#include <algorithm>
#include <charconv>

#include "labs/analysis/check/append_decomposition.h"
#include "labs/analysis/check/object_model.h"
#include "mechanisms/core/text.h"

namespace check {

Version parse_version(const std::string& text) {
  Version version;
  const char* at = text.data();
  const char* const end = at + text.size();
  while (at != end) {
    std::uint64_t number = 0;
    const auto [next, error] = std::from_chars(at, end, number);
    if (error != std::errc()) return {};
    version.push_back(number);
    at = next;
    if (at == end) return version;
    if (*at != '.' || ++at == end) return {};
  }
  return version;
}

bool version_precedes(const Version& a, const Version& b) {
  return !a.empty() && a.size() == b.size() && a < b;
}

namespace {

using Kind = Action::Kind;

// All writes to one key, by value.
struct WrittenValues {
  WritesByValue by_value;
  WritesByValue appended;             // If there are any, a read's result comes from many writes.
  std::vector<std::uint32_t> absent;  // Deletes, which leave no value.
  std::map<std::string, std::size_t> failed;
  std::map<std::uint32_t, std::uint32_t> runs;  // By the write that began it.
};

class ReadMatcher {
 public:
  ReadMatcher(const History& history, Model model, Sessions& out)
      : history_(history), model_(model), out_(out) {}

  void run() {
    for (std::size_t i = 0; i < history_.operations().size(); ++i) add_operation(i);
    written_.resize(keys_.size());
    out_.writes.resize(keys_.size());
    for (std::uint32_t a = 0; a < out_.accesses.size(); ++a) index_write(a);
    for (const auto& [operation, key] : failed_) {
      const Operation& o = history_.operations()[operation];
      ++written_[key].failed[o.value];
    }
    for (std::uint32_t a = 0; a < out_.accesses.size(); ++a) match_read(a);
    for (const WrittenValues& written : written_)
      out_.appended.push_back(!written.appended.empty());
    infer_write_versions();
    prune_unobserved_writes();
  }

 private:
  const Operation& operation_of(std::uint32_t access) const {
    return history_.operations()[out_.accesses[access].operation];
  }
  bool is_absent(const std::string& value) const {
    return value.empty() && (history_.empty_is_absent || model_ != Model::kv);
  }

  void add_operation(std::size_t operation) {
    const Operation& o = history_.operations()[operation];
    const Kind kind = action_kind(o, model_);
    const auto [key, fresh] = keys_.emplace(o.key, static_cast<std::uint32_t>(keys_.size()));
    if (kind == Kind::get && (o.outcome != core::Outcome::ok || !o.result_known)) return;
    if (kind == Kind::not_del && !o.result_known) return;
    if (kind == Kind::not_cas ||
        (o.outcome == core::Outcome::failed && kind != Kind::get && kind != Kind::not_del)) {
      failed_.emplace_back(operation, key->second);
      return;
    }
    Access access;
    access.operation = operation;
    access.key = key->second;
    access.writes = kind != Kind::get && kind != Kind::not_del;
    // An operation with an unknown end may take effect at any later time, so nothing of its process
    // is ordered after it.
    const auto [session, first] =
        sessions_.emplace(o.process, static_cast<std::uint32_t>(out_.sessions.size()));
    if (first) out_.sessions.emplace_back();
    access.session = session->second;
    if (o.end == Operation::kNever) sessions_.erase(session);
    access.place = static_cast<std::uint32_t>(out_.sessions[access.session].size());
    out_.sessions[access.session].push_back(static_cast<std::uint32_t>(out_.accesses.size()));
    if (access.writes) access.version = parse_version(o.version);
    out_.accesses.push_back(std::move(access));
  }

  void index_write(std::uint32_t a) {
    const Access& access = out_.accesses[a];
    if (!access.writes) return;
    out_.writes[access.key].push_back(a);
    WrittenValues& written = written_[access.key];
    const Kind kind = action_kind(operation_of(a), model_);
    if (kind == Kind::append) written.appended[operation_of(a).value].push_back(a);
    else if (kind == Kind::del || is_absent(operation_of(a).value)) written.absent.push_back(a);
    else written.by_value[operation_of(a).value].push_back(a);
  }

  void mark_ambiguous(const std::string& why) {
    if (out_.unclear.empty()) out_.unclear = why;
  }

  // Adds the write that produced this value; returns false if that is ambiguous.
  bool find(std::uint32_t a, const std::optional<std::string>& value,
            std::vector<std::uint32_t>& observed) {
    const WrittenValues& written = written_[out_.accesses[a].key];
    const bool absent = !value || is_absent(*value);
    if (absent && written.absent.empty()) {
      observed.push_back(Access::kInitial);
      return true;
    }
    const std::string question = "which write " + format_operation(operation_of(a)) + " saw: ";
    if (!written.appended.empty() && !absent)
      return match_append_run(a, *value, question, observed);
    static const std::vector<std::uint32_t> kNone;
    const auto it = absent ? written.by_value.end() : written.by_value.find(*value);
    const std::vector<std::uint32_t>& writers = absent                         ? written.absent
                                                : it == written.by_value.end() ? kNone
                                                                               : it->second;
    if (writers.size() == 1 && !absent) {
      observed.push_back(writers[0]);
      return true;
    }
    if (writers.empty()) {
      out_.unwritten.push_back(
          {out_.accesses[a].operation, *value, written.failed.count(*value) > 0});
      return false;
    }
    for (const std::uint32_t w : writers)
      if (!operation_of(w).version.empty() && operation_of(w).version == operation_of(a).version) {
        observed.push_back(w);
        return true;
      }
    mark_ambiguous("cannot determine " + question +
                   (absent ? "the key was deleted" : "the same value was written more than once") +
                   ", and no version identifies the write");
    return false;
  }

  // The same for a value that was appended to.
  bool match_append_run(std::uint32_t a, const std::string& text, const std::string& question,
                        std::vector<std::uint32_t>& observed) {
    Access& reader = out_.accesses[a];
    WrittenValues& written = written_[reader.key];
    const Decomposition found = decompose_value(text, written.by_value, written.appended, budget_);
    if (found.how == Decomposition::Certainty::unwritten) {
      out_.unwritten.push_back({reader.operation, text, written.failed.count(text) > 0});
      return false;
    }
    if (found.how == Decomposition::Certainty::unclear || !operation_of(a).siblings.empty()) {
      mark_ambiguous(
          "cannot determine " + question +
          "several sequences of appends could produce the value, or it is too long to analyze");
      return false;
    }
    if (found.writes.front() == Decomposition::kNothing && !written.absent.empty()) {
      mark_ambiguous("cannot determine " + question +
                     "the append was to an empty value, and the key was deleted");
      return false;
    }
    if (!record_append_run(reader, written, found.writes)) {
      mark_ambiguous("cannot determine " + question +
                     "other reads, or their versions, show the same appends in a different order");
      return false;
    }
    if (out_.joined.empty())
      out_.joined = "not checked whether " + format_operation(operation_of(a)) +
                    " includes every write that it should: the value was appended to";
    observed.push_back(found.writes.back());
    return true;
  }

  // Whether it is consistent with what others have read.
  bool record_append_run(Access& reader, WrittenValues& written,
                         const std::vector<std::uint32_t>& writes) {
    const auto [it, fresh] =
        written.runs.emplace(writes.front(), static_cast<std::uint32_t>(out_.runs.size()));
    if (fresh) out_.runs.emplace_back();
    auto& existing = out_.runs[it->second];
    if (!std::equal(
            writes.begin(),
            writes.begin() + static_cast<std::ptrdiff_t>(std::min(writes.size(), existing.size())),
            existing.begin()))
      return false;
    for (std::size_t i = existing.size(); i < writes.size(); ++i)
      if (writes[i] != Access::kInitial && out_.accesses[writes[i]].run != Access::kNoRun)
        return false;
    // A write that a failover discarded and its client repeated has two positions.
    Version latest;
    for (const std::uint32_t w : writes) {
      if (w == Access::kInitial || out_.accesses[w].version.empty()) continue;
      if (version_precedes(out_.accesses[w].version, latest)) return false;
      latest = out_.accesses[w].version;
    }
    for (std::size_t i = existing.size(); i < writes.size(); ++i) {
      existing.push_back(writes[i]);
      if (writes[i] == Access::kInitial) continue;
      out_.accesses[writes[i]].run = it->second;
      out_.accesses[writes[i]].rank = static_cast<std::uint32_t>(i);
    }
    reader.seen_run = it->second;
    reader.seen_rank = static_cast<std::uint32_t>(writes.size() - 1);
    return true;
  }

  void match_read(std::uint32_t a) {
    const Operation& o = operation_of(a);
    const Kind kind = action_kind(o, model_);
    std::vector<std::uint32_t> observed;
    bool clear = true;
    if (kind == Kind::not_del) clear = find(a, std::nullopt, observed);
    if (kind == Kind::cas && o.outcome == core::Outcome::ok)
      clear = find(a, precondition_value(o), observed) && observed[0] != a;
    if (kind == Kind::get) {
      if (o.result || o.siblings.empty()) clear = find(a, o.result, observed);
      for (const auto& sibling : o.siblings) clear = find(a, sibling, observed) && clear;
    }
    std::sort(observed.begin(), observed.end());
    observed.erase(std::unique(observed.begin(), observed.end()), observed.end());
    for (std::size_t i = 0; i < observed.size(); ++i)
      for (std::size_t j = i + 1; j < observed.size(); ++j)
        out_.told_apart.push_back({observed[i], observed[j], a});
    if (clear) out_.accesses[a].seen = std::move(observed);
  }

  // A write with an unknown outcome takes its version from a read that saw it.
  void infer_write_versions() {
    for (std::uint32_t a = 0; a < out_.accesses.size(); ++a) {
      const Access& access = out_.accesses[a];
      if (access.writes || access.seen.size() != 1 || access.seen[0] == Access::kInitial) continue;
      Access& write = out_.accesses[access.seen[0]];
      if (write.version.empty()) write.version = parse_version(operation_of(a).version);
    }
  }

  // A write with an unknown outcome that was never read need not have happened.
  void prune_unobserved_writes() {
    std::vector<bool> was_seen(out_.accesses.size());
    for (const Access& access : out_.accesses)
      for (const std::uint32_t w : access.seen)
        if (w != Access::kInitial) was_seen[w] = true;
    for (const auto& run : out_.runs)
      for (const std::uint32_t w : run)
        if (w != Access::kInitial) was_seen[w] = true;
    for (auto& of_key : out_.writes)
      std::erase_if(of_key, [&](std::uint32_t w) {
        return operation_of(w).outcome == core::Outcome::unknown && !was_seen[w];
      });
    for (auto& session : out_.sessions)
      std::erase_if(session, [&](std::uint32_t a) {
        return operation_of(a).outcome == core::Outcome::unknown && !was_seen[a];
      });
    for (auto& session : out_.sessions)
      for (std::uint32_t place = 0; place < session.size(); ++place)
        out_.accesses[session[place]].place = place;
  }

  const History& history_;
  const Model model_;
  Sessions& out_;
  std::size_t budget_ = std::size_t{1} << 26;  // For decomposing values: a few seconds at most.
  std::map<std::string, std::uint32_t> keys_;
  std::map<std::uint64_t, std::uint32_t> sessions_;
  std::vector<WrittenValues> written_;
  std::vector<std::pair<std::size_t, std::uint32_t>> failed_;
};

}  // namespace

Sessions::Sessions(const History& history, Model model) {
  ReadMatcher(history, model, *this).run();
}

}  // namespace check
