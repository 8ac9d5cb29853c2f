#include "app/window/pages/gallery/lab_search.h"

#include <sqlite3.h>

#include <algorithm>
#include <cctype>

#include "labs/analysis/reference/page.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/catalog/templates.h"
#include "labs/text/strings.h"

namespace window {
namespace {

using Statement = std::unique_ptr<sqlite3_stmt, decltype(&sqlite3_finalize)>;

// Returns the first column of each row. Without FTS5 there are none.
std::vector<std::string> run_statement(sqlite3* db, const char* sql,
                                       const std::vector<std::string>& values = {}) {
  sqlite3_stmt* prepared = nullptr;
  sqlite3_prepare_v2(db, sql, -1, &prepared, nullptr);
  const Statement statement(prepared, sqlite3_finalize);
  std::vector<std::string> rows;
  if (statement == nullptr) return rows;
  for (std::size_t i = 0; i < values.size(); ++i)
    sqlite3_bind_text(prepared, static_cast<int>(i + 1), values[i].c_str(), -1, nullptr);
  while (sqlite3_step(prepared) == SQLITE_ROW)
    rows.emplace_back(reinterpret_cast<const char*>(sqlite3_column_text(prepared, 0)));
  return rows;
}

std::string keywords_of(const guide::Lab& lab) {
  std::string words = lab.family + (lab.loopback ? " loopback" : "");
  for (const guide::Term& term : catalog::glossary())
    if (term.lab == lab.name) words += " " + strings::join(term.forms, " ");
  for (const world::Group& group : lab.system.groups)
    words += " " + std::string(group.kind->descriptor.products);
  return words;
}

std::string prose_of(const guide::Lab& lab) {
  std::string prose = lab.prose;
  for (const guide::LabStep& step : lab.steps) {
    prose +=
        strings::join(std::vector{step.title, step.prose, step.act, step.watch, step.explain}, " ");
    for (const guide::Question& ask : step.asks) prose += " " + ask.question;
    for (const guide::Condition& condition : step.until) prose += " " + condition.goal;
  }
  return prose;
}

// `how does Kafka lose` -> `"kafka"* "lose"*`. Only letters and digits remain, so nothing that a
// person types is taken for the syntax of FTS5.
std::vector<std::string> search_terms(std::string query) {
  constexpr std::array kFillers{"a",   "an",     "and", "are",  "can",  "do",  "does",
                                "how", "i",      "in",  "is",   "it",   "my",  "of",
                                "so",  "the",    "to",  "what", "when", "why", "with",
                                "all", "during", "get", "gets", "if",   "on",  "same"};
  std::ranges::replace_if(
      query, [](unsigned char c) { return c < 128 && !std::isalnum(c); }, ' ');
  const std::string lower = strings::to_lower(query);
  std::vector<std::string> meant, all;
  for (const std::string_view word : strings::split_nonempty(lower, ' ')) {
    const std::string term = '"' + std::string(word) + "\"*";
    all.push_back(term);
    if (!std::ranges::contains(kFillers, word)) meant.push_back(term);
  }
  return meant.empty() ? all : meant;
}

std::vector<std::string> ranked_labs(sqlite3* index, const std::string& query) {
  constexpr std::size_t kWordsOfAQuestion = 3, kEnoughResults = 6;
  const std::vector<std::string> terms = search_terms(query);
  // The index knows only stems, so a title or the start of a summary with the very words that were
  // typed is put first. BM25 favors short texts, so labs without steps, which explain nothing, are
  // put last.
  const auto match = [&](std::string_view between) {
    return run_statement(index,
                         "select name from labs(?1) order by instr(lower(title), lower(?2)) = 0, "
                         "instr(lower(summary), lower(?2)) != 1, has_steps desc, "
                         "bm25(labs, 8, 10, 8, 4, 1), rowid",
                         {strings::join(terms, between), query});
  };
  std::vector<std::string> found = match(" ");
  if (terms.size() < kWordsOfAQuestion) return found;
  // A question is rarely asked in the author's words, so some of them may be missing.
  for (const std::string& name : match(" OR "))
    if (found.size() < kEnoughResults && std::ranges::count(found, name) == 0)
      found.push_back(name);
  // The reference pages of the mechanisms that it names.
  for (const std::string& name : run_statement(index, "select name from labs(?) order by rank",
                                               {"title: (" + strings::join(terms, " OR ") + ")"}))
    if (name.starts_with(kReferenceResult) && std::ranges::count(found, name) == 0)
      found.push_back(name);
  return found;
}

}  // namespace

void LabSearch::build_index(const std::vector<guide::Lab>& labs) {
  sqlite3* db = nullptr;
  sqlite3_open(":memory:", &db);
  index_.reset(db, sqlite3_close);
  run_statement(db,
                "create virtual table labs using fts5(name, title, summary, keywords, prose, "
                "has_steps unindexed, tokenize = porter)");
  run_statement(db, "begin");
  for (const guide::Lab& lab : labs)
    run_statement(db, "insert into labs values (?, ?, ?, ?, ?, ?)",
                  {lab.name, lab.title, lab.summary, keywords_of(lab), prose_of(lab),
                   lab.steps.empty() ? "0" : "1"});
  const char* const insert = "insert into labs values (?, ?, ?, '', '', '0')";
  for (const reference::Page& page : reference::pages())
    run_statement(db, insert, {kReferenceResult + page.name, page.title, page.summary});
  for (const catalog::Template& item : catalog::templates())
    run_statement(db, insert,
                  {kTemplateResult + std::string(item.name), std::string(item.title),
                   std::string(item.help)});
  run_statement(db, "commit");
}

const std::vector<std::string>& LabSearch::find(const std::vector<guide::Lab>& labs,
                                                const std::string& query) {
  std::size_t size = 0;
  for (const guide::Lab& lab : labs) size += lab.text.size() + lab.system.groups.size();
  const bool is_outdated = index_ == nullptr || size != indexed_size_;
  if (is_outdated) build_index(labs);
  if (is_outdated || query != query_) results_ = ranked_labs(index_.get(), query);
  indexed_size_ = size;
  query_ = query;
  return results_;
}

}  // namespace window
