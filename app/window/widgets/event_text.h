// Human-readable descriptions of events, with bodies decoded according to the node's kind.
#pragma once
#include <string>
#include <vector>

#include "labs/engine/catalog/body_text.h"

namespace window {

using catalog::body_decoder;
using catalog::sent_message_text;

// "S1", or a dash for kNobody.
std::string node_name(const record::Recording& recording, core::NodeId id);
// "S1 sends RequestVote to S2"
std::string describe_event(const timeline::Timeline& line, const record::Event& event);
// An event's tooltip: the sentence, the exact time and Lamport timestamp, and the body with one
// field per line.
std::string event_details(const timeline::Timeline& line, std::size_t row,
                          std::size_t at_most = 14);
// A CSV row and its header: row, time, node, kind, type, peer, text.
std::string csv_header();
std::string csv_line(const timeline::Timeline& line, std::size_t row);

}  // namespace window
