#include "labs/catalog/kinds/families.h"
#include "mechanisms/streams/processing/descriptors.h"
#include "mechanisms/streams/processing/job.h"
#include "mechanisms/streams/processing/source.h"
#include "mechanisms/streams/processing/worker.h"
#include "mechanisms/streams/sampling/collector.h"
#include "mechanisms/streams/sampling/descriptors.h"

namespace catalog {

KindList stream_kinds() {
  KindList list;
  add<streams::Source>(list, descriptors::kStreamSource);
  add<streams::Worker>(list, descriptors::kStreamWorker);
  add<streams::Job>(list, descriptors::kStreamJob);
  add<sampling::TracedService>(list, descriptors::kTracedService);
  add<sampling::Collector>(list, descriptors::kTraceCollector);
  return list;
}

}  // namespace catalog
