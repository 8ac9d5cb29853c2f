#include "labs/analysis/sweep/sweep_run.h"

#include <cmath>
#include <nlohmann/json.hpp>

#include "labs/engine/outcome/table_builder.h"
#include "labs/engine/record/fingerprint.h"
#include "labs/engine/record/run_file.h"
#include "labs/engine/record/run_store.h"
#include "labs/engine/world/simulated.h"
#include "labs/guide/runner.h"
#include "labs/output/exports/value_format.h"
#include "labs/text/format.h"
#include "mechanisms/core/codec.h"
#include "mechanisms/core/text.h"

namespace sweep {
namespace {

// A streaming digest of names and events, so that a run can be recognized without being stored. It
// differs from a Recording's digest, which hashes all names first.
class Digest : public record::Listener {
 public:
  void on_name(record::NameId, std::string_view name) override {
    fingerprint_.add(name.data(), name.size());
    fingerprint_.add("", 1);
  }
  void on_event(const record::Event& event, core::BytesView body) override {
    bytes_.clear();
    core::encode(event, bytes_);
    core::encode(static_cast<std::uint64_t>(body.size()), bytes_);
    fingerprint_.add(bytes_.data(), bytes_.size());
    fingerprint_.add(body.data(), body.size());
  }
  std::uint64_t value() const { return fingerprint_.value(); }

 private:
  record::Fingerprint fingerprint_;
  core::Bytes bytes_;
};

record::RunHeader header_of(const PreparedSweep& sweep, std::uint64_t run,
                            const world::World& world) {
  record::RunHeader header;
  header.program = sweep.grid.program;
  header.lab = sweep.lab.name;
  header.lab_text = sweep.lab.text;
  header.world = "simulated";
  header.seed = sweep.grid.seed_of(run);
  header.settings = sweep.grid.settings_of(sweep.grid.cell_of(run));
  header.nodes = world.nodes();
  return header;
}

constexpr std::int64_t kSecond = 1'000'000'000;  // In the clock's nanoseconds.

// The memory budget of a kept run; there are as many at a time as jobs.
constexpr std::size_t kMemory = std::size_t{64} << 20;

// Records a run while it executes.
class RunRecorder {
 public:
  RunRecorder(record::RunHeader header, const std::string& path, world::World& world)
      : recording_(std::move(header), kMemory) {
    recording_.wall_start(std::chrono::system_clock::now());
    store_ = std::make_unique<record::RunStore>(
        recording_, path,
        record::RunStore::Options{.write_only = true, .tables = outcome::make_table_builder});
    world.add_listener(&recording_);
  }
  void finish() {
    store_->finish();
    if (const auto trouble = store_->error_message(); !trouble.empty())
      throw record::StoreError(trouble);
  }

 private:
  record::Recording recording_;
  std::unique_ptr<record::RunStore> store_;
};

}  // namespace

bool execute_run(const PreparedSweep& sweep, std::uint64_t run, const std::string& record,
                 const std::function<bool()>& go_on, RunOutcome& outcome) {
  const Grid& grid = sweep.grid;
  world::SimulatedWorld world(sweep.systems[grid.cell_of(run)], grid.seed_of(run));
  guide::LabState facts(world.nodes());
  facts.limit_retention(guide::retention_for(sweep.lab));
  world.add_listener(&facts);
  Digest digest;
  world.add_listener(&digest);
  std::unique_ptr<RunRecorder> recorder;
  if (!record.empty())
    recorder = std::make_unique<RunRecorder>(header_of(sweep, run, world), record, world);
  guide::RunOptions options;
  options.seed = grid.seed_of(run);
  if (grid.until > core::Duration{}) options.until = grid.until;
  options.watch = [&](const guide::LabState&) { return go_on(); };
  options.interrupted = [&] { return !go_on(); };
  outcome = {};
  outcome.run = run;
  try {
    const guide::LabResult result = guide::run_lab(sweep.lab, world, facts, options);
    if (result.stopped) return false;
    outcome.why_not = result.failure_reason();
  } catch (
      const world::BadCommand& bad) {  // From the world, not a command: simulated time is stuck.
    outcome.why_not = bad.what();
  }
  if (recorder) recorder->finish();
  outcome.violated = !facts.violation().empty();
  outcome.length = world.now() - core::kStart;
  outcome.digest = digest.value();
  for (const auto& figures : {guide::figures_of(facts), guide::final_gauge_figures(facts)})
    for (const auto& figure : figures)
      if (std::isfinite(figure.value)) outcome.figures.push_back(figure);
  return true;
}

std::string format_result_line(const Grid& grid, const RunOutcome& o) {
  using exports::put_json_string;
  using exports::put_number;
  std::string out;
  put_number(out += "{\"cell\":", grid.cell_of(o.run) + 1);
  put_number(out += ",\"seed\":", grid.seed_of(o.run));
  out += ",\"settings\":[";
  for (const auto& setting : grid.settings_of(grid.cell_of(o.run)))
    put_json_string(out += out.back() == '[' ? "" : ",", setting);
  out += std::string("],\"passed\":") + (o.passed() ? "true" : "false") +
         ",\"violated\":" + (o.violated ? "true" : "false");
  put_json_string(out += ",\"why\":", o.why_not);
  exports::put_time(out += ",\"length_s\":", core::kStart + o.length, kSecond);
  put_json_string(out += ",\"digest\":", strings::format_hex(o.digest, 16));
  out += ",\"figures\":{";
  for (const auto& figure : o.figures) {
    put_json_string(out += out.back() == '{' ? "" : ",", figure.name);
    exports::put_json_real(out += ':', figure.value);
  }
  return out + "}}\n";
}

RunOutcome parse_result_line(const Grid& grid, const std::string& line) {
  using Json = nlohmann::ordered_json;
  RunOutcome outcome;
  try {
    const Json json = Json::parse(line);
    const auto whole = [&](const char* name) {
      if (!json.at(name).is_number_unsigned())
        throw BadSweep("its " + std::string(name) + " is not a whole number");
      return json.at(name).get<std::uint64_t>();
    };
    const std::uint64_t cell = whole("cell"), seed = whole("seed");
    if (cell < 1 || cell > grid.cell_count() || seed < grid.first_seed || seed > grid.last_seed)
      throw BadSweep("it has no cell " + std::to_string(cell) + " with seed " +
                     std::to_string(seed));
    outcome.run = (cell - 1) * grid.seed_count() + seed - grid.first_seed;
    if (json.at("settings").get<std::vector<std::string>>() != grid.settings_of(cell - 1))
      throw BadSweep("cell " + std::to_string(cell) + " has different settings");
    outcome.violated = json.at("violated").get<bool>();
    outcome.why_not = json.at("why").get<std::string>();
    if (json.at("passed").get<bool>() != outcome.passed())
      throw BadSweep("a run must have a failure reason exactly when it did not pass");
    outcome.length = core::Duration(std::llround(json.at("length_s").get<double>() * 1e9));
    outcome.digest = std::stoull(json.at("digest").get<std::string>(), nullptr, 16);
    for (const auto& [name, value] : json.at("figures").items())
      outcome.figures.push_back({name, "", value.get<double>()});
  } catch (const Json::exception& error) {
    throw BadSweep(std::string("it is not a valid run result: ") + error.what());
  } catch (const std::logic_error&) {  // Of stoull.
    throw BadSweep("its digest is not a number");
  }
  return outcome;
}

}  // namespace sweep
