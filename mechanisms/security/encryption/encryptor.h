// Encryption at rest for any store. It stands between the store and its callers, and encrypts each
// value with AES-GCM under its newest data key (data_keys.h). The store's logs, replicas and backups
// see only ciphertext, so the store can no longer compare values or add to them. Keys stay readable.
// Like a proxy, it passes its caller's token on, and checks it if it has an identity provider.
//
// Guarantees
//   1. No value and no unwrapped key is on the store's disks or on its own.
//   2. A value that was altered, or copied from another key, is never returned.
//   3. No request fails or waits because a master key or a data key is rotated, and no key is lost.
#pragma once
#include "mechanisms/core/contract.h"
#include "mechanisms/security/encryption/data_keys.h"
#include "mechanisms/serving/access/guard.h"
#include "mechanisms/serving/request_queue.h"
#include "mechanisms/serving/upstreams.h"

namespace encryption {

struct EncryptorSettings {
  serving::RequestQueue::Settings requests = default_queue();
  serving::AccessSettings access;
  DataKeyFlaws flaws;
  FIELDS(EncryptorSettings, requests, access, flaws)
  static constexpr std::array<core::Setting, 0> kDeclared{};
  core::LoadModel load_model(std::size_t) const { return {.service = requests.service_model()}; }
  core::Contract contract(const core::GroupContext& group) const;
  std::string check_node_count(std::size_t nodes) const {
    return nodes == 1 ? "" : "one encryptor has the data keys on its disk. Set count = 1";
  }

 private:
  static serving::RequestQueue::Settings default_queue() {
    serving::RequestQueue::Settings queue;
    queue.work.time = core::Distribution::exponential(std::chrono::microseconds(100));
    return queue;
  }
};

class Encryptor {
 public:
  struct Insides {
    core::WorkerStats work{};
    std::map<std::uint64_t, std::uint64_t> wrapped_by{};  // The master key of each data key.
    std::set<std::uint64_t> lost{};
    FIELDS(Insides, work, wrapped_by, lost)
  };
  struct Invariants {
    std::string after(std::span<const Encryptor* const> all, std::size_t stepped);
  };
  using Messages =
      serving::WithUpstreamMessages<serving::Request, serving::Probe, serving::Invalidate,
                                    WrappedKeys, interfaces::TokenChecked>;
  using Requests = core::Types<serving::Request>;
  using OtherRequests = core::Types<WrapKeys>;
  using Timers = core::Types<KeyTimer, serving::QueueTimer, serving::UpstreamTimer>;
  using ConnectionSettings = serving::ConnectionSettings;
  using Durable = DurableValue<SavedKeys>;
  using Settings = EncryptorSettings;
  using Step = core::Step;
  static constexpr std::array kAdminCommands{core::AdminCommand{
      "rotate", "Encrypt new values with a new data key. Old values keep theirs."}};
  static constexpr auto kMetrics = core::concat_metrics(
      serving::kQueueMetrics, serving::metrics_of(serving::kUpstream), serving::kScatterMetrics);

  Encryptor(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const serving::Request& m) {
    queue_.on_request(step, from, m);
  }
  void on_message(Step& step, core::NodeId from, const serving::Probe& m) {
    queue_.on_probe(step, from, m, !keys_.is_locked() && upstreams_.reachable(step.now));
  }
  void on_message(Step&, core::NodeId, const serving::Invalidate&) {}
  void on_message(Step& step, core::NodeId from, const interfaces::TokenChecked& m);
  void on_message(Step& step, core::NodeId, const WrappedKeys& m) {
    keys_.on_reply(step, m, settings_.flaws);
  }
  void on_message(Step& step, core::NodeId from, const serving::UpstreamMessage auto& m) {
    upstreams_.on_message(step, from, m);
    drain_results(step);
  }
  void on_timer(Step& step, core::Timer<KeyTimer>) { keys_.ask_service(step); }
  void on_timer(Step& step, core::Timer<serving::QueueTimer> timer);
  void on_timer(Step& step, core::Timer<serving::UpstreamTimer> timer);
  void on_settings(Step& step, const Settings& settings);
  void on_connection_setting(Step& step, std::size_t connection, std::string_view setting,
                             std::string_view value);
  std::string on_admin_command(Step& step, std::string_view line) {
    return line == "rotate" ? keys_.add_key(step) : "expected `rotate`";
  }
  Insides insides() const;
  core::RoleInfo role_info() const { return {keys_.is_locked() ? "locked" : "unlocked", 0}; }

 private:
  void forward_request(Step& step, serving::Ticket ticket);
  void drain_results(Step& step);
  bool decrypt_reply(const Step& step, const serving::Request& request,
                     serving::Reply& reply) const;
  bool decrypt_value(const Step& step, const std::string& key, std::string& value) const;

  std::string name_;
  Settings settings_;
  serving::RequestQueue queue_;
  serving::Upstreams upstreams_;
  std::size_t store_;  // Among its two connections. The other leads to the key service.
  DataKeys keys_;
  serving::Guard guard_;
};

core::Picture picture(const Encryptor::Insides& shown);

}  // namespace encryption
