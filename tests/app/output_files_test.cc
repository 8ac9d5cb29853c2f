// Every output option of every command keeps a person's files.
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <regex>
#include <set>

#include "tests/support/paths.h"
#include "tests/support/program.h"

namespace output_files {
namespace {

namespace fs = std::filesystem;
using program::has;
using program::Ran;
using program::text_of;
using program::Words;

enum class Writes { file, folder, numbered_files, sweep };

struct Output {
  std::string name;
  std::string command;  // It ends with the output option.
  Words inputs;
  Writes writes = Writes::file;
  std::string file = "out";  // A file that is written when the option's value is `out`.
};

void PrintTo(const Output& output, std::ostream* out) { *out << output.name; }

const std::vector<Output> kOutputs{
    {"run", "run lab.md --script script.txt --for 1s --record", {"lab.md", "script.txt"}},
    {"export_json", "export a.run --format json --out", {"a.run"}},
    {"export_csv", "export a.run --format csv --out", {"a.run"}, Writes::folder, "out/run.csv"},
    {"export_png", "export a.run --format png --out", {"a.run"}},
    {"export_gif", "export a.run --format gif --out", {"a.run"}},
    {"whatif", "whatif a.run --without 1 --record", {"a.run"}},
    {"replay", "replay a.run --record", {"a.run"}},
    {"compare", "compare a.run b.run --out", {"a.run", "b.run"}},
    {"shrink_out", "shrink a.run --out", {"a.run"}},
    {"shrink_record", "shrink a.run --record", {"a.run"}},
    {"shot",
     "shot lab.md --script script.txt --theme ./theme.toml --at 100ms --size 640x400 --out",
     {"lab.md", "script.txt", "theme.toml"}},
    {"shot_compare", "shot --compare a.run b.run --size 640x400 --out", {"a.run", "b.run"}},
    {"review_html", "review design.md --quick --html", {"design.md"}},
    {"review_out", "review design.md --quick --out", {"design.md"}},
    {"review_runs",
     "review design.md --quick --runs",
     {"design.md"},
     Writes::folder,
     "out/run-1.md"},
    {"advise_runs", "advise needs.md --runs", {"needs.md"}, Writes::folder, "out/run-1.md"},
    {"advise_out", "advise needs.md --out", {"needs.md"}, Writes::numbered_files, "out/design.md"},
    {"fuzz",
     "fuzz raft --flaw no_sessions --seeds SEED --save",
     {},
     Writes::numbered_files,
     "out/fuzz-SEED.md"},
    {"sweep",
     "sweep lab.md --seeds 1 --for 100ms --record",
     {"lab.md"},
     Writes::sweep,
     "out/results.jsonl"},
    {"merge", "merge shard --out", {"shard/results.jsonl"}, Writes::sweep, "out/results.jsonl"},
};
const std::set<std::string> kInputOptions{"run --script", "shot --script", "shot --compare"};

class OutputFiles : public testing::Test {
 protected:
  OutputFiles() {
    fs::copy(source_path("tests/app/broken-promise.md"), folder_ / "lab.md");
    fs::copy(source_path("tests/app/one-service.md"), folder_ / "design.md");
    fs::copy(source_path("assets/themes/dusk.toml"), folder_ / "theme.toml");
    folder_.file("needs.md",
                 "```requirements\nload = \"20/s\"\n```\n"
                 "```assumptions\nsoak_events = \"0.1\"\n```\n");
    folder_.file("script.txt", "at 500ms mark one\nat 1s crash all\nat 1.2s restart all\n");
    run("run lab.md --script script.txt --for 4s --seed 1 --record a.run");
    fs::copy(folder_ / "a.run", folder_ / "b.run");
  }

  Ran run(const std::string& command) const {
    program::How how;
    how.folder = folder_.path();
    return program::faultline(program::words_of(command), how);
  }
  void make_sweep(const std::string& name, const std::string& seed) const {
    EXPECT_EQ(run("sweep lab.md --for 100ms --seeds " + seed + " --record " + name).code, 0);
  }
  void expect_refusal(const std::string& command, const std::string& reason) const {
    const Ran ran = run(command);
    EXPECT_EQ(ran.code, 73) << command;
    EXPECT_TRUE(has(ran.err, reason)) << command << "\n" << ran.err;
    EXPECT_EQ(ran.out, "") << "the refusal must come before the work";
  }

  program::Folder folder_;
};

class OutputOption : public OutputFiles, public testing::WithParamInterface<Output> {
 protected:
  OutputOption() {
    if (output_.writes == Writes::sweep) {
      make_sweep("shard", "1");
      make_sweep("out", "2");
    }
    if (output_.writes != Writes::file) fs::create_directory(folder_ / "out");
    if (!has(output_.command, "SEED")) return;
    const std::string seed = program::failing_seed();
    for (std::string* text : {&output_.command, &output_.file})
      text->replace(text->find("SEED"), 4, seed);
  }

