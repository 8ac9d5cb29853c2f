// Simulated users do not know which endpoints read a value, so they make one up for every call. A value that somebody has chosen is a body, on which the answer may depend. As in HTTP, it has a content type.
#pragma once
#include "mechanisms/serving/messages.h"

namespace serving {

inline constexpr char kContentType[] = "content-type";

inline void declare_body(std::map<std::string, std::string>& headers) {
  if (std::string& type = headers[kContentType]; type.empty()) type = "text/plain";
}

inline std::string_view body_of(const Request& request) {
  return request.header(kContentType).empty() ? std::string_view() : request.value;
}

}  // namespace serving
