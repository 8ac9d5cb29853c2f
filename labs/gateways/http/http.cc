#include "labs/gateways/http/http.h"

#include "labs/gateways/http/http_site.h"
#include "mechanisms/core/fields.h"

namespace gateways {
namespace {

constexpr std::size_t kMaxKey = 1024;
constexpr std::string_view kKeysBeginAt = "/kv/";

std::string help_page(const Gateway& gateway) {
  const auto& node = gateway.house.world.nodes()[gateway.asker.node() - 1];
  return "This is a Faultline gateway. Requests become operations of " + node.name +
         ", a node of kind " + node.kind +
         ",\nand are subject to the cluster's faults like any other operation.\n\n"
         "  curl localhost:PORT/kv/KEY                     read a value\n"
         "  curl -X PUT -d VALUE localhost:PORT/kv/KEY     write it\n"
         "  curl -d MORE localhost:PORT/kv/KEY             append to it\n"
         "  curl -X DELETE localhost:PORT/kv/KEY           remove it\n\n"
         "404: there is no such key. 503: the operation failed. 504: the outcome is unknown.\n";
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
  if (asked != Function::get) return {204, ""};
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

void serve_key(Gateway& gateway, const HttpRequest& request, const HttpResponder& say) {
  if (refuse_other_methods(request, "GET, HEAD, PUT, POST, DELETE", say)) return;
  const auto key = percent_decoded(request.path().substr(kKeysBeginAt.size()));
  if (!key) return say({400, "a % in the key is not followed by two hexadecimal digits\n"});
  if (key->empty()) return say({400, "expected a key after " + std::string(kKeysBeginAt) + "\n"});
  if (key->size() > kMaxKey)
    return say({414, "the key is longer than " + std::to_string(kMaxKey) + " bytes\n"});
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
  const std::size_t expected =
      function == core::Function::get ? gateway.asker.estimated_value_size(*key) : 0;
  say.reply.reserve(request.body.size(), expected,
                    [&gateway, say,
                     operation = clients::KvOperation{function, *key, request.body, ""}]() mutable {
                      const core::Function asked = operation.function;
                      gateway.asker.submit(std::move(operation),
                                           [asked, say](const OperationResult& got) {
                                             say(to_http_response(asked, got));
                                           });
                    });
}

RequestHandler make_kv_handler(Gateway& gateway) {
  return [&gateway](const HttpRequest& request, const HttpResponder& say) {
    const std::string_view path = request.path();
    if (path.starts_with(kKeysBeginAt)) return serve_key(gateway, request, say);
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
