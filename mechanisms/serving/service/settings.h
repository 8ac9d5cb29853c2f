// The settings of a service.
#pragma once
#include "mechanisms/core/contract.h"
#include "mechanisms/serving/invalidation_publisher.h"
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

struct ServiceSettings {
  HandlerTexts on;
  RequestQueue::Settings requests;
  bool hold_workers = false;
  double errors = 0;
  double poison = 0;
  CacheWritePolicy on_write = CacheWritePolicy::invalidate;
  bool idempotent = true;
  WriteDeduplicator::Settings remember;
  InvalidationPublisher::Settings track;
  ScalingSettings scaling;
  ConnectionFlaws flaws;
  FIELDS(ServiceSettings, on, requests, hold_workers, errors, poison, on_write, idempotent,
         remember, track, scaling, flaws)
  static constexpr auto kDeclared = std::array{
      core::Setting{"on", "", "", "", "The steps of this handler, such as `work 3ms; db.get`."},
      core::Setting{"hold_workers", "", "", "",
                    "A worker blocks during upstream calls instead of taking another request."},
      core::Setting{"errors", "0", "1", "", "Share of requests that fail, simulating a bug."},
      core::Setting{"poison", "0", "1", "",
                    "Share of values that it cannot process, on any node and at any attempt."},
      core::Setting{"on_write", "", "", "",
                    "What a write does to the cache: invalidate the entry, update it, or nothing."},
      core::Setting{"idempotent", "", "", "",
                    "In its own memory, a retried write with the same ID is applied only once."}};
  core::Contract contract(const core::GroupContext& group) const;
  core::LoadModel load_model(std::size_t nodes) const {
    using CacheWrite = core::LoadModel::CacheWrite;
    core::LoadModel model{.service = requests.work.service_model(),
                          .forwarding = core::LoadModel::Forwarding::cache_aside,
                          .routes_by_key = true};
    model.service->blocks = hold_workers;
    if (!scaling.autoscale.on && nodes > 0)  // Fewer nodes do the work of all.
      model.service->slowdown *=
          static_cast<double>(nodes) / static_cast<double>(scaling.minimum(nodes));
    if (on_write == CacheWritePolicy::update) model.cache_write = CacheWrite::update;
    if (on_write == CacheWritePolicy::keep) model.cache_write = CacheWrite::keep;
    return model;
  }
};

}  // namespace serving
