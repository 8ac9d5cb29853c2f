// The modal dialogs: opens them by name and draws them above the page.
#pragma once
#include <string>

#include "app/window/pages/many_runs_dialog.h"
#include "app/window/pages/what_if_dialog.h"
#include "app/window/panels/command_palette.h"
#include "app/window/panels/export_dialog.h"
#include "app/window/panels/guide/glossary.h"
#include "app/window/panels/help.h"
#include "app/window/panels/preferences.h"
#include "app/window/panels/seed_analysis_dialog.h"
#include "app/window/shell/controllers/current_run.h"
#include "app/window/shell/controllers/lab_list.h"

namespace window {

class Dialogs {
 public:
  Dialogs(const ShellContext& context, CurrentRun& run, const LabList& labs)
      : context_(context), run_(run), labs_(labs) {}

  void open(const std::string& name);  // See ui_action.h for the names.
  void open_export(const std::string& path);
  void on_run_opened() { what_if_.close(); }

  bool any_open() const;
  bool busy() const { return export_dialog_.busy() || chance_.busy() || glossary_.busy(); }
  void draw(Page page, double seconds);

 private:
  const ShellContext context_;
  CurrentRun& run_;
  const LabList& labs_;
  CommandPalette palette_;
  HelpDialog help_;
  PreferencesDialog preferences_dialog_;
  ExportDialog export_dialog_;
  SeedAnalysisDialog chance_;
  WhatIfDialog what_if_;
  ManyRunsDialog many_runs_;
  GlossaryDialog glossary_;
};

}  // namespace window
