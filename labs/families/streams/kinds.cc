#include "labs/engine/catalog/family.h"
#include "mechanisms/streams/processing/descriptors.h"
#include "mechanisms/streams/processing/job.h"
#include "mechanisms/streams/processing/source.h"
#include "mechanisms/streams/processing/worker.h"

void faultline_kinds(catalog::KindList& kinds) {
  catalog::add<streams::Source>(kinds, descriptors::kStreamSource);
  catalog::add<streams::Worker>(kinds, descriptors::kStreamWorker);
  catalog::add<streams::Job>(kinds, descriptors::kStreamJob);
}
