#include "labs/gateways/http/http.h"

#include "labs/gateways/http/http_site.h"
#include "labs/gateways/http/oauth.h"
#include "mechanisms/core/fields.h"
#include "mechanisms/interfaces/endpoint/route.h"
#include "mechanisms/interfaces/identity.h"

namespace gateways {
namespace {

constexpr std::size_t kMaxKey = 1024;
constexpr std::string_view kKeysBeginAt = "/kv/", kEndpointsBeginAt = "/api/";

// Commands for what this system offers. They can be pasted into a shell in this order.
std::string curl_examples(const Gateway& gateway) {
  using core::Function;
  const ClusterClient& client = gateway.asker;
  const std::string host = "localhost:" + std::to_string(gateway.ports().front());
  const std::string key = host + std::string(kKeysBeginAt) + "k1";
  std::string lines;
  const auto add = [&](std::string arguments, const std::string& purpose) {
    constexpr std::size_t kWidth = 40;
    if (arguments.size() < kWidth) arguments.resize(kWidth, ' ');
    lines += "  curl " + arguments + "  # " + purpose + "\n";
  };
  if (client.supports(Function::put)) add("-X PUT -d 1 " + key, "write the key k1");
  if (client.supports(Function::append)) add("-d 2 " + key, "append to k1");
  if (client.supports(Function::get)) add(key, "read k1");
  if (client.supports(Function::del)) add("-X DELETE " + key, "remove k1");
  for (const std::string& endpoint : client.endpoints())
    add("-d 1 " + host + std::string(kEndpointsBeginAt) + endpoint + "/k1",
        "call " + endpoint + " with the key k1 and the value 1");
  add(host + "/healthz", "see whether the node is up");
  return lines;
}

std::string help_page(const Gateway& gateway) {
  const auto& node = gateway.house.world.nodes()[gateway.asker.node() - 1];
  std::string page =
      "This is a Faultline gateway. Requests become operations of " + node.name +
      ", a node of kind " + node.kind +
      ",\nand are subject to the cluster's faults like any other operation.\n\n" +
      curl_examples(gateway) +
      "\n404: there is no such key. 503: the operation failed. 504: the outcome is unknown.\n";
  if (gateway.asker.relays(oauth::OAuthRequest::kTypeName))
    page += "401: get a token from /oauth/token, and add -H 'Authorization: Bearer TOKEN'.\n";
  return page;
}

std::string format_siblings(const OperationResult& read) {
  std::string body = *read.value + "\n";
  for (const auto& sibling : read.siblings) body += sibling + "\n";
  return body;
}

// Maps the cluster's answer to an HTTP response.
HttpResponse to_http_response(core::Function asked, const OperationResult& got) {
  using core::Function;
  const std::pair<std::string, std::string> later{"Retry-After", "1"},
      fresh{"Cache-Control", "no-store"};
  if (got.denial == OperationResult::Denial::forbidden) return {403, got.why + "\n"};
  if (got.denial == OperationResult::Denial::unauthenticated)
    return {401, got.why + "\n", {{"WWW-Authenticate", "Bearer realm=\"Faultline\""}}};
  if (got.outcome == core::Outcome::unknown)
    return {504,
            asked == Function::get
                ? "the request timed out\n"
                : "outcome unknown: the write may have been applied, or may still be\n",
            {later}};
  // A delete that started and then failed found no key.
  const bool failed = got.outcome == core::Outcome::failed,
             nothing_there = failed && got.why.empty() && asked == Function::del;
  if (failed && !nothing_there)
    return {503, (got.why.empty() ? "the cluster rejected the request" : got.why) + "\n", {later}};
  if (asked == Function::get ? !got.value : nothing_there)
    return {404, "there is no such key\n", {fresh}};
  if (asked != Function::get && (asked != Function::call || !got.value)) return {204, ""};
  // Serve as opaque bytes, so that no browser renders them as a page.
  if (!got.siblings.empty())
    return {300,
            format_siblings(got),
            {fresh, {"X-Content-Type-Options", "nosniff"}},
            "application/octet-stream"};
  return {
      200, *got.value, {fresh, {"X-Content-Type-Options", "nosniff"}}, "application/octet-stream"};
}

core::Function operation_for_method(const std::string& method) {
  if (method == "PUT") return core::Function::put;
  if (method == "POST") return core::Function::append;
  if (method == "DELETE") return core::Function::del;
  return core::Function::get;  // HEAD, too.
}

// For the cluster's routes and guards. Browsers send the cookies of all sites on localhost, which must not end up in a recording.
std::map<std::string, std::string> forwarded_headers(const HttpRequest& request) {
  std::map<std::string, std::string> headers(request.headers.begin(), request.headers.end());
  for (const char* name : {"cookie", "proxy-authorization", "connection", "content-length",
                           "expect", "transfer-encoding"})
    headers.erase(name);
  headers.erase(std::string(routes::kShadowHeader));  // Only a proxy may have writes skipped.
  const std::string* const forwarded_host = request.header("x-forwarded-host");
  headers["host"] =
      parse_host_header(forwarded_host ? *forwarded_host : request.host).value_or(HttpHost{}).name;
  headers["path"] = request.path();
  headers.try_emplace(interfaces::kAuthorization);  // Or the client node would add a user's token.
  return headers;
}

void submit_http_operation(Gateway& gateway, const HttpRequest& request,
                           clients::KvOperation operation, const HttpResponder& say) {
  const core::Function asked = operation.function;
  operation.headers = forwarded_headers(request);
  std::size_t size = request.body.size();
  for (const auto& [name, value] : operation.headers) size += name.size() + value.size();
  const bool reads = asked == core::Function::get || asked == core::Function::call;
  const std::size_t expected = reads ? gateway.asker.estimated_value_size(operation.key) : 0;
  say.reply.reserve(
      size, expected, [&gateway, say, asked, waiting = std::move(operation)]() mutable {
        gateway.asker.submit(std::move(waiting), [asked, say](const OperationResult& got) {
          say(to_http_response(asked, got));
        });
      });
}

// Returns true if it has responded.
bool refuse_bad_key(const std::optional<std::string>& key, const HttpResponder& say) {
  if (key && key->size() <= kMaxKey) return false;
  if (key) say({414, "the key is longer than " + std::to_string(kMaxKey) + " bytes\n"});
  else say({400, "a % in the key is not followed by two hexadecimal digits\n"});
  return true;
}

void serve_key(Gateway& gateway, const HttpRequest& request, const HttpResponder& say) {
  if (refuse_other_methods(request, "GET, HEAD, PUT, POST, DELETE", say)) return;
  const auto key = percent_decoded(request.path().substr(kKeysBeginAt.size()));
  if (refuse_bad_key(key, say)) return;
  if (key->empty()) return say({400, "expected a key after " + std::string(kKeysBeginAt) + "\n"});
  const auto function = operation_for_method(request.method);
  // Ignoring these headers would change the request's meaning.
  if (function != core::Function::get)
    for (const char* name :
         {"if-match", "if-none-match", "if-unmodified-since", "content-range", "content-encoding"})
      if (request.header(name) != nullptr)
        return say({501, "the header " + std::string(name) + " is not supported\n"});
  if (!gateway.asker.supports(function))
    return say(
        {501, "the backing store does not support " + std::string(core::name_of(function)) + "\n"});
  submit_http_operation(gateway, request, {function, *key, request.body, ""}, say);
}

void serve_endpoint(Gateway& gateway, const HttpRequest& request, const HttpResponder& say) {
  if (refuse_other_methods(request, "GET, POST", say)) return;
  const std::string_view rest = request.path().substr(kEndpointsBeginAt.size());
  const std::string endpoint(rest.substr(0, rest.find('/')));
  const auto key = percent_decoded(rest.substr(std::min(endpoint.size() + 1, rest.size())));
  if (!gateway.asker.endpoints().contains(endpoint))
    return say({404, "there is no such endpoint\n"});
  if (refuse_bad_key(key, say)) return;
  submit_http_operation(gateway, request, {core::Function::call, *key, request.body, "", endpoint},
                        say);
}

RequestHandler make_kv_handler(Gateway& gateway) {
  return [&gateway](const HttpRequest& request, const HttpResponder& say) {
    const std::string_view path = request.path();
    if (path.starts_with(kKeysBeginAt)) return serve_key(gateway, request, say);
    if (path.starts_with(kEndpointsBeginAt)) return serve_endpoint(gateway, request, say);
    if (path.starts_with(kOAuthPath)) return serve_oauth(gateway, request, say);
    if (path != "/" && path != "/healthz")
      return say({404, "there is no such page; see / for a list\n"});
    if (refuse_other_methods(request, "GET, HEAD", say)) return;
    if (path == "/") return say({200, help_page(gateway)});
    const bool up = gateway.house.world.node(gateway.asker.node()) != nullptr;
    say({up ? 200 : 503, gateway.house.world.nodes()[gateway.asker.node() - 1].name +
                             (up ? " is up\n" : " is down\n")});
  };
}

}  // namespace

std::unique_ptr<Gateway> open_http(const GatewayContext& house, std::uint16_t port,
                                   const Limits& limits) {
  return open_site(house, port, make_kv_handler, limits);
}

}  // namespace gateways
