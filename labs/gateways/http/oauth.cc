#include "labs/gateways/http/oauth.h"

#include <algorithm>

#include "labs/text/strings.h"
#include "mechanisms/interfaces/native_request.h"

namespace gateways {
namespace {

constexpr std::size_t kMaxForm = 16 * 1024;

std::string form_decoded(std::string_view text) {
  std::string spaced(text);
  std::ranges::replace(spaced, '+', ' ');
  const auto decoded = percent_decoded(spaced);
  if (!decoded) throw BadHttp(400, "a % is not followed by two hexadecimal digits");
  return *decoded;
}

std::string form_encoded(std::string_view text) {
  constexpr std::string_view kDigits = "0123456789ABCDEF";
  std::string encoded;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte < 0x80 && (std::isalnum(byte) != 0 || c == '-' || c == '_' || c == '.')) encoded += c;
    else encoded += {'%', kDigits[byte / 16], kDigits[byte % 16]};
  }
  return encoded;
}

std::map<std::string, std::string> parse_form(std::string_view form) {
  if (form.size() > kMaxForm)
    throw BadHttp(413, "the parameters are longer than " + std::to_string(kMaxForm) + " bytes");
  std::map<std::string, std::string> parameters;
  for (const std::string_view pair : strings::split_nonempty(form, '&')) {
    const std::size_t equals = pair.find('=');
    const std::string value = equals == pair.npos ? "" : form_decoded(pair.substr(equals + 1));
    if (!parameters.emplace(form_decoded(pair.substr(0, equals)), value).second)
      throw BadHttp(400, "a parameter is given twice");
  }
  return parameters;
}

// RFC 7617. They are the user's when signing in, and otherwise the client's.
void add_basic_credentials(const HttpRequest& http, oauth::OAuthRequest& request) {
  constexpr std::string_view kScheme = "basic ";
  const std::string* const header = http.header("authorization");
  if (header == nullptr || !strings::to_lower(*header).starts_with(kScheme)) return;
  std::string digits = header->substr(kScheme.size());
  while (digits.ends_with('=')) digits.pop_back();
  std::ranges::replace(digits, '+', '-');
  std::ranges::replace(digits, '/', '_');
  const std::string pair = security::from_base64url(digits).value_or("");
  const std::size_t colon = pair.find(':');
  if (colon == pair.npos)
    throw BadHttp(400, "the Basic credentials are not NAME:PASSWORD in base64");
  const std::string name = pair.substr(0, colon), password = pair.substr(colon + 1);
  if (request.endpoint == oauth::Endpoint::authorize) {
    request.parameters["username"] = name;
    request.parameters["password"] = password;
    return;
  }
  // Unlike a browser, a client form-encodes both parts first (RFC 6749, section 2.3.1).
  request.parameters["client_id"] = form_decoded(name);
  request.parameters["client_secret"] = form_decoded(password);
}

bool takes_query(oauth::Endpoint endpoint) {
  return endpoint == oauth::Endpoint::authorize || endpoint == oauth::Endpoint::jwks;
}

HttpResponse to_oauth_response(const oauth::OAuthRequest& request, const OperationResult& result) {
  if (result.outcome != core::Outcome::ok) return {503, result.why + "\n", {{"Retry-After", "1"}}};
  HttpResponse response{
      200, result.value.value_or("") + "\n", {{"Cache-Control", "no-store"}}, "application/json"};
  const auto body = security::Json::parse(response.body).value_or(security::Json());
  const std::string error = body["error"].text;
  if (error == "access_denied" || error == "invalid_client") {
    response.status = 401;
    response.headers.emplace_back("WWW-Authenticate", "Basic realm=\"Faultline\"");
  } else if (!error.empty()) {
    response.status = 400;
  } else if (request.endpoint == oauth::Endpoint::authorize) {
    std::string location = request["redirect_uri"];  // The server has found it harmless.
    location += (location.find('?') == location.npos ? "?code=" : "&code=") +
                form_encoded(body["code"].text);
    if (!request["state"].empty()) location += "&state=" + form_encoded(request["state"]);
    response.status = 302;
    response.headers.emplace_back("Location", location);
  }
  return response;
}

}  // namespace

oauth::OAuthRequest parse_oauth_request(const HttpRequest& http) {
  oauth::OAuthRequest request;
  if (!core::parse(http.path().substr(kOAuthPath.size()), request.endpoint))
    throw BadHttp(404,
                  "expected authorize, token, revoke or jwks after " + std::string(kOAuthPath));
  const std::string query =
      http.target.substr(std::min(http.path().size() + 1, http.target.size()));
  request.parameters = parse_form(takes_query(request.endpoint) ? query : http.body);
  add_basic_credentials(http, request);
  return request;
}

void serve_oauth(Gateway& gateway, const HttpRequest& http, const HttpResponder& say) {
  if (!gateway.asker.relays(oauth::OAuthRequest::kTypeName))
    return say({404, "the gateway's client node is connected to no authorization server\n"});
  oauth::OAuthRequest request;
  try {
    request = parse_oauth_request(http);
  } catch (const BadHttp& bad) {
    return say({bad.status, std::string(bad.what()) + "\n"});
  }
  if (refuse_other_methods(http, takes_query(request.endpoint) ? "GET" : "POST", say)) return;
  say.reply.reserve(http.target.size() + http.body.size(), 0, [&gateway, request, say] {
    gateway.asker.submit(
        interfaces::wrap_request(request),
        [request, say](const OperationResult& result) { say(to_oauth_response(request, result)); });
  });
}

}  // namespace gateways
