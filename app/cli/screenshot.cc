// `faultline shot LAB`: renders the window to an image, without a display.
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <fstream>
#include <iostream>
#include <iterator>
#include <thread>

#include "app/cli/cli.h"
#include "app/cli/text/terminal_escape.h"
#include "app/version.h"
#include "app/window/platform/headless_shell.h"
#include "app/window/shell/open_file.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/record/run_file.h"
#include "labs/output/exports/atomic_output.h"
#include "labs/text/format.h"
#include "mechanisms/core/text.h"

namespace cli {
namespace {

using session::Session;

// Waits until the world has reached its target time and the run is indexed.
void wait_until_caught_up(const Session& session) {
  for (;;) {
    const auto status = session.status();
    if (!status.trouble.empty()) throw world::BadCommand(status.trouble);
    if (!status.working && status.rebuilding >= 1) return;
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
}

// Gives the step's own commands, and stops where the window would pause to explain it.
void play_step(Session& session) {
  constexpr core::Duration kAftermath = std::chrono::milliseconds(500);
  constexpr core::Duration kReadingTime = std::chrono::seconds(2);
  const auto play = [&](core::Duration time) {
    session.run_until(session.status().now + time);
    wait_until_caught_up(session);
    return session.status();
  };
  wait_until_caught_up(session);
  const bool acts = !session.config().lab.steps[session.config().first_step].commands.empty();
  session::Status status = acts ? play(kReadingTime) : session.status();
  const bool was_violated = status.violated.has_value();
  session.pause_when_step_done(true);
  session.run_step_commands();
  while (!status.guide.step_done && (!status.guide.over || status.guide.doing))
    status = play(std::chrono::seconds(1));
  session.pause_when_step_done(false);
  if (status.violated.has_value() == was_violated) play(kAftermath);
}

std::unique_ptr<Session> make_session(const ScreenshotArguments& a, core::Time at) {
  session::SessionConfig origin;
  origin.lab = catalog::load_lab(a.lab);
  guide::apply_settings(origin.lab.system, a.settings);
  origin.seed = a.has_seed ? a.seed : origin.lab.seed;
  origin.settings = a.settings;
  origin.program = app::program_version();
  if (a.step > origin.lab.steps.size())
    throw world::BadCommand("this lab has " +
                            strings::format_count(origin.lab.steps.size(), "step"));
  if (a.step > 0) origin.first_step = a.step - 1;
  std::vector<world::ScriptLine> script;
  if (!a.script.empty()) {
    std::ifstream in(a.script, std::ios::binary);
    if (!in) throw world::BadCommand("cannot read the script " + a.script);
    script = world::parse_script(std::string(std::istreambuf_iterator<char>(in), {}));
  }
  auto session = std::make_unique<Session>(std::move(origin));
  session->stop_at_violation(false);
  if (a.step > 0) {
    play_step(*session);
    return session;
  }
  core::Time when{};
  for (const auto& line : script) {
    when += line.wait;
    if (when > at) break;
    session->run_until(when);
    wait_until_caught_up(*session);
    session->submit(line.command);
    wait_until_caught_up(*session);
  }
  session->run_until(at);
  wait_until_caught_up(*session);
  return session;
}

// Parses a time argument. Prints an error and returns false if it is invalid.
bool parse_time_option(const char* option, const std::string& text, core::Duration& out) {
  if (core::parse(text, out)) return true;
  report_error(kUsage, std::string(option) + " takes a time such as `12s`, not `" + text + "`");
  return false;
}

constexpr std::string_view kDialogs[] = {"palette", "help", "preferences", "export", "new",
                                         "desk",    "edit", "what if",     "chance", "sweep"};

// Sets up the view as a user would.
void apply_view_options(const ScreenshotArguments& a, core::Duration from, core::Duration to,
                        window::Shell& shell) {
  if (!a.select.empty()) shell.select_node(a.select);
  window::Selection& selection = shell.selection();
  if (a.event > 0) selection.row = a.event - 1;
  if (a.from.empty() && a.to.empty()) return;
  selection.follow = false;
  if (!a.from.empty()) selection.from = core::kStart + from;
  selection.to = a.to.empty() ? selection.from + std::chrono::seconds(10) : core::kStart + to;
}

// In place of a lab, there may be a sweep's folder.
std::vector<std::string> screenshot_inputs(const ScreenshotArguments& a) {
  std::vector<std::string> inputs{a.lab, a.lab + "/sweep.json", a.lab + "/results.jsonl", a.script,
                                  a.theme};
  inputs.insert(inputs.end(), a.compare.begin(), a.compare.end());
  return inputs;
}

}  // namespace

int take_screenshot(const ScreenshotArguments& a) {
  core::Duration at{}, from{}, to{};
  int width = 0, height = 0;
  if (!parse_time_option("--at", a.at.empty() ? "5s" : a.at, at) ||
      (!a.from.empty() && !parse_time_option("--from", a.from, from)) ||
      (!a.to.empty() && !parse_time_option("--to", a.to, to)))
    return kUsage;
  if (!a.to.empty() && to <= from) return report_error(kUsage, "--to must be later than --from");
  if (a.compare.size() == 1 || (!a.compare.empty() && !a.lab.empty()))
    return report_error(kUsage, "--compare takes two or more run files, and no lab");
  if (std::sscanf(a.size.c_str(), "%dx%d", &width, &height) != 2 || width < 100 || height < 100 ||
      width > 8192 || height > 8192)
    return report_error(kUsage, "--size takes a size such as `1600x1000`, not `" + a.size + "`");
  try {
    exports::AtomicOutput out(a.out, {.replace = a.force, .inputs = screenshot_inputs(a)});
    window::HeadlessShell::Setup setup;
    setup.width = width;
    setup.height = height;
    setup.scale = static_cast<float>(a.scale);
    setup.theme = a.theme;
    setup.outside.program = app::program_version();
    window::HeadlessShell screen(std::move(setup));
    if (a.step > 0) screen.shell().preferences.stop_at_violation = false;
    const bool dialog =
        std::find(std::begin(kDialogs), std::end(kDialogs), a.panel) != std::end(kDialogs);
    if (a.panel == "runs") screen.shell().enqueue(window::GoToPage{window::Page::runs});
    else if (a.panel == "design") screen.shell().enqueue(window::OpenDesign{a.lab});
    else if (!dialog && a.panel != "free-play") screen.shell().show_only_panel(a.panel);
    const auto kind = window::kind_of_file(a.lab);
    const bool is_saved_run = kind == window::FileKind::run || kind == window::FileKind::sweep;
    if (is_saved_run) {
      screen.shell().enqueue(window::OpenRun{a.lab});
      screen.draw_until_idle();
      if (!a.at.empty()) screen.shell().enqueue(window::Seek{core::kStart + at});
    }
    if (!a.lab.empty() && !is_saved_run && a.panel != "design")
      screen.shell().open(make_session(a, core::kStart + at));
    if (!a.compare.empty()) screen.shell().enqueue(window::CompareRuns{a.compare});
    if (a.panel == "free-play") screen.shell().enqueue(window::ShowPanel{a.panel});
    apply_view_options(a, from, to, screen.shell());
    screen.draw_until_idle();
    if (a.step > 0) screen.shell().enqueue(window::GoLive{});  // Past any earlier violation.
    // Some dialogs depend on the open run.
    if (dialog) screen.shell().enqueue(window::OpenDialog{a.panel});
    screen.draw_until_idle();
    out.write(window::encode_png(screen.stage().picture()));
    out.finish();
    std::cout << "image written to " << escape_line(a.out) << "\n";
    return kValid;
  } catch (const record::StoreError& error) {
    return report_error(kCannotWrite, error.what());
  } catch (const guide::BadLab& bad) {
    return report_error(kUsage, bad.what());
  } catch (const world::BadCommand& bad) {
    return report_error(kUsage, bad.what());
  }
}

}  // namespace cli
