// The man page, written in the man(7) macros.
#include <iostream>

#include "app/cli/cli.h"
#include "app/cli/usage.h"
#include "app/version.h"

namespace cli {
namespace {

// Escapes roff markup characters, and sets `quoted` words in bold.
std::string escape_roff(const std::string& text) {
  std::string out;
  bool bold = false;
  for (const char c : text) {
    // It would start a macro.
    if ((c == '.' || c == '\'') && (out.empty() || out.back() == '\n')) out += "\\&";
    if (c == '`') out += (bold = !bold) ? "\\fB" : "\\fR";
    else if (c == '\\') out += "\\e";
    else if (c == '-') out += "\\-";
    else if (c == '\'') out += "\\(aq";
    else if (c == '~') out += "\\(ti";
    else if (c == '^') out += "\\(ha";
    else out += c;
  }
  return out;
}

std::string italic(const std::string& text) { return "\\fI" + escape_roff(text) + "\\fR"; }

void print_entry(const std::string& term, const std::string& help) {
  std::cout << ".TP\n" << term << "\n" << escape_roff(help) << "\n";
}

void print_options(const CommandUsage& command) {
  for (const auto& option : command.options)
    print_entry(option.positional
                    ? italic(option.name)
                    : "\\fB" + escape_roff(option.name) + "\\fR " + italic(option.value),
                option.help);
}

void print_command(const CommandUsage& command) {
  std::cout << ".SS faultline " << escape_roff(command.name);
  for (const auto& option : command.options) {
    if (!option.positional) continue;
    const std::string name = option.name + (option.repeated ? " ..." : "");
    std::cout << " " << italic(option.required ? name : "[" + name + "]");
  }
  std::cout << "\n" << escape_roff(command.help) << "\n";
  print_options(command);
  std::cout << ".PP\n.nf\n" << escape_roff(command.footer) << "\n.fi\n";
}

void print_exit_codes() {
  std::cout << ".SH EXIT STATUS\n";
  const std::pair<int, const char*> codes[] = {
      {kValid, "Success. For commands that check a run: valid."},
      {kInvalid, "Invalid."},
      {kUnknown, "Unknown: not enough information to decide."},
      {kUsage, "Unknown command, lab, option or value. The message suggests the closest match."},
      {kBadData, "A file is damaged."},
      {kBroken, "A bug in Faultline."},
      {kCannotWrite, "A file cannot be written."},
      {kInterrupted, "Interrupted with Ctrl+C."},
  };
  for (const auto& [code, meaning] : codes) print_entry(std::to_string(code), meaning);
}

}  // namespace

int print_man_page(const Usage& usage) {
  const CommandUsage& program = usage.front();
  std::cout << ".TH FAULTLINE 1 \"\" \"" << app::program_version() << "\" \"User Commands\"\n"
            << ".SH NAME\nfaultline \\- run, break and understand distributed systems\n"
            << ".SH SYNOPSIS\n.B faultline\n[\\fIoptions\\fR] [\\fIcommand\\fR]\n"
            << ".SH DESCRIPTION\n"
            << escape_roff(program.help) << "\nWithout a command, the window opens.\n"
            << ".SH OPTIONS\n";
  print_options(program);
  std::cout << ".SH COMMANDS\n";
  for (std::size_t i = 1; i < usage.size(); ++i) print_command(usage[i]);
  print_exit_codes();
  std::cout << ".SH FILES\n";
  print_entry("\\fI$XDG_DATA_HOME/faultline\\fR",
              "Recorded runs and crash reports. The default is `~/.local/share/faultline`.");
  return kValid;
}

}  // namespace cli
