#include "mechanisms/interfaces/store/access.h"

#include <algorithm>

#include "mechanisms/core/text.h"
#include "mechanisms/interfaces/store/transaction.h"

namespace transactions {
namespace {

constexpr std::size_t kMostAccesses = 1000;

std::string quoted(const std::string& word) {
  std::string all = "\"";
  for (const char c : word) {
    if (c == '"' || c == '\\') all += '\\';
    all += c;
  }
  return all + '"';
}

std::string version(std::uint64_t writer, const std::string& value) {
  return "{:by " + std::to_string(writer) + (value.empty() ? "" : " :is " + quoted(value)) + "}";
}

std::string elements(const std::string& list) {
  std::string all;
  for (const auto& element : core::split_words(list)) all += (all.empty() ? "" : " ") + quoted(element);
  return "[" + all + "]";
}

std::string keys_of(const std::vector<Row>& rows) {
  std::string all;
  for (const Row& row : rows) all += (all.empty() ? "" : " ") + quoted(row.key);
  return "[" + all + "]";
}

void add(std::string& all, const char* what, const std::string& key, const std::string& value) {
  all += (all.empty() ? "[" : " [") + std::string(what) + " " + quoted(key) + " " + value + "]";
}

void add_write(std::string& all, const Access& one, std::uint64_t writer) {
  if (one.does == Does::append) add(all, ":append", one.key, quoted(one.value));
  else add(all, ":w", one.key, version(writer, one.does == Does::put ? one.value : ""));
}

// List elements are separated by spaces.
bool is_word(const std::string& value) {
  return !value.empty() && std::all_of(value.begin(), value.end(), [](char c) { return c > ' ' && c != '"' && c != '\\'; });
}

bool takes_value(Does does) { return does != Does::get && does != Does::list && does != Does::scan && does != Does::rollback; }

}  // namespace

std::vector<Access> read_accesses(std::string_view text) {
  const auto words = clients::read_words(text);
  std::vector<Access> all;
  for (std::size_t i = 0; i < words.size();) {
    Access one;
    if (!core::parse(words[i], one.does)) return {};
    const bool has_key = !one.of_application(), has_value = takes_value(one.does);
    if (i + has_key + has_value >= words.size() || all.size() == kMostAccesses) return {};
    if (has_key) one.key = words[++i];
    if (has_value) one.value = words[++i];
    std::int64_t number = 0;
    if (has_key && one.key.empty()) return {};
    if (one.does == Does::append && !is_word(one.value)) return {};
    if ((one.does == Does::add || one.does == Does::change || one.does == Does::require) && !core::parse(one.value, number))
      return {};
    if (core::Duration when{}; one.does == Does::at && (!core::parse(one.value, when) || when < core::Duration(0))) return {};
    if (core::Duration when{}; one.does == Does::as_of && (!all.empty() || !core::parse(one.value, when))) return {};
    if (one.writes() && !all.empty() && all[0].does == Does::as_of) return {};
    const auto reads_it = [&](const Access& earlier) { return earlier.does == Does::get && earlier.key == one.key; };
    if (one.does == Does::change && std::none_of(all.begin(), all.end(), reads_it)) return {};
    all.push_back(std::move(one));
    ++i;
  }
  return all;
}

std::string in_words(const std::vector<Access>& all) {
  std::string text;
  for (const Access& one : all) {
    text += (text.empty() ? "" : " ") + std::string(core::name_of(one.does));
    if (!one.of_application()) text += " " + clients::as_word(one.key);
    if (takes_value(one.does)) text += " " + clients::as_word(one.value);
  }
  return text;
}

std::string in_edn(const std::vector<Access>& all, std::uint64_t writer) {
  std::string text;
  for (const Access& one : all) {
    if (one.reads()) add(text, ":r", one.key, "nil");
    if (one.writes()) add_write(text, one, writer);
  }
  return "[" + text + "]";
}

std::string in_edn(const std::vector<Seen>& all, std::uint64_t writer) {
  std::string text;
  for (const Seen& one : all) {
    const Access& access = one.access;
    if (access.does == Does::list) add(text, ":r", access.key, one.there ? elements(one.value) : "nil");
    else if (access.reads()) add(text, ":r", access.key, one.there ? version(one.writer, one.value) : "nil");
    if (access.does == Does::scan) add(text, ":scan", access.key, keys_of(one.rows));
    for (const Row& row : one.rows) add(text, ":r", row.key, version(row.writer, row.value));
    if (access.writes()) add_write(text, access, writer);
  }
  return "[" + text + "]";
}

}  // namespace transactions
