#include "labs/gateways/memcached/memcached.h"

#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <chrono>

#include "labs/engine/record/fingerprint.h"
#include "labs/gateways/key_commands.h"
#include "labs/gateways/many_keys.h"
#include "labs/gateways/memcached/memcached_words.h"

namespace gateways {
namespace {

using Verb = MemcachedVerb;
using core::Function;

// The protocol version, which clients check for features.
constexpr const char* kMemcachedVersion = "1.6.0";

constexpr std::string_view kTrouble = "SERVER_ERROR";

std::int64_t since_1970() {
  return std::chrono::duration_cast<std::chrono::nanoseconds>(std::chrono::system_clock::now().time_since_epoch()).count();
}

std::string trouble_of(const Answer& got, bool write) {
  if (got.outcome == core::Outcome::unknown)
    return write ? "SERVER_ERROR outcome unknown: the write may have been applied" : "SERVER_ERROR the request timed out";
  return "SERVER_ERROR " + (got.why.empty() ? "the cluster rejected the request" : got.why);
}

// The contents of a key.
struct MemcachedFound {
  std::optional<std::string> stored;  // As stored.
  std::optional<MemcachedItem> item;  // As a client sees it: also empty if it has expired or was flushed.
  std::uint64_t unique() const { return record::fingerprint(stored->data(), stored->size()); }
};
// What a command does with it.
struct MemcachedChange {
  std::string says;                   // The reply once it is written.
  std::optional<MemcachedItem> item;  // The item to write; nullopt: leave it unchanged.
};
using MemcachedSay = std::function<void(std::string)>;
using MemcachedMake = std::function<MemcachedChange(const MemcachedFound&)>;

// What all clients of the gateway share.
class Memcached {
 public:
  explicit Memcached(ClusterClient& asker) : cluster_(asker), keys_(asker) {}

  void read(const std::string& key, std::function<std::string(const MemcachedFound&)> says, MemcachedSay say);
  void put(const std::string& key, MemcachedItem item, MemcachedSay say);
  void change(const std::string& key, MemcachedMake make, MemcachedSay say);
  void remove(const std::string& key, MemcachedSay say);
  void flush(std::int64_t delay);
  std::size_t size_of(const std::string& key) const { return cluster_.size_of(key); }

  struct Counts {
    std::uint64_t gets = 0, sets = 0, touches = 0, flushes = 0, hits = 0, misses = 0;
  };
  Counts counts;
  const std::int64_t began = since_1970();
  ManyKeys many_keys;

 private:
  void give(const std::string& key, KeyCommand::Kind kind, std::function<KeyChange(const Answer&)> change, MemcachedSay say);
  MemcachedFound looked(const Answer& got);
  KeyChange written(std::string says, MemcachedItem item) {
    item.written = write_time();
    return {KeyChange::Do::write, std::move(says), stored_text(item)};
  }
  std::int64_t write_time() { return last_written_ = std::max(last_written_ + 1, since_1970()); }
  bool gone(const MemcachedItem& item);

