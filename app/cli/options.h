// What the declarations of all subcommands share.
#pragma once
#include <CLI/CLI.hpp>
#include <algorithm>

#include "app/cli/subcommands.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace cli {

// The validator's name holds the choices, one per line; choices_of() reads them from there.
inline CLI::Validator choice_validator(std::vector<std::string> choices) {
  std::string name;
  for (const auto& word : choices) name += word + "\n";
  return CLI::Validator(
      [choices](const std::string& word) {
        if (std::ranges::contains(choices, word)) return std::string();
        return "takes " + strings::join_list(choices, "or") + ", not `" + word + "`" +
               did_you_mean(word, choices, "");
      },
      "", name);
}

template <class T>
CLI::Validator number_validator(const char* expected, T least) {
  return CLI::Validator(
      [expected, least](const std::string& word) {
        T value{};
        if (core::parse(word, value) && value >= least) return std::string();
        return std::string("takes ") + expected + ", not `" + word + "`";
      },
      "");
}

inline CLI::App* add_subcommand(CLI::App& app, const char* name, const char* help,
                                const char* example) {
  auto* sub = app.add_subcommand(name, help);
  sub->footer(std::string("Example:\n  ") + example);
  return sub;
}

// A repeatable option with one value each time, so `--set a.b=c LAB` does not consume the lab.
inline CLI::Option* make_repeatable(CLI::Option* option) { return option->allow_extra_args(false); }

// Every command that writes files has this flag.
inline void add_force_flag(CLI::App& command, bool& force,
                           const char* help = "Overwrite existing files, but never an input") {
  command.add_flag("--force", force, help);
}

void add_design_subcommands(CLI::App& app, CommandLine& arguments);

}  // namespace cli
