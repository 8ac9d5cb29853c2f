#include "mechanisms/interfaces/endpoint/handler.h"

#include <algorithm>
#include <span>

#include "mechanisms/core/offer.h"
#include "mechanisms/core/text.h"

namespace handlers {
namespace {

using Tokens = std::span<const std::string>;

constexpr std::size_t kMaxActions = 64;
constexpr std::array<std::string_view, 12> kOptions{"via",   "fenced", "each", "scatter",
                                                    "above", "up-to",  "when", "unless",
                                                    "limit", "merge",  "or",   "undo"};
constexpr std::array<std::string_view, 4> kConditions{"above", "up-to", "when", "unless"};

bool is_option(std::string_view token) { return std::ranges::count(kOptions, token) > 0; }

bool is_name(std::string_view name) {
  return !name.empty() && name.size() <= 40 && std::ranges::all_of(name, [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' ||
           c == '_';
  });
}

// Splits at the separator, except between quotes.
std::vector<std::string_view> split_at(std::string_view text, char separator) {
  std::vector<std::string_view> pieces;
  bool quoted = false;
  std::size_t begin = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '"') quoted = !quoted;
    if (text[i] != separator || quoted) continue;
    pieces.push_back(text.substr(begin, i - begin));
    begin = i + 1;
  }
  pieces.push_back(text.substr(begin));
  return pieces;
}

std::optional<std::size_t> placeholder_at(std::string_view text) {
  for (std::size_t i = 0; i < kPlaceholders.size(); ++i)
    if (text.starts_with(kPlaceholders[i])) return i;
  return std::nullopt;
}

std::string check_placeholders(std::string_view argument) {
  for (std::size_t at = argument.find('{'); at != argument.npos; at = argument.find('{', at + 1)) {
    if (placeholder_at(argument.substr(at))) continue;
    std::string error = "`" + std::string(argument) + "` has an unknown placeholder; use one of";
    for (const std::string_view name : kPlaceholders) error.append(" ").append(name);
    return error;
  }
  return "";
}

// Consumes `GROUP.OPERATION ARGUMENT..`, up to the first option.
std::string parse_invocation(Tokens& tokens, Invocation& invocation) {
  const std::size_t dot = tokens.empty() ? std::string::npos : tokens[0].rfind('.');
  if (dot == std::string::npos || dot == 0 || !is_name(tokens[0].substr(dot + 1)))
    return "expected `work TIME` or GROUP.OPERATION, such as `db.get`" +
           (tokens.empty() ? "" : ", not `" + tokens[0] + "`");
  invocation = {.group = tokens[0].substr(0, dot), .operation = tokens[0].substr(dot + 1)};
  for (tokens = tokens.subspan(1); !tokens.empty() && !is_option(tokens[0]);
       tokens = tokens.subspan(1)) {
    if (std::string error = check_placeholders(tokens[0]); !error.empty()) return error;
    invocation.arguments.push_back(tokens[0]);
  }
  return "";
}

std::string parse_count(const std::string& option, Tokens& tokens,
                        std::optional<std::uint64_t>& count) {
  if (tokens.empty() || !core::parse(tokens[0], count.emplace()))
    return "`" + option + "` needs a whole number";
  tokens = tokens.subspan(1);
  return "";
}

std::string parse_comparison(const std::string& option, Tokens& tokens, std::string& comparison) {
  const std::size_t equals = tokens.empty() ? std::string::npos : tokens[0].find('=');
  if (equals == std::string::npos || tokens[0].find('{') > equals)
    return "`" + option + "` needs a placeholder and its value, as in `" + option +
           " {value}=paid`";
  if (!comparison.empty()) return "an action can have only one `" + option + "`";
  comparison = tokens[0];
  tokens = tokens.subspan(1);
  return check_placeholders(comparison);
}

bool holds(std::string_view comparison, const Bindings& bindings) {
  const std::size_t equals = comparison.find('=');
  const bool is_prefix = comparison.ends_with('*');
  if (is_prefix) comparison.remove_suffix(1);
  const std::string left = substitute(comparison.substr(0, equals), bindings),
                    right = substitute(comparison.substr(equals + 1), bindings);
  return is_prefix ? left.starts_with(right) : left == right;
}

