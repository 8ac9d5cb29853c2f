// A certificate authority, which also tells its nodes how to use TLS. It keeps nothing that matters,
// so any node of its group can serve.
#pragma once
#include <map>

#include "mechanisms/core/picture.h"
#include "mechanisms/core/step.h"
#include "mechanisms/mesh/tls/messages.h"

namespace tls {

inline constexpr core::Metric kIssued{"tls_certificates_issued_total", core::Metric::Kind::counter,
                                      "certificates", "Certificates issued."};
inline constexpr core::Metric kTimeLeft{
    "tls_certificate_expiry_seconds", core::Metric::Kind::gauge, "s",
    "Time until the first of the certificates that it last issued to each node expires."};

class Authority {
 public:
  struct Holder {
    std::string group, node, state;
    bool is_good{};
    FIELDS(Holder, group, node, state, is_good)
  };
  struct Insides {
    std::vector<Holder> holders;
    FIELDS(Insides, holders)
    friend core::Picture picture(const Insides& shown);
  };
  enum class TimerKind : std::uint8_t { measure };
  friend constexpr auto names(TimerKind) { return std::array<std::string_view, 1>{"measure"}; }
  using Messages = core::Types<RequestCertificate>;
  using Requests = core::Types<Credentials>;
  static constexpr bool kUpstreamIsOptional = true;  // Without lines, it covers the whole system.
  using Timers = core::Types<TimerKind>;
  using Durable = core::NoDurableState;
  using Settings = Policy;
  using Step = core::Step;
  static constexpr std::array kMetrics{&kIssued, &kTimeLeft};
  static constexpr std::array kAdminCommands{
      core::AdminCommand{"renew", "Give every node a new certificate now."},
      core::AdminCommand{
          "misissue NODE DEFECT",
          "Give it a certificate that is expired, misnamed, self-signed or malformed."}};

  Authority(const core::Roster& roster, const Policy& policy, Durable)
      : roster_(roster), policy_(policy) {}
  void start(Step& step) { measure(step); }
  void on_message(Step& step, core::NodeId from, const RequestCertificate&) {
    issue(step, from, make_certificate(from, step.now));
  }
  void on_timer(Step& step, core::Timer<TimerKind>) { measure(step); }
  void on_settings(Step& step, const Policy& policy);
  std::string on_admin_command(Step& step, std::string_view line);
  Insides insides() const { return shown_; }
  core::RoleInfo role_info() const { return {"authority", 0}; }

 private:
  Certificate make_certificate(core::NodeId node, core::Time now) const;
  void issue(Step& step, core::NodeId node, const std::optional<Certificate>& certificate);
  std::string misissue(Step& step, const std::string& name, const std::string& defect);
  void measure(Step& step);

  core::Roster roster_;
  Policy policy_;
  std::map<core::NodeId, Certificate> issued_;  // The last for each node.
  Insides shown_;
};

}  // namespace tls
