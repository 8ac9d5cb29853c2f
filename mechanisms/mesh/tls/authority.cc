#include "mechanisms/mesh/tls/authority.h"

#include "mechanisms/core/text.h"

namespace tls {

// It is backdated, or a node whose clock is a little behind would refuse it.
Certificate Authority::make_certificate(core::NodeId node, core::Time now) const {
  return {.subject = roster_.names.of(node),
          .issuer = roster_.group,
          .not_before = now - std::chrono::seconds(10),
          .not_after = now + policy_.lifetime};
}

void Authority::issue(Step& step, core::NodeId node,
                      const std::optional<Certificate>& certificate) {
  step.send(node, Credentials{.policy = policy_, .certificate = certificate});
  step.sends.back().is_encrypted = true;
  if (!certificate) return;
  issued_[node] = *certificate;
  step.count(kIssued);
}

void Authority::on_settings(Step& step, const Policy& policy) {
  policy_ = policy;
  for (const core::NodeId node : roster_.servers()) issue(step, node, std::nullopt);
}

std::string Authority::on_admin_command(Step& step, std::string_view line) {
  const std::vector<std::string> words = core::split_words(line);
  if (words.size() == 3 && words[0] == "misissue") return misissue(step, words[1], words[2]);
  if (line != "renew") return "expected `renew`, or `misissue NODE DEFECT`";
  for (const core::NodeId node : roster_.servers())
    issue(step, node, make_certificate(node, step.now));
  return "";
}

std::string Authority::misissue(Step& step, const std::string& name, const std::string& defect) {
  const core::NodeId node = roster_.names.find(name);
  if (std::ranges::count(roster_.servers(), node) == 0)
    return "`" + name + "` is none of the nodes that it covers";
  Certificate certificate = make_certificate(node, step.now);
  if (defect == "expired") certificate.not_after = step.now;
  else if (defect == "misnamed") certificate.subject = "somebody-else";
  else if (defect == "self-signed") certificate.issuer = certificate.subject;
  else if (defect == "malformed") std::swap(certificate.not_before, certificate.not_after);
  else return "the defect is one of: expired, misnamed, self-signed, malformed";
  issue(step, node, certificate);
  return "";
}

void Authority::measure(Step& step) {
  constexpr std::size_t kMaxShown = 48;
  shown_.holders.clear();
  core::Duration least = policy_.lifetime;
  for (const core::Connection& group : roster_.upstream)
    for (const core::NodeId node : group.nodes) {
      if (!issued_.contains(node)) continue;
      const Certificate& certificate = issued_.at(node);
      const core::Duration left = std::max(certificate.not_after - step.now, core::Duration{});
      least = std::min(least, left);
      const std::string name = roster_.names.of(node), end = moment_text(certificate.not_after);
      const bool is_good = find_defect(certificate, {name, roster_.group, step.now}).empty();
      const std::string defect = left == core::Duration{} ? "expired" : "invalid";
      if (shown_.holders.size() < kMaxShown)
        shown_.holders.push_back({.group = group.group,
                                  .node = name,
                                  .state = is_good ? "until " + end : defect,
                                  .is_good = is_good});
    }
  step.gauge(kTimeLeft, core::to_ms(least) / 1000);
  step.set_timer(TimerKind::measure, std::chrono::milliseconds(250));
}

core::Picture picture(const Authority::Insides& shown) {
  using enum core::FileView::State;
  core::Picture all;
  for (const Authority::Holder& holder : shown.holders) {
    if (all.files.empty() || all.files.back().name != holder.group)
      all.files.push_back({.name = holder.group});
    all.files.back().files.push_back(
        {.name = holder.node, .contents = holder.state, .state = holder.is_good ? saved : damaged});
  }
  return all;
}

}  // namespace tls
