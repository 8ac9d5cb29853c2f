#include "labs/gateways/resp/resp_strings.h"

#include <algorithm>
#include <charconv>
#include <limits>

#include "labs/text/strings.h"

namespace gateways::resp {
namespace {

using Value = std::optional<ExpiringValue>;
using Action = RespChange::Action;

const std::string kNoInteger = "ERR value is not an integer or out of range";
const std::string kSyntax = "ERR syntax error";
const std::string kOk = resp_simple("OK");
constexpr std::size_t kMaxBytes = RespLimits{}.word;

// Parses as Redis does: no spaces, plus sign or leading zeros.
std::optional<long long> parse_integer(std::string_view text) {
  long long value = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), value);
  if (read.ec != std::errc{} || read.ptr != text.data() + text.size() ||
      std::to_string(value) != text)
    return std::nullopt;
  return value;
}

std::string bulk_reply(const Value& value) {
  return resp_bulk(value ? std::optional(value->text) : std::nullopt);
}

RespChange make_write_change(ExpiringValue value, std::string answer) {
  return {Action::write, std::move(answer), std::move(value)};
}
RespChange no_change(std::string answer) { return {Action::leave, std::move(answer)}; }

RespStore::ReplyCallback reply_callback(const Reply& reply) {
  return [reply](std::string answer) { reply(std::move(answer)); };
}

// The command calls `begin` for every `step`th word, starting with the first key.
using KeyOperation = void (*)(RespStore& store, ClusterClient::Ticket turn,
                              const std::vector<std::string>& arguments, std::size_t key,
                              MultiKeyScheduler::DoneCallback done);
void for_each_key(const RespCall& c, std::size_t step, KeyOperation begin,
                  std::string (*join)(const std::vector<std::string>&)) {
  const std::size_t count = (c.words.size() - 1) / step;
  const ClusterClient::Ticket first = c.gateway().asker.reserve_tickets(c.session.requests, count);
  const bool writes = !std::string_view(c.command.flags).starts_with("readonly");
  c.gateway().many_keys.submit(
      {c.answer, count, c.bytes, writes,
       [=, &store = c.store(),
        arguments = std::make_shared<std::vector<std::string>>(std::move(c.words))](
           std::size_t which, MultiKeyScheduler::DoneCallback done) {
         begin(store, first + which, *arguments, 1 + which * step, std::move(done));
       },
       [](const std::string& reply) { return reply.starts_with('-'); }, join,
       c.store().collecting != nullptr});
}

std::string sum_replies(const std::vector<std::string>& ones) {
  return resp_integer(std::count(ones.begin(), ones.end(), resp_integer(1)));
}

// Parses `EX 10` and similar options into a Unix time, or sets `error`.
std::optional<long long> parse_expiry_time(std::string_view number, bool seconds, bool from_now,
                                           const std::string& command, std::string& error) {
  const auto given = parse_integer(number);
  if (!given) {
    error = kNoInteger;
    return std::nullopt;
  }
  constexpr long long kMax = std::numeric_limits<long long>::max();
  const long long scale = seconds ? 1000 : 1, base = from_now ? RespStore::unix_time_ms() : 0;
  if (*given > (kMax - base) / scale || *given < -(kMax / scale)) {
    error = "ERR invalid expire time in '" + command + "' command";
    return std::nullopt;
  }
  return base + *given * scale;
}

struct SetOptions {
  std::optional<long long> until{};
  bool keep = false, if_absent = false, if_present = false, get = false;
  std::string error{};
};

// Whether the option at `i` is an expiry, and if so its time. Advances `i` to its number.
bool read_expiry_option(const std::vector<std::string>& arguments, std::size_t& i,
                        SetOptions& into) {
  const std::string option = strings::to_lower(arguments[i]);
  if ((option != "ex" && option != "px" && option != "exat" && option != "pxat") ||
      i + 1 >= arguments.size())
    return false;
  const bool from_now = !option.ends_with("at");
  const auto number = parse_integer(arguments[++i]);
  into.until =
      parse_expiry_time(arguments[i], option.starts_with("e"), from_now, "set", into.error);
  if (number && *number <= 0) into.error = "ERR invalid expire time in 'set' command";
  return true;
}

