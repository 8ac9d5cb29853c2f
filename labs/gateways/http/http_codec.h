// The HTTP/1.1 wire format: RFC 9112 (messages), and as much of RFC 9110 (semantics) as a small
// server needs. HTTP/1.0 is accepted too. The input is untrusted: every length is limited, and
// anything that a proxy in front of us could interpret differently is rejected: both a length and
// chunks, two lengths, folded lines, bare line feeds (RFC 9112, 11.2: request smuggling).
#pragma once
#include <cstddef>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace gateways {

struct HttpLimits {
  std::size_t line = 8 * 1024;           // The length of the request line,
  std::size_t headers = 100;             // the number of headers,
  std::size_t header_bytes = 32 * 1024;  // and their total size. Also applies to the trailer.
  std::size_t body = 1u << 20;
};

// A malformed or oversized request. Reported to the client before the connection closes.
struct BadHttp : std::runtime_error {
  BadHttp(int with, const std::string& why) : std::runtime_error(why), status(with) {}
  int status;  // 400, 413, 414, ...
};

struct HttpRequest {
  std::string method;  // "GET"
  std::string target;  // "/kv/a%20b?x": as received, without any leading host.
  std::string host;    // The target host: "localhost:8080".
  int minor = 1;       // HTTP/1.1
  bool stays = true;   // The client wants to keep the connection alive.
  std::vector<std::pair<std::string, std::string>> headers;  // Names are lowercase.
  std::string body;

  // The first match; null if there is none.
  const std::string* header(std::string_view name) const;
  std::string_view path() const { return std::string_view(target).substr(0, target.find('?')); }
};

// Parses requests incrementally, without rescanning what it has already seen of a long one.
class HttpReader {
 public:
  explicit HttpReader(const HttpLimits& limits = {}) : limits_(limits) {}

  // `bytes` starts at the beginning of the request, and grows from call to call. Returns nullopt if
  // the request is incomplete. Otherwise `taken` is its length, and the next call starts the next
  // request. Throws BadHttp.
  std::optional<HttpRequest> read(std::string_view bytes, std::size_t& taken);
  // The client is waiting for "100 Continue" before it sends the body. True at most once per
  // request.
  bool expects_continue();

 private:
  bool read_header_section(std::string_view bytes);
  void read_request_line(std::string_view line);
  void read_header(std::string_view line);
  void interpret_headers();
  void read_content_length(const std::string& length);
  bool read_chunks(std::string_view bytes);
  bool read_trailers(std::string_view bytes);

  HttpLimits limits_;
  HttpRequest request_;
  std::size_t at_ = 0;        // How far the request has been parsed.
  std::size_t searched_ = 0;  // How far past that no line end was found.
  std::size_t header_bytes_ = 0, trailers_ = 0;
  std::size_t left_ = 0;  // Bytes left in the body, or in this chunk.
  bool head_ = false, chunked_ = false, last_chunk_ = false, waits_ = false;
};

struct HttpResponse {
  int status = 200;
  std::string body;
  // In addition to the standard headers.
  std::vector<std::pair<std::string, std::string>> headers = {};
  std::string type = "text/plain; charset=utf-8";
};
// Serializes a response. `stays`: keep the connection alive. `with_body` is false for HEAD.
std::string encode_http_response(const HttpResponse& answer, bool stays, bool with_body = true);

// Decodes %41 to A. Nullopt if a % is not followed by two hexadecimal digits.
std::optional<std::string> percent_decoded(std::string_view text);
// "localhost:8080": the lowercase host, and the port (0 if omitted). Nullopt if it is malformed.
struct HttpHost {
  std::string name;
  unsigned port = 0;
};
std::optional<HttpHost> parse_host_header(std::string_view text);

}  // namespace gateways
