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

class Report;

struct Bench {
  std::string name;
  void (*run)(Report&);
};

class Report {
 public:
  struct Files {
    std::string earlier{};  // One that was saved before.
    std::string save{};     // Written after each figure, so an interrupted run keeps what it has.
  };

  // Throws std::runtime_error if a file cannot be read or written.
  Report(std::ostream& out, Files files);

  // Each group runs in a process of its own, so that even a crash ends only that group.
  void run(const std::vector<Bench>& groups);
  bool has_failures() const { return !failed_groups_.empty(); }
  void add(Figure figure);
  void print_summary() const;

 private:
  std::string run_in_child(const Bench& group);
  void receive_figures(int socket);
  std::string comparison_of(const Figure& figure);
  void save() const;

  std::ostream& out_;
  Files files_;
  std::string group_;
  int parent_socket_ = -1;  // In the process of a group: where its figures go.
  std::vector<std::string> failed_groups_;
  std::vector<Figure> figures_;
  std::vector<Figure> earlier_;  // Those that no figure has been compared with yet.
};

}  // namespace bench
