#include "labs/engine/catalog/family.h"
#include "mechanisms/editing/editor/descriptors.h"
#include "mechanisms/editing/editor/invariants.h"
#include "mechanisms/editing/editor/library.h"

void faultline_kinds(catalog::KindList& kinds) {
  catalog::add<editing::Editor, editing::Library>(kinds, descriptors::kEditor);
}
