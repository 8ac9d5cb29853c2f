// Version 3 of the Redis protocol, which a client chooses with HELLO 3. Commands write their
// replies in version 2, and these functions translate them. Each gives null its own type; they
// differ in what becomes of the outermost array.
#pragma once
#include <string>
#include <string_view>

#include "labs/gateways/connection_server.h"

namespace gateways::resp3 {

std::string to_resp3(std::string reply);
// For messages of channels, which are not replies.
std::string to_resp3_push(std::string replies);
Reply::TranslateFunction resp3_translator_for(std::string_view command);

}  // namespace gateways::resp3
