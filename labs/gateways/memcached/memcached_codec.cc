#include "labs/gateways/memcached/memcached_codec.h"

#include <algorithm>
#include <charconv>
#include <limits>

#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace gateways {
namespace {

constexpr const char* kBadLine = "CLIENT_ERROR bad command line format";
constexpr std::string_view kStoredMark = "memcached ";

template <class Number>
bool parse_number(std::string_view text, Number& number) {
  const auto read = std::from_chars(text.data(), text.data() + text.size(), number);
  return read.ec == std::errc{} && read.ptr == text.data() + text.size();
}

// Parses one line, word by word.
class MemcachedLineParser {
 public:
  MemcachedLineParser(std::string_view line, const MemcachedLimits& limits)
      : limits_(limits), tokens_(strings::split_nonempty(line, ' ')) {
    if (tokens_.empty() || !core::parse(tokens_[0], request_.verb)) throw BadMemcached("ERROR");
    // Reads have no noreply: there it would be a key.
    const bool writes =
        request_.verb >= MemcachedVerb::set && request_.verb <= MemcachedVerb::flush_all;
    if (tokens_.size() > 1 && tokens_.back() == "noreply" &&
        (writes || request_.verb == MemcachedVerb::verbosity)) {
      request_.quiet = true;
      tokens_.pop_back();
    }
  }

  // `block`: the length of the value after the line, including its line end; 0 if there is none.
  MemcachedRequest read(std::size_t& block) {
    try {
      read_arguments(block);
    } catch (BadMemcached& bad) {
      bad.quiet = request_.quiet;
      throw;
    }
    return std::move(request_);
  }

 private:
  void read_arguments(std::size_t& block) {
    switch (request_.verb) {
      case MemcachedVerb::get:
      case MemcachedVerb::gets:
        return read_keys_from(1);
      case MemcachedVerb::gat:
      case MemcachedVerb::gats:
        expect_arg_count(3, std::string::npos);
        read_number(1, request_.seconds, "CLIENT_ERROR invalid exptime argument");
        return read_keys_from(2);
      case MemcachedVerb::set:
      case MemcachedVerb::add:
      case MemcachedVerb::replace:
      case MemcachedVerb::append:
      case MemcachedVerb::prepend:
      case MemcachedVerb::cas:
        return read_storage_command(block);
      case MemcachedVerb::del:
        expect_arg_count(2, 3);
        if (tokens_.size() == 3 && tokens_[2] != "0")
          throw BadMemcached(
              "CLIENT_ERROR bad command line format.  Usage: delete <key> [noreply]");
        return read_key(1);
      case MemcachedVerb::incr:
      case MemcachedVerb::decr:
        expect_arg_count(3, 3);
        read_key(1);
        return read_number(2, request_.number, "CLIENT_ERROR invalid numeric delta argument");
      case MemcachedVerb::touch:
        expect_arg_count(3, 3);
        read_key(1);
        return read_number(2, request_.seconds, "CLIENT_ERROR invalid exptime argument");
      case MemcachedVerb::flush_all:
        expect_arg_count(1, 2);
        if (tokens_.size() == 2) read_number(1, request_.seconds, kBadLine);
        return;
      case MemcachedVerb::verbosity: {
        expect_arg_count(2, 2);
        std::uint32_t level = 0;
        return read_number(1, level, kBadLine);
      }
      case MemcachedVerb::stats:
        if (tokens_.size() > 1) request_.what = tokens_[1];
        return;
      case MemcachedVerb::version:
      case MemcachedVerb::quit:
        return;  // Ignore any arguments.
    }
  }

  // `set KEY FLAGS EXPTIME BYTES`, followed by the unique value for a cas. The byte count is parsed
  // first, so that the data is not mistaken for requests if the rest of the line is invalid.
  void read_storage_command(std::size_t& block) {
    const std::size_t token_count = request_.verb == MemcachedVerb::cas ? 6 : 5;
    expect_arg_count(token_count, token_count);
    std::int32_t bytes = 0;
    if (!parse_number(tokens_[4], bytes) || bytes < 0) {
      BadMemcached bad(kBadLine);
      bad.ends = true;
      throw bad;
    }
    block = static_cast<std::size_t>(bytes) + 2;
    read_key(1);
    read_number(2, request_.flags, kBadLine);
    read_number(3, request_.seconds, kBadLine);
    if (token_count == 6) read_number(5, request_.number, kBadLine);
    if (block - 2 > limits_.value) throw BadMemcached("SERVER_ERROR object too large for cache");
  }

