#include "mechanisms/interfaces/store/access.h"

#include <algorithm>

#include "mechanisms/core/text.h"
#include "mechanisms/interfaces/store/scan.h"
#include "mechanisms/interfaces/store/transaction.h"

namespace transactions {
namespace {

constexpr std::size_t kMaxAccesses = 1000;

std::string quoted(const std::string& word) {
  std::string text = "\"";
  for (const char c : word) {
    if (c == '"' || c == '\\') text += '\\';
    text += c;
  }
  return text + '"';
}

std::string edn_version(std::uint64_t writer, const std::string& value) {
  return "{:by " + std::to_string(writer) + (value.empty() ? "" : " :is " + quoted(value)) + "}";
}

std::string edn_elements(const std::string& list) {
  std::string text;
  for (const auto& element : core::split_words(list))
    text += (text.empty() ? "" : " ") + quoted(element);
  return "[" + text + "]";
}

std::string edn_keys(const std::vector<Row>& rows) {
  std::string text;
  for (const Row& row : rows) text += (text.empty() ? "" : " ") + quoted(row.key);
  return "[" + text + "]";
}

void append_edn_op(std::string& out, const char* operation, const std::string& key,
                   const std::string& value) {
  out +=
      (out.empty() ? "[" : " [") + std::string(operation) + " " + quoted(key) + " " + value + "]";
}

void append_edn_write(std::string& out, const Access& item, std::uint64_t writer) {
  if (item.does == Op::append) append_edn_op(out, ":append", item.key, quoted(item.value));
  else if (item.does == Op::put)
    append_edn_op(out, ":w", item.key, edn_version(writer, item.value));
  else
    append_edn_op(out, ":w", item.key,
                  "{:by " + std::to_string(writer) + " :adds " + item.value + "}");
}

// List elements are separated by spaces.
bool is_word(const std::string& value) {
  return !value.empty() && std::all_of(value.begin(), value.end(),
                                       [](char c) { return c > ' ' && c != '"' && c != '\\'; });
}

bool takes_value(Op does) {
  return does != Op::get && does != Op::list && does != Op::scan && does != Op::rollback;
}

}  // namespace

void keep_first_rows(std::vector<Row>& rows) {
  std::ranges::sort(rows, {}, &Row::key);
  if (rows.size() > clients::kMaxScanRows) rows.resize(clients::kMaxScanRows);
}

std::vector<Access> parse_accesses(std::string_view text) {
  const auto tokens = clients::parse_words(text);
  std::vector<Access> accesses;
  for (std::size_t i = 0; i < tokens.size();) {
    Access access;
    if (!core::parse(tokens[i], access.does)) return {};
    const bool has_key = !access.is_application_step(), has_value = takes_value(access.does);
    if (i + has_key + has_value >= tokens.size() || accesses.size() == kMaxAccesses) return {};
    if (has_key) access.key = tokens[++i];
    if (has_value) access.value = tokens[++i];
    std::int64_t number = 0;
    if (has_key && access.key.empty()) return {};
    if (access.does == Op::append && !is_word(access.value)) return {};
    if ((access.does == Op::add || access.does == Op::change || access.does == Op::require) &&
        !core::parse(access.value, number))
      return {};
    if (core::Duration when{};
        access.does == Op::at && (!core::parse(access.value, when) || when < core::Duration(0)))
      return {};
    if (core::Duration when{};
        access.does == Op::as_of && (!accesses.empty() || !core::parse(access.value, when)))
      return {};
    if (access.writes() && !accesses.empty() && accesses[0].does == Op::as_of) return {};
    const auto reads_it = [&](const Access& earlier) {
      return earlier.does == Op::get && earlier.key == access.key;
    };
    if (access.does == Op::change && std::none_of(accesses.begin(), accesses.end(), reads_it))
      return {};
    accesses.push_back(std::move(access));
    ++i;
  }
  return accesses;
}

std::string format_accesses(const std::vector<Access>& accesses) {
  std::string text;
  for (const Access& item : accesses) {
    text += (text.empty() ? "" : " ") + std::string(core::name_of(item.does));
    if (!item.is_application_step()) text += " " + clients::quote_word(item.key);
    if (takes_value(item.does)) text += " " + clients::quote_word(item.value);
  }
  return text;
}

std::string to_edn(const std::vector<Access>& accesses, std::uint64_t writer) {
  std::string text;
  for (const Access& item : accesses) {
    if (item.reads()) append_edn_op(text, ":r", item.key, "nil");
    if (item.writes()) append_edn_write(text, item, writer);
  }
  return "[" + text + "]";
}

std::string to_edn(const std::vector<AccessResult>& results, std::uint64_t writer) {
  std::string text;
  for (const AccessResult& access_result : results) {
    const Access& access = access_result.access;
    if (access.does == Op::list)
      append_edn_op(text, ":r", access.key,
                    access_result.there ? edn_elements(access_result.value) : "nil");
    else if (access.reads())
      append_edn_op(
          text, ":r", access.key,
          access_result.there ? edn_version(access_result.writer, access_result.value) : "nil");
    // The checkers know only prefixes. To them, `between` has read just the rows that it found.
    if (access.does == Op::scan)
      append_edn_op(text, ":scan", access.key, edn_keys(access_result.rows));
    for (const Row& row : access_result.rows)
      append_edn_op(text, ":r", row.key, edn_version(row.writer, row.value));
    if (access.writes()) append_edn_write(text, access, writer);
  }
  return "[" + text + "]";
}

std::string first_value_in(std::string_view edn) {
  constexpr std::string_view kBefore = ":is \"";
  const std::size_t at = edn.find(kBefore);
  if (at == edn.npos) return "";
  edn.remove_prefix(at + kBefore.size());
  return std::string(edn.substr(0, edn.find('"')));
}

}  // namespace transactions
