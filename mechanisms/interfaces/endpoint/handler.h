// What a service does for one endpoint, message or timer: a short list of steps over the groups that
// it is connected to. It is data, not a program: there are no loops and no expressions.
//
//   work 3ms; inventory.reserve undo inventory.release & payment.charge; db.put order:{id}
//
// `;` separates steps, which run in order. `&` joins the actions of one step, which run in parallel.
//
//   work TIME                         keeps a worker and a core busy: core/timing/distribution.h
//   wait TIME                         keeps only a worker, as a call to a third party does
//   SERVICE.ENDPOINT [KEY [VALUE]]    calls an endpoint
//   STORE.get [KEY]                   also put, delete, add, append, insert and create, with a VALUE
//   STORE.add KEY                     with a key and no value, it counts: adds 1
//   STORE.scan [PREFIX | FROM UNTIL]  the keys with that prefix, or in that range
//   STORE.txn get K put K V ..        several keys atomically; in a database, any statements (store/access.h)
//   STORE.find [VALUE]                the keys of the rows with that value, from a table's index
//   TOPIC.publish NAME [KEY [VALUE]]
//   LOCK.acquire [NAME]               holds the lock until the handler ends
//   GROUP.forward                     passes the request on as it came
//
// The store `memory` is the node's own. After its arguments, an action may have:
//
//   via CACHE     a read looks there first and fills it; a write invalidates it. Also for endpoints
//   via outbox    is committed with the update in the step before, and published from the store
//   fenced        a put is refused once a later holder of the handler's lock has written the key
//   each          runs once for each word of the last result, in parallel: a fan-out
//   scatter       calls every shard of a service, in parallel, and gathers the results in their order
//   above N        runs only if the last result is a number above N; `up-to N`: only if it is not
//   when A=B      runs only if both are the same, as in `when {value}=paid`; `unless A=B`: only if
//                 they are not. A `*` at the end of B stands for any rest
//   limit N       rejects the request if this `add` has counted beyond N
//   merge RULE    how a get makes one value of siblings (merge.h)
//   or VALUE      if the action fails, the handler goes on with this value
//   undo ACTION   compensates if the handler fails and this action did or may have happened
//
// `work` and `wait` may have `above`, `up-to`, `when` and `unless`.
//
// KEY and VALUE are those of the request unless they are given. They may contain kPlaceholders.
#pragma once
#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "mechanisms/core/timing/distribution.h"
#include "mechanisms/interfaces/endpoint/merge.h"

namespace handlers {

enum class Placeholder : std::uint8_t {
  id,      // Of the user's request, the same in every service that it reaches.
  key,     // Of the request or message.
  value,   // Likewise.
  user,    // Who sent the request.
  result,  // The last value that an action returned.
  item,    // With `each`: one word of that.
  token,   // The fencing token of the lock that the handler holds.
  tick,    // For a timer: how many periods have passed on the node's clock.
  tenant,  // The load generator that the user belongs to.
  second,  // On the node's clock, when the handler began.
  shard,   // Of the service that this node belongs to, from 1.
};
inline constexpr std::array<std::string_view, 11> kPlaceholders{
    "{id}",    "{key}",  "{value}",  "{user}",   "{result}", "{item}",
    "{token}", "{tick}", "{tenant}", "{second}", "{shard}"};
using Bindings = std::array<std::string, kPlaceholders.size()>;
std::string substitute(std::string_view text, const Bindings& bindings);
// The size of that, without building it.
std::size_t substituted_size(std::string_view text, const Bindings& bindings);

// A handler is a setting of its service: `on.checkout`.
inline constexpr std::string_view kSettingPrefix = "on.";
// A later version of the service may replace it: `versions.2.on.checkout`.
std::string_view without_version(std::string_view setting);
inline constexpr std::string_view kMemory = "memory", kOutbox = "outbox";
// The operations that are not those of a store, and not the name of an endpoint.
inline constexpr std::string_view kWork = "work", kWait = "wait", kForward = "forward",
                                  kPublish = "publish", kAcquire = "acquire";

struct Invocation {
  std::string group;  // Empty for `work` and `wait`.
  std::string operation;
  std::vector<std::string> arguments{};
  friend bool operator==(const Invocation&, const Invocation&) = default;
};

struct Action : Invocation {
  std::string via{};  // A cache, or kOutbox.
  bool fenced = false;
  bool each = false;
  bool scatters = false;
  std::optional<std::uint64_t> above{}, up_to{}, limit{};
  std::string when{}, unless{};  // `A=B`, or empty.
  std::optional<std::string> fallback{};
  std::optional<Invocation> undo{};
  std::optional<Merge> merge{};

  bool is_work() const { return group.empty(); }  // Of a worker, with or without a core.
  bool needs_core() const { return is_work() && operation == kWork; }
  core::Distribution work_time() const;
  bool fans_out() const { return each || scatters; }
  bool compares_result() const { return above || up_to; }
  bool uses_result() const;  // In an argument or in a condition.
  bool is_conditional() const { return compares_result() || !when.empty() || !unless.empty(); }
  // Only a run can tell how often it takes effect.
  bool varies() const { return is_conditional() || fans_out() || fallback; }
  bool runs_with(const Bindings& bindings) const;
  friend bool operator==(const Action&, const Action&) = default;
};

using ParallelActions = std::vector<Action>;
using Handler = std::vector<ParallelActions>;

// Returns what is wrong, or an empty string. Whether the groups exist is not checked here.
std::string parse_handler(std::string_view text, Handler& handler);
std::string format_action(const Action& action);
std::string format_step(const ParallelActions& actions);
std::string format_handler(const Handler& handler);

// What starts a handler, from its name: `checkout`, `events.placed` or `every-5s`. The handlers
// `read` and `write` serve the store interface.
struct Trigger {
  enum class Type : std::uint8_t { call, read, write, message, timer };
  Type type{};
  std::string group{}, topic{};  // For a message.
  core::Duration period{};       // For a timer.
  friend bool operator==(const Trigger&, const Trigger&) = default;
};
inline constexpr std::string_view kRead = "read", kWrite = "write";
std::optional<Trigger> parse_trigger(std::string_view name);

}  // namespace handlers
