#include "app/cli/subcommands.h"

#include <CLI/CLI.hpp>
#include <algorithm>

#include "app/cli/options.h"
#include "app/cli/text/terminal_escape.h"
#include "app/cli/usage.h"
#include "app/window/platform/animation_export.h"
#include "app/window/widgets/theme_file.h"
#include "labs/analysis/desk/run_script.h"
#include "labs/engine/record/run_store.h"
#include "labs/gateways/gateways.h"
#include "labs/gateways/maelstrom/maelstrom_workloads.h"
#include "labs/output/exports/exports.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace cli {

std::string did_you_mean(const std::string& word, const std::vector<std::string>& choices,
                         const std::string& otherwise) {
  const std::string near = core::closest_match(word, choices);
  return near.empty() ? otherwise : ", did you mean `" + near + "`?";
}

namespace {

// A built-in theme or a valid theme file.
CLI::Validator theme_validator() {
  const CLI::Validator built_in = choice_validator({"dark", "light", "high contrast"});
  return CLI::Validator(
      [built_in](const std::string& word) {
        if (!window::is_theme_path(word)) return built_in(word);
        try {
          window::load_theme(word);
          return std::string();
        } catch (const window::ThemeError& why) {
          return std::string("cannot be used: ") + why.what();
        }
      },
      "", built_in.get_name());
}

void add_machine_options(CLI::App& command, MachineArguments& a) {
  command.add_option("--on", a.on, "Where to run: local, slurm, or ssh:HOST,HOST")
      ->type_name("WHERE");
  command
      .add_option("--jobs", a.jobs,
                  "Parallel runs (default: one per core); with --on, the number of jobs")
      ->type_name("N")
      ->check(number_validator<std::uint32_t>("a positive integer", 1));
}

void add_run_subcommand(CLI::App& app, RunArguments& a) {
  auto* run = add_subcommand(
      app, "run", "Run a lab without a window. Exit 0: all conditions met, no invariant violated.",
      "faultline run raft-losing-the-leader --seed 7 --set raft.pre_vote=off --record /tmp/a.run");
  run->add_option("lab", a.lab, "A lab's name (`faultline labs` lists them), or a lab file")
      ->type_name("")
      ->required();
  run->add_option("--world", a.world, "simulated, or loopback (real sockets and real time)")
      ->type_name("WORLD")
      ->check(choice_validator({"simulated", "loopback"}));
  run->add_option("--seed", a.seed, "Random seed; each seed gives a different run")
      ->type_name("N")
      ->check(number_validator<std::uint64_t>("a non-negative integer", 0))
      ->each([&a](const std::string&) { a.has_seed = true; });
  run->add_option("--for", a.length, "End the run at this time, such as 30s")
      ->type_name("TIME")
      ->check(number_validator<core::Duration>("a duration such as 30s", core::Duration(1)));
  make_repeatable(
      run->add_option("--set", a.settings, "Override a setting: KIND.SETTING=VALUE (repeatable)"))
      ->type_name("K=V");
  run->add_option("--script", a.script, "Read commands from this file instead of the lab")
      ->type_name("FILE");
  run->add_option("--record", a.record, "Record the run to this file")->type_name("FILE");
  add_force_flag(*run, a.force);
  run->add_option("--record-limit", a.record_limit,
                  "Limit the file's size by dropping the oldest events; events near\nbookmarks are "
                  "dropped last")
      ->type_name("SIZE")
      ->check(
          number_validator<std::uint64_t>("a size of at least 4MiB", record::RunStore::kMinLimit));
  run->add_option(
         "--level", a.level,
         "What to record: bodies (all), events (no message bodies), outline (metrics and notes)")
      ->type_name("LEVEL")
      ->check(choice_validator({"bodies", "events", "outline"}));
  run->add_option("--memory", a.memory,
                  "Approximate memory limit for a recorded run, such as 512MiB")
      ->type_name("SIZE")
      ->check(number_validator<std::uint64_t>("a size of at least 4MiB", 4u << 20));
  run->add_option("--speed", a.speed, "Multiple of real time (default: as fast as possible)")
      ->type_name("X")
      ->check(number_validator<double>("a number above 0, such as 0.5", 1e-6));
  run->add_flag("--watch-only", a.watch_only, "Do not run the lab's commands");
  run->add_option(
         "--challenge", a.challenge,
         "Play the lab's Nth challenge instead of its steps, using its solution or\n--script")
      ->type_name("N")
      ->check(number_validator<std::uint64_t>("a positive integer", 1));
  std::string choices;
  for (const auto& protocol : gateways::protocols())
    choices += (choices.empty() ? "" : ", ") + protocol.name;
  make_repeatable(
      run->add_option("--gateway", a.gateways,
                      "Accept real clients, on 127.0.0.1 only: PROTOCOL, PROTOCOL:PORT,\n"
                      "PROTOCOL@CLIENT. The lab's steps are skipped and the run lasts\n"
                      "until Ctrl-C or --for. Protocols:\n" +
                          choices + ".\nClient limits are settings: --set gateway.memory=64MiB"))
      ->type_name("GATEWAY");
}

// Wraps a list that is too long for the terminal.
std::string wrap_list(std::string text) {
  if (text.size() > 80) text[text.rfind(' ', 80)] = '\n';
  return text;
}

void add_export_subcommand(CLI::App& app, ExportArguments& a) {
  std::vector<std::string> format_names;
  for (const auto& format : exports::formats()) format_names.emplace_back(format.name);
  format_names.emplace_back(kPicture);
  format_names.emplace_back(window::kAnimationFormat.name);
  auto* out = add_subcommand(app, "export", "Export a run for use in other tools.",
                             "faultline export /tmp/a.run --format json --out /tmp/a.jsonl");
  out->add_option("run", a.path, "A run file or, for sqlite, the folder of a sweep")
      ->type_name("")
      ->required();
  out->add_option("--format", a.format, wrap_list(strings::join_list(format_names, "or")))
      ->type_name("FORMAT")
      ->check(choice_validator(format_names));
  out->add_option("--out", a.out, "Output file, or folder for csv")->type_name("PATH")->required();
  out->add_option("--from", a.from, "Start of the time range to export, such as 1.9s")
      ->type_name("TIME")
      ->check(number_validator<core::Duration>("a duration such as 30s", core::Duration(0)));
  out->add_option("--to", a.to, "End of the time range")
      ->type_name("TIME")
      ->check(number_validator<core::Duration>("a duration such as 30s", core::Duration(0)));
  out->add_option(
         "--metric", a.metric,
         "Comma-separated metrics to draw: for plot, or for png instead of the\nspace-time diagram")
      ->type_name("NAMES");
  add_force_flag(*out, a.force);
}

void add_replay_subcommand(CLI::App& app, ReplayArguments& a) {
  auto* replay = add_subcommand(
      app, "replay",
      "Replay a run from its file. Exit 0: identical events, 1: different, 2: cannot be replayed.",
      "faultline replay /tmp/a.run");
  replay->add_option("run", a.path, "A run file")->type_name("")->required();
  replay
      ->add_option("--record", a.record,
                   "Run it again with this version into a new file, without comparing")
      ->type_name("FILE");
  add_force_flag(*replay, a.force);
}

void add_sql_subcommand(CLI::App& app, SqlArguments& a) {
  auto* sql = app.add_subcommand(
      "sql", "Query a run file with read-only SQL. Without a query, describe the available views.");
  sql->footer(
      sql_help_text() +
      "\nExample:\n  faultline sql /tmp/a.run 'select kind, count(*) from events group by kind'");
  sql->add_option("run", a.path, "A run file")->type_name("")->required();
  sql->add_option("question", a.question, "One SELECT over the views below")->type_name("");
  sql->add_flag("--csv", a.csv, "Output CSV");
  sql->add_flag("--json", a.json, "Output a JSON array, one object per row");
  sql->add_option("--seconds", a.seconds, "Timeout in seconds")
      ->type_name("N")
      ->check(number_validator<std::uint64_t>("a positive integer", 1));
}

void add_desk_subcommand(CLI::App& app, DeskArguments& a) {
  auto* out = add_subcommand(
      app, "desk", "Run transactions step by step, side by side, at each isolation level.",
      "faultline desk G2-item --level snapshot");
  std::vector<std::string> levels;
  for (const desk::IsolationLevel& level : desk::kLevels) levels.emplace_back(level.name);
  out->add_option(
         "what", a.what,
         "An anomaly such as G2-item, or a file with one step per line, such as `T1 put x 11`\n"
         "(default: a table of all anomalies and levels)")
      ->type_name("");
  out->add_option("--level", a.level, "Use only this level: " + strings::join_list(levels, "or"))
      ->type_name("LEVEL")
      ->check(choice_validator(levels));
}

void add_misc_commands(CLI::App& app, CommandLine& w) {
  add_subcommand(app, "labs", "List the labs.", "faultline labs --map")
      ->add_flag("--map", w.labs.map, "Show as a course: levels, durations and prerequisites");
  add_subcommand(app, "explain", "Show a mechanism's reference page, or define a term.",
                 "faultline explain quorum")
      ->add_option("term", w.explain.words, "Such as `cache` or `split brain`; none: list them all")
      ->type_name("");
  auto* show = add_subcommand(app, "show", "Summarize a run file.", "faultline show /tmp/a.run");
  show->add_option("run", w.show.path, "A run file (`faultline run LAB --record FILE` creates one)")
      ->type_name("")
      ->required();
  show->add_flag("--lab", w.show.lab, "Print only the text of the run's lab");
  add_export_subcommand(app, w.export_run);
  add_replay_subcommand(app, w.replay);
  add_sql_subcommand(app, w.sql);
  auto* check = add_subcommand(
      app, "check",
      "Check a history of client operations. Exit 0: guarantees hold, 1: violated, 2: unknown.",
      "faultline check /tmp/a.run --guarantee causal,read-your-writes");
  check
      ->add_option("history", w.check.path, "A run file, Jepsen's EDN, or porcupine's text formats")
      ->type_name("")
      ->required();
  check
      ->add_option(
          "--guarantee", w.check.promises,
          "Comma-separated: linearizable, serializable, lossless, ... (see the manual), or all")
      ->type_name("GUARANTEES");
  check
      ->add_option("--model", w.check.model,
                   "register, cas-register, kv, mutex, multi-register; for transactions "
                   "list-append, rw-register.\n"
                   "Default: the one that fits the operations")
      ->type_name("MODEL");
  check->add_flag("--json", w.check.json,
                  "Output JSON: a verdict per guarantee, with the operations that prove it");
  check->add_flag("--dot", w.check.dot, "Print each anomaly's transactions as a Graphviz graph");
  check->add_option("--seconds", w.check.seconds, "Timeout in seconds; the verdict is then unknown")
      ->type_name("N")
      ->check(number_validator<std::uint64_t>("a non-negative integer", 0));
  add_desk_subcommand(app, w.desk);
  auto* fuzz = add_subcommand(
      app, "fuzz", "Search a mechanism for bugs across seeds and faults. Exit 1: a bug was found.",
      "faultline fuzz raft --seeds 1..1000 --flaw no_sessions");
  fuzz->add_option("mechanism", w.fuzz.mechanism,
                   "A mechanism such as raft, a template such as shop, or the file of a system")
      ->type_name("")
      ->required();
  fuzz->add_option("--seeds", w.fuzz.seeds, "A range of seeds, or a single seed")
      ->type_name("A..B");
  make_repeatable(fuzz->add_option("--flaw", w.fuzz.flaws, "Enable a known bug (repeatable)"))
      ->type_name("FLAW");
  fuzz->add_option("--guarantee", w.fuzz.promise,
                   "For a system: also search for a run that breaks this, such as linearizable")
      ->type_name("GUARANTEES");
  fuzz->add_option("--lie", w.fuzz.lie, "Make one node lie: silent, equivocate, forge or replay")
      ->type_name("HOW");
  fuzz->add_option("--save", w.fuzz.save,
                   "Save failures to this folder as lab files (default: `found`)")
      ->type_name("FOLDER");
  add_force_flag(*fuzz, w.fuzz.force,
                 "Overwrite a saved failure instead of taking the next free name");
  add_machine_options(*fuzz, w.fuzz.machines);
  fuzz->add_flag("--list-flaws", w.fuzz.list_flaws, "List the known bugs");
}

void add_cache_sim(CLI::App& app, CacheSimArguments& a) {
  auto* sim =
      add_subcommand(app, "cache-sim", "Compare replacement policies on a trace of requests.",
                     "faultline cache-sim /tmp/a.trace --policy lru,s3-fifo --size 1000,10%");
  sim->add_option("trace", a.path, "One key per line, or CSV time,key,size; - reads standard input")
      ->type_name("")
      ->required();
  sim->add_option("--policy", a.policies,
                  "Comma-separated: fifo, clock, lru, lfu, arc, s3-fifo, sieve, w-tinylfu, or all")
      ->type_name("POLICIES");
  sim->add_option(
         "--size", a.sizes,
         "Comma-separated: object counts, bytes such as 64MiB, or percentages of the footprint")
      ->type_name("SIZES")
      ->required();
  sim->add_flag("--json", a.json, "Output JSON");
}

void add_sweep_subcommands(CLI::App& app, CommandLine& w) {
  const char* const metrics =
      "Comma-separated table columns: metrics, or totals such as `operations ok`";
  const char* const force = "Replace a different sweep in that folder";
  SweepArguments& a = w.sweep;
  auto* sweep = add_subcommand(
      app, "sweep",
      "Run a lab over many seeds for every combination of settings. Resumes if interrupted.",
      "faultline sweep raft-elections --seeds 1..5 --set "
      "raft.election_timeout=150ms..155ms,150ms..300ms "
      "--record /tmp/s");
  sweep->add_option("lab", a.lab, "A lab's name (`faultline labs` lists them), or a lab file")
      ->type_name("")
      ->required();
  sweep->add_option("--seeds", a.seeds, "Seeds for each combination: a range, or a single seed")
      ->type_name("A..B");
  make_repeatable(
      sweep->add_option(
          "--set", a.settings,
          "KIND.SETTING=VALUE,VALUE (repeatable); write a comma inside a value as `\\,`"))
      ->type_name("K=V,V");
  sweep->add_option("--for", a.length, "End each run at this time, such as 30s")
      ->type_name("TIME")
      ->check(number_validator<core::Duration>("a duration such as 30s", core::Duration(1)));
  sweep
      ->add_option("--record", a.record, "Results folder; runs already completed there are skipped")
      ->type_name("FOLDER")
      ->required();
  add_force_flag(*sweep, a.force, force);
  sweep->add_option("--keep", a.keep, "Which run files to keep: failed, all or none")
      ->type_name("WHICH")
      ->check(choice_validator({"failed", "all", "none"}));
  add_machine_options(*sweep, a.machines);
  sweep->add_option("--shard", a.shard, "Run only one shard, such as 2/4 for the second of four")
      ->type_name("I/N");
  sweep->add_option("--metric", a.metrics, metrics)->type_name("NAMES");
  sweep->add_flag("--json", a.json, "Output the table as JSON");
  MergeArguments& m = w.merge;
  auto* merge =
      add_subcommand(app, "merge", "Merge the shards of a sweep. Exit 2: runs are missing.",
                     "faultline merge /tmp/s --out /tmp/whole");
  merge->add_option("folders", m.folders, "Folders written by `faultline sweep --record`")
      ->type_name("")
      ->required();
  merge->add_option("--out", m.out, "Folder for the merged results")
      ->type_name("FOLDER")
      ->required();
  add_force_flag(*merge, m.force, force);
  merge->add_option("--metric", m.metrics, metrics)->type_name("NAMES");
  merge->add_flag("--json", m.json, "Output the table as JSON");
}

void add_maelstrom_node(CLI::App& app, MaelstromNodeArguments& a) {
  auto* node = add_subcommand(app, "maelstrom-node",
                              "Run as a node for Jepsen's Maelstrom: one JSON message per line on "
                              "standard input and output.",
                              "faultline maelstrom-node --mechanism raft --set raft.read_mode=log");
  node->footer(
      "Maelstrom passes no arguments, so point --bin at a script that ends in `exec faultline "
      "maelstrom-node\n"
      "--mechanism raft`. All state is in memory: a killed node loses it, and must not be "
      "restarted, except\n"
      "with echo and unique-ids. Logs go to standard error.\n\n" +
      node->get_footer());
  node->add_option("--mechanism", a.mechanism,
                   "raft, paxos, multi-leader (for g-set), broadcast, gossip, echo or unique-ids")
      ->type_name("NAME")
      ->check(choice_validator(gateways::maelstrom_mechanisms()));
  make_repeatable(node->add_option("--set", a.settings, "MECHANISM.SETTING=VALUE (repeatable)"))
      ->type_name("K=V");
}

void add_compare_commands(CLI::App& app, CommandLine& w) {
  WhatIfArguments& what_if = w.whatif;
  auto* whatif =
      add_subcommand(app, "whatif", "Repeat a run with one change and compare the results.",
                     "faultline whatif /tmp/a.run --at 2s --do 'crash leader' --record /tmp/b.run");
  whatif->add_option("run", what_if.path, "A run file from a simulated run")
      ->type_name("")
      ->required();
  whatif->add_option("--at", what_if.at, "When to run the --do command, such as 2s")
      ->type_name("TIME")
      ->check(number_validator<core::Duration>("a duration such as 30s", core::Duration(0)));
  whatif
      ->add_option("--do", what_if.command,
                   "Add a command, such as 'crash leader'; with --without,\nreplace that command")
      ->type_name("COMMAND");
  whatif->add_option("--without", what_if.without, "Omit the run's Nth command, counting from 1")
      ->type_name("N")
      ->check(number_validator<std::uint64_t>("a positive integer", 1));
  whatif
      ->add_option("--set", what_if.setting, "Change a setting from the start: KIND.SETTING=VALUE")
      ->type_name("K=V");
  whatif->add_option("--record", what_if.record, "Record the changed run to this file")
      ->type_name("FILE");
  add_force_flag(*whatif, what_if.force);
  whatif->add_flag("--all", what_if.all, "Include unchanged values");
  whatif->add_flag("--json", what_if.json, "Output JSON");
  CompareArguments& a = w.compare;
  auto* compare = add_subcommand(
      app, "compare",
      "Show how runs differ and where they diverge; for sweeps, which differences are significant.",
      "faultline compare /tmp/a.run /tmp/b.run --align 'leader elected'");
  compare
      ->add_option(
          "runs", a.paths,
          "Run files, folders from `faultline sweep --record`, or single cells such as /tmp/s#2")
      ->type_name("")
      ->required();
  compare
      ->add_option("--align", a.align,
                   "Align the runs at: start, parting, `first command`,\n"
                   "`first partition`, `leader elected`, or the first event matching a filter")
      ->type_name("EVENT");
  compare->add_flag("--luck", a.luck,
                    "Repeat the runs with ten other seeds, to tell whether a difference is luck,\n"
                    "or whether a single run is typical");
  compare
      ->add_option("--out", a.out,
                   "Write the comparison of run files as a report (.html) or a table (.csv)")
      ->type_name("FILE");
  compare->add_option("--headline", a.headline, "Your own headline, in place of the generated one")
      ->type_name("SENTENCE");
  add_force_flag(*compare, a.force);
  compare->add_flag("--all", a.all, "Include unchanged values");
  compare->add_flag("--json", a.json, "Output JSON");
}

void add_rerun_commands(CLI::App& app, CommandLine& w) {
  const char* const simulated = "A run file from a simulated run";
  const auto jobs = [](CLI::App* sub, unsigned& count) {
    sub->add_option("--jobs", count, "Number of parallel runs (default: one per core)")
        ->type_name("N")
        ->check(number_validator<std::uint32_t>("a positive integer", 1));
  };
  auto* shrink = add_subcommand(
      app, "shrink",
      "Reduce a run's commands to those needed to reproduce its violation. Exit 2: no violation.",
      "faultline shrink /tmp/broken.run --out /tmp/short.txt");
  shrink->add_option("run", w.shrink.path, simulated)->type_name("")->required();
  shrink
      ->add_option("--guarantee", w.shrink.promises,
                   "Check a client guarantee, such as linearizable, instead of an invariant")
      ->type_name("GUARANTEES");
  shrink->add_option("--out", w.shrink.out, "Write the script to this file")->type_name("FILE");
  shrink->add_option("--record", w.shrink.record, "Record the reduced run to this file")
      ->type_name("FILE");
  add_force_flag(*shrink, w.shrink.force);
  BisectArguments& d = w.decided;
  auto* decided = add_subcommand(
      app, "bisect",
      "Find the point after which a run's failure was inevitable, whatever the seed.",
      "faultline bisect /tmp/broken.run --seeds 20 --points 8");
  decided->add_option("run", d.path, simulated)->type_name("")->required();
  decided
      ->add_option(
          "--condition", d.condition,
          "What counts as failure: `violation`, or a lab condition checked at the end of the run")
      ->type_name("CONDITION");
  decided->add_option("--seeds", d.seeds, "Number of seeds to try from each point")
      ->type_name("N")
      ->check(number_validator<std::uint64_t>("a positive integer", 1));
  decided->add_option("--points", d.points, "Number of points, evenly spaced over the run")
      ->type_name("K")
      ->check(number_validator<std::uint64_t>("a positive integer", 1));
  jobs(decided, d.jobs);
  decided->add_flag("--json", d.json, "Output JSON");
}

void add_new_family(CLI::App& app, NewFamilyArguments& a) {
  add_subcommand(app, "new-family",
                 "Start your own mechanism: write a working one, with a lab and a test, to ./NAME.",
                 "faultline new-family my-ring")
      ->add_option("name", a.name, "Lowercase words joined by hyphens")
      ->type_name("")
      ->required();
}

void add_window_options(CLI::App& app, CommandLine& w) {
  // For tests: see app/window/platform/state_file.h.
  app.add_option("--state", w.window.state)->group("");
  const char* const theme = "dark, light, `high contrast`, or a theme file (.toml)";
  app.add_option("--theme", w.window.theme,
                 std::string("Set and remember the window's theme: ") + theme)
      ->type_name("THEME")
      ->check(theme_validator());
  auto* open = add_subcommand(
      app, "open", "Open a lab or a run file in the window. With no subcommand, the gallery opens.",
      "faultline open raft-elections");
  open->add_option("what", w.window.open,
                   "A lab name, lab file, run file or sweep folder (default: the gallery)")
      ->type_name("");
  open->add_option("--theme", w.window.theme, theme)->type_name("THEME")->check(theme_validator());
  ScreenshotArguments& a = w.shot;
  auto* shot =
      add_subcommand(app, "shot", "Render the window to an image, without a display.",
                     "faultline shot raft-elections --at 12s --panel topology --out /tmp/a.png");
  shot->add_option("lab", a.lab,
                   "A lab name, lab file, run file or sweep folder (default: the gallery)")
      ->type_name("");
  shot->add_option("--script", a.script, "Read commands from this file")->type_name("FILE");
  shot->add_option("--at", a.at, "The time to show, such as 12s")->type_name("TIME");
  shot->add_option("--step", a.step, "Play the lab up to the explanation of this step")
      ->type_name("N")
      ->check(number_validator<std::uint64_t>("a positive integer", 1))
      ->excludes("--script", "--at");
  shot->add_option(
          "--panel", a.panel,
          "Draw one panel (topology), open a dialog (palette), or hide the guide (free-play)")
      ->type_name("NAME")
      ->check(choice_validator({"topology",  "plots",    "space-time", "requests", "events",
                                "inspector", "guide",    "settings",   "checks",   "bookmarks",
                                "sql",       "scrubber", "palette",    "help",     "preferences",
                                "export",    "new",      "desk",       "edit",     "what if",
                                "chance",    "sweep",    "runs",       "design",   "free-play"}));
  shot->add_option("--select", a.select, "A node to select, such as S1")->type_name("NODE");
  shot->add_option("--event", a.event, "An event to select, by its number in the event list")
      ->type_name("N")
      ->check(number_validator<std::uint64_t>("a positive integer", 1));
  shot->add_option("--from", a.from, "Start of the time range to show, such as 1.9s")
      ->type_name("TIME");
  shot->add_option("--to", a.to, "End of the time range")->type_name("TIME");
  shot->add_option("--compare", a.compare, "Two or more run files to compare, instead of a lab")
      ->type_name("FILES");
  shot->add_option("--size", a.size, "Width and height in pixels")->type_name("WxH");
  shot->add_option("--scale", a.scale, "0.75 to 2.5")
      ->type_name("X")
      ->check(CLI::Validator(CLI::Range(0.75, 2.5)).description(""));
  shot->add_option("--theme", a.theme, theme)->type_name("THEME")->check(theme_validator());
  shot->add_option("--seed", a.seed, "Random seed; each seed gives a different run")
      ->type_name("N")
      ->check(number_validator<std::uint64_t>("a non-negative integer", 0))
      ->each([&a](const std::string&) { a.has_seed = true; });
  make_repeatable(
      shot->add_option("--set", a.settings, "Override a setting: KIND.SETTING=VALUE (repeatable)"))
      ->type_name("K=V");
  shot->add_option("--out", a.out, "The image file to write")->type_name("FILE")->required();
  add_force_flag(*shot, a.force);
}

}  // namespace

void add_subcommands(CLI::App& app, CommandLine& arguments) {
  add_run_subcommand(app, arguments.run);
  add_misc_commands(app, arguments);
  add_cache_sim(app, arguments.cache_sim);
  add_sweep_subcommands(app, arguments);
  add_maelstrom_node(app, arguments.maelstrom_node);
  add_compare_commands(app, arguments);
  add_rerun_commands(app, arguments);
  add_design_subcommands(app, arguments);
  add_new_family(app, arguments.new_family);
  add_window_options(app, arguments);
}

}  // namespace cli
