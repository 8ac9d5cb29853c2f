// The client history in EDN, as Jepsen writes it and its checkers read it; commands appear as the
// nemesis. An operation with an unknown outcome ends as :info, never as :fail, since a checker that
// treated it as failed could reach the wrong verdict either way. A failed cas, create or delete
// found something other than it expected, and says so with `:error :precondition-failed`; to
// Jepsen, a bare :fail is not an observation.
//
// A run with only gets, puts and appends uses the format of porcupine's test data, which its tests
// parse with a regular expression: exactly these keys, in this order. Other runs have Jepsen's
// :index and :time, with key and value as a tuple as in jepsen.independent. Messages use the format
// of Jepsen's Kafka workload.
#include <map>

#include "labs/analysis/check/history.h"
#include "labs/output/exports/writers.h"
#include "mechanisms/core/codec.h"
#include "mechanisms/core/operation.h"
#include "mechanisms/core/text.h"

namespace exports {
namespace {

using record::Event;
using Kind = record::EventKind;

class EdnWriter {
 public:
  explicit EdnWriter(ExportContext& e) : e_(e) {}

  void write() {
    e_.set_progress_pass(0, 2);
    e_.for_each_event([&](std::string&, const Event& event, core::BytesView body) {
      if (event.kind != Kind::invoke) return;
      const auto f = core::decode<core::Invocation>(body).function;
      porcupine_ = porcupine_ && (f == core::Function::get || f == core::Function::put ||
                                  f == core::Function::append);
      any_ = true;
    });
    if (!any_) throw UnsupportedExport("the run has no client operations, so there is no history");
    e_.set_progress_pass(1, 2);
    e_.for_each_event([&](std::string& out, const Event& event, core::BytesView body) {
      if (event.kind == Kind::invoke) begin(out, event, core::decode<core::Invocation>(body));
      if (event.kind == Kind::complete) end(out, event, core::decode<core::Completion>(body));
      if (event.kind == Kind::command)
        put_command(out, event, {reinterpret_cast<const char*>(body.data()), body.size()});
    });
  }

 private:
  // EDN strings have fewer escapes than JSON; other bytes are written as is.
  static void put_string(std::string& out, std::string_view text) {
    out += '"';
    for (const char c : text) {
      if (c == '"' || c == '\\') out += '\\';
      if (c == '\n') out += "\\n";
      else if (c == '\r') out += "\\r";
      else if (c == '\t') out += "\\t";
      else out += c;
    }
    out += '"';
  }
  void put_entry_header(std::string& out, const Event& event, std::string_view process,
                        std::string_view type, std::string_view function) {
    out += '{';
    if (!porcupine_) {
      put_number(out += ":index ", index_++);
      put_number(out += ", :time ", event.at.time_since_epoch().count());
      out += ", ";
    }
    ((out += ":process ") += process) += ", :type :";
    ((out += type) += ", :f :") += function;
  }
  // The value written or read; null: nil.
  void put_value(std::string& out, const core::Invocation& asked, const std::string* value,
                 bool tells) {
    if (asked.function == core::Function::txn) {  // It is EDN already.
      out += ", :value " + (value != nullptr ? *value : asked.value);
    } else if (porcupine_) {
      put_string(out += ", :key ", asked.key);
      out += ", :value ";
      value != nullptr ? put_string(out, *value) : void(out += tells ? "\"\"" : "nil");
    } else {
      put_string(out += ", :value [", asked.key);
      out += ' ';
      if (asked.function == core::Function::cas) {
        put_string(out += '[', asked.expected);
        put_string(out += ' ', asked.value);
        out += ']';
      } else value != nullptr ? put_string(out, *value) : void(out += "nil");
      out += ']';
    }
  }
  // `told` is null while the outcome is not known.
  void put_messages(std::string& out, const core::Invocation& asked,
                    const core::Completion* completion) {
    const bool sends = asked.function == core::Function::send;
    std::uint64_t offset = 0;
    const bool placed = sends && completion != nullptr && core::parse(completion->version, offset);
    out += ", :value [";
    if (!sends) {
      put_string(out += "[:poll {", asked.key);
      out += " [";
    }
    const std::string text = sends                   ? asked.value
                             : completion != nullptr ? completion->value.value_or("")
                                                     : "";
    for (std::size_t at = 0; at < text.size(); ++offset) {
      const std::size_t end = std::min(text.find(' ', at), text.size()),
                        equals = text.find('=', at);
      if (at > 0) out += ' ';
      if (sends) {
        put_string(out += "[:send ", asked.key);
        if (placed) put_number(out += " [", offset);
        put_string(out += ' ', std::string_view(text).substr(at, end - at));
        out += placed ? "]]" : "]";
      } else {
        (out += '[').append(text, at, equals - at);
        put_string(out += ' ', std::string_view(text).substr(equals + 1, end - equals - 1));
        out += ']';
      }
      at = end + 1;
    }
    if (!sends) out += "]}]";
    out += ']';
    if (!sends) put_string(out += ", :group ", asked.value);
    if (!sends && !asked.expected.empty()) put_string(out += ", :mode ", asked.expected);
  }
  void begin(std::string& out, const Event& event, core::Invocation asked) {
    put_entry_header(out, event, std::to_string(asked.process), "invoke",
                     core::name_of(asked.function));
    if (core::is_message_function(asked.function)) put_messages(out, asked, nullptr);
    else
      put_value(out, asked,
                core::is_read(asked.function) || asked.function == core::Function::del
                    ? nullptr
                    : &asked.value,
                false);
    out += "}\n";
    open_[asked.id] = std::move(asked);
  }
  void end(std::string& out, const Event& event, const core::Completion& done) {
    const auto it = open_.find(done.id);
    if (it == open_.end()) return;  // It began before the range.
    const core::Invocation& asked = it->second;
    const bool ok = done.outcome == core::Outcome::ok, read = core::is_read(asked.function);
    put_entry_header(out, event, std::to_string(asked.process),
                     ok                                      ? "ok"
                     : done.outcome == core::Outcome::failed ? "fail"
                                                             : "info",
                     core::name_of(asked.function));
    if (core::is_message_function(asked.function)) {
      put_messages(out, asked, &done);
      out += "}\n";
      open_.erase(it);
      return;
    }
    put_value(out, asked,
              asked.function == core::Function::txn   ? (done.value && ok ? &*done.value : nullptr)
              : read                                  ? (done.value && ok ? &*done.value : nullptr)
              : asked.function == core::Function::del ? nullptr
                                                      : &asked.value,
              read && ok);
    const bool compares = asked.function == core::Function::cas ||
                          asked.function == core::Function::create ||
                          asked.function == core::Function::del;
    if (compares && done.outcome == core::Outcome::failed && !done.value)
      out += ", :error :precondition-failed";
    out += "}\n";
    open_.erase(it);
  }
  void put_command(std::string& out, const Event& event, std::string_view text) {
    std::string function(text.substr(0, text.find(' ')));
    if (check::is_quiet_mark(text)) function = "quiet";
    for (char& c : function)
      if ((c < 'a' || c > 'z') && (c < '0' || c > '9') && c != '_') c = '-';
    put_entry_header(out, event, ":nemesis", "info", function.empty() ? "nothing" : function);
    put_string(out += ", :value ", text);
    out += "}\n";
  }

  ExportContext& e_;
  bool porcupine_ = true, any_ = false;
  std::uint64_t index_ = 0;
  std::map<std::uint64_t, core::Invocation> open_;
};

}  // namespace

void write_edn(ExportContext& e) { EdnWriter(e).write(); }

}  // namespace exports
