// Prints the benchmarks' figures as they come, each against its goal and against an earlier run.
#pragma once
#include <iosfwd>
#include <string>
#include <vector>

namespace bench {

struct Figure {
  std::string measure;
  double value = 0;
  std::string unit{};
  std::string goal{};   // Empty, or such as ">= 0.2" or "<= 3".
  std::string group{};  // The report fills it in.

  bool misses_goal() const;
};

class Report {
 public:
  struct Files {
    std::string earlier{};  // One that was saved before.
    std::string save{};     // Written after each figure, so an interrupted run keeps what it has.
  };

  // Throws std::runtime_error if a file cannot be read or written.
  Report(std::ostream& out, Files files);

  void begin_group(const std::string& name, std::size_t index, std::size_t count);
  void add(Figure figure);
  void print_summary() const;

 private:
  std::string comparison_of(const Figure& figure);
  void save() const;

  std::ostream& out_;
  Files files_;
  std::string group_;
  std::vector<Figure> figures_;
  std::vector<Figure> earlier_;  // Those that no figure has been compared with yet.
};

}  // namespace bench
