// The subcommands and their options.
#pragma once
#include <string>
#include <vector>

#include "app/cli/cli.h"
#include "app/window/window.h"

namespace CLI {
class App;
}

namespace cli {

// The parsed arguments of every subcommand.
struct CommandLine {
  RunArguments run;
  LabsArguments labs;
  ExplainArguments explain;
  ShowArguments show;
  ExportArguments export_run;
  ReplayArguments replay;
  SqlArguments sql;
  CheckArguments check;
  DeskArguments desk;
  FuzzArguments fuzz;
  CacheSimArguments cache_sim;
  ScreenshotArguments shot;
  SweepArguments sweep;
  MergeArguments merge;
  MaelstromNodeArguments maelstrom_node;
  CompareArguments compare;
  ShrinkArguments shrink;
  WhatIfArguments whatif;
  BisectArguments decided;
  ReviewArguments review;
  AdviseArguments advise;
  NewFamilyArguments new_family;
  window::StartOptions window;
};

void add_subcommands(CLI::App& app, CommandLine& arguments);

// Suggests the closest of the known words; if none is close, returns `otherwise`.
std::string did_you_mean(const std::string& word, const std::vector<std::string>& choices,
                         const std::string& otherwise);

}  // namespace cli