SetOptions parse_set_options(const std::vector<std::string>& arguments) {
  SetOptions options;
  bool timed = false;
  for (std::size_t i = 3; i < arguments.size() && options.error.empty(); ++i) {
    const std::string option = strings::to_lower(arguments[i]);
    if (option == "nx" && !options.if_present) options.if_absent = true;
    else if (option == "xx" && !options.if_absent) options.if_present = true;
    else if (option == "get") options.get = true;
    else if (option == "keepttl" && !timed) options.keep = timed = true;
    else if (!timed && read_expiry_option(arguments, i, options)) timed = true;
    else options.error = kSyntax;
  }
  return options;
}

}  // namespace

void get(const RespCall& c) {
  c.store().read(c.next_ticket(), c.words[1], bulk_reply, reply_callback(c.answer));
}

void set(const RespCall& c) {
  const auto options = parse_set_options(c.words);
  if (!options.error.empty()) return c.answer(resp_error(options.error));
  ExpiringValue value{c.words[2], options.until};
  // If the current value is irrelevant, this is a single operation.
  if (!options.if_absent && !options.if_present && !options.get && !options.keep)
    return c.store().write(c.next_ticket(), c.words[1], value, kOk, reply_callback(c.answer));
  c.store().update(
      c.next_ticket(), c.words[1],
      [options, value](const Value& now) {
        const bool wanted = (!options.if_absent || !now) && (!options.if_present || now);
        const std::string answer = options.get ? bulk_reply(now) : wanted ? kOk : resp_bulk({});
        ExpiringValue next = value;
        if (options.keep && now) next.until = now->until;
        return wanted ? make_write_change(next, answer) : no_change(answer);
      },
      reply_callback(c.answer));
}

void set_if_absent(const RespCall& c) {
  c.store().update(
      c.next_ticket(), c.words[1],
      [text = c.words[2]](const Value& now) {
        return now ? no_change(resp_integer(0)) : make_write_change({text, {}}, resp_integer(1));
      },
      reply_callback(c.answer));
}

void set_with_expiry(const RespCall& c) {
  const std::string command = strings::to_lower(c.words[0]);
  std::string error;
  const auto until = parse_expiry_time(c.words[2], command == "setex", true, command, error);
  if (const auto number = parse_integer(c.words[2]); number && *number <= 0)
    error = "ERR invalid expire time in '" + command + "' command";
  if (!error.empty()) return c.answer(resp_error(error));
  c.store().write(c.next_ticket(), c.words[1], {c.words[3], until}, kOk, reply_callback(c.answer));
}

void get_and_set(const RespCall& c) {
  c.store().update(
      c.next_ticket(), c.words[1],
      [text = c.words[2]](const Value& now) {
        return make_write_change({text, {}}, bulk_reply(now));
      },
      reply_callback(c.answer));
}

void get_and_remove(const RespCall& c) {
  c.store().update(
      c.next_ticket(), c.words[1],
      [](const Value& now) {
        return RespChange{Action::remove, bulk_reply(now)};
      },
      reply_callback(c.answer));
}

void append(const RespCall& c) {
  c.store().update(
      c.next_ticket(), c.words[1],
      [more = c.words[2]](const Value& now) {
        ExpiringValue next = now.value_or(ExpiringValue{});
        next.text += more;
        if (next.text.size() > kMaxBytes)
          return no_change(resp_error("ERR string exceeds maximum allowed size (" +
                                      std::to_string(kMaxBytes) + " bytes)"));
        const auto length = static_cast<long long>(next.text.size());
        return make_write_change(std::move(next), resp_integer(length));
      },
      reply_callback(c.answer));
}

void string_length(const RespCall& c) {
  c.store().read(
      c.next_ticket(), c.words[1],
      [](const Value& now) {
        return resp_integer(now ? static_cast<long long>(now->text.size()) : 0);
      },
      reply_callback(c.answer));
}

void type(const RespCall& c) {
  c.store().read(
      c.next_ticket(), c.words[1],
      [](const Value& now) { return resp_simple(now ? "string" : "none"); },
      reply_callback(c.answer));
}

void get_many(const RespCall& c) {
  for_each_key(
      c, 1,
      [](RespStore& store, ClusterClient::Ticket turn, const auto& arguments, std::size_t key,
         auto done) { store.read(turn, arguments[key], bulk_reply, std::move(done)); },
      resp_array);
}

void set_many(const RespCall& c) {
  if (c.words.size() % 2 == 0) return c.answer(resp_arity_error("mset"));
  for_each_key(
      c, 2,
      [](RespStore& store, ClusterClient::Ticket turn, const auto& arguments, std::size_t key,
         auto done) {
        store.write(turn, arguments[key], {arguments[key + 1], {}}, kOk, std::move(done));
      },
      [](const auto&) { return kOk; });
}

