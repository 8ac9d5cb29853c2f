// The options of `faultline review` and `faultline advise`.
#include "app/cli/options.h"
#include "labs/analysis/review/report.h"
#include "labs/analysis/review/requirements.h"

namespace cli {
namespace {

void add_design_options(CLI::App& command, DesignArguments& a) {
  for (const review::RequirementField& field : review::requirement_fields()) {
    const std::string key(field.key);
    const auto set = [&a, key](const std::string& text) { a.requirements[key] = text; };
    const std::string help = "A requirement, such as '" + std::string(field.examples[0]) + "'";
    command.add_option_function<std::string>("--" + key, set, help)->type_name("WORDS");
  }
  make_repeatable(command.add_option("--assume", a.assumptions,
                                     "Change an assumption, such as node_price=90 (repeatable)"))
      ->type_name("K=V");
  command.add_option("--runs", a.runs, "Write the run behind each figure here, as a lab file")
      ->type_name("FOLDER");
  add_force_flag(command, a.force);
  command.add_option("--jobs", a.jobs, "Number of parallel runs (default: one per core)")
      ->type_name("N")
      ->check(number_validator<std::uint32_t>("a positive integer", 1));
  command.add_flag("--json", a.json, "Output JSON");
}

void add_review(CLI::App& app, ReviewArguments& a) {
  auto* command = add_subcommand(
      app, "review", "Test a design's requirements. Exit 0: all met, 1: missed, 2: not measured.",
      "faultline review web-shop --load 200/s --quick --html /tmp/review.html");
  command
      ->add_option("lab", a.designs, "A design file, template, lab or exercise; two are compared")
      ->type_name("")
      ->required();
  add_design_options(*command, a);
  command->add_option("--html", a.html, "Also write the report as a web page")->type_name("FILE");
  command->add_flag("--quick", a.quick, "Only the runs that decide a requirement, and no fixes");
  command->add_option("--out", a.out, "Write the design, with these options")->type_name("FILE");
  const auto topics = names(review::Topic{});
  command->add_option("--fix", a.fix, "Write it with the fix for this requirement, such as latency")
      ->type_name("NAME")
      ->check(choice_validator({topics.begin(), topics.end()}))
      ->needs("--out");
}

void add_advise(CLI::App& app, AdviseArguments& a) {
  auto* command = add_subcommand(
      app, "advise", "Suggest designs for requirements, and review each. Exit 1: they conflict.",
      "faultline advise --load 200/s --consistency linearizable --out /tmp/designs");
  command->add_option("lab", a.design, "A file with a `requirements` block")->type_name("");
  add_design_options(*command, a);
  command->add_option("--out", a.out, "Save each design, and the run that shows a conflict")
      ->type_name("FOLDER");
}

}  // namespace

void add_design_subcommands(CLI::App& app, CommandLine& arguments) {
  add_review(app, arguments.review);
  add_advise(app, arguments.advise);
}

}  // namespace cli
