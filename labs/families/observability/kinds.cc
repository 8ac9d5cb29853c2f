#include "labs/engine/catalog/family.h"
#include "mechanisms/observability/collector/agent.h"
#include "mechanisms/observability/collector/collector.h"
#include "mechanisms/observability/collector/descriptors.h"

void faultline_kinds(catalog::KindList& kinds) {
  catalog::add<observability::Collector, observability::Agent>(kinds, descriptors::kCollector);
}
