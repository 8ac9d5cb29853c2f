// What a group guarantees to its callers, endpoint by endpoint.
#pragma once
#include "mechanisms/core/offer.h"

namespace window {

void draw_guarantee_list(const core::Offer& offer);

}  // namespace window