void remove_many(const RespCall& c) {
  for_each_key(
      c, 1,
      [](RespStore& store, ClusterClient::Ticket turn, const auto& arguments, std::size_t key,
         auto done) { store.remove(turn, arguments[key], std::move(done)); },
      sum_replies);
}

void count_existing(const RespCall& c) {
  for_each_key(
      c, 1,
      [](RespStore& store, ClusterClient::Ticket turn, const auto& arguments, std::size_t key,
         auto done) {
        store.read(
            turn, arguments[key], [](const Value& now) { return resp_integer(now ? 1 : 0); },
            std::move(done));
      },
      sum_replies);
}

void incr_by(const RespCall& c) {
  const std::string command = strings::to_lower(c.words[0]);
  auto by = c.words.size() > 2 ? parse_integer(c.words[2]) : std::optional<long long>(1);
  if (!by) return c.answer(resp_error(kNoInteger));
  if (command.starts_with("decr")) {
    if (*by == std::numeric_limits<long long>::min())
      return c.answer(resp_error("ERR decrement would overflow"));
    by = -*by;
  }
  c.store().update(
      c.next_ticket(), c.words[1],
      [by = *by](const Value& now) {
        const auto is = now ? parse_integer(now->text) : std::optional<long long>(0);
        long long next = 0;
        if (!is) return no_change(resp_error(kNoInteger));
        if (__builtin_add_overflow(*is, by, &next))
          return no_change(resp_error("ERR increment or decrement would overflow"));
        return make_write_change({std::to_string(next), now ? now->until : std::nullopt},
                                 resp_integer(next));
      },
      reply_callback(c.answer));
}

void expire(const RespCall& c) {
  const std::string command = strings::to_lower(c.words[0]);
  std::string error;
  const auto until = parse_expiry_time(c.words[2], !command.starts_with("p"),
                                       !command.ends_with("at"), command, error);
  if (!until) return c.answer(resp_error(error));
  bool if_none = false, if_some = false, if_later = false, if_sooner = false;
  for (std::size_t i = 3; i < c.words.size(); ++i) {
    const std::string option = strings::to_lower(c.words[i]);
    bool* flag = option == "nx"   ? &if_none
                 : option == "xx" ? &if_some
                 : option == "gt" ? &if_later
                 : option == "lt" ? &if_sooner
                                  : nullptr;
    if (flag == nullptr)
      return c.answer(resp_error("ERR Unsupported option " + c.words[i].substr(0, 128)));
    *flag = true;
  }
  if (if_none && (if_some || if_later || if_sooner))
    return c.answer(
        resp_error("ERR NX and XX, GT or LT options at the same time are not compatible"));
  if (if_later && if_sooner)
    return c.answer(resp_error("ERR GT and LT options at the same time are not compatible"));
  c.store().update(
      c.next_ticket(), c.words[1],
      [=, until = *until](const Value& now) {
        if (!now) return no_change(resp_integer(0));
        // No expiry counts as later than any time.
        const bool later = now->until && until > *now->until,
                   sooner = !now->until || until < *now->until;
        if ((if_none && now->until) || (if_some && !now->until) || (if_later && !later) ||
            (if_sooner && !sooner))
          return no_change(resp_integer(0));
        if (until <= RespStore::unix_time_ms()) return RespChange{Action::remove, resp_integer(1)};
        return make_write_change({now->text, until}, resp_integer(1));
      },
      reply_callback(c.answer));
}

void ttl(const RespCall& c) {
  const bool seconds = strings::to_lower(c.words[0]) == "ttl";
  c.store().read(
      c.next_ticket(), c.words[1],
      [seconds](const Value& now) {
        if (!now) return resp_integer(-2);
        if (!now->until) return resp_integer(-1);
        const long long left = std::max(*now->until - RespStore::unix_time_ms(), 0LL);
        return resp_integer(seconds ? (left + 500) / 1000 : left);
      },
      reply_callback(c.answer));
}

void persist(const RespCall& c) {
  c.store().update(
      c.next_ticket(), c.words[1],
      [](const Value& now) {
        return now && now->until ? make_write_change({now->text, {}}, resp_integer(1))
                                 : no_change(resp_integer(0));
      },
      reply_callback(c.answer));
}

}  // namespace gateways::resp
