#include "labs/engine/session/symptoms.h"

#include "labs/engine/world/command.h"

namespace session {

SymptomRecorder::SymptomRecorder(const record::Recording& whole)
    : recording_(std::make_shared<record::Recording>(whole.header())) {
  if (const auto began = whole.wall_start()) recording_->wall_start(*began);
}

void SymptomRecorder::on_name(record::NameId id, std::string_view name) {
  if (name == "loss") loss_ = id;
  recording_->on_name(id, name);
}

void SymptomRecorder::on_event(const record::Event& event, core::BytesView body) {
  record::Event symptom = event;
  switch (event.kind) {
    case record::EventKind::link:
    case record::EventKind::environment:
    case record::EventKind::setting:
      return;
    case record::EventKind::command: {
      const std::string text(body.begin(), body.end());
      if (!std::holds_alternative<world::MarkCommand>(world::parse_command(text))) return;
      break;
    }
    case record::EventKind::drop:
      symptom.type = loss_;
      break;
    default:
      break;
  }
  recording_->on_event(symptom, body);
}

}  // namespace session