  ClusterClient& cluster_;
  KeyCommands keys_;
  std::int64_t last_written_ = 0;
  std::int64_t flushed_ = 0;              // Items written up to this time are hidden;
  std::optional<std::int64_t> flush_at_;  // and items written up to this time will be.
};

bool Memcached::gone(const MemcachedItem& item) {
  const std::int64_t now = since_1970();
  if (flush_at_ && *flush_at_ <= now) flushed_ = std::max(flushed_, *flush_at_), flush_at_.reset();
  return (item.until != 0 && item.until <= now) || (item.written != 0 && item.written <= flushed_);
}

void Memcached::flush(std::int64_t delay) {
  ++counts.flushes;
  if (delay > 0) flush_at_ = memcached_until(delay, since_1970());
  else flushed_ = write_time();
}

MemcachedFound Memcached::looked(const Answer& got) {
  MemcachedFound found;
  if (!got.value) return found;
  found.stored = got.value;
  MemcachedItem item = read_stored(*got.value);
  // Of concurrent writes, the latest wins.
  for (const auto& sibling : got.siblings)
    if (auto other = read_stored(sibling); other.written > item.written) item = std::move(other), found.stored = sibling;
  if (!gone(item)) found.item = std::move(item);
  return found;
}

void Memcached::give(const std::string& key, KeyCommand::Kind kind, std::function<KeyChange(const Answer&)> change,
                     MemcachedSay say) {
  keys_.give(key, {kind, cluster_.now(), std::move(change),
                   [kind, say = std::move(say)](const Answer& done, bool wrote, std::string says) {
                     if (done.outcome == core::Outcome::ok) return say(std::move(says));
                     say(kind == KeyCommand::Kind::erase && found_nothing(done) ? "NOT_FOUND" : trouble_of(done, wrote));
                   }});
}

void Memcached::read(const std::string& key, std::function<std::string(const MemcachedFound&)> says, MemcachedSay say) {
  give(
      key, KeyCommand::Kind::read,
      [this, says = std::move(says)](const Answer& got) {
        return KeyChange{KeyChange::Do::keep, says(looked(got))};
      },
      std::move(say));
}

void Memcached::put(const std::string& key, MemcachedItem item, MemcachedSay say) {
  give(
      key, KeyCommand::Kind::overwrite, [this, item = std::move(item)](const Answer&) { return written("STORED", item); },
      std::move(say));
}

void Memcached::change(const std::string& key, MemcachedMake make, MemcachedSay say) {
  give(
      key, KeyCommand::Kind::alter,
      [this, make = std::move(make)](const Answer& got) {
        MemcachedChange made = make(looked(got));
        return made.item ? written(std::move(made.says), std::move(*made.item))
                         : KeyChange{KeyChange::Do::keep, std::move(made.says)};
      },
      std::move(say));
}

void Memcached::remove(const std::string& key, MemcachedSay say) {
  give(
      key, KeyCommand::Kind::erase,
      [this](const Answer& got) {
        return looked(got).item ? KeyChange{KeyChange::Do::remove, "DELETED"} : KeyChange{KeyChange::Do::keep, "NOT_FOUND"};
      },
      std::move(say));
}

// add, replace, append, prepend, cas: whether and what is stored.
MemcachedChange store_if(const MemcachedRequest& asked, const MemcachedFound& found) {
  const auto& there = found.item;
  MemcachedItem item{asked.flags, memcached_until(asked.seconds, since_1970()), 0, asked.value};
  if (asked.verb == Verb::cas && !there) return {"NOT_FOUND", {}};
  if (asked.verb == Verb::cas && found.unique() != asked.number) return {"EXISTS", {}};
  if (asked.verb == Verb::add ? there.has_value() : !there.has_value()) return {"NOT_STORED", {}};
  if (asked.verb == Verb::append || asked.verb == Verb::prepend) {
    item = *there;
    if (item.value.size() + asked.value.size() > MemcachedLimits{}.value) return {"SERVER_ERROR object too large for cache", {}};
    item.value = asked.verb == Verb::append ? item.value + asked.value : asked.value + item.value;
  }
  return {"STORED", std::move(item)};
}

// incr wraps around at 64 bits; decr stops at 0.
MemcachedChange count_up_or_down(const MemcachedRequest& asked, const MemcachedFound& found) {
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

MemcachedChange touch(const MemcachedRequest& asked, const MemcachedFound& found, std::string says) {
  MemcachedItem item = *found.item;
  item.until = memcached_until(asked.seconds, since_1970());
  return {std::move(says), std::move(item)};
}

std::string value_line(const std::string& key, const MemcachedFound& found, bool with_unique) {
  const MemcachedItem& item = *found.item;
  return "VALUE " + key + " " + std::to_string(item.flags) + " " + std::to_string(item.value.size()) +
         (with_unique ? " " + std::to_string(found.unique()) : "") + "\r\n" + item.value + "\r\n";
}

// The reply to a get has the existing values, in key order.
void get_keys(Memcached& of, MemcachedRequest request, const Reply& reply) {
  const auto asked = std::make_shared<const MemcachedRequest>(std::move(request));
  const auto line_of = [&of, asked](std::size_t which, const MemcachedFound& found) {
    ++(found.item ? of.counts.hits : of.counts.misses);
    return found.item ? value_line(asked->keys[which], found, asked->verb == Verb::gets || asked->verb == Verb::gats) : "";
  };
  const bool touches = asked->verb == Verb::gat || asked->verb == Verb::gats;
  of.many_keys.give({reply, asked->keys.size(), 0, touches,
                     [&of, asked, line_of, touches](std::size_t which, ManyKeys::Done then) {
                       const std::string& key = asked->keys[which];
                       const auto done = [then = std::move(then)](std::string line) {
                         then(line.starts_with(kTrouble) ? std::move(line) + "\r\n" : std::move(line));
                       };
                       if (!touches)
                         return of.read(
                             key, [line_of, which](const MemcachedFound& found) { return line_of(which, found); }, done);
                       // The value is returned once its new expiry is written.
                       of.change(
                           key,
                           [asked, line_of, which](const MemcachedFound& found) {
                             std::string line = line_of(which, found);
                             return found.item ? touch(*asked, found, std::move(line)) : MemcachedChange{};
                           },
                           done);
                     },
                     [](const std::string& line) { return line.starts_with(kTrouble); },
                     [](const std::vector<std::string>& lines) {
                       std::string all;
                       for (const auto& line : lines) all += line;
                       return all + "END\r\n";
                     }});
}

std::string stats_text(const Memcached& of, const std::string& what) {
  if (what == "reset") return "RESET";
  // These have nothing to report; no other arguments are valid.
  if (!what.empty() && what != "items" && what != "slabs" && what != "sizes" && what != "settings" && what != "conns")
    return "ERROR";
  std::string all;
  const auto add = [&](const char* name, const std::string& value) { (((all += "STAT ") += name) += " " + value) += "\r\n"; };
  if (what.empty()) {
    const std::int64_t now = since_1970();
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
  return all + "END";
}

class MemcachedConversation final : public Conversation {
 public:
  MemcachedConversation(Memcached& of, std::shared_ptr<Line> line) : of_(of), line_(std::move(line)) {}

  std::size_t take(std::string_view bytes) override {
    std::size_t taken = 0;
    if (unread_ == 0) {
      try {
        if (auto request = read_memcached(bytes, taken)) answer(std::move(*request));
        return taken;
      } catch (const BadMemcached& bad) {
        if (!bad.quiet) line_->say(std::string(bad.what()) + "\r\n");
        if (bad.ends) line_->hang_up();
        unread_ = bad.length;
      }
    }
    taken = std::min(unread_, bytes.size());
    unread_ -= taken;
    return taken;
  }

 private:
  void answer(MemcachedRequest asked) {
    if (asked.verb == Verb::quit) return line_->hang_up();
    const Reply reply(line_);
    std::size_t sent = asked.value.size(), stored = 0;
    for (const std::string& key : asked.keys) {
      sent += key.size();
      stored += asked.verb == Verb::set ? 0 : of_.size_of(key);
    }
    reply.hold(sent);
    reply.reserve(sent, stored, [this, reply, asked = std::move(asked)]() mutable { start(std::move(asked), reply); });
  }

  void start(MemcachedRequest asked, const Reply& reply) {
    // A noreply request gets an empty reply, so the client's next request still waits for it.
    const MemcachedSay say = [reply, quiet = asked.quiet](std::string says) { reply(quiet ? "" : std::move(says) + "\r\n"); };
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
        return of_.put(key, {asked.flags, memcached_until(asked.seconds, since_1970()), 0, std::move(asked.value)}, say);
      }
      case Verb::del:
        return of_.remove(asked.keys[0], say);
      case Verb::flush_all:
        return of_.flush(asked.seconds), say("OK");
      case Verb::version:
        return say(std::string("VERSION ") + kMemcachedVersion);
      case Verb::stats:
        return say(stats_text(of_, asked.what));
      case Verb::verbosity:
        return say("OK");
      default:
        return change(std::move(asked), say);
    }
  }

  void change(MemcachedRequest asked, const MemcachedSay& say) {
    const std::string key = asked.keys[0];
    ++(asked.verb == Verb::touch ? of_.counts.touches : of_.counts.sets);
    of_.change(
        key,
        [asked = std::move(asked)](const MemcachedFound& found) -> MemcachedChange {
          if (asked.verb == Verb::incr || asked.verb == Verb::decr) return count_up_or_down(asked, found);
          if (asked.verb != Verb::touch) return store_if(asked, found);
          return found.item ? touch(asked, found, "TOUCHED") : MemcachedChange{"NOT_FOUND", {}};
        },
        say);
  }

  Memcached& of_;
  std::shared_ptr<Line> line_;
  std::size_t unread_ = 0;  // Bytes of a rejected request that have not arrived yet.
};

class MemcachedGateway final : public Gateway {
 public:
  MemcachedGateway(const House& of, std::uint16_t port, const Limits& limits)
      : Gateway(of),
        memcached_(asker),
        connections_(
            of.world.loop(), port,
            [this](std::shared_ptr<Line> line) { return std::make_unique<MemcachedConversation>(memcached_, std::move(line)); },
            limits) {}
  std::vector<std::uint16_t> ports() const override { return {connections_.port()}; }
  std::size_t clients() const override { return connections_.clients(); }
  std::uint64_t cut_off() const override { return connections_.cut_off() + connections_.turned_away(); }

 private:
  Memcached memcached_;
  Connections connections_;
};

}  // namespace

std::unique_ptr<Gateway> open_memcached(const House& house, std::uint16_t port, const Limits& limits) {
  Limits one_at_a_time = limits;  // Pipelined requests run in order.
  one_at_a_time.pipeline = 1;
  one_at_a_time.request = std::min<std::uint64_t>(limits.request, 2u << 20);
  return std::make_unique<MemcachedGateway>(house, port, one_at_a_time);
}

}  // namespace gateways
