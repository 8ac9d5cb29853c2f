// A run as the person on call sees it: messages, metrics, logs and marks, but not the faults and
// settings behind them. During an incident the window reads only this recording, so no panel can
// give the cause away.
#pragma once
#include <memory>

#include "labs/engine/record/recording.h"

namespace session {

class SymptomRecorder : public record::Listener {
 public:
  explicit SymptomRecorder(const record::Recording& whole);

  void on_name(record::NameId id, std::string_view name) override;
  void on_event(const record::Event& event, core::BytesView body) override;
  std::shared_ptr<const record::Recording> recording() const { return recording_; }

 private:
  const std::shared_ptr<record::Recording> recording_;
  record::NameId loss_ = 0;  // The reason given for every dropped message.
};

}  // namespace session
