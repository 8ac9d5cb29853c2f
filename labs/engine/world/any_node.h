// How a world holds a node without knowing its type: the node behind an interface (Hosted), and the
// metadata shared by its kind (Kind). kind_of.h builds both from any class that follows
// mechanisms/core/step.h.
#pragma once
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "mechanisms/core/contract.h"
#include "mechanisms/core/descriptor.h"
#include "mechanisms/core/ground_truth.h"
#include "mechanisms/core/ids.h"
#include "mechanisms/core/metric.h"
#include "mechanisms/core/operation.h"
#include "mechanisms/core/rng.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/core/step.h"
#include "mechanisms/core/time.h"
#include "mechanisms/interfaces/store/kv_operation.h"

namespace core {
struct Picture;  // picture.h: only drawing code needs the definition.
}

namespace storage {
struct Change;  // local_store/change.h
}

namespace world {

// The prefix of the text for an undecodable message.
inline constexpr std::string_view kMalformed = "malformed: ";

// An owning pointer to an interface, with value semantics: copying it copies the object.
template <class T>
class ClonePtr {
 public:
  ClonePtr() = default;
  ClonePtr(std::unique_ptr<T> thing) : thing_(std::move(thing)) {}
  ClonePtr(const ClonePtr& other) : thing_(other.thing_ ? other.thing_->clone() : nullptr) {}
  ClonePtr(ClonePtr&&) noexcept = default;
  ClonePtr& operator=(ClonePtr other) noexcept {
    thing_ = std::move(other.thing_);
    return *this;
  }
  T* operator->() const { return thing_.get(); }
  T& operator*() const { return *thing_; }
  T* get() const { return thing_.get(); }
  explicit operator bool() const { return thing_ != nullptr; }

 private:
  std::unique_ptr<T> thing_;
};

// A running node. A handler leaves its effects in the step. Handlers may throw core::Malformed (an
// invalid message, which is dropped) or core::CheckFailed (a bug, which crashes the node); in
// either case none of the step is applied. `part`: the target part of the node
// (mechanisms/core/parts.h); empty: the node itself.
class AnyNode {
 public:
  virtual ~AnyNode() = default;
  virtual std::unique_ptr<AnyNode> clone() const = 0;
  virtual void start(core::Step& step) = 0;
  // False: it does not understand messages of this type.
  virtual bool on_message(core::Step& step, std::string_view part, core::NodeId from,
                          core::TypeId type, core::BytesView message) = 0;
  virtual void on_timer(core::Step& step, std::string_view part, core::TypeId timer_kind,
                        std::uint64_t key) = 0;
  // Both return the reason if refused, or an empty string.
  virtual std::string on_admin_command(core::Step& step, std::string_view command_line) = 0;
  virtual std::string set(core::Step& step, std::string_view setting, std::string_view value) = 0;
  // Returns the operation that it started, or 0 if its kind does not support that.
  virtual std::uint64_t on_operation(core::Step& step, clients::KvOperation operation) = 0;
  // For a valid value. `connection` counts in its roster's upstream.
  virtual void set_connection(core::Step& step, std::size_t connection, std::string_view setting,
                              std::string_view value) = 0;
  // Only for a transport: mechanisms/interfaces/transport.h.
  virtual void on_outgoing(core::Step&) {}
  virtual bool on_incoming(core::Step&, core::NodeId /*from*/, bool /*is_encrypted*/) {
    return true;
  }
  virtual std::string get(std::string_view setting) const = 0;
  virtual core::RoleInfo role_info() const = 0;
  // Appends its displayed state. Nullopt if it has no such part (any more).
  virtual std::optional<core::RoleInfo> insides(std::string_view part, core::Bytes& out) const = 0;
  // False if its role and insides are known to be as at the last call, so they need no encoding.
  virtual bool take_changed() = 0;

