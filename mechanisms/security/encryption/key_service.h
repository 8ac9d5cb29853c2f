// A key service for envelope encryption (NIST SP 800-57, key-wrapping keys). Disks are encrypted
// with data keys, which are stored only *wrapped*: encrypted with a master key that never leaves
// this service. A new master key therefore means wrapping a few keys again, and touches no value.
//
// Guarantees
//   1. A data key is unwrapped only for the node for which it was made.
//   2. An old master key is destroyed once every holder has shown that its disk no longer needs it,
//      and not before.
#pragma once
#include "mechanisms/core/picture.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/core/step.h"
#include "mechanisms/security/encryption/ciphertext.h"

namespace encryption {

inline constexpr core::Metric kMasterKeys{"encryption_master_keys", core::Metric::Kind::gauge,
                                          "keys", "Master keys that have not been destroyed."};

struct MasterKeys {
  KeyRing keys{};
  std::map<core::NodeId, std::uint64_t> oldest_needed{};  // By holder of data keys.
  FIELDS(MasterKeys, keys, oldest_needed)
};

// The Durable of a node whose state is small enough to be written as a whole.
template <class State>
struct DurableValue {
  using Writes = core::Types<State>;
  State state;
  void apply(const State& newer) { state = newer; }
  void write_snapshot(core::Step& step) const { step.persist(state); }
  friend bool operator==(const DurableValue&, const DurableValue&) = default;
};

class KeyService {
 public:
  struct Flaws {
    bool destroy_at_once{};
    FIELDS(Flaws, destroy_at_once)
    static constexpr std::array kDeclared{core::Setting{
        "destroy_at_once", "", "", "",
        "Destroys the old master key before the data keys are wrapped with the new one."}};
  };
  struct Settings {
    Flaws flaws;
    FIELDS(Settings, flaws)
    static constexpr std::array<core::Setting, 0> kDeclared{};
    std::string check_node_count(std::size_t nodes) const {
      return nodes == 1
                 ? ""
                 : "all its nodes need the same master keys. For several, set `replicated = true`";
    }
  };
  struct Insides {
    std::uint64_t oldest{}, newest{};  // Master keys.
    FIELDS(Insides, oldest, newest)
  };
  using Messages = core::Types<WrapKeys>;
  using Timers = core::Types<>;
  using Durable = DurableValue<MasterKeys>;
  using Step = core::Step;
  static constexpr std::array kAdminCommands{core::AdminCommand{
      "rotate", "Make a new master key. The old one is destroyed when no data key needs it."}};
  static constexpr std::array kMetrics{&kMasterKeys};

  KeyService(const core::Roster&, const Settings& settings, Durable durable)
      : settings_(settings), masters_(std::move(durable.state)) {}
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const WrapKeys& m);
  void on_settings(Step&, const Settings& settings) { settings_ = settings; }
  std::string on_admin_command(Step& step, std::string_view line);
  Insides insides() const;
  core::RoleInfo role_info() const { return {"keeper", 0}; }

 private:
  void add_master_key(Step& step);
  void note_oldest_needed(Step& step, core::NodeId holder, const KeyRing& wrapped);
  void destroy_unused_and_save(Step& step);

  Settings settings_;
  MasterKeys masters_;
};

core::Picture picture(const KeyService::Insides& shown);

}  // namespace encryption
