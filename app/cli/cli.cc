// Parses the command line with CLI11. Only this file and those that declare options include it,
// because it is slow to compile.
#include "app/cli/cli.h"

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <csignal>
#include <cstdio>
#include <iostream>
#include <sstream>

#include "app/cli/subcommands.h"
#include "app/cli/text/terminal_escape.h"
#include "app/cli/usage.h"
#include "app/library/library_builder.h"
#include "app/version.h"
#include "app/window/window.h"
#include "labs/engine/catalog/libraries.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace cli {
namespace {

using core::closest_match;

// The error message for an unexpected argument, with suggestions.
std::string unexpected_argument_error(const CLI::App& app, const std::string& word) {
  const auto given = app.get_subcommands();
  std::vector<std::string> valid_names;
  const auto add_options = [&](const CLI::App& of) {
    for (const auto* option : of.get_options())
      for (const auto& name : option->get_lnames()) valid_names.push_back("--" + name);
  };
  const bool is_option = word.starts_with("-");
  if (given.empty() && !is_option) {
    if (word == "help") return "unknown subcommand `help`, did you mean `--help`?";
    for (const auto* sub : app.get_subcommands([](const CLI::App*) { return true; }))
      valid_names.push_back(sub->get_name());
    return "unknown subcommand `" + word + "`" +
           did_you_mean(word, valid_names, "; available: " + strings::join_list(valid_names));
  }
  add_options(given.empty() ? app : *given.front());
  const std::string command =
      given.empty() ? "faultline" : "faultline " + given.front()->get_name();
  if (!is_option)
    return "`" + command + "` does not take `" + word + "`; `" + command +
           " --help` shows an example";
  const auto flag = word.substr(0, word.find('='));
  if (std::ranges::contains(valid_names, flag))
    return "`" + flag + "` must come after `" + command + "`";
  return "`" + command + "` has no option `" + flag + "`" +
         did_you_mean(flag, valid_names, "; available: " + strings::join_list(valid_names));
}

std::string format_parse_error(const CLI::App& app, const CLI::ParseError& error) {
  if (dynamic_cast<const CLI::ExtrasError*>(&error) != nullptr)
    for (const auto& word : app.remaining(true)) return unexpected_argument_error(app, word);
  std::string why = error.what();
  // CLI11's message is `--seed: takes a positive integer`.
  if (dynamic_cast<const CLI::ValidationError*>(&error) != nullptr)
    if (const auto colon = why.find(": "); colon != std::string::npos)
      return why.replace(colon, 1, "");
  if (dynamic_cast<const CLI::ArgumentMismatch*>(&error) != nullptr) {
    const bool twice = why.contains("At Most");
    return why.substr(0, why.find(':')) + (twice ? " can only be given once" : " needs a value");
  }
  const auto given = app.get_subcommands();
  const std::string help = "`faultline " + (given.empty() ? "" : given.front()->get_name() + " ") +
                           "--help` shows an example";
  return why + "; " + help;
}

std::vector<std::string> choices_of(CLI::Option& option) {
  std::vector<std::string> choices;
  try {
    std::istringstream lines(option.get_validator(0)->get_name());
    for (std::string line; std::getline(lines, line);) choices.push_back(line);
  } catch (const CLI::OptionNotFound&) {  // It has no validator.
  }
  return choices;
}

CommandUsage usage_of(CLI::App& command) {
  CommandUsage usage{command.get_name(), command.get_description(), command.get_footer(), {}};
  for (CLI::Option* option : command.get_options()) {
    if (option->get_group().empty()) continue;  // Hidden from --help.
    OptionUsage& out = usage.options.emplace_back();
    out.help = option->get_description();
    out.choices = choices_of(*option);
    out.required = option->get_required();
    out.positional = option->get_positional();
    out.name = out.positional ? option->get_name(true) : "--" + option->get_lnames().front();
    if (out.positional) out.repeated = option->get_expected_max() > 1;
    else if (option->get_type_size() > 0) out.value = option->get_type_name();
  }
  return usage;
}

Usage full_usage(CLI::App& app) {
  Usage usage{usage_of(app)};
  for (CLI::App* command : app.get_subcommands([](const CLI::App*) { return true; }))
    usage.push_back(usage_of(*command));
  return usage;
}

int dispatch(const CLI::App& app, const CommandLine& w) {
  const std::string name = app.get_subcommands().front()->get_name();
  // The window builds in the background instead.
  if (const std::string command = library::build_command(); !command.empty() && name != "open")
    catalog::set_builder(library::blocking_builder(command));
  if (name == "run") return run_lab_command(w.run);
  if (name == "labs") return list_labs(w.labs);
  if (name == "explain") return explain_term(w.explain);
  if (name == "show") return show_run(w.show);
  if (name == "export") return export_run(w.export_run);
  if (name == "replay") return replay_run(w.replay);
  if (name == "sql") return run_sql(w.sql);
  if (name == "check") return check_history_file(w.check);
  if (name == "desk") return run_desk(w.desk);
  if (name == "fuzz") return run_fuzzer(w.fuzz);
  if (name == "cache-sim") return run_cache_sim(w.cache_sim);
  if (name == "sweep") return run_sweep_command(w.sweep);
  if (name == "merge") return merge_sweeps(w.merge);
  if (name == "maelstrom-node") return run_maelstrom_node(w.maelstrom_node);
  if (name == "compare") return compare_paths(w.compare);
  if (name == "shrink") return shrink_run(w.shrink);
  if (name == "whatif") return run_what_if(w.whatif);
  if (name == "bisect") return bisect_run(w.decided);
  if (name == "review") return review_designs(w.review);
  if (name == "advise") return advise_designs(w.advise);
  if (name == "new-family") return create_family(w.new_family);
  if (name == "open") return window::run_window(w.window);
  return take_screenshot(w.shot);
}

// If a standard descriptor is closed at startup, the next opened file would take its place and
// receive our output.
void open_standard_files() {
  for (int file = 0; file <= 2; ++file)
    if (::fcntl(file, F_GETFD) < 0) ::open("/dev/null", file == 0 ? O_RDONLY : O_WRONLY);
}

// A closed pipe (`| head`) is not an error, but a full disk is.
int flush_output(int code) {
  const bool written = static_cast<bool>(std::cout.flush()) && std::fflush(stdout) == 0;
  if (written) return code;
  struct pollfd out {
    STDOUT_FILENO, POLLOUT, 0
  };
  const bool nobody_reads = ::poll(&out, 1, 0) > 0 && (out.revents & POLLERR) != 0;
  return nobody_reads ? code : report_error(kCannotWrite, "cannot write to standard output");
}

int parse_and_dispatch(int argc, const char* const* argv) {
  CLI::App app{"Faultline: a lab for the mechanisms of distributed systems.", "faultline"};
  app.set_version_flag("--version", app::program_version());
  app.require_subcommand(0, 1);
  app.get_formatter()->column_width(26);
  app.footer(
      "Run `faultline SUBCOMMAND --help` for details.\n\nExample:\n  faultline run raft-elections");
  CommandLine arguments;
  add_subcommands(app, arguments);
  // Internal commands for shell completion, installation, other machines, and the `run` script of a new family.
  const std::string_view first = argc > 1 ? argv[1] : "";
  if (first == "__complete") return print_completions(full_usage(app), {argv + 2, argv + argc});
  if (first == "__manual") return print_man_page(full_usage(app));
  if (first == "__job" && argc == 3) return run_cluster_job(argv[2]);
  if (first == "__engine-folder") {
    std::cout << catalog::engine_library_folder() << "\n";
    return kValid;
  }
  try {
    app.parse(argc, argv);
  } catch (const CLI::Success& asked) {  // --help, --version
    return app.exit(asked);
  } catch (const CLI::ParseError& error) {
    return report_error(kUsage, format_parse_error(app, error));
  }
  if (app.get_subcommands().empty()) return window::run_window(arguments.window);
  return dispatch(app, arguments);
}

}  // namespace

int main(int argc, const char* const* argv) {
  open_standard_files();
  // Ignore a reader that exits early, so that the recording is still finished.
  std::signal(SIGPIPE, SIG_IGN);
  try {
    return flush_output(parse_and_dispatch(argc, argv));
  } catch (const catalog::LibraryNotReady& error) {
    return report_error(kBroken, error.what());
  } catch (const std::exception& error) {
    return report_error(kBroken, std::string("internal error: ") + error.what());
  }
}

}  // namespace cli
