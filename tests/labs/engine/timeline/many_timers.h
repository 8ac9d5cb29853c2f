// A run in which some timers stay pending while many more are set and cancelled.
#pragma once
#include <memory>

#include "labs/engine/record/recording.h"
#include "mechanisms/core/codec.h"

namespace timeline {

inline std::unique_ptr<record::Recording> run_with_many_timers(std::uint64_t pending,
                                                               std::uint64_t rows) {
  record::RunHeader header;
  header.nodes.push_back({1, "S1", "service", "services"});
  auto recording = std::make_unique<record::Recording>(header, std::size_t{1} << 30);
  recording->on_name(1, "attempt");
  for (std::uint64_t i = 0; i < rows; ++i) {
    record::Event event;
    event.id = i + 1;
    event.at = core::Time(core::Duration(i));
    event.node = 1;
    event.type = 1;
    event.kind = record::EventKind::arm;
    // The first ones stay; then one is set, and the next row cancels it.
    const bool cancels = i >= pending && i % 2 == 1;
    const record::TimerSetting armed{cancels ? i - 1 : i,
                                     cancels ? core::kStart : core::Time(std::chrono::hours(1))};
    recording->on_event(event, core::encode(armed));
  }
  return recording;
}

}  // namespace timeline
