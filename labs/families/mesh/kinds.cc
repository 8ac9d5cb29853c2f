#include "labs/engine/catalog/family.h"
#include "mechanisms/mesh/descriptors.h"
#include "mechanisms/mesh/sidecar/sidecar.h"
#include "mechanisms/mesh/tls/authority.h"
#include "mechanisms/mesh/tls/transport.h"

void faultline_kinds(catalog::KindList& kinds) {
  catalog::add<mesh::Sidecar>(kinds, descriptors::kSidecar);
  catalog::add_with_transport<tls::Authority, tls::Transport>(kinds,
                                                              descriptors::kCertificateAuthority);
}
