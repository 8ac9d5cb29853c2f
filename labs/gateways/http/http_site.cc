#include "labs/gateways/http/http_site.h"

#include <algorithm>

namespace gateways {
namespace {

// One request at a time per client, so that pipelined requests run in order and are not all held in memory.
Limits one_at_a_time(Limits limits) {
  limits.pipeline = 1;
  limits.request = std::min<std::uint64_t>(limits.request, 2u << 20);
  return limits;
}

struct Site {
  Serve serve;
  std::uint16_t port = 0;
  std::uint64_t refused = 0;  // Cross-site requests, or requests for other hosts.
};

constexpr unsigned kPortOfHttp = 80;  // The default port.

bool is_this_machine(const HttpHost& host) {
  return host.name == "localhost" || host.name == "127.0.0.1" || host.name == "[::1]";
}

// Why the request is rejected, or an empty string.
std::string foreign(const HttpRequest& request, std::uint16_t port) {
  const auto host = read_host(request.host);
  // Only browsers are vulnerable to DNS rebinding, and they always send a host.
  const bool none = request.host.empty() && request.minor == 0;
  if (!none && (!host || !is_this_machine(*host) || (host->port != 0 && host->port != port)))
    return "this is localhost:" + std::to_string(port) + ", but the request is for another host";
  constexpr std::string_view kScheme = "http://";
  if (const std::string* origin = request.header("origin")) {
    const auto from = origin->starts_with(kScheme) ? read_host(std::string_view(*origin).substr(kScheme.size())) : std::nullopt;
    if (!from || !is_this_machine(*from) || (from->port == 0 ? kPortOfHttp : from->port) != port)
      return "cross-site requests are not allowed";
  }
  const std::string* site = request.header("sec-fetch-site");
  if (site != nullptr && *site != "same-origin" && *site != "none") return "cross-site requests are not allowed";
  return "";
}

class HttpConversation final : public Conversation {
 public:
  HttpConversation(Site& site, std::shared_ptr<Line> line) : site_(site), line_(std::move(line)) {}

  std::size_t take(std::string_view bytes) override {
    std::size_t taken = 0;
    try {
      if (const auto request = reader_.read(bytes, taken)) answer(*request);
      else if (reader_.must_say_go_on()) line_->say("HTTP/1.1 100 Continue\r\n\r\n");
    } catch (const BadHttp& bad) { end_with(bad.status, bad.what()); }
    return taken;
  }

 private:
  void answer(const HttpRequest& request) {
    if (const std::string why = foreign(request, site_.port); !why.empty()) {
      ++site_.refused;
      return end_with(403, why);
    }
    const Reply reply(line_);
    reply.hold(request.body.size());
    if (!request.stays) line_->hang_up();
    site_.serve(request, {reply, request.stays, request.method != "HEAD"});
  }

  void end_with(int status, const std::string& why) {
    line_->say(http_text({status, why + "\n"}, false));
    line_->hang_up();
  }

  Site& site_;
  std::shared_ptr<Line> line_;
  HttpReader reader_;
};

class SiteGateway final : public Gateway {
 public:
  SiteGateway(const House& of, std::uint16_t port, MakeServe make, const Limits& limits)
      : Gateway(of),
        site_{make(*this)},
        connections_(
            of.world.loop(), port,
            [this](std::shared_ptr<Line> line) { return std::make_unique<HttpConversation>(site_, std::move(line)); },
            one_at_a_time(limits)) {
    site_.port = connections_.port();
  }
  std::vector<std::uint16_t> ports() const override { return {connections_.port()}; }
  std::size_t clients() const override { return connections_.clients(); }
  std::uint64_t cut_off() const override { return connections_.cut_off() + connections_.turned_away(); }
  std::uint64_t refused() const override { return site_.refused; }

 private:
  Site site_;
  Connections connections_;
};

}  // namespace

std::unique_ptr<Gateway> open_site(const House& house, std::uint16_t port, MakeServe make, const Limits& limits) {
  return std::make_unique<SiteGateway>(house, port, make, limits);
}

bool refuse_other_methods(const HttpRequest& request, std::string_view allowed, const HttpSay& say) {
  for (std::string_view rest = allowed; !rest.empty();) {
    const auto comma = rest.find(", ");
    if (rest.substr(0, comma) == request.method) return false;
    rest = comma == rest.npos ? "" : rest.substr(comma + 2);
  }
  say({405, "only " + std::string(allowed) + " can be used here\n", {{"Allow", std::string(allowed)}}});
  return true;
}

}  // namespace gateways