  // These are for the layers around a node: layers/layered_node.h.
  virtual void list_rows(std::vector<storage::Change>&) const {}
  virtual void reapply_settings(core::Step&) {}
  // The node within them, as the invariants of its kind know it. Null while its disk is locked.
  virtual const AnyNode* innermost() const { return this; }
  // Kind::compact_disk(), for a disk that only the running node can read. Nullopt for any other.
  virtual std::optional<std::vector<core::Bytes>> compact_disk(std::span<const core::Bytes>) const {
    return std::nullopt;
  }
};

// Watches all nodes of a group and reports invariant violations. A value type, like the nodes.
class InvariantChecker {
 public:
  virtual ~InvariantChecker() = default;
  virtual std::unique_ptr<InvariantChecker> clone() const = 0;
  // Null while that node of the group is down, or in the middle of a durable write.
  virtual void set_node(std::size_t index, const AnyNode* node) = 0;
  // Called after each step of a node, and when it goes down.
  virtual std::string after(std::size_t stepped, const core::GroundTruth& truth) = 0;
};

using core::SettingValues;

// The settings of a group's connection to `payment` are among its own, as `to.payment.timeout`.
inline constexpr std::string_view kConnectionSettings = "to.";
inline std::string connection_prefix(std::string_view group) {
  return std::string(kConnectionSettings) + std::string(group) + ".";
}

// A message that answers another declares `static constexpr bool kReply = true;`.
template <class Message>
concept ReplyMessage = Message::kReply;

// The metadata shared by all nodes of one kind.
class Kind {
 public:
  struct Request {
    core::TypeId type;
    std::string name;
  };
  virtual ~Kind();

  core::Descriptor descriptor;
  std::string name, help;  // Its name and summary.
  // The mechanism it belongs to, such as `raft` for its servers and clients.
  std::string_view mechanism;
  std::vector<core::SettingInfo> settings;
  std::vector<core::SettingInfo> setting_tables;  // Such as `on`, for `on.checkout`.
  // Those of each of its connections, and which of them choose among the callee's nodes. Empty
  // unless it calls through interfaces.
  std::vector<core::SettingInfo> connection_settings;
  std::vector<std::string_view> routing_settings;
  const Kind* library = nullptr;    // Runs inside its callers: mechanisms/interfaces/call.h.
  const Kind* transport = nullptr;  // Runs inside the groups that it covers.
  // What its groups run with `replicated = true`, and the way back. Null if there is no such form.
  const Kind *replicated = nullptr, *unreplicated = nullptr;
  // The names of its nodes' messages, timers and writes, including those of their parts
  // (`range / AppendEntries`).
  std::vector<std::string> messages, timers, writes;
  // The messages that declare `kReply`, by the name of their type alone (`AppendReply`).
  std::vector<std::string_view> replies;
  std::vector<std::string> retry_timers;  // Those that end the wait before a call is tried again.
  std::vector<std::string> hedge_timers;  // Those that start a second attempt beside a slow one.
  std::vector<core::TypeId> understands;  // Messages that others may send it,
  std::vector<Request> requests;  // those that nodes to which it is connected must understand,
  std::vector<Request> other_requests;  // or else these, if there are any,
  std::vector<Request> awaits;          // and those that it needs in order to start.
  std::vector<Request> relayed;         // By its libraries: mechanisms/interfaces/native_request.h.
  std::vector<core::AdminCommand> admin_commands;
  std::vector<const core::Metric*> metrics;
  // Its nodes are clients that accept external operations, so gateways can attach to them.
  bool takes_operations = false;
  // Its nodes can do nothing unless they are connected to another group.
  bool needs_upstream = false;
  bool forwards = false;  // Any of its nodes takes any request, so a client can turn to another.
  std::string_view leading_role;  // The role that others follow; empty: there is no leader.
  std::vector<std::string_view> leading_roles;  // Its own and those of its parts.
  std::string_view epoch_word = "epoch";        // Its name for the number that orders leaders.
  bool has_parts = false;                // Other than auxiliary ones, such as a failure detector.
  bool works = false;                    // Its nodes have workers and a request queue.
  bool has_local_store = false;          // mechanisms/core/local_store/local_store.h
  std::vector<std::string> layer_flaws;  // Among `settings`: those that are not the mechanism's.

  // Tools then know the messages and metrics of the transport as this kind's.
  void set_transport(const Kind& kind);

  bool calls_interfaces() const { return !connection_settings.empty(); }
  bool relays(core::TypeId request) const;
  bool has_admin_command(std::string_view command_line) const;  // By its first word.
  // The kind as its family lists it, without the connections of a group (connected_kind.h).
  virtual const Kind& unconnected() const { return *this; }

