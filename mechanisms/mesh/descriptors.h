// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kCertificateAuthority{
    .name = "ca",
    .title = "Certificate authority",
    .summary =
        "Turns on a model of TLS among the groups that its lines lead to, or else among all.",
    .products = "TLS, mTLS, SPIRE, cert-manager, Vault PKI",
    .purpose = core::NodeCategory::security,
    .nodes = 2,
    .guarantees = {"A session begins only with a good certificate"},
    .usual_role = "authority",
    .main_settings = {"tls", "lifetime", "rotate"},
    .transport_setting = "tls",
};

inline constexpr core::Descriptor kSidecar{
    .name = "sidecar",
    .title = "Sidecar",
    .summary =
        "A proxy beside each node of a service, which adds discovery, retries and mutual TLS.",
    .products = "service mesh, Istio, Linkerd, Envoy",
    .purpose = core::NodeCategory::traffic,
    .guarantees = {"Every call of its service is answered exactly once"},
    .usual_role = "sidecar",
    .main_settings = {"workers", "time", "queue.length"},
    .workers = {.count = "workers", .time = "time"},
    .uses = {core::Interface::endpoint},
    .direct_defaults = "retry.attempts=3 health_checks=true outlier_detection=true",
    .companion = {.kind = "ca"},
    .is_sidecar = true,
};

}  // namespace descriptors
