// Formats strings and numbers for each output format. All functions append to `out`, because an
// export writes millions.
#pragma once
#include <charconv>
#include <cstdint>
#include <string>
#include <string_view>

#include "mechanisms/core/time.h"

namespace exports {

template <class Whole>
void put_number(std::string& out, Whole number) {
  char digits[24];
  out.append(digits, std::to_chars(digits, digits + sizeof digits, number).ptr);
}
// The shortest text that round-trips to this number. Not for NaN or infinities if the format cannot
// represent them.
void put_real(std::string& out, double number);
// A time in micro- or milliseconds or seconds with all its digits: 12.345.
void put_time(std::string& out, core::Time time, std::int64_t unit_ns);

// A cell that a spreadsheet would treat as a formula is prefixed with an apostrophe. Zero bytes,
// which many programs treat as the end of the text, are replaced; all other bytes are unchanged.
void put_csv_field(std::string& out, std::string_view text);
// Includes the quotes. Invalid UTF-8 becomes the replacement character, since JSON cannot represent
// it.
void put_json_string(std::string& out, std::string_view text);
// JSON has no NaN and no infinity: null.
void put_json_real(std::string& out, double number);
// For XML and HTML, including attributes. Characters that XML cannot represent become the
// replacement character.
void put_xml_escaped(std::string& out, std::string_view text);

}  // namespace exports
