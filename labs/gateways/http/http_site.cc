#include "labs/gateways/http/http_site.h"

#include <algorithm>

namespace gateways {
namespace {

// One request at a time per client, so that pipelined requests run in order and are not all held in
// memory.
Limits without_pipelining(Limits limits) {
  limits.pipeline = 1;
  limits.request = std::min<std::uint64_t>(limits.request, 2u << 20);
  return limits;
}

struct Site {
  RequestHandler serve;
  std::uint16_t port = 0;
  std::uint64_t refused = 0;  // Cross-site requests, or requests for other hosts.
};

constexpr unsigned kPortOfHttp = 80;  // The default port.

bool is_localhost(const HttpHost& host) {
  return host.name == "localhost" || host.name == "127.0.0.1" || host.name == "[::1]";
}

// Why the request is rejected, or an empty string.
std::string cross_site_error(const HttpRequest& request, std::uint16_t port) {
  const auto host = parse_host_header(request.host);
  // Only browsers are vulnerable to DNS rebinding, and they always send a host.
  const bool none = request.host.empty() && request.minor == 0;
  if (!none && (!host || !is_localhost(*host) || (host->port != 0 && host->port != port)))
    return "this is localhost:" + std::to_string(port) + ", but the request is for another host";
  constexpr std::string_view kScheme = "http://";
  if (const std::string* origin = request.header("origin")) {
    const auto from = origin->starts_with(kScheme)
                          ? parse_host_header(std::string_view(*origin).substr(kScheme.size()))
                          : std::nullopt;
    if (!from || !is_localhost(*from) || (from->port == 0 ? kPortOfHttp : from->port) != port)
      return "cross-site requests are not allowed";
  }
  const std::string* site = request.header("sec-fetch-site");
  if (site != nullptr && *site != "same-origin" && *site != "none")
    return "cross-site requests are not allowed";
  return "";
}

class HttpHandler final : public ProtocolHandler {
 public:
  HttpHandler(Site& site, std::shared_ptr<ReplyChannel> line)
      : site_(site), line_(std::move(line)) {}

  std::size_t consume(std::string_view bytes) override {
    std::size_t taken = 0;
    try {
      if (const auto request = reader_.read(bytes, taken)) handle_request(*request);
      else if (reader_.expects_continue()) line_->send_reply("HTTP/1.1 100 Continue\r\n\r\n");
    } catch (const BadHttp& bad) {
      close_with_error(bad.status, bad.what());
    }
    return taken;
  }

 private:
  void handle_request(const HttpRequest& request) {
    if (const std::string why = cross_site_error(request, site_.port); !why.empty()) {
      ++site_.refused;
      return close_with_error(403, why);
    }
    const Reply reply(line_);
    reply.charge_memory(request.body.size());
    if (!request.stays) line_->close_after_replies();
    site_.serve(request, {reply, request.stays, request.method != "HEAD"});
  }

  void close_with_error(int status, const std::string& why) {
    line_->send_reply(encode_http_response({status, why + "\n"}, false));
    line_->close_after_replies();
  }

  Site& site_;
  std::shared_ptr<ReplyChannel> line_;
  HttpReader reader_;
};

class HttpSiteGateway final : public Gateway {
 public:
  HttpSiteGateway(const GatewayContext& of, std::uint16_t port, RequestHandlerFactory make,
                  const Limits& limits)
      : Gateway(of),
        site_{make(*this)},
        connections_(
            of.world.event_loop(), port,
            [this](std::shared_ptr<ReplyChannel> line) {
              return std::make_unique<HttpHandler>(site_, std::move(line));
            },
            without_pipelining(limits)) {
    site_.port = connections_.port();
  }
  std::vector<std::uint16_t> ports() const override { return {connections_.port()}; }
  std::size_t clients() const override { return connections_.clients(); }
  std::uint64_t dropped_count() const override {
    return connections_.dropped_count() + connections_.rejected_count();
  }
  std::uint64_t refused_count() const override { return site_.refused; }

 private:
  Site site_;
  ConnectionServer connections_;
};

}  // namespace

std::unique_ptr<Gateway> open_site(const GatewayContext& house, std::uint16_t port,
                                   RequestHandlerFactory make, const Limits& limits) {
  return std::make_unique<HttpSiteGateway>(house, port, make, limits);
}

bool refuse_other_methods(const HttpRequest& request, std::string_view allowed,
                          const HttpResponder& say) {
  for (std::string_view rest = allowed; !rest.empty();) {
    const auto comma = rest.find(", ");
    if (rest.substr(0, comma) == request.method) return false;
    rest = comma == rest.npos ? "" : rest.substr(comma + 2);
  }
  say({405,
       "only " + std::string(allowed) + " can be used here\n",
       {{"Allow", std::string(allowed)}}});
  return true;
}

}  // namespace gateways