  Output output_ = GetParam();
};

TEST_P(OutputOption, ReplacesAFileOnlyWithForce) {
  const std::string path = folder_.file(output_.file, "mine");
  const Ran careful = run(output_.command + " out");
  EXPECT_EQ(text_of(path), "mine");
  if (output_.writes == Writes::numbered_files) {
    EXPECT_NE(text_of(path.substr(0, path.size() - 3) + "-2.md"), "") << careful.err;
    const auto count_files = [&] {
      return std::ranges::distance(fs::directory_iterator(folder_ / "out"));
    };
    const auto count = count_files();
    run(output_.command + " out");
    EXPECT_EQ(count_files(), count) << "an identical file is not saved again";
  } else {
    EXPECT_GE(careful.code, 64);
    EXPECT_TRUE(has(careful.err, "use --force")) << careful.err;
    EXPECT_EQ(careful.out, "") << "the refusal must come before the work";
  }
  const Ran forced = run(output_.command + " out --force");
  EXPECT_LE(forced.code, 2) << forced.err;
  EXPECT_GT(fs::file_size(path), 4u);
}

TEST_P(OutputOption, KeepsEachInputEvenWithForce) {
  const std::string path = folder_ / output_.file;
  for (const std::string& input : output_.inputs) {
    SCOPED_TRACE(input);
    const std::string before = text_of(folder_ / input);
    for (const std::string& spelling : {input, folder_ / ("./" + input)})
      EXPECT_EQ(run(output_.command + " '" + spelling + "' --force").code, 73);
    for (const bool is_symbolic : {true, false}) {
      fs::remove(path);
      if (is_symbolic) fs::create_symlink(folder_ / input, path);
      else fs::create_hard_link(folder_ / input, path);
      if (output_.writes == Writes::file)
        expect_refusal(output_.command + " out --force", "an input");
      else run(output_.command + " out --force");
    }
    EXPECT_TRUE(text_of(folder_ / input) == before);
  }
}

TEST_P(OutputOption, WritesThroughNoLink) {
  fs::remove(folder_ / output_.file);
  fs::create_symlink(folder_.file("thesis", "mine"), folder_ / output_.file);
  run(output_.command + " out --force");
  EXPECT_EQ(text_of(folder_ / "thesis"), "mine");
}

INSTANTIATE_TEST_SUITE_P(All, OutputOption, testing::ValuesIn(kOutputs),
                         [](const auto& test) { return test.param.name; });

TEST_F(OutputFiles, TheTableHasEveryOptionThatNamesAFile) {
  std::set<std::string> classified = kInputOptions;
  for (const Output& output : kOutputs) {
    const Words words = program::words_of(output.command);
    classified.insert(words.front() + " " + words.back());
  }
  std::set<std::string> declared;
  const std::regex subcommand("^  ([a-z][a-z-]*)  ");
  // TEXT is the type of an option that was given none.
  const std::regex path_option("^ +(--[a-z-]+) (FILE|PATH|FOLDER|DIR|TEXT)");
  for (const std::string& entry : program::lines_of(run("--help").out)) {
    std::smatch name;
    if (!std::regex_search(entry, name, subcommand)) continue;
    for (const std::string& line : program::lines_of(run(name.str(1) + " --help").out))
      if (std::smatch option; std::regex_search(line, option, path_option))
        declared.insert(name.str(1) + " " + option.str(1));
  }
  EXPECT_EQ(declared, classified) << "add a new option to kOutputs or to kInputOptions";
}

TEST_F(OutputFiles, TwoOutputsCannotShareAPath) {
  for (const std::string command :
       {"shrink a.run --out x --record ./x", "shrink a.run --out x-wal --record x",
        "review design.md --out x --html ./x", "review design.md --runs . --html run-2.md"})
    expect_refusal(command + " --force", "two outputs");
}

TEST_F(OutputFiles, TheLogAndTheFolderOfAnInputAreKept) {
  make_sweep("shard", "1");
  fs::create_directory(folder_ / "tables");
  fs::copy(folder_ / "a.run", folder_ / "tables/run.csv");
  fs::create_symlink("a.run", folder_ / "link");
  for (const std::string command :
       {"shrink a.run --out a.run-wal", "shrink link --out a.run-shm", "shrink link --out a.run",
        "export tables/run.csv --out tables", "merge shard --out shard/",
        "shot shard --out shard/results.jsonl"})
    expect_refusal(command + " --force", "an input");
}

}  // namespace
}  // namespace output_files
