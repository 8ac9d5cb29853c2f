// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"
#include "mechanisms/core/design/remedies.h"

namespace descriptors {

inline constexpr std::array kQueueRemedies{
    remedies::kReplicate, remedies::kBecomeLog,
    core::Remedy{.title = "Let {} retry until a job is done",
                 .cures = {core::Weakness::lost_writes},
                 .order = core::Remedy::Order::late,
                 .settings = "max_attempts=1000000 retry_delay=1s"}};
inline constexpr core::Descriptor kQueue{
    .name = "queue",
    .title = "Work queue",
    .summary = "A work queue: every message is a job for one worker.",
    .products = "SQS, RabbitMQ, Celery, Sidekiq",
    .purpose = core::NodeCategory::messaging,
    .common = true,
    .guarantees = {"Every job is done at least once, or ends up in the dead-letter queue"},
    .main_settings = {"visibility_timeout", "max_attempts", "retry_delay", "capacity"},
    .key_metrics = {{{.name = "queue_waiting",
                      .title = "Waiting jobs",
                      .caption = "jobs waiting",
                      .limit = 100,
                      .aggregation = core::KeyMetric::Aggregation::sum}}},
    .workers = {.concurrency = "concurrency"},
    .provides = {core::Interface::topic},
    .operations = {core::Function::send},
    .properties = {core::Property::durable},
    .costs = core::kBrokerCosts,
    .remedies = kQueueRemedies,
};

}  // namespace descriptors
