// Streams a trace of cache requests: one key per line, or CSV with time, key and size. Only one
// line is held in memory.
#pragma once
#include <cstdint>
#include <istream>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace cli {

struct TraceRequest {
  // A hash; the chance of any collision among 100 million keys is 1 in 3,000.
  std::uint64_t key = 0;
  std::uint64_t bytes = 1;  // Object size.
};

// A trace error, including the line number.
struct TraceError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

class TraceReader {
 public:
  // Detects the format from the first line. Without a comma, each line is a key. Otherwise it is
  // CSV with the columns time,key,size (or time,key), or with a header that names `key` and
  // optionally `size` in any position.
  explicit TraceReader(std::istream& in);
  // Returns false at the end of the trace.
  bool next(TraceRequest& request);
  bool has_sizes() const { return size_column_ != kNoColumn; }

 private:
  static constexpr std::size_t kNoColumn = ~std::size_t{0}, kMaxLine = 65536;
  bool read_line();
  void split_line();
  // Whether the first line is a header.
  bool is_header_line();
  std::string_view column(std::size_t index, const char* description) const;
  [[noreturn]] void throw_error(const std::string& why) const;

  std::istream& in_;
  std::string line_;
  std::vector<std::string_view> columns_;  // Of line_.
  std::uint64_t number_ = 0;               // Line number of line_, 1-based.
  bool csv_ = false, waiting_ = false;     // waiting_: line_ holds an unread request.
  std::size_t time_column_ = 0, key_column_ = 1, size_column_ = kNoColumn;
};

}  // namespace cli
