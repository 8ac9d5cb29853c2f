// The local store: one class under every store's protocol, on each of its nodes.
//
// The protocol decides what is committed, and keeps in memory what it needs for that: a state
// machine, versions, siblings. It hands each committed change down (orders.h). The local store writes
// it to a storage engine of choice (engine/engine.h), whose pages and compactions take disk time, and
// to a log (change_log.h), from which other nodes read the store's change feed.
//
// It is written like a node (core/step.h). The host joins it to the protocol, and calls carry_out()
// after each of the protocol's handlers.
//
// Guarantee: the engine returns the last value written. This is checked at every checkpoint.
#pragma once
#include <functional>

#include "mechanisms/core/local_store/change_log.h"
#include "mechanisms/core/local_store/engine/engine.h"
#include "mechanisms/core/local_store/orders.h"

namespace storage {

class LocalStore {
 public:
  static constexpr std::string_view kPart = "storage";
  struct Settings {
    storage::Settings storage;
    Flaws flaws;
    FIELDS(Settings, storage, flaws)
    static constexpr std::array<core::Setting, 0> kDeclared{};
  };
  struct Durable {
    storage::Durable engine;
    SavedChangeLog log;

    using Writes = WithEngineWrites<AppendChanges, SavedChangeLog>;
    void apply(const EngineWrite auto& write) { engine.apply(write); }
    void apply(const AppendChanges& write) { log.apply(write); }
    void apply(const SavedChangeLog& write) { log = write; }
    void write_snapshot(core::Step& step) const {
      engine.write_snapshot(step);
      if (log.log != 0) step.persist(log);
    }
  };
  struct Insides {
    std::optional<EngineInsides> engine{};
    FIELDS(Insides, engine)
    friend core::Picture picture(const Insides& shown) {
      core::Picture result;
      if (shown.engine) shown.engine->add_to(result);
      return result;
    }
  };
  using Messages = core::Types<ReadChanges>;
  using Timers = core::Types<FeedTimer>;
  using Step = core::Step;
  using ListRows = std::function<void(Listing&)>;
  static constexpr auto kMetrics = core::concat_metrics(kEngineMetrics, std::array{&kFeedBacklog});

  LocalStore(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step&) {}
  void on_message(Step& step, core::NodeId from, const ReadChanges& m) {
    log_.on_read(step, from, m);
  }
  void on_timer(Step& step, core::Timer<FeedTimer>) { log_.answer_readers(step); }
  void on_settings(Step&, const Settings& settings);
  Insides insides() const { return {.engine = engine_.insides()}; }
  core::RoleInfo role_info() const { return {"local store", 0}; }

  bool is_in_use() const { return engine_.is_on() || wants_engine() || log_.has_readers(); }
  // For one step of the protocol. They are valid until the next call.
  Orders& new_orders();
  bool has_work(const Step& step) const;
  void carry_out(Step& step, const ListRows& list_rows);

 private:
  bool wants_engine() const { return settings_.storage.engine != EngineType::map; }
  void write_to_engine(Step& step, const Change& change);
  void reload_engine(Step& step, const Listing& rows);
  void check_engine(Step& step);
  void save_log(Step& step);

  Settings settings_;
  Orders orders_;
  bool has_started_ = false;
  bool has_new_settings_ = false;
  Engine engine_;
  KeyValues written_;  // What the engine must hold.
  std::uint64_t checked_checkpoints_ = 0;
  ChangeLog log_;
};

}  // namespace storage
