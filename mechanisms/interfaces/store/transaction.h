// Atomic gets and puts of several keys: `txn get a put b 2`. `expect a 5` is a get that fails the
// transaction unless `a` held 5 when it began; a missing key holds "".
#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace clients {

struct Access {
  bool writes = false;
  std::string key;
  std::optional<std::string> value;  // The value written or read.
  std::optional<std::string> expected{};
};

// Why a store that is split into shards or ranges refuses some of them.
inline constexpr std::string_view kSpansShards =
    "the keys are in different shards; that needs a database with atomic commit";

// Encodes arbitrary bytes as one word, quoted and escaped if necessary, and decodes them.
std::string quote_word(const std::string& bytes);
std::vector<std::string> parse_words(std::string_view text);

// Parses words such as `get a put b 2`; empty if they are invalid.
std::vector<Access> parse_accesses(std::string_view text);
std::string format_accesses(const std::vector<Access>& accesses);
// Their keys in order, each once; with `written`, only those that are written.
std::vector<std::string> keys_of(const std::vector<Access>& accesses, bool written = false);
// In the format of Jepsen and its checkers: [[:read "a" "1"] [:write "b" "2"]].
std::string to_edn(const std::vector<Access>& accesses);

}  // namespace clients
