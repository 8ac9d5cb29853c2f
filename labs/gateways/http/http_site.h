// Shared by all HTTP gateways: a small site on 127.0.0.1.
//
// Browsers can reach it, and any web page can make a browser send requests. So a request must name
// this machine as its host (to prevent DNS rebinding), and must not come from another site's page.
// Violations get a 403, are counted, and close the connection. Cross-origin access is never allowed
// (no CORS).
#pragma once
#include <functional>
#include <memory>

#include "labs/gateways/gateways.h"
#include "labs/gateways/http/http_codec.h"

namespace gateways {

// Gives the response to one request.
struct HttpResponder {
  void operator()(const HttpResponse& answer) const {
    reply(encode_http_response(answer, stays, with_body));
  }
  Reply reply;
  bool stays = false, with_body = false;
};
// Responds to a request, immediately or later from the loop.
using RequestHandler = std::function<void(const HttpRequest& request, const HttpResponder& say)>;

// Creates a site's handler for an open gateway. The handler is destroyed before the gateway's
// asker.
using RequestHandlerFactory = RequestHandler (*)(Gateway& gateway);

std::unique_ptr<Gateway> open_site(const GatewayContext& house, std::uint16_t port,
                                   RequestHandlerFactory make, const Limits& limits);

// Responds with 405 unless the method is in the list, such as "GET, HEAD". Returns true if it did.
bool refuse_other_methods(const HttpRequest& request, std::string_view allowed,
                          const HttpResponder& say);

}  // namespace gateways
