#include "mechanisms/interfaces/store/access.h"

#include <algorithm>

#include "mechanisms/core/text.h"
#include "mechanisms/interfaces/store/transaction.h"

namespace transactions {
namespace {

constexpr std::size_t kMaxAccesses = 1000;

std::string quoted(const std::string& word) {
  std::string all = "\"";
  for (const char c : word) {
    if (c == '"' || c == '\\') all += '\\';
    all += c;
  }
  return all + '"';
}

std::string edn_version(std::uint64_t writer, const std::string& value) {
  return "{:by " + std::to_string(writer) + (value.empty() ? "" : " :is " + quoted(value)) + "}";
}

std::string edn_elements(const std::string& list) {
  std::string all;
  for (const auto& element : core::split_words(list))
    all += (all.empty() ? "" : " ") + quoted(element);
  return "[" + all + "]";
}

std::string edn_keys(const std::vector<Row>& rows) {
  std::string all;
  for (const Row& row : rows) all += (all.empty() ? "" : " ") + quoted(row.key);
  return "[" + all + "]";
}

void append_edn_op(std::string& all, const char* what, const std::string& key,
                   const std::string& value) {
  all += (all.empty() ? "[" : " [") + std::string(what) + " " + quoted(key) + " " + value + "]";
}

void append_edn_write(std::string& all, const Access& item, std::uint64_t writer) {
  if (item.does == Op::append) append_edn_op(all, ":append", item.key, quoted(item.value));
  else
    append_edn_op(all, ":w", item.key, edn_version(writer, item.does == Op::put ? item.value : ""));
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

std::vector<Access> parse_accesses(std::string_view text) {
  const auto words = clients::parse_words(text);
  std::vector<Access> all;
  for (std::size_t i = 0; i < words.size();) {
    Access one;
    if (!core::parse(words[i], one.does)) return {};
    const bool has_key = !one.is_application_step(), has_value = takes_value(one.does);
    if (i + has_key + has_value >= words.size() || all.size() == kMaxAccesses) return {};
    if (has_key) one.key = words[++i];
    if (has_value) one.value = words[++i];
    std::int64_t number = 0;
    if (has_key && one.key.empty()) return {};
    if (one.does == Op::append && !is_word(one.value)) return {};
    if ((one.does == Op::add || one.does == Op::change || one.does == Op::require) &&
        !core::parse(one.value, number))
      return {};
    if (core::Duration when{};
        one.does == Op::at && (!core::parse(one.value, when) || when < core::Duration(0)))
      return {};
    if (core::Duration when{};
        one.does == Op::as_of && (!all.empty() || !core::parse(one.value, when)))
      return {};
    if (one.writes() && !all.empty() && all[0].does == Op::as_of) return {};
    const auto reads_it = [&](const Access& earlier) {
      return earlier.does == Op::get && earlier.key == one.key;
    };
    if (one.does == Op::change && std::none_of(all.begin(), all.end(), reads_it)) return {};
    all.push_back(std::move(one));
    ++i;
  }
  return all;
}

std::string format_accesses(const std::vector<Access>& all) {
  std::string text;
  for (const Access& item : all) {
    text += (text.empty() ? "" : " ") + std::string(core::name_of(item.does));
    if (!item.is_application_step()) text += " " + clients::quote_word(item.key);
    if (takes_value(item.does)) text += " " + clients::quote_word(item.value);
  }
  return text;
}

std::string to_edn(const std::vector<Access>& all, std::uint64_t writer) {
  std::string text;
  for (const Access& item : all) {
    if (item.reads()) append_edn_op(text, ":r", item.key, "nil");
    if (item.writes()) append_edn_write(text, item, writer);
  }
  return "[" + text + "]";
}

std::string to_edn(const std::vector<AccessResult>& all, std::uint64_t writer) {
  std::string text;
  for (const AccessResult& access_result : all) {
    const Access& access = access_result.access;
    if (access.does == Op::list)
      append_edn_op(text, ":r", access.key,
                    access_result.there ? edn_elements(access_result.value) : "nil");
    else if (access.reads())
      append_edn_op(
          text, ":r", access.key,
          access_result.there ? edn_version(access_result.writer, access_result.value) : "nil");
    if (access.does == Op::scan)
      append_edn_op(text, ":scan", access.key, edn_keys(access_result.rows));
    for (const Row& row : access_result.rows)
      append_edn_op(text, ":r", row.key, edn_version(row.writer, row.value));
    if (access.writes()) append_edn_write(text, access, writer);
  }
  return "[" + text + "]";
}

}  // namespace transactions
