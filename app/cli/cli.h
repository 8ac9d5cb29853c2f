// The command line: `faultline SUBCOMMAND`. cli.cc parses the arguments; each subcommand is a
// function in its own file.
#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace record {
class Recording;
}

namespace cli {

// Exit codes. Verdicts follow Jepsen (valid, invalid, unknown); usage and data errors follow
// sysexits.h.
inline constexpr int kValid = 0, kInvalid = 1, kUnknown = 2, kUsage = 64, kBadData = 65,
                     kUnavailable = 69, kBroken = 70, kCannotWrite = 73;
// 128 + SIGINT, the shell convention for Ctrl-C.
inline constexpr int kInterrupted = 130;

int main(int argc, const char* const* argv);

struct RunArguments {
  std::string lab, world = "simulated", script, record, length, level = "bodies", memory = "512MiB";
  std::vector<std::string> settings;
  // With gateways, the steps are skipped and the run lasts until interrupted.
  std::vector<std::string> gateways;
  std::string record_limit;  // Empty: none.
  std::uint64_t seed = 0;
  bool has_seed = false;
  double speed = 0;  // 0: as fast as possible.
  bool watch_only = false;
  std::size_t challenge = 0;  // Plays the lab's nth challenge instead of its steps; 0: none.
  bool force = false;
};
int run_lab_command(const RunArguments& arguments);

struct LabsArguments {
  bool map = false;  // Show as a course, with prerequisites.
};
int list_labs(const LabsArguments& arguments);
struct ExplainArguments {
  std::vector<std::string> words;  // A glossary term; empty: list all terms.
};
int explain_term(const ExplainArguments& arguments);
struct ShowArguments {
  std::string path;
  bool lab = false;  // Only the lab's text.
};
int show_run(const ShowArguments& arguments);

struct ExportArguments {
  std::string path, format = "csv", out, from, to, metric;
  bool force = false;
};
int export_run(const ExportArguments& arguments);
// `--format png`: rendered by the window code.
inline constexpr const char* kPicture = "png";
int export_picture(const ExportArguments& arguments,
                   std::shared_ptr<const record::Recording> recording);

struct ReplayArguments {
  std::string path, record;
  bool force = false;
};
int replay_run(const ReplayArguments& arguments);

struct SqlArguments {
  std::string path, question;  // Without a query, describes the views.
  std::uint64_t seconds = 30;
  bool csv = false, json = false;
};
int run_sql(const SqlArguments& arguments);
// Describes the views and their columns, with sample queries.
std::string sql_help_text();

struct CheckArguments {
  // No model: the one that fits the operations. No promises: the model's defaults.
  std::string path, model, promises;
  std::uint64_t seconds = 60;
  bool json = false, dot = false;
};
int check_history_file(const CheckArguments& arguments);

struct DeskArguments {
  std::string what, level;  // An anomaly or a script path, and a level; empty: all.
};
int run_desk(const DeskArguments& arguments);

struct MachineArguments {
  std::string on = "local";
  unsigned jobs = 0;  // 0: the default.
};
// `faultline __job JOB`, which runs on the other machines.
int run_cluster_job(const std::string& job);

struct FuzzArguments {
  std::string mechanism, seeds = "1..100", save = "found", lie = "off", promise;
  std::vector<std::string> flaws;
  MachineArguments machines;
  bool list_flaws = false;
  bool force = false;
};
int run_fuzzer(const FuzzArguments& arguments);

struct ScreenshotArguments {
  std::string lab, script, at, from, to, panel, size = "1600x1000", theme = "dark", select, out;
  std::vector<std::string> settings;
  std::vector<std::string> compare;   // Run files, instead of a lab.
  std::uint64_t seed = 0, event = 0;  // Event number; 0: none.
  std::uint64_t step = 0;             // Counted from 1; 0: none.
  bool has_seed = false;
  double scale = 1;
  bool force = false;
};
int take_screenshot(const ScreenshotArguments& arguments);

struct CacheSimArguments {
  std::string path, policies = "all", sizes;
  bool json = false;
};
int run_cache_sim(const CacheSimArguments& arguments);

struct SweepArguments {
  std::string lab, seeds = "1..100", length, record, keep = "failed", shard = "1/1", metrics;
  std::vector<std::string> settings;
  MachineArguments machines;
  bool json = false;
  bool force = false;
};
int run_sweep_command(const SweepArguments& arguments);

struct MergeArguments {
  std::vector<std::string> folders;
  std::string out, metrics;
  bool json = false;
  bool force = false;
};
int merge_sweeps(const MergeArguments& arguments);

struct MaelstromNodeArguments {
  std::string mechanism = "raft";
  std::vector<std::string> settings;
};
int run_maelstrom_node(const MaelstromNodeArguments& arguments);

struct CompareArguments {
  std::vector<std::string> paths;  // Run files or sweep cells.
  std::string align = "start";
  std::string out, headline;  // Of a report.
  bool luck = false, force = false;
  bool all = false, json = false;  // Include unchanged values.
};
int compare_paths(const CompareArguments& arguments);

struct ShrinkArguments {
  std::string path, promises, out, record;
  bool force = false;
};
int shrink_run(const ShrinkArguments& arguments);

struct WhatIfArguments {
  std::string path, at, command, setting, record;
  std::uint64_t without = 0;  // 1-based; 0: omit nothing.
  bool all = false, json = false;
  bool force = false;
};
int run_what_if(const WhatIfArguments& arguments);

struct BisectArguments {
  std::string path, condition = "violation";
  std::uint64_t seeds = 100, points = 20;
  unsigned jobs = 0;  // 0: one per core.
  bool json = false;
};
int bisect_run(const BisectArguments& arguments);

struct DesignArguments {
  std::map<std::string, std::string> requirements;  // They override those of the file.
  std::vector<std::string> assumptions;
  std::string out, runs;
  unsigned jobs = 0;
  bool json = false;
  bool force = false;
};
struct ReviewArguments : DesignArguments {
  std::vector<std::string> designs;
  std::string html, fix;
  bool quick = false;
};
int review_designs(const ReviewArguments& arguments);
struct AdviseArguments : DesignArguments {
  std::string design;
};
int advise_designs(const AdviseArguments& arguments);

struct NewFamilyArguments {
  std::string name;
};
int create_family(const NewFamilyArguments& arguments);

// Prints `faultline: WHY` on one line and returns the code.
int report_error(int code, const std::string& why);

}  // namespace cli
