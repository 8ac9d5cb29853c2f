// One partition of generated input, for loads far beyond what real requests could make.
#pragma once
#include "mechanisms/core/picture.h"
#include "mechanisms/streams/processing/partition_reader.h"

namespace streams {

enum class SourceTimer : std::uint8_t { append };
constexpr auto names(SourceTimer) { return std::array<std::string_view, 1>{"append"}; }

// The log holds the events that arrived up to this time.
struct SaveLogEndTime {
  Millis until{};
  FIELDS(SaveLogEndTime, until)
};

class Source {
 public:
  using Messages = core::Types<FetchEvents>;
  using Timers = core::Types<SourceTimer>;
  using Settings = TrafficSettings;
  using Step = core::Step;
  struct Durable {
    using Writes = core::Types<Segment, SaveLogEndTime, AttemptEpoch>;
    EventLog log;
    Millis until = 0;
    std::uint64_t epoch = 0;
    void apply(const Segment& write) { log.segments.push_back(write); }
    void apply(const SaveLogEndTime& write) { until = write.until; }
    void apply(const AttemptEpoch& write) { epoch = write.epoch; }
    void write_snapshot(Step& step) const;
  };
  struct Insides {
    std::uint64_t events{}, read{}, barrier{};
    FIELDS(Insides, events, read, barrier)
    friend core::Picture picture(const Insides& shown) {
      return {.strips = {{"input",
                          0,
                          shown.events,
                          shown.events,
                          {{"job", shown.read}, {"last barrier", shown.barrier}}}}};
    }
  };
  static constexpr std::array kMetrics{&metrics::kArrived, &metrics::kLag, &metrics::kLate,
                                       &metrics::kBackpressure, &metrics::kReplayed};

  Source(const core::Roster&, const Settings& settings, Durable durable)
      : settings_(settings), data_(std::move(durable)) {}
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const FetchEvents& m);
  void on_timer(Step& step, core::Timer<SourceTimer>);
  void on_settings(Step& step, const Settings& settings);
  Insides insides() const { return {end(), reader_.offset(), reader_.barrier_offset()}; }
  core::RoleInfo role_info() const { return {"source", 0}; }

 private:
  std::uint64_t end() const { return data_.log.end(data_.until); }
  void save(Step& step, const auto& write) {
    step.persist(write);
    data_.apply(write);
  }

  Settings settings_;
  Durable data_;
  PartitionReader reader_;
};

}  // namespace streams
