#include "tests/bench/report.h"

#include <poll.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <cstring>
#include <fstream>
#include <iomanip>
#include <iostream>
#include <nlohmann/json.hpp>

#include "app/version.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace bench {
namespace {

nlohmann::json figure_json(const Figure& figure) {
  return {{"group", figure.group},
          {"measure", figure.measure},
          {"value", figure.value},
          {"unit", figure.unit},
          {"goal", figure.goal}};
}

Figure parse_figure(const nlohmann::json& entry) {
  return {.measure = entry.at("measure"),
          .value = entry.at("value").is_null() ? NAN : entry["value"].get<double>(),
          .unit = entry.at("unit"),
          .goal = entry.at("goal"),
          .group = entry.at("group")};
}

std::vector<Figure> read_figures(const std::string& path) {
  std::ifstream file(path);
  if (!file) throw std::runtime_error("cannot read " + path);
  try {
    const nlohmann::json saved = nlohmann::json::parse(file);
    std::vector<Figure> figures;
    for (const nlohmann::json& entry : saved.at("figures")) figures.push_back(parse_figure(entry));
    return figures;
  } catch (const nlohmann::json::exception&) {
    throw std::runtime_error(path + " was not written by --save");
  }
}

}  // namespace

bool Figure::misses_goal() const {
  if (goal.empty()) return false;
  const double bound = std::stod(goal.substr(2));
  return !(goal.starts_with(">=") ? value >= bound : value <= bound);
}

Report::Report(std::ostream& out, Files files) : out_(out), files_(std::move(files)) {
  if (!files_.earlier.empty()) earlier_ = read_figures(files_.earlier);
  if (!files_.save.empty() && !std::ofstream(files_.save, std::ios::app))
    throw std::runtime_error("cannot write " + files_.save);
}

void Report::run(const std::vector<Bench>& groups) {
  for (std::size_t i = 0; i < groups.size(); ++i) {
    group_ = groups[i].name;
    out_ << (i > 0 ? "\n" : "") << group_ << " (" << i + 1 << " of " << groups.size() << ")"
         << std::endl;
    const std::string failure = run_in_child(groups[i]);
    if (failure.empty()) continue;
    out_ << "FAIL " << failure << std::endl;
    failed_groups_.push_back(group_);
  }
}

// Returns how the group has failed, or an empty string.
std::string Report::run_in_child(const Bench& group) {
  int sockets[2];
  if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, sockets) != 0)
    return std::strerror(errno);
  const pid_t child = ::fork();
  if (child == 0) {
    ::close(sockets[0]);
    parent_socket_ = sockets[1];
    try {
      group.run(*this);
      ::_exit(EXIT_SUCCESS);
    } catch (const std::exception& error) {
      std::cerr << "bench: " << error.what() << std::endl;
      ::_exit(EXIT_FAILURE);
    }
  }
  ::close(sockets[1]);
  receive_figures(sockets[0]);
  ::close(sockets[0]);
  int status = 0;
  if (child < 0 || ::waitpid(child, &status, 0) < 0) return "its process could not be started";
  if (WIFSIGNALED(status)) return ::strsignal(WTERMSIG(status));
  return WEXITSTATUS(status) == EXIT_SUCCESS ? "" : "it ended with an error";
}

void Report::receive_figures(int socket) {
  constexpr int kSignOfLifeMs = 15'000;  // Some figures take a minute.
  for (;;) {
    pollfd wanted{.fd = socket, .events = POLLIN, .revents = 0};
    while (::poll(&wanted, 1, kSignOfLifeMs) == 0) std::cerr << "    ... " + group_ + "\n";
    char message[4096];
    const ssize_t size = ::read(socket, message, sizeof message);
    if (size <= 0) return;
    add(parse_figure(nlohmann::json::parse(message, message + size)));
  }
}

void Report::add(Figure figure) {
  if (!figure.goal.empty() && !figure.goal.starts_with(">= ") && !figure.goal.starts_with("<= "))
    throw std::runtime_error("the goal of `" + figure.measure + "` must begin with >= or <=");
  if (parent_socket_ >= 0) {
    const std::string message = figure_json(figure).dump();
    if (::write(parent_socket_, message.data(), message.size()) < 0)
      throw std::runtime_error("the report is gone");
    return;
  }
  figure.group = group_;
  out_ << (figure.misses_goal() ? "MISS" : "    ") << std::right << std::setw(12)
       << strings::format_number(figure.value) << " " << std::left << std::setw(15) << figure.unit
       << figure.measure << (figure.goal.empty() ? "" : "  [goal " + figure.goal + "]")
       << comparison_of(figure) << std::endl;
  figures_.push_back(std::move(figure));
  if (!files_.save.empty()) save();
}

// A measure that a group has several times, such as "p99", is paired in order.
std::string Report::comparison_of(const Figure& figure) {
  const auto before = std::ranges::find_if(earlier_, [&](const Figure& other) {
    return other.group == figure.group && other.measure == figure.measure;
  });
  if (before == earlier_.end()) return files_.earlier.empty() ? "" : "  [new]";
  const double percent = 100 * (figure.value - before->value) / std::fabs(before->value);
  std::string text = "  [was " + strings::format_number(before->value);
  if (std::isfinite(percent))
    text += (percent < 0 ? ", " : ", +") + std::to_string(std::llround(percent)) + " %";
  earlier_.erase(before);
  return text + "]";
}

void Report::print_summary() const {
  const auto goals = std::ssize(figures_) - std::ranges::count(figures_, "", &Figure::goal);
  out_ << "\nGoals met: " << goals - std::ranges::count_if(figures_, &Figure::misses_goal) << " of "
       << goals << "\n";
  for (const Figure& figure : figures_)
    if (figure.misses_goal())
      out_ << "  missed in " << figure.group << ": " << figure.measure << "\n";
  if (has_failures()) out_ << "Failed: " << strings::join_list(failed_groups_, "and") << "\n";
}

void Report::save() const {
  nlohmann::json json{{"program", app::program_version()}};
  for (const Figure& figure : figures_) json["figures"].push_back(figure_json(figure));
  if (!(std::ofstream(files_.save) << json.dump(2) << std::endl))
    throw std::runtime_error("cannot write " + files_.save);
}

}  // namespace bench
