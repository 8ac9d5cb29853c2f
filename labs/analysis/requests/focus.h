// A subject that a view of a run can be narrowed to (one request, all requests for a key, or one
// part of the nodes), and the rows that belong to it.
#pragma once
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <unordered_set>
#include <vector>

#include "labs/engine/timeline/timeline.h"
#include "mechanisms/core/operation.h"

namespace requests {

struct Focus {
  enum class Kind : std::uint8_t { request, key, part } what{};
  std::string name;             // The key or the part; for a request, a description.
  std::uint64_t operation = 0;  // Of a request,
  std::size_t row = 0;          // and where it begins.
  friend bool operator==(const Focus&, const Focus&) = default;
};

// Grows as the run does.
class FocusRows {
 public:
  FocusRows(const timeline::Timeline& line, Focus subject);

  // Reads up to the given number of further rows; false: there are more.
  bool scan_more_rows(std::size_t at_most = 200'000);
  const Focus& focus() const { return subject_; }
  const std::vector<std::uint32_t>& rows() const { return rows_; }  // Ascending.

 private:
  // Caller, callee and call number.
  using Call = std::tuple<core::NodeId, core::NodeId, std::uint64_t>;
  bool is_in_focus(const record::Event& e, core::BytesView body);
  bool starts_request(const record::Event& e, core::BytesView body) const;
  bool is_related_send(const record::Event& e, core::BytesView body);
  bool mentions_key(const record::Event& e, core::BytesView body) const;
  bool belongs_to_part(record::NameId type);

  // A pointer rather than a reference, so that this stays assignable.
  const timeline::Timeline* line_;
  Focus subject_;
  std::vector<std::uint32_t> rows_;
  // Events of the messages that belong to it.
  std::unordered_set<std::uint64_t> operations_, sends_;
  std::set<Call> open_calls_;
  std::vector<std::int8_t> of_part_;  // By name: 0: not computed yet, 1: yes, -1: no.
  std::size_t read_ = 0, stop_ = static_cast<std::size_t>(-1);
};

// The operation that a message belongs to, if it carries one.
std::optional<core::CallIds> decode_call_ids(const record::Recording& run,
                                             const record::Event& sent, core::BytesView body);
// The part of a node that an event is about, `range 7`; empty: none.
std::string node_part_at(const timeline::Timeline& line, std::size_t row);
// Whether an event is part of a client's request, or a message on behalf of one.
bool belongs_to_request(const timeline::Timeline& line, std::size_t row);
// The request that an event belongs to; nullopt if there is none, or it began long before.
std::optional<Focus> request_focus_at(const timeline::Timeline& line, std::size_t row);
// All requests for the same key; nullopt if that request has no key.
std::optional<Focus> key_focus(const timeline::Timeline& line, const Focus& request);
Focus focus_on_request(const timeline::Timeline& line, std::size_t invoke_row);

}  // namespace requests
