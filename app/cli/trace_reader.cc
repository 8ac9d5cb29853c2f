#include "app/cli/trace_reader.h"

#include <algorithm>
#include <charconv>

#include "labs/text/strings.h"
#include "mechanisms/core/abbreviate.h"
#include "mechanisms/core/fingerprint.h"

namespace cli {
namespace {

template <class Number>
bool parse_number(std::string_view text, Number& number) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc() && end == text.data() + text.size();
}

bool is_numeric(std::string_view text) {
  double number = 0;
  return parse_number(text, number);
}

}  // namespace

TraceReader::TraceReader(std::istream& in) : in_(in) {
  if (!read_line()) throw TraceError("it contains no requests");
  csv_ = line_.contains(',');
  waiting_ = true;
  if (!csv_) return;
  split_line();
  if (is_header_line()) {
    waiting_ = read_line();
    if (!waiting_) throw TraceError("it contains no requests");
  } else if (columns_.size() > 3) {
    throw_error("it has " + std::to_string(columns_.size()) +
                " unnamed columns; add a header line, such as time,key,size");
  } else if (columns_.size() == 3) {
    size_column_ = 2;
  }
}

bool TraceReader::is_header_line() {
  const auto at = [&](std::string_view name) {
    const auto found = std::find(columns_.begin(), columns_.end(), name);
    return found == columns_.end() ? kNoColumn : static_cast<std::size_t>(found - columns_.begin());
  };
  if (at("key") == kNoColumn) return false;
  // `1,key` is a request for a key of that name.
  if (is_numeric(columns_.front())) return false;
  time_column_ = at("time");
  key_column_ = at("key");
  size_column_ = at("size");
  return true;
}

bool TraceReader::next(TraceRequest& request) {
  if (!waiting_ && !read_line()) return false;
  waiting_ = false;
  if (csv_) split_line();
  const std::string_view key = csv_ ? column(key_column_, "key") : strings::trim(line_);
  if (key.empty()) throw_error("the key is missing");
  request.key = core::fingerprint(0, key);
  request.bytes = 1;
  if (csv_ && time_column_ != kNoColumn)
    if (const auto time = column(time_column_, "time"); !is_numeric(time))
      throw_error("its time is `" + core::abbreviate(time) + "`, which is not a number");
  if (has_sizes())
    if (const auto size = column(size_column_, "size"); !parse_number(size, request.bytes))
      throw_error("its size is `" + core::abbreviate(size) + "`, which is not an integer");
  return true;
}

bool TraceReader::read_line() {
  line_.clear();
  ++number_;
  auto& buffer = *in_.rdbuf();
  for (int c = buffer.sbumpc(); c != '\n'; c = buffer.sbumpc()) {
    if (c == std::istream::traits_type::eof()) {
      if (!line_.empty()) return true;
      --number_;
      return false;
    }
    if (line_.size() == kMaxLine) throw_error("it is longer than 64 KiB");
    line_ += static_cast<char>(c);
  }
  return true;
}

void TraceReader::split_line() {
  columns_.clear();
  for (std::string_view rest = line_;;) {
    const auto comma = rest.find(',');
    columns_.push_back(strings::trim(rest.substr(0, comma)));
    if (comma == std::string_view::npos) return;
    rest.remove_prefix(comma + 1);
  }
}

std::string_view TraceReader::column(std::size_t index, const char* description) const {
  if (index >= columns_.size())
    throw_error("missing " + std::string(description) + ": it has " +
                std::to_string(columns_.size()) + (columns_.size() == 1 ? " column" : " columns"));
  return columns_[index];
}

void TraceReader::throw_error(const std::string& why) const {
  throw TraceError("line " + std::to_string(number_) + ": " + why);
}

}  // namespace cli