std::string parse_merge(Tokens& tokens, Merge& merge) {
  if (tokens.empty() || !core::parse(tokens[0], merge.rule))
    return "`merge` needs one of: union, newest, max, min";
  tokens = tokens.subspan(1);
  if (merge.rule != Merge::Rule::unite || tokens.empty() || is_option(tokens[0])) return "";
  if (tokens[0].size() != 1)
    return "`merge union` takes the one character that separates items, such as +";
  merge.separator = tokens[0][0];
  tokens = tokens.subspan(1);
  return "";
}

// Consumes one option and its argument.
std::string parse_option(Tokens& tokens, Action& action) {
  const std::string option = tokens[0];
  tokens = tokens.subspan(1);
  if (!is_option(option))
    return "`" + option +
           "` is not one of: via, fenced, each, scatter, above, up-to, when, unless, limit, merge, "
           "or, undo";
  if (option == "undo") return parse_invocation(tokens, action.undo.emplace());
  if (option == "fenced" || option == "each" || option == "scatter") {
    (option == "fenced" ? action.fenced : option == "each" ? action.each : action.scatters) = true;
    return "";
  }
  if (option == "merge") return parse_merge(tokens, action.merge.emplace());
  if (option == "above") return parse_count(option, tokens, action.above);
  if (option == "up-to") return parse_count(option, tokens, action.up_to);
  if (option == "when") return parse_comparison(option, tokens, action.when);
  if (option == "unless") return parse_comparison(option, tokens, action.unless);
  if (option == "limit") return parse_count(option, tokens, action.limit);
  if (tokens.empty())
    return option == "via" ? "`via` needs a cache, or `outbox`"
                           : "`or` needs the value to go on with";
  (option == "via" ? action.via : action.fallback.emplace()) = tokens[0];
  tokens = tokens.subspan(1);
  return check_placeholders(action.fallback.value_or(""));
}

bool ends_with_digit(std::string_view text) {
  return !text.empty() && text.back() >= '0' && text.back() <= '9';
}

// Consumes `work TIME` or `wait TIME`, up to the first option.
std::string parse_work(Tokens& tokens, Action& action) {
  action.operation = tokens[0];
  std::string& time = action.arguments.emplace_back();
  for (tokens = tokens.subspan(1); !tokens.empty() && !is_option(tokens[0]);
       tokens = tokens.subspan(1)) {
    if (ends_with_digit(time) && tokens[0].find_first_of("0123456789") == 0)
      return "`" + action.operation + "` takes one duration, not `" + time + " " + tokens[0] + "`";
    time += tokens[0];
  }
  if (action.work_time().mean() > core::Duration{}) return "";
  const std::string error = "`" + action.operation +
                            "` takes a duration of up to an hour, such as 3ms, or a distribution "
                            "such as exponential(3ms)";
  try {
    if (time.find_first_of("(*") != time.npos) static_cast<void>(core::Distribution(time));
  } catch (const core::BadDistribution& bad) {
    return error + ": " + bad.what();
  }
  return error;
}

std::string parse_action(std::string_view text, Action& action) {
  const std::vector<std::string> split = core::split_words(text);
  Tokens tokens(split);
  const bool is_work = !tokens.empty() && (tokens[0] == kWork || tokens[0] == kWait);
  std::string error = is_work ? parse_work(tokens, action) : parse_invocation(tokens, action);
  while (error.empty() && !tokens.empty()) {
    if (is_work && std::ranges::count(kConditions, tokens[0]) == 0)
      return "`" + action.operation +
             "` takes a duration, and then only above, up-to, when or unless";
    error = parse_option(tokens, action);
  }
  return error;
}

std::string quote_if_needed(const std::string& argument) {
  const bool plain = !argument.empty() && argument.find_first_of(" ;&") == argument.npos;
  return plain ? argument : '"' + argument + '"';
}

std::string format_invocation(const Invocation& invocation) {
  std::string text =
      invocation.group + (invocation.group.empty() ? "" : ".") + invocation.operation;
  for (const std::string& argument : invocation.arguments) text += " " + quote_if_needed(argument);
  return text;
}

}  // namespace

std::string substitute(std::string_view text, const Bindings& bindings) {
  std::string result;
  while (!text.empty()) {
    const auto placeholder = text[0] == '{' ? placeholder_at(text) : std::nullopt;
    if (placeholder) result += bindings[*placeholder];
    else result += text[0];
    text.remove_prefix(placeholder ? kPlaceholders[*placeholder].size() : 1);
  }
  return result;
}

std::size_t substituted_size(std::string_view text, const Bindings& bindings) {
  std::size_t size = text.size();
  for (std::size_t at = text.find('{'); at != text.npos; at = text.find('{', at + 1))
    if (const auto placeholder = placeholder_at(text.substr(at)))
      size = size - kPlaceholders[*placeholder].size() + bindings[*placeholder].size();
  return size;
}

