// The Redis wire format: a request is an array of bulk strings, or words on a line ("inline", for
// telnet); a reply is one of five types.
#pragma once
#include <cstddef>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace gateways {

struct RespLimits {
  std::size_t words = 64 * 1024;   // Words per request,
  std::size_t word = 1u << 20;     // bytes per word,
  std::size_t request = 4u << 20;  // bytes per request,
  std::size_t line = 64 * 1024;    // and bytes per inline request.
};

// A malformed request. Reported to the client before the connection closes.
struct BadResp : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// Parses requests incrementally. It resumes where it stopped, so a long request sent byte by byte
// is not rescanned each time.
class RespReader {
 public:
  explicit RespReader(const RespLimits& limits = {}) : limits_(limits) {}

  // `bytes`: all input after the last complete request. Returns the next request's length, or 0 if
  // it is incomplete. Throws BadResp.
  std::size_t read(std::string_view bytes);
  // The words of the completed request; empty for a blank line.
  const std::vector<std::string>& arguments() const { return arguments_; }
  std::vector<std::string> take_arguments() { return std::move(arguments_); }
  bool is_inline() const { return inline_; }

 private:
  std::size_t read_line(std::string_view bytes);
  bool read_array(std::string_view bytes);

  RespLimits limits_;
  std::size_t at_ = 0;                 // Bytes parsed so far.
  std::optional<std::size_t> count_;   // The declared number of words, once it is known,
  std::optional<std::size_t> length_;  // and the length of the next word.
  std::vector<std::pair<std::size_t, std::size_t>> found_;  // The offset and length of each word.
  std::vector<std::string> arguments_;
  bool inline_ = false;
};

std::string resp_simple(std::string_view word);  // +OK
// `words` includes the prefix, such as ERR. Line ends are removed.
std::string resp_error(std::string_view message);
std::string resp_integer(long long value);
std::string resp_bulk(const std::optional<std::string>& value);
// From elements that are already encoded.
std::string resp_array(const std::vector<std::string>& written);

}  // namespace gateways
