// Tab completion for the word being typed.
#include <algorithm>
#include <iostream>

#include "app/cli/cli.h"
#include "app/cli/usage.h"
#include "labs/engine/catalog/fuzz_targets.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/catalog/libraries.h"
#include "labs/gateways/gateways.h"

namespace cli {
namespace {

struct CompletionPrinter {
  std::string typed;
  std::string prefix;  // The part of the word before `typed`: `--theme=`.

  void print_if_matches(std::string_view word, std::string_view help = "") const {
    if (!word.starts_with(typed)) return;
    std::string line(help);
    std::replace(line.begin(), line.end(), '\n', ' ');
    std::cout << prefix << word << '\t' << line << '\n';
  }
  void request_file_completion(const std::string& endings = "") const {
    std::cout << '*' << endings << '\n';
  }
};

void complete_lab(const CompletionPrinter& out) {
  for (const auto& lab : catalog::lab_files()) {
    const auto title = lab.text.substr(0, lab.text.find('\n'));  // `# Losing the leader`
    out.print_if_matches(lab.name, title.substr(title.find(' ') + 1));
  }
}

// The lab's node kinds, or all kinds if the lab is unknown.
std::vector<const world::Kind*> node_kinds(const std::string& lab) {
  std::vector<const world::Kind*> kinds;
  try {
    for (const auto& group : catalog::load_lab(lab).system.groups)
      if (!std::ranges::contains(kinds, group.kind)) kinds.push_back(group.kind);
  } catch (const guide::BadLab&) {
    return catalog::kinds();
  }
  return kinds;
}

std::vector<std::string> suggested_setting_values(const core::SettingInfo& setting) {
  if (setting.type == core::SettingInfo::Type::toggle) return {"on", "off"};
  if (!setting.choices.empty() || setting.initial.empty()) return setting.choices;
  return {setting.initial};
}

// In three steps, because there are hundreds of settings: `raft.`, `raft.pre_vote=`,
// `raft.pre_vote=on`.
void complete_setting(const CompletionPrinter& out, const std::string& lab) {
  for (const auto* kind : node_kinds(lab)) {
    if (!out.typed.starts_with(kind->name + ".")) {
      out.print_if_matches(kind->name + ".", kind->help);
      continue;
    }
    for (const auto& setting : kind->settings) {
      const std::string name = kind->name + "." + setting.name + "=";
      if (!out.typed.starts_with(name)) {
        out.print_if_matches(name, setting.help);
        continue;
      }
      for (const auto& value : suggested_setting_values(setting))
        out.print_if_matches(name + value);
    }
  }
}

void complete_flaw(const CompletionPrinter& out, const std::string& target) {
  try {
    if (const auto* mechanism = catalog::find_fuzz_target(target))
      for (const auto& flaw : mechanism->flaws) out.print_if_matches(flaw);
  } catch (const catalog::LibraryNotReady&) {
    // Completion never builds a family.
  }
}

// `target`: the subcommand's first argument. It determines a lab's settings or a mechanism's flaws.
void complete_option_value(const CompletionPrinter& out, const OptionUsage& option,
                           const std::string& target) {
  for (const auto& choice : option.choices) out.print_if_matches(choice);
  if (option.value == "K=V" || option.value == "K=V,V") complete_setting(out, target);
  if (option.value == "FILE" || option.value == "FILES" || option.value == "PATH")
    out.request_file_completion();
  if (option.value == "FOLDER") out.request_file_completion("/");
  if (option.value == "THEME") out.request_file_completion("toml");
  if (option.value == "GATEWAY")
    for (const auto& protocol : gateways::protocols()) out.print_if_matches(protocol.name);
  if (option.value == "FLAW") complete_flaw(out, target);
}

void complete_argument(const CompletionPrinter& out, const std::string& name) {
  if (name == "lab" || name == "what") complete_lab(out);
  if (name == "lab") out.request_file_completion("md");
  if (name == "what") out.request_file_completion("run|md");
  if (name == "run" || name == "runs") out.request_file_completion("run");
  if (name == "history" || name == "trace") out.request_file_completion();
  if (name == "folders") out.request_file_completion("/");
  if (name == "mechanism")
    for (const std::string& target : catalog::fuzz_target_names()) out.print_if_matches(target);
}

const OptionUsage* find_option(const CommandUsage& command, const std::string& name) {
  for (const auto& option : command.options)
    if (!option.positional && option.name == name) return &option;
  return nullptr;
}

// The positional argument after `given` others; null if the subcommand takes no more.
const OptionUsage* next_positional(const CommandUsage& command, std::size_t given) {
  for (const auto& option : command.options)
    if (option.positional && (given-- == 0 || option.repeated)) return &option;
  return nullptr;
}

// The context set by the preceding words.
struct CompletionContext {
  const CommandUsage* command = nullptr;
  const OptionUsage* option = nullptr;  // Its value comes next.
  std::vector<std::string> arguments;
};

CompletionContext parse_context(const Usage& usage, const std::vector<std::string>& arguments) {
  CompletionContext context;
  context.command = &usage.front();
  for (std::size_t i = 0; i + 1 < arguments.size(); ++i) {
    const std::string& word = arguments[i];
    if (context.option != nullptr) {
      context.option = nullptr;
    } else if (word.starts_with("-")) {
      const auto* option = find_option(*context.command, word);
      if (option != nullptr && !option->value.empty()) context.option = option;
    } else if (context.command == &usage.front()) {
      for (const auto& command : usage)
        if (command.name == word) context.command = &command;
    } else {
      context.arguments.push_back(word);
    }
  }
  return context;
}

}  // namespace

int print_completions(const Usage& usage, const std::vector<std::string>& arguments) {
  const std::string word = arguments.empty() ? "" : arguments.back();
  const CompletionContext context = parse_context(usage, arguments);
  const CommandUsage& command = *context.command;
  const std::string target = context.arguments.empty() ? "" : context.arguments.front();
  const CompletionPrinter out{word, ""};
  const auto equals = word.find('=');
  if (context.option != nullptr) {
    complete_option_value(out, *context.option, target);
  } else if (word.starts_with("-") && equals != std::string::npos) {
    if (const auto* option = find_option(command, word.substr(0, equals)))
      complete_option_value({word.substr(equals + 1), word.substr(0, equals + 1)}, *option, target);
  } else if (word.starts_with("-")) {
    for (const auto& option : command.options)
      if (!option.positional) out.print_if_matches(option.name, option.help);
  } else if (&command == &usage.front()) {
    for (std::size_t i = 1; i < usage.size(); ++i)
      out.print_if_matches(usage[i].name, usage[i].help);
  } else if (const auto* argument = next_positional(command, context.arguments.size())) {
    complete_argument(out, argument->name);
  }
  return kValid;
}

}  // namespace cli
