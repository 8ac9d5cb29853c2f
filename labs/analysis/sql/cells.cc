#include "labs/analysis/sql/cells.h"

#include "labs/output/exports/value_format.h"
#include "labs/text/format.h"

namespace sql {
namespace {

struct TextFormatter {
  std::string operator()(std::monostate) const { return "-"; }
  std::string operator()(std::int64_t number) const { return std::to_string(number); }
  std::string operator()(double number) const {
    std::string out;
    exports::put_real(out, number);
    return out;
  }
  std::string operator()(const std::string& text) const { return text; }
  std::string operator()(const core::Bytes& bytes) const { return strings::format_hex(bytes); }
};

struct CsvFormatter {
  std::string& out;
  void operator()(std::monostate) const {}
  void operator()(std::int64_t number) const { exports::put_number(out, number); }
  void operator()(double number) const { exports::put_real(out, number); }
  void operator()(const std::string& text) const { exports::put_csv_field(out, text); }
  void operator()(const core::Bytes& bytes) const { out += strings::format_hex(bytes); }
};

struct JsonFormatter {
  std::string& out;
  void operator()(std::monostate) const { out += "null"; }
  void operator()(std::int64_t number) const { exports::put_number(out, number); }
  void operator()(double number) const { exports::put_json_real(out, number); }
  void operator()(const std::string& text) const { exports::put_json_string(out, text); }
  void operator()(const core::Bytes& bytes) const {
    exports::put_json_string(out, strings::format_hex(bytes));
  }
};

}  // namespace

std::string cell_text(const Cell& cell) { return std::visit(TextFormatter(), cell); }
void put_csv_cell(std::string& out, const Cell& cell) { std::visit(CsvFormatter{out}, cell); }
void put_json_cell(std::string& out, const Cell& cell) { std::visit(JsonFormatter{out}, cell); }

}  // namespace sql
