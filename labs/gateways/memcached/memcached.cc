#include "labs/gateways/memcached/memcached.h"

#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <chrono>

#include "labs/engine/record/fingerprint.h"
#include "labs/gateways/key_batcher.h"
#include "labs/gateways/memcached/memcached_codec.h"
#include "labs/gateways/multi_key_scheduler.h"

namespace gateways {
namespace {

using Verb = MemcachedVerb;
using core::Function;

// The protocol version, which clients check for features.
constexpr const char* kMemcachedVersion = "1.6.0";

constexpr std::string_view kTrouble = "SERVER_ERROR";

std::int64_t unix_time_ns() {
  return std::chrono::duration_cast<std::chrono::nanoseconds>(
             std::chrono::system_clock::now().time_since_epoch())
      .count();
}

std::string error_reply(const OperationResult& got, bool write) {
  if (got.outcome == core::Outcome::unknown)
    return write ? "SERVER_ERROR outcome unknown: the write may have been applied"
                 : "SERVER_ERROR the request timed out";
  return "SERVER_ERROR " + (got.why.empty() ? "the cluster rejected the request" : got.why);
}

// The contents of a key.
struct MemcachedLookupResult {
  std::optional<std::string> stored;  // As stored.
  // As a client sees it: also empty if it has expired or was flushed.
  std::optional<MemcachedItem> item;
  std::uint64_t cas_token() const { return record::fingerprint(stored->data(), stored->size()); }
};
// What a command does with it.
struct MemcachedChange {
  std::string says;                   // The reply once it is written.
  std::optional<MemcachedItem> item;  // The item to write; nullopt: leave it unchanged.
};
using ReplyCallback = std::function<void(std::string)>;
using ChangeFunction = std::function<MemcachedChange(const MemcachedLookupResult&)>;

// What all clients of the gateway share.
class MemcachedStore {
 public:
  explicit MemcachedStore(ClusterClient& asker) : cluster_(asker), keys_(asker) {}

  void read(const std::string& key, std::function<std::string(const MemcachedLookupResult&)> says,
            ReplyCallback say);
  void put(const std::string& key, MemcachedItem item, ReplyCallback say);
  void read_modify_write(const std::string& key, ChangeFunction make, ReplyCallback say);
  void remove(const std::string& key, ReplyCallback say);
  void invalidate_all(std::int64_t delay);
  std::size_t estimated_value_size(const std::string& key) const {
    return cluster_.estimated_value_size(key);
  }

  struct Stats {
    std::uint64_t gets = 0, sets = 0, touches = 0, flushes = 0, hits = 0, misses = 0;
  };
  Stats counts;
  const std::int64_t began = unix_time_ns();
  MultiKeyScheduler many_keys;

 private:
  void submit(const std::string& key, KeyCommand::Kind kind,
              std::function<KeyChange(const OperationResult&)> change, ReplyCallback say);
  MemcachedLookupResult decode_lookup(const OperationResult& got);
  KeyChange make_write(std::string says, MemcachedItem item) {
    item.written = next_write_time();
    return {KeyChange::Action::write, std::move(says), encode_item(item)};
  }
  std::int64_t next_write_time() {
    return last_written_ = std::max(last_written_ + 1, unix_time_ns());
  }
  bool is_expired(const MemcachedItem& item);

