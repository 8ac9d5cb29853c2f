// The syntax of the memcached text protocol (doc/protocol.txt of memcached 1.6, classic commands):
// how requests are parsed, and how a value is stored in the cluster with its memcached metadata.
#pragma once
#include <array>
#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace gateways {

struct MemcachedLimits {
  std::size_t line = 64 * 1024;  // A request line, excluding the value after it.
  std::size_t key = 250;
  std::size_t keys = 256;  // Of one get.
  std::size_t value = 1u << 20;
};

enum class MemcachedVerb : std::uint8_t {
  get,
  gets,
  gat,
  gats,
  set,
  add,
  replace,
  append,
  prepend,
  cas,
  del,
  incr,
  decr,
  touch,
  flush_all,
  version,
  verbosity,
  stats,
  quit
};
constexpr auto names(MemcachedVerb) {
  return std::array<std::string_view, 19>{"get",     "gets",      "gat",    "gats",    "set",
                                          "add",     "replace",   "append", "prepend", "cas",
                                          "delete",  "incr",      "decr",   "touch",   "flush_all",
                                          "version", "verbosity", "stats",  "quit"};
}

struct MemcachedRequest {
  MemcachedVerb verb{};
  std::vector<std::string> keys;
  std::uint32_t flags = 0;
  std::int64_t seconds = 0;  // The expiry as the client sent it; for flush_all, the delay.
  std::uint64_t number = 0;  // cas: the unique value; incr, decr: the amount.
  std::string value;
  std::string what;    // stats: its argument.
  bool quiet = false;  // noreply
};

// A malformed request. Reported to the client, which may continue unless `ends` is set.
struct BadMemcached : std::runtime_error {
  using std::runtime_error::runtime_error;
  std::size_t length = 0;  // Bytes to skip, which may not have arrived yet.
  bool quiet = false;      // The client asked for no reply.
  bool ends = false;       // The start of the next request cannot be determined.
};

// Parses one request at the start of `bytes`, and sets `taken` to its length. Nullopt if it is
// incomplete. Throws BadMemcached.
std::optional<MemcachedRequest> parse_memcached_request(std::string_view bytes, std::size_t& taken,
                                                        const MemcachedLimits& limits = {});

// A value is stored after one header line: `memcached FLAGS UNTIL WRITTEN`, both times in ns since
// 1970. This is readable wherever the run is displayed, and appends by the lab's own clients still
// work. Their values are single words, so they never look like a header. A value without a header
// has flags 0, never expires, and has an unknown write time, so flush_all does not hide it.
struct MemcachedItem {
  std::uint32_t flags = 0;
  std::int64_t until = 0;    // 0: for ever.
  std::int64_t written = 0;  // 0: unknown. Strictly increasing within one gateway.
  std::string value;
};
std::string encode_item(const MemcachedItem& item);
MemcachedItem decode_item(std::string_view stored);

// Converts an expiry in seconds to a deadline: relative to now up to 30 days, otherwise since 1970.
// A negative number means already expired. 0 stays 0: never.
std::int64_t expiry_deadline(std::int64_t seconds, std::int64_t now_ns);

}  // namespace gateways
