// Full-text search over labs, with SQLite's FTS5. It covers their titles and texts, the glossary's
// terms that lead to them, and the products that work like their nodes.
#pragma once
#include <memory>
#include <string>
#include <vector>

#include "labs/guide/lab.h"

struct sqlite3;

namespace window {

// It also finds reference pages and templates, whose names begin with these.
inline constexpr char kReferenceResult[] = "reference:", kTemplateResult[] = "template:";

class LabSearch {
 public:
  // The names of the labs that have every word of the query, the best first. The query may be a
  // question, and its last word unfinished.
  const std::vector<std::string>& find(const std::vector<guide::Lab>& labs,
                                       const std::string& query);

 private:
  void build_index(const std::vector<guide::Lab>& labs);

  std::shared_ptr<sqlite3> index_;
  std::size_t indexed_size_ = 0;  // Changes when labs do, or their systems are loaded.
  std::string query_;
  std::vector<std::string> results_;
};

}  // namespace window