  // Creates a node from its disk: the bytes of its writes, in order. The settings have already been
  // validated.
  virtual std::unique_ptr<AnyNode> make(const core::Roster&, const SettingValues&,
                                        std::span<const core::Bytes> disk) const = 0;
  // The fewest writes that produce an equivalent disk.
  virtual std::vector<core::Bytes> compact_disk(std::span<const core::Bytes> disk) const = 0;
  // Why a setting cannot have this value, or an empty string. Suggests the closest match for an
  // unknown setting.
  std::string check_setting(std::string_view setting, std::string_view value) const;
  // Why individually valid settings conflict with each other or with the size of their group, or an
  // empty string. Settings that are not given have their defaults.
  virtual std::string conflict(const SettingValues&, std::size_t nodes) const = 0;
  // Why a node that is running cannot change to these settings, or an empty string.
  virtual std::string change_error(const SettingValues&, const core::Roster&) const { return ""; }
  // What such a group offers, and whether its connections can work.
  virtual core::Contract contract(const SettingValues&, const core::GroupContext&) const = 0;
  // Why these cannot be the settings of one of its connections, or an empty string.
  virtual std::string connection_conflict(const SettingValues&) const = 0;
  // Those that cannot act on this connection, given its settings. For a client library, these are
  // the library's own.
  virtual std::vector<core::IgnoredSettings> ignored_connection_settings(
      const core::Connection&) const = 0;
  // A value of a connection's setting in its one spelling: `on` and `true` give the same text.
  virtual std::string normalize_connection_setting(std::string_view setting,
                                                   std::string_view value) const = 0;
  // Null when the kind has no invariants.
  virtual std::unique_ptr<InvariantChecker> make_checker() const = 0;

  // Human-readable text for a message, write or displayed state of such nodes, using these node
  // names. `type`: its name, prefixed by its part; for displayed state, only the part. Nullopt if
  // there is no such type. Malformed bytes are reported in the text.
  std::optional<std::string> message_text(std::string_view type, core::BytesView,
                                          const core::NodeNames&) const;
  std::optional<std::string> disk_write_text(std::string_view type, core::BytesView,
                                             const core::NodeNames&) const;
  std::optional<std::string> insides_text(std::string_view part, core::BytesView,
                                          const core::NodeNames&) const;
  std::vector<std::string> guarantees(std::size_t nodes) const;  // Of a group of that size.
  bool is_retry_timer(std::string_view timer) const;             // By its recorded name.
  bool is_hedge_timer(std::string_view timer) const;
  // Whether its nodes' own displayed state has this type.
  bool has_insides(core::TypeId type) const;
  // For one of `messages`.
  core::TypeId message_id(std::string_view type) const;
  // Of a message that such nodes understand. Nullopt if it belongs to no client operation.
  virtual std::optional<core::CallIds> decode_call_ids(std::string_view type,
                                                       core::BytesView) const = 0;
  // A picture of a node's displayed state; empty for malformed bytes. `large`: include details that
  // are slower to compute.
  virtual core::Picture picture(core::BytesView, bool large) const = 0;

  // The same for a part that is one of its layers (layers/layered_kind.h). Nullopt for other parts.
  virtual std::optional<core::Picture> layer_picture(std::string_view part, core::BytesView) const;

 protected:
  // A type used by the kind or one of its parts. There are hundreds, so code works on a list of
  // these and is compiled only once.
  struct TypeInfo {
    std::string_view name;
    core::TypeId id;
    void (*print)(core::BytesView, core::TextWriter&);  // Throws core::Malformed.
    bool is_reply = false;
  };
  enum class TypeRole : std::uint8_t { message, write, insides };

  Kind(const core::Descriptor& declared, core::TextWriter::Unpack unpack);
  Kind(const Kind&) = default;
  void register_settings(std::vector<core::SettingInfo> declared);
  // `prefix`: `range / ` for a part's; empty for the node's own.
  void register_types(TypeRole use, const std::string& prefix, std::span<const TypeInfo> types);
  void register_timers(const std::string& prefix, std::span<const std::string_view> names);
  // `auxiliary`: the prefixes of such parts.
  void classify_parts(const std::vector<std::string>& auxiliary);
  friend class ConnectedKind;
  friend class LayeredKind;
  // Why the default settings reject this value, or an empty string.
  virtual std::string setting_error(std::string_view setting, std::string_view value) const = 0;
  virtual std::string connection_setting_error(std::string_view setting,
                                               std::string_view value) const = 0;

 private:
  struct RegisteredType {
    TypeRole use;
    std::string name;  // With its prefix; for insides, only the prefix.
    TypeInfo type;
  };
  std::optional<std::string> text_of(TypeRole use, std::string_view type, core::BytesView,
                                     const core::NodeNames&) const;

  std::vector<RegisteredType> types_;
  core::TextWriter::Unpack unpack_;
};

// The kind whose type of this name a message has. Several protocols have a `Reply`, and that of a
// store goes to its own client library, inside the receiver.
const Kind& message_reader(const Kind& sender, const Kind& receiver, std::string_view type);

}  // namespace world