std::string_view without_version(std::string_view setting) {
  constexpr std::string_view kVersions = "versions.";
  return setting.starts_with(kVersions) ? setting.substr(setting.find('.', kVersions.size()) + 1)
                                        : setting;
}

core::Distribution Action::work_time() const {
  core::Distribution time;
  if (!arguments.empty()) core::parse(arguments[0], time);
  return time;
}

bool Action::uses_result() const {
  const auto has_it = [](const std::string& text) {
    return text.find(kPlaceholders[static_cast<std::size_t>(Placeholder::result)]) != text.npos;
  };
  return compares_result() || has_it(when) || has_it(unless) ||
         std::ranges::any_of(arguments, has_it);
}

bool Action::runs_with(const Bindings& bindings) const {
  if (!is_conditional()) return true;
  std::uint64_t count = 0;  // Also for what is no number, such as an absent counter.
  if (!core::parse(bindings[static_cast<std::size_t>(Placeholder::result)], count)) count = 0;
  return (!above || count > *above) && (!up_to || count <= *up_to) &&
         (when.empty() || holds(when, bindings)) && (unless.empty() || !holds(unless, bindings));
}

std::string parse_handler(std::string_view text, Handler& handler) {
  handler.clear();
  std::size_t count = 0;
  for (const std::string_view step : split_at(text, ';')) {
    if (step.find_first_not_of(' ') == step.npos) continue;
    ParallelActions& actions = handler.emplace_back();
    for (const std::string_view action : split_at(step, '&')) {
      if (++count > kMaxActions)
        return "a handler has at most " + std::to_string(kMaxActions) + " actions";
      if (std::string error = parse_action(action, actions.emplace_back()); !error.empty())
        return error;
    }
  }
  return "";
}

std::string format_action(const Action& action) {
  std::string text = format_invocation(action);
  if (!action.via.empty()) text += " via " + action.via;
  if (action.fenced) text += " fenced";
  if (action.each) text += " each";
  if (action.scatters) text += " scatter";
  if (action.above) text += " above " + std::to_string(*action.above);
  if (action.up_to) text += " up-to " + std::to_string(*action.up_to);
  if (!action.when.empty()) text += " when " + quote_if_needed(action.when);
  if (!action.unless.empty()) text += " unless " + quote_if_needed(action.unless);
  if (action.limit) text += " limit " + std::to_string(*action.limit);
  if (action.merge) text += " merge " + core::text(action.merge->rule);
  if (action.merge && action.merge->separator != ' ')
    text += " " + quote_if_needed(std::string(1, action.merge->separator));
  if (action.fallback) text += " or " + quote_if_needed(*action.fallback);
  if (action.undo) text += " undo " + format_invocation(*action.undo);
  return text;
}

std::string format_step(const ParallelActions& actions) {
  std::string text;
  for (const Action& action : actions) text += (text.empty() ? "" : " & ") + format_action(action);
  return text;
}

std::string format_handler(const Handler& handler) {
  std::string text;
  for (const ParallelActions& step : handler)
    text += (text.empty() ? "" : "; ") + format_step(step);
  return text;
}

std::optional<Trigger> parse_trigger(std::string_view name) {
  using Type = Trigger::Type;
  if (name == kRead) return Trigger{.type = Type::read};
  if (name == kWrite) return Trigger{.type = Type::write};
  if (constexpr std::string_view kEvery = "every-"; name.starts_with(kEvery)) {
    Trigger timer{.type = Type::timer};
    const bool valid = core::parse(name.substr(kEvery.size()), timer.period) &&
                       timer.period >= std::chrono::milliseconds(1) &&
                       timer.period <= std::chrono::hours(24);
    return valid ? std::optional(timer) : std::nullopt;
  }
  const std::size_t dot = name.rfind('.');
  if (dot == name.npos) {
    const bool reserved =
        name == core::kStoreRequests || name == kForward || name == kPublish || name == kAcquire;
    return is_name(name) && !reserved ? std::optional(Trigger{.type = Type::call}) : std::nullopt;
  }
  if (dot == 0 || !is_name(name.substr(dot + 1))) return std::nullopt;
  return Trigger{.type = Type::message,
                 .group = std::string(name.substr(0, dot)),
                 .topic = std::string(name.substr(dot + 1))};
}

}  // namespace handlers
