// SQL queries on the run (labs/analysis/sql): the query on the left, the result on the right.
// Queries run on a background thread, so the window stays responsive and they can be cancelled.
#pragma once
#include <memory>
#include <string>
#include <vector>

#include "app/library/background_task.h"
#include "app/window/shell/view.h"
#include "labs/analysis/sql/query.h"

namespace window {

// A query result or an error.
struct QueryResult {
  std::vector<std::string> columns;
  std::vector<std::vector<sql::Cell>> rows;
  std::vector<core::Time> times;  // One per row if a column holds times; otherwise empty.
  bool more = false;              // The result was truncated.
  std::string trouble;
  double seconds = 0;
  std::string to_csv() const;
};

struct SqlPanel {
  static constexpr std::size_t kMaxRows = 10'000;

  void draw(const RunView& view, ActionQueue& actions);
  bool busy() const { return task_ != nullptr; }

 private:
  void draw_query_editor(const RunView& view);
  void draw_result(ActionQueue& actions);
  void draw_rows(ActionQueue& actions);
  void draw_table_list();
  void begin(const RunView& view);

  std::string question_ = sql::example_queries().front().sql;
  std::unique_ptr<library::BackgroundTask<QueryResult>> task_;
  QueryResult answer_;
  bool asked_ = false;  // There is a result or an error.
};

}  // namespace window
