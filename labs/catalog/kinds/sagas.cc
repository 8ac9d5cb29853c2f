#include "labs/catalog/kinds/families.h"
#include "mechanisms/transactions/database/client.h"
#include "mechanisms/transactions/database/descriptors.h"
#include "mechanisms/transactions/saga/descriptors.h"
#include "mechanisms/transactions/saga/invariants.h"

namespace catalog {

void add_sagas_and_clients(KindList& list) {
  add<saga::Service>(list, descriptors::kSaga);
  add<transactions::Client>(list, descriptors::kTransactionClient);
}

}  // namespace catalog
