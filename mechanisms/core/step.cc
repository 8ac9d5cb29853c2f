#include "mechanisms/core/step.h"

#include <algorithm>

#include "mechanisms/core/key_fact.h"

namespace core {
namespace {

std::string tail_of(std::string_view value) {
  constexpr std::size_t kMaxValue = 256;
  if (value.size() <= kMaxValue) return std::string(value);
  return "..." + std::string(value.substr(value.size() - kMaxValue));
}

}  // namespace

void Step::log(std::string text) { notes.push_back({part_, std::move(text), false}); }
void Step::refuse(std::string why) { notes.push_back({part_, std::move(why), true}); }
void Step::report_violation(std::string invariant) {
  notes.push_back({.part = part_, .text = std::move(invariant), .violation = true});
}

void Step::alert(std::string text) { notes.push_back({part_, std::move(text), false, true}); }

void Step::record_key_fact(bool proposed, std::string_view key, std::string_view value,
                           std::uint64_t index) {
  const std::size_t begin = bytes.size();
  if (key.size() < 0x80 && value.size() < 0x80) {
    // What encode() would write, without copying the strings first: every replica reports every
    // write.
    bytes.resize(begin + 3 + key.size() + value.size());
    std::uint8_t* out = bytes.data() + begin;
    *out++ = proposed;
    for (const std::string_view field : {key, value}) {
      *out++ = static_cast<std::uint8_t>(field.size());
      out = std::copy_n(reinterpret_cast<const std::uint8_t*>(field.data()), field.size(), out);
    }
  } else {
    encode(KeyFact{.proposed = proposed, .key = std::string(key), .value = tail_of(value)}, bytes);
  }
  facts.push_back({.part = part_,
                   .index = index,
                   .begin = static_cast<std::uint32_t>(begin),
                   .end = static_cast<std::uint32_t>(bytes.size())});
}

void Step::send_encoded(Send earlier, BytesView message) {
  earlier.message.part = part_;
  earlier.message.begin = static_cast<std::uint32_t>(bytes.size());
  bytes.insert(bytes.end(), message.begin(), message.end());
  earlier.message.end = static_cast<std::uint32_t>(bytes.size());
  sends.push_back(earlier);
}

std::uint32_t Step::enter_part(std::string_view part) {
  if (part.empty()) return part_;
  std::string nested;
  if (part_ != 0) part = nested.append(part_name(part_)).append(kInside).append(part);
  const std::uint32_t before = part_;
  const auto existing = std::find(parts.begin(), parts.end(), part);
  part_ = static_cast<std::uint32_t>(existing - parts.begin()) + 1;
  if (existing == parts.end()) parts.emplace_back(part);
  return before;
}

}  // namespace core