  ClusterClient& cluster_;
  KeyBatcher keys_;
  std::int64_t last_written_ = 0;
  std::int64_t flushed_ = 0;              // Items written up to this time are hidden;
  std::optional<std::int64_t> flush_at_;  // and items written up to this time will be.
};

bool MemcachedStore::is_expired(const MemcachedItem& item) {
  const std::int64_t now = unix_time_ns();
  if (flush_at_ && *flush_at_ <= now) {
    flushed_ = std::max(flushed_, *flush_at_);
    flush_at_.reset();
  }
  return (item.until != 0 && item.until <= now) || (item.written != 0 && item.written <= flushed_);
}

void MemcachedStore::invalidate_all(std::int64_t delay) {
  ++counts.flushes;
  if (delay > 0) flush_at_ = expiry_deadline(delay, unix_time_ns());
  else flushed_ = next_write_time();
}

MemcachedLookupResult MemcachedStore::decode_lookup(const OperationResult& got) {
  MemcachedLookupResult found;
  if (!got.value) return found;
  found.stored = got.value;
  MemcachedItem item = decode_item(*got.value);
  // Of concurrent writes, the latest wins.
  for (const auto& sibling : got.siblings)
    if (auto other = decode_item(sibling); other.written > item.written) {
      item = std::move(other);
      found.stored = sibling;
    }
  if (!is_expired(item)) found.item = std::move(item);
  return found;
}

void MemcachedStore::submit(const std::string& key, KeyCommand::Kind kind,
                            std::function<KeyChange(const OperationResult&)> change,
                            ReplyCallback say) {
  keys_.submit(
      key,
      {kind, cluster_.current_ticket(), std::move(change),
       [kind, say = std::move(say)](const OperationResult& done, bool wrote, std::string says) {
         if (done.outcome == core::Outcome::ok) return say(std::move(says));
         say(kind == KeyCommand::Kind::erase && key_was_absent(done) ? "NOT_FOUND"
                                                                     : error_reply(done, wrote));
       }});
}

void MemcachedStore::read(const std::string& key,
                          std::function<std::string(const MemcachedLookupResult&)> says,
                          ReplyCallback say) {
  submit(
      key, KeyCommand::Kind::read,
      [this, says = std::move(says)](const OperationResult& got) {
        return KeyChange{KeyChange::Action::keep, says(decode_lookup(got))};
      },
      std::move(say));
}

void MemcachedStore::put(const std::string& key, MemcachedItem item, ReplyCallback say) {
  submit(
      key, KeyCommand::Kind::overwrite,
      [this, item = std::move(item)](const OperationResult&) { return make_write("STORED", item); },
      std::move(say));
}

void MemcachedStore::read_modify_write(const std::string& key, ChangeFunction make,
                                       ReplyCallback say) {
  submit(
      key, KeyCommand::Kind::alter,
      [this, make = std::move(make)](const OperationResult& got) {
        MemcachedChange made = make(decode_lookup(got));
        return made.item ? make_write(std::move(made.says), std::move(*made.item))
                         : KeyChange{KeyChange::Action::keep, std::move(made.says)};
      },
      std::move(say));
}

void MemcachedStore::remove(const std::string& key, ReplyCallback say) {
  submit(
      key, KeyCommand::Kind::erase,
      [this](const OperationResult& got) {
        return decode_lookup(got).item ? KeyChange{KeyChange::Action::remove, "DELETED"}
                                       : KeyChange{KeyChange::Action::keep, "NOT_FOUND"};
      },
      std::move(say));
}

// add, replace, append, prepend, cas: whether and what is stored.
MemcachedChange conditional_store(const MemcachedRequest& asked,
                                  const MemcachedLookupResult& found) {
  const auto& there = found.item;
  MemcachedItem item{asked.flags, expiry_deadline(asked.seconds, unix_time_ns()), 0, asked.value};
  if (asked.verb == Verb::cas && !there) return {"NOT_FOUND", {}};
  if (asked.verb == Verb::cas && found.cas_token() != asked.number) return {"EXISTS", {}};
  if (asked.verb == Verb::add ? there.has_value() : !there.has_value()) return {"NOT_STORED", {}};
  if (asked.verb == Verb::append || asked.verb == Verb::prepend) {
    item = *there;
    if (item.value.size() + asked.value.size() > MemcachedLimits{}.value)
      return {"SERVER_ERROR object too large for cache", {}};
    item.value = asked.verb == Verb::append ? item.value + asked.value : asked.value + item.value;
  }
  return {"STORED", std::move(item)};
}

// incr wraps around at 64 bits; decr stops at 0.
MemcachedChange incr_or_decr(const MemcachedRequest& asked, const MemcachedLookupResult& found) {
  if (!found.item) return {"NOT_FOUND", {}};
  const std::string& digits = found.item->value;
  std::uint64_t number = 0;
  const auto read = std::from_chars(digits.data(), digits.data() + digits.size(), number);
  if (read.ec != std::errc{} || read.ptr != digits.data() + digits.size())
    return {"CLIENT_ERROR cannot increment or decrement non-numeric value", {}};
  if (asked.verb == Verb::incr) number += asked.number;
  else number -= std::min(number, asked.number);
  MemcachedItem item = *found.item;
  item.value = std::to_string(number);
  return {item.value, std::move(item)};
}

MemcachedChange touch(const MemcachedRequest& asked, const MemcachedLookupResult& found,
                      std::string says) {
  MemcachedItem item = *found.item;
  item.until = expiry_deadline(asked.seconds, unix_time_ns());
  return {std::move(says), std::move(item)};
}

std::string encode_value_reply(const std::string& key, const MemcachedLookupResult& found,
                               bool with_unique) {
  const MemcachedItem& item = *found.item;
  return "VALUE " + key + " " + std::to_string(item.flags) + " " +
         std::to_string(item.value.size()) +
         (with_unique ? " " + std::to_string(found.cas_token()) : "") + "\r\n" + item.value +
         "\r\n";
}

// The reply to a get has the existing values, in key order.
void get_keys(MemcachedStore& of, MemcachedRequest request, const Reply& reply) {
  const auto asked = std::make_shared<const MemcachedRequest>(std::move(request));
  const auto line_of = [&of, asked](std::size_t which, const MemcachedLookupResult& found) {
    ++(found.item ? of.counts.hits : of.counts.misses);
    return found.item ? encode_value_reply(asked->keys[which], found,
                                           asked->verb == Verb::gets || asked->verb == Verb::gats)
                      : "";
  };
  const bool touches = asked->verb == Verb::gat || asked->verb == Verb::gats;
  of.many_keys.submit(
      {reply, asked->keys.size(), 0, touches,
       [&of, asked, line_of, touches](std::size_t which, MultiKeyScheduler::DoneCallback then) {
         const std::string& key = asked->keys[which];
         const auto done = [then = std::move(then)](std::string line) {
           then(line.starts_with(kTrouble) ? std::move(line) + "\r\n" : std::move(line));
         };
         if (!touches)
           return of.read(
               key,
               [line_of, which](const MemcachedLookupResult& found) {
                 return line_of(which, found);
               },
               done);
         // The value is returned once its new expiry is written.
         of.read_modify_write(
             key,
             [asked, line_of, which](const MemcachedLookupResult& found) {
               std::string line = line_of(which, found);
               return found.item ? touch(*asked, found, std::move(line)) : MemcachedChange{};
             },
             done);
       },
       [](const std::string& line) { return line.starts_with(kTrouble); },
       [](const std::vector<std::string>& lines) {
         std::string response;
         for (const auto& line : lines) response += line;
         return response + "END\r\n";
       }});
}

std::string stats_text(const MemcachedStore& of, const std::string& section) {
  if (section == "reset") return "RESET";
  // These have nothing to report; no other arguments are valid.
  if (!section.empty() && section != "items" && section != "slabs" && section != "sizes" &&
      section != "settings" && section != "conns")
    return "ERROR";
  std::string text;
  const auto add = [&](const char* name, const std::string& value) {
    (((text += "STAT ") += name) += " " + value) += "\r\n";
  };
  if (section.empty()) {
    const std::int64_t now = unix_time_ns();
    add("pid", std::to_string(::getpid()));
    add("uptime", std::to_string((now - of.began) / 1'000'000'000));
    add("time", std::to_string(now / 1'000'000'000));
    add("version", kMemcachedVersion);
    add("cmd_get", std::to_string(of.counts.gets));
    add("cmd_set", std::to_string(of.counts.sets));
    add("cmd_touch", std::to_string(of.counts.touches));
    add("cmd_flush", std::to_string(of.counts.flushes));
    add("get_hits", std::to_string(of.counts.hits));
    add("get_misses", std::to_string(of.counts.misses));
  }
  return text + "END";
}

class MemcachedHandler final : public ProtocolHandler {
 public:
  MemcachedHandler(MemcachedStore& of, std::shared_ptr<ReplyChannel> line)
      : of_(of), line_(std::move(line)) {}

  std::size_t consume(std::string_view bytes) override {
    std::size_t taken = 0;
    if (unread_ == 0) {
      try {
        if (auto request = parse_memcached_request(bytes, taken))
          handle_request(std::move(*request));
        return taken;
      } catch (const BadMemcached& bad) {
        if (!bad.quiet) line_->send_reply(std::string(bad.what()) + "\r\n");
        if (bad.ends) line_->close_after_replies();
        unread_ = bad.length;
      }
    }
    taken = std::min(unread_, bytes.size());
    unread_ -= taken;
    return taken;
  }

 private:
  void handle_request(MemcachedRequest asked) {
    if (asked.verb == Verb::quit) return line_->close_after_replies();
    const Reply reply(line_);
    std::size_t sent = asked.value.size(), stored = 0;
    for (const std::string& key : asked.keys) {
      sent += key.size();
      stored += asked.verb == Verb::set ? 0 : of_.estimated_value_size(key);
    }
    reply.charge_memory(sent);
    reply.reserve(sent, stored, [this, reply, asked = std::move(asked)]() mutable {
      start(std::move(asked), reply);
    });
  }

  void start(MemcachedRequest asked, const Reply& reply) {
    // A noreply request gets an empty reply, so the client's next request still waits for it.
    const ReplyCallback say = [reply, quiet = asked.quiet](std::string says) {
      reply(quiet ? "" : std::move(says) + "\r\n");
    };
    auto& counts = of_.counts;
    switch (asked.verb) {
      case Verb::get:
      case Verb::gets:
      case Verb::gat:
      case Verb::gats:
        counts.gets += asked.keys.size();
        return get_keys(of_, std::move(asked), reply);
      case Verb::set: {
        ++counts.sets;
        const std::string key = asked.keys[0];
        return of_.put(key,
                       {asked.flags, expiry_deadline(asked.seconds, unix_time_ns()), 0,
                        std::move(asked.value)},
                       say);
      }
      case Verb::del:
        return of_.remove(asked.keys[0], say);
      case Verb::flush_all:
        of_.invalidate_all(asked.seconds);
        return say("OK");
      case Verb::version:
        return say(std::string("VERSION ") + kMemcachedVersion);
      case Verb::stats:
        return say(stats_text(of_, asked.what));
      case Verb::verbosity:
        return say("OK");
      default:
        return handle_update(std::move(asked), say);
    }
  }

  void handle_update(MemcachedRequest asked, const ReplyCallback& say) {
    const std::string key = asked.keys[0];
    ++(asked.verb == Verb::touch ? of_.counts.touches : of_.counts.sets);
    of_.read_modify_write(
        key,
        [asked = std::move(asked)](const MemcachedLookupResult& found) -> MemcachedChange {
          if (asked.verb == Verb::incr || asked.verb == Verb::decr)
            return incr_or_decr(asked, found);
          if (asked.verb != Verb::touch) return conditional_store(asked, found);
          return found.item ? touch(asked, found, "TOUCHED") : MemcachedChange{"NOT_FOUND", {}};
        },
        say);
  }

  MemcachedStore& of_;
  std::shared_ptr<ReplyChannel> line_;
  std::size_t unread_ = 0;  // Bytes of a rejected request that have not arrived yet.
};

class MemcachedGateway final : public Gateway {
 public:
  MemcachedGateway(const GatewayContext& of, std::uint16_t port, const Limits& limits)
      : Gateway(of),
        memcached_(asker),
        connections_(
            of.world.event_loop(), port,
            [this](std::shared_ptr<ReplyChannel> line) {
              return std::make_unique<MemcachedHandler>(memcached_, std::move(line));
            },
            limits) {}
  std::vector<std::uint16_t> ports() const override { return {connections_.port()}; }
  std::size_t clients() const override { return connections_.clients(); }
  std::uint64_t dropped_count() const override {
    return connections_.dropped_count() + connections_.rejected_count();
  }

 private:
  MemcachedStore memcached_;
  ConnectionServer connections_;
};

}  // namespace

std::unique_ptr<Gateway> open_memcached(const GatewayContext& house, std::uint16_t port,
                                        const Limits& limits) {
  Limits one_at_a_time = limits;  // Pipelined requests run in order.
  one_at_a_time.pipeline = 1;
  one_at_a_time.request = std::min<std::uint64_t>(limits.request, 2u << 20);
  return std::make_unique<MemcachedGateway>(house, port, one_at_a_time);
}

}  // namespace gateways
