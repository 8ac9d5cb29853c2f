// The client library of editors (interfaces/call.h). `edit` types the call's value, or else its key,
// and returns the text. A user stays with one editor nearby, and so sees their own edits. A call is sent
// only once, because a second one would be typed again.
#pragma once
#include "mechanisms/core/settings.h"
#include "mechanisms/core/step.h"
#include "mechanisms/editing/editor/messages.h"
#include "mechanisms/interfaces/call.h"

namespace editing {

class Library {
 public:
  struct Settings {
    FIELDS(Settings)
    static constexpr std::array<core::Setting, 0> kDeclared{};
  };
  struct Insides {
    FIELDS(Insides)
  };
  using Messages = core::Types<interfaces::Call, TextReply>;
  using Timers = core::Types<>;
  using Durable = core::NoDurableState;

  Library(const core::Roster& roster, const Settings&, Durable)
      : self_(roster.self), editors_(roster.servers()) {}
  void start(core::Step&) {}
  void on_message(core::Step& step, core::NodeId, const interfaces::Call& m) {
    const std::vector<core::NodeId> near = step.locations.nearest(step.here, editors_);
    step.send(near[m.user % near.size()], TextRequest{.number = m.id,
                                                      .trace = m.trace,
                                                      .key = m.key,
                                                      .text = m.value.empty() ? m.key : m.value});
  }
  void on_message(core::Step& step, core::NodeId, const TextReply& m) {
    if (m.text) return step.send(self_, interfaces::CallResult{.id = m.number, .value = *m.text});
    step.send(self_, interfaces::CallResult{.id = m.number,
                                            .status = interfaces::CallStatus::unavailable,
                                            .reason = "has no room for this edit"});
  }
  void on_settings(core::Step&, const Settings&) {}
  Insides insides() const { return {}; }
  core::RoleInfo role_info() const { return {"client", 0}; }

 private:
  core::NodeId self_;
  std::vector<core::NodeId> editors_;
};

}  // namespace editing
