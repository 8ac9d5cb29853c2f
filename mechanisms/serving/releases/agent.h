// A node's part in a release: it starts the versions that the controller orders, and reports how it is doing. Requests that it has accepted are finished in any case.
#pragma once
#include "mechanisms/serving/messages.h"
#include "mechanisms/serving/releases/messages.h"

namespace releases {

inline constexpr core::Metric kRunningVersion{"service_version", core::Metric::Kind::gauge, "",
                                              "The version that the node runs."};

class Agent {
 public:
  explicit Agent(const InstalledVersion& installed)
      : version_{.running = installed.version}, round_(installed.round) {}

  // `startup`: how long a version needs before it takes requests.
  void on_order(core::Step& step, core::NodeId controller, const ReleaseOrder& order,
                core::Duration startup, bool in_service);
  void on_ready(core::Step& step, bool in_service);
  void on_answer(core::Duration latency, serving::Status status);
  void on_refused(std::uint64_t requests);
  // `id`: that of the request or probe. The caller is told when the node is back.
  void on_turned_away(core::NodeId caller, std::uint64_t id);

  const core::SoftwareVersion& version() const { return version_; }
  bool is_restarting() const { return version_.starting == version_.running; }
  bool has_seen_release() const { return round_ > 0; }
  friend bool operator==(const Agent&, const Agent&) = default;

 private:
  void run(core::Step& step, const ReleaseOrder& order, core::Duration startup);
  void prepare(core::Step& step, Version version, core::Duration startup);

  core::SoftwareVersion version_;
  std::uint64_t round_;
  Sample sample_;
  std::map<core::NodeId, std::uint64_t> turned_away_;
};

}  // namespace releases
