#include "mechanisms/interfaces/endpoint/route.h"

#include <algorithm>
#include <set>

#include "mechanisms/core/abbreviate.h"
#include "mechanisms/core/text.h"

namespace routes {
namespace {

constexpr std::size_t kMaxWords = 64;
constexpr std::uint32_t kMaxRate = 1'000'000;

std::string to_lower(std::string_view text) {
  std::string lower(text);
  for (char& c : lower)
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  return lower;
}

bool parse_amount(std::string_view text, std::string_view unit, std::uint32_t max,
                  std::uint32_t& amount) {
  return text.ends_with(unit) && core::parse(text.substr(0, text.size() - unit.size()), amount) &&
         amount >= 1 && amount <= max;
}

bool parse_host(std::string_view text, Route& route) {
  route.host = to_lower(text);
  if (text.starts_with("*.")) text.remove_prefix(2);
  return !text.empty() && text.find_first_of("*/:") == text.npos;
}

bool parse_header(std::string_view text, Route& route) {
  const std::size_t equals = text.find('=');
  return equals != text.npos && equals > 0 && equals + 1 < text.size() &&
         route.headers.emplace(to_lower(text.substr(0, equals)), text.substr(equals + 1)).second;
}

std::string parse_option(const std::string& option, const std::string& value, Route& route) {
  const auto expect = [&](bool is_valid, const char* wanted) {
    return is_valid && !value.empty() ? "" : "`" + option + "` needs " + wanted;
  };
  if (option == "host")
    return expect(parse_host(value, route), "a name such as shop.example or *.example");
  if (option == "header")
    return expect(parse_header(value, route), "NAME=VALUE, once for each name");
  if (option == "version")
    return expect(parse_header("version=" + value, route), "one value, such as 2");
  if (option == "limit")
    return expect(parse_amount(value, "/s", kMaxRate, route.limit), "a rate from 1/s to 1000000/s");
  if (option == "burst")
    return expect(parse_amount(value, "", kMaxRate, route.burst), "a number from 1 to 1000000");
  if (option == "cache")
    return expect(core::parse(value, route.cache) && route.cache > core::Duration{} &&
                      route.cache <= std::chrono::hours(24),
                  "a duration of up to 24h, such as 5s");
  if (option == "path") {
    route.path = value;
    return expect(value.starts_with('/') && value.find_first_of("*?") == value.npos,
                  "a prefix such as /products");
  }
  if (option == "auth") {
    route.auth = value;
    return expect(value == "public" || value == "token" || value.starts_with("role="),
                  "public, token, or roles as in role=admin,staff");
  }
  if (option == "mirror") {
    route.mirror = value;
    return expect(value != route.group, "another group");
  }
  return "`" + core::abbreviate(option, 30) +
         "` is not one of: host, path, header, version, auth, limit, burst, cache, per-user, "
         "mirror";
}

bool parse_target(const std::string& text, Route& route) {
  const std::size_t dot = text.find('.');
  route.group = text.substr(0, dot);
  if (dot != text.npos) route.endpoint = text.substr(dot + 1);
  return dot != 0 && dot + 1 != text.size();
}

}  // namespace

bool Route::matches_host(std::string_view requested) const {
  if (host.empty()) return true;
  const std::string name = to_lower(requested.substr(0, requested.find(':')));
  return host.starts_with('*') ? name.ends_with(host.substr(1)) : name == host;
}

bool Route::matches_path(std::string_view requested) const {
  if (!requested.starts_with(path)) return false;
  requested.remove_prefix(path.size());
  return path.empty() || path.ends_with('/') || requested.empty() || requested[0] == '/' ||
         requested[0] == '?';
}

std::string parse_route(std::string_view text, Route& route) {
  route = {};
  if (text.find('"') != text.npos) return "a route consists of plain words, without quotes";
  const std::vector<std::string> words = core::split_words(text);
  if (words.size() > kMaxWords)
    return "a route has at most " + std::to_string(kMaxWords) + " words";
  if (words.empty() || !parse_target(words[0], route))
    return "a route begins with GROUP or GROUP.ENDPOINT";
  std::set<std::string> given;
  std::size_t next = 1;
  const auto take = [&] { return next < words.size() ? words[next++] : ""; };
  while (next < words.size()) {
    const std::string option = take();
    if (!given.insert(option).second && option != "header")
      return "`" + option + "` is given twice";
    if (option == "per-user") route.per_user = true;
    else if (std::string error = parse_option(option, take(), route); !error.empty()) return error;
    const bool has_share = option == "mirror" && next < words.size() && words[next].ends_with('%');
    if (has_share && !parse_amount(take(), "%", 100, route.mirror_percent))
      return "`mirror` takes a share from 1% to 100%";
  }
  if (route.burst > 0 && route.limit == 0) return "`burst` needs a `limit`";
  if (route.per_user && route.limit == 0 && !given.contains("cache"))
    return "`per-user` needs a `limit` or a `cache`";
  return "";
}

std::string format_route(const Route& route) {
  std::string text = route.group;
  if (!route.endpoint.empty()) text += "." + route.endpoint;
  if (!route.host.empty()) text += " host " + route.host;
  if (!route.path.empty()) text += " path " + route.path;
  for (const auto& [name, value] : route.headers)
    text += name == "version" ? " version " + value : " header " + name + "=" + value;
  if (!route.auth.empty()) text += " auth " + route.auth;
  if (route.limit > 0) text += " limit " + std::to_string(route.limit) + "/s";
  if (route.burst > 0) text += " burst " + std::to_string(route.burst);
  if (route.cache > core::Duration{}) text += " cache " + core::text(route.cache);
  if (route.per_user) text += " per-user";
  if (!route.mirror.empty()) text += " mirror " + route.mirror;
  if (!route.mirror.empty() && route.mirror_percent < 100)
    text += " " + std::to_string(route.mirror_percent) + "%";
  return text;
}

}  // namespace routes