  void expect_arg_count(std::size_t least, std::size_t most) const {
    if (tokens_.size() < least || tokens_.size() > most) throw BadMemcached("ERROR");
  }
  void read_keys_from(std::size_t first) {
    expect_arg_count(first + 1, std::string::npos);
    if (tokens_.size() - first > limits_.keys)
      throw BadMemcached("CLIENT_ERROR more than " + std::to_string(limits_.keys) + " keys");
    for (std::size_t i = first; i < tokens_.size(); ++i) read_key(i);
  }
  void read_key(std::size_t which) {
    const std::string_view word = tokens_[which];
    const bool control = std::any_of(word.begin(), word.end(), [](char c) {
      return static_cast<unsigned char>(c) < 0x20 || c == 0x7f;
    });
    if (word.size() > limits_.key || control) throw BadMemcached(kBadLine);
    request_.keys.emplace_back(word);
  }
  template <class Number>
  void read_number(std::size_t which, Number& into, const char* otherwise) const {
    if (!parse_number(tokens_[which], into)) throw BadMemcached(otherwise);
  }

  const MemcachedLimits& limits_;
  std::vector<std::string_view> tokens_;
  MemcachedRequest request_;
};

[[noreturn]] void throw_fatal_error(const char* why) {
  BadMemcached bad(why);
  bad.ends = true;
  throw bad;
}

}  // namespace

std::optional<MemcachedRequest> parse_memcached_request(std::string_view bytes, std::size_t& taken,
                                                        const MemcachedLimits& limits) {
  taken = 0;
  if (bytes.empty()) return std::nullopt;
  if (bytes[0] == '\x80') throw_fatal_error("CLIENT_ERROR only the text protocol is supported");
  const auto end = bytes.find('\n');
  if (end == bytes.npos || end > limits.line) {
    if (bytes.size() > limits.line) throw_fatal_error("CLIENT_ERROR line too long");
    return std::nullopt;
  }
  std::string_view line = bytes.substr(0, end);
  if (line.ends_with('\r')) line.remove_suffix(1);
  // A browser sent here by a web page, which controls what follows and may have made it look like
  // requests.
  if (line.find(" HTTP/") != line.npos) throw_fatal_error("ERROR");
  std::size_t block = 0;
  try {
    MemcachedRequest request = MemcachedLineParser(line, limits).read(block);
    if (bytes.size() - end - 1 < block) return std::nullopt;
    taken = end + 1 + block;
    if (block == 0) return request;
    if (bytes.substr(taken - 2, 2) != "\r\n") {
      BadMemcached bad("CLIENT_ERROR bad data chunk");
      bad.quiet = request.quiet;
      throw bad;
    }
    request.value = bytes.substr(end + 1, block - 2);
    return request;
  } catch (BadMemcached& bad) {
    bad.length = end + 1 + block;
    throw;
  }
}

std::string encode_item(const MemcachedItem& item) {
  return std::string(kStoredMark) + std::to_string(item.flags) + " " + std::to_string(item.until) +
         " " + std::to_string(item.written) + "\n" + item.value;
}

MemcachedItem decode_item(std::string_view stored) {
  MemcachedItem item;
  const auto end = stored.find('\n');
  if (stored.starts_with(kStoredMark) && end != stored.npos) {
    const auto tokens = strings::split_nonempty(stored.substr(0, end), ' ');
    if (tokens.size() == 4 && parse_number(tokens[1], item.flags) &&
        parse_number(tokens[2], item.until) && parse_number(tokens[3], item.written)) {
      item.value = stored.substr(end + 1);
      return item;
    }
    item = {};
  }
  item.value = stored;
  return item;
}

std::int64_t expiry_deadline(std::int64_t seconds, std::int64_t now_ns) {
  constexpr std::int64_t kSecond = 1'000'000'000, kRelative = 30 * 24 * 3600;
  if (seconds == 0) return 0;
  if (seconds < 0) return 1;
  if (seconds <= kRelative) return now_ns + seconds * kSecond;
  return std::min(seconds, std::numeric_limits<std::int64_t>::max() / kSecond) * kSecond;
}

}  // namespace gateways
