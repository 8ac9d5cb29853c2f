// The settings of a service.
#pragma once
#include "mechanisms/core/contract.h"
#include "mechanisms/serving/access/policy.h"
#include "mechanisms/serving/invalidation_publisher.h"
#include "mechanisms/serving/releases/settings.h"
#include "mechanisms/serving/request_queue.h"
#include "mechanisms/serving/service/plan.h"
#include "mechanisms/serving/service/scaler.h"
#include "mechanisms/serving/upstream_options.h"
#include "mechanisms/serving/write_deduplicator.h"

namespace serving {

enum class CacheWritePolicy : std::uint8_t { invalidate, update, keep };
constexpr auto names(CacheWritePolicy) {
  return std::array<std::string_view, 3>{"invalidate", "update", "keep"};
}

// Version 1 is the service as its other settings describe it. Later ones replace some of those.
struct VersionSettings {
  struct Flaws {
    bool shadow_writes{};
    FIELDS(Flaws, shadow_writes)
    static constexpr std::array kDeclared{
        core::Setting{"shadow_writes", "", "", "",
                      "Treats a mirrored request like a real one, so its writes happen twice."}};
  };
  static constexpr bool kFlattenSettings = true;
  releases::Version version = releases::kFirstVersion;
  core::SettingTable<std::string> versions;
  releases::Settings release;
  Flaws flaws;
  FIELDS(VersionSettings, version, versions, release, flaws)
  static constexpr std::array kDeclared{
      core::Setting{"version", "1", "9", "",
                    "The version to run. Changing it starts a release, such as a canary."},
      core::Setting{"versions", "", "", "",
                    "Its value in this version, such as 20ms or 40%, for a canary or another "
                    "release. Empty: as in version 1."}};
};

struct ServiceSettings {
  HandlerTexts on;
  VersionSettings versioning;
  RequestQueue::Settings requests;
  bool hold_workers = false;
  double errors = 0;
  double poison = 0;
  CacheWritePolicy on_write = CacheWritePolicy::invalidate;
  bool idempotent = true;
  bool propagate_trace = true;
  WriteDeduplicator::Settings remember;
  InvalidationPublisher::Settings track;
  ScalingSettings scaling;
  AccessSettings access;
  ConnectionFlaws flaws;
  FIELDS(ServiceSettings, on, versioning, requests, hold_workers, errors, poison, on_write,
         idempotent, propagate_trace, remember, track, scaling, access, flaws)
  static constexpr auto kDeclared = std::array{
      core::Setting{"on", "", "", "", "The steps of this handler, such as `work 3ms; db.get`."},
      core::Setting{"hold_workers", "", "", "",
                    "A worker blocks during upstream calls instead of taking another request."},
      core::as_chance(
          core::Setting{"errors", "0", "1", "", "Share of requests that fail, simulating a bug."}),
      core::as_chance(
          core::Setting{"poison", "0", "1", "",
                        "Share of values that it cannot process, on any node and at any attempt."}),
      core::Setting{"propagate_trace", "", "", "",
                    "Pass the trace context on to the groups that it calls."},
      core::Setting{"on_write", "", "", "",
                    "What a write does to the cache: invalidate the entry, update it, or nothing."},
      core::Setting{"idempotent", "", "", "",
                    "In its own memory, a retried write with the same ID is applied only once."}};
  // Applies that version's entries of `versions`.
  ServiceSettings in_version(releases::Version version) const;
  // What holds in all its versions.
  core::Contract contract(const core::GroupContext& group) const;
  // The same, if it had no other versions.
  core::Contract handlers_contract(const core::GroupContext& group) const;
};

}  // namespace serving
