// Human-readable text for an event's body, decoded according to its node's kind.
#pragma once
#include <string>

#include "labs/engine/timeline/filter.h"
#include "labs/engine/timeline/timeline.h"

namespace catalog {

// Only the event's own body; a delivery has none.
std::string body_text(const record::Recording& recording, const record::Event& event,
                      core::BytesView body);
// The event as one line: time, node, kind and body.
std::string event_text(const record::Recording& recording, const record::Event& event,
                       core::BytesView body);

// For a delivery or a drop: the message that was sent.
std::string sent_message_text(const timeline::Timeline& line, const record::Event& event,
                              core::BytesView body);
// The same for filters. The timeline must outlive it.
timeline::BodyDecoder body_decoder(const timeline::Timeline& line);

}  // namespace catalog
