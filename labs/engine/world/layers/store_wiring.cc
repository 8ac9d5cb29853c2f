#include "labs/engine/world/layers/store_wiring.h"

#include <algorithm>

#include "labs/engine/world/layers/encrypted_node.h"
#include "labs/engine/world/layers/layered_kind.h"
#include "labs/engine/world/mesh/mesh.h"
#include "mechanisms/core/local_store/encryption/disk_encryption.h"
#include "mechanisms/interfaces/call.h"

namespace world {
namespace {

constexpr std::string_view kRelayKind = "change-relay", kOwnBrokerKind = "broker",
                           kKeyServiceKind = "key-service";

bool is_broker(const Group& group) {
  return group.kind->descriptor.provides.contains(core::Interface::topic);
}

bool is_relay_of(const Group& group, const Group& store) {
  return group.kind->name == kRelayKind && has_line(group, store);
}

// A system may spell it out, to choose its kind or its size.
std::string own_broker_name(const Group& store) {
  return store.name + "-" + std::string(core::kChangesTopic);
}

void add_line(Group& from, const std::string& to) {
  if (std::ranges::count(from.to, to) == 0) from.to.push_back(to);
}

// Invalidates references to groups. Null if there is no such kind.
Group* add_group_beside(System& system, const Group& store, std::string name, const Kind* kind) {
  if (kind == nullptr) return nullptr;
  while (system.find(name) != nullptr) name += "-2";
  return &system.groups.emplace_back(Group{.name = name,
                                           .kind = kind,
                                           .count = kind->descriptor.nodes * store.cells,
                                           .to = {},
                                           .settings = {},
                                           .owner = store.name,
                                           .cells = store.cells});
}

// Returns the brokers that get the store's changes.
std::vector<std::string> add_own_broker(System& system, const Group& store,
                                        const KindFinder& find_kind) {
  std::vector<std::string> brokers, subscribers;
  for (const Group& target : system.groups)
    if (has_line(store, target) && is_feed_line(store, target))
      (is_broker(target) ? brokers : subscribers).push_back(target.name);
  if (subscribers.empty()) return brokers;
  const auto given = std::ranges::find(system.groups, own_broker_name(store), &Group::name);
  Group* const own =
      given != system.groups.end()
          ? &*given
          : add_group_beside(system, store, own_broker_name(store), find_kind(kOwnBrokerKind));
  if (own == nullptr || !is_broker(*own)) return brokers;
  for (const std::string& subscriber : subscribers) add_line(*own, subscriber);
  brokers.push_back(own->name);
  return brokers;
}

void add_outbox_brokers(const System& system, const Group& store,
                        std::vector<std::string>& brokers) {
  for (const Group& group : system.groups) {
    if (!group.kind->calls_interfaces()) continue;
    for (const core::Contract::Reference& reference :
         group.kind->contract(group.settings, {.name = group.name}).references) {
      const Group* const broker = system.find(reference.group);
      if (reference.outbox_of == store.name && broker != nullptr && is_broker(*broker))
        brokers.push_back(broker->name);
    }
  }
}

// Unless the system spells out a relay for each of these brokers.
void add_relay(System& system, const Group& store, std::vector<std::string> brokers,
               const KindFinder& find_kind) {
  for (const Group& group : system.groups)
    if (is_relay_of(group, store))
      for (const std::string& served : group.to) std::erase(brokers, served);
  if (brokers.empty()) return;
  // One that is given without a broker only chooses its size and its settings. A file leaves out the line to
  // a broker that comes along.
  const auto given = std::ranges::find(system.groups, store.name + "-relay", &Group::name);
  Group* const relay =
      given != system.groups.end() && given->kind->name == kRelayKind &&
              (given->to.empty() || given->to == std::vector{store.name})
          ? &*given
          : add_group_beside(system, store, store.name + "-relay", find_kind(kRelayKind));
  if (relay == nullptr) return;
  relay->to = {store.name};
  for (const std::string& broker : brokers) add_line(*relay, broker);
}

const Group* key_service_of(const System& system, const Group& group) {
  for (const Group& other : system.groups)
    if (has_line(group, other) && is_key_line(group, other)) return &other;
  return nullptr;
}

void add_key_service(System& system, std::size_t index, const KindFinder& find_kind) {
  const Group group = system.groups[index];
  if (!wants_encryption(group.settings) || key_service_of(system, group) != nullptr) return;
  if (const Group* const added =
          add_group_beside(system, group, group.name + "-keys", find_kind(kKeyServiceKind)))
    system.groups[index].to.push_back(added->name);
}

// Unless it says otherwise. A readable backup would give away all that the store protects.
void encrypt_like_its_store(const System& system, Group& backup) {
  const auto is_set = [](const auto& entry) { return entry.first == encryption::kEncryptSetting; };
  for (const Group& store : system.groups) {
    if (!has_line(backup, store) || !wants_encryption(store.settings)) continue;
    if (std::ranges::none_of(backup.settings, is_set))
      backup.settings.emplace_back(encryption::kEncryptSetting, "true");
    const Group* const service = key_service_of(system, store);
    if (service != nullptr && key_service_of(system, backup) == nullptr)
      backup.to.push_back(service->name);
    return;
  }
}

}  // namespace

bool is_feed_line(const Group& from, const Group& to) {
  return from.kind->has_local_store &&
         (is_broker(to) ||
          std::ranges::count(to.kind->understands, core::type_id<interfaces::Delivery>) > 0);
}

bool is_key_line(const Group& from, const Group& to) {
  return to.kind->descriptor.keeps_master_keys && can_be_encrypted(*from.kind);
}

void add_store_companions(System& system, const KindFinder& find_kind) {
  for (std::size_t i = 0; i < system.groups.size(); ++i) {
    if (!system.groups[i].kind->has_local_store) continue;
    const Group store = system.groups[i];
    std::vector<std::string> brokers = add_own_broker(system, store, find_kind);
    add_outbox_brokers(system, store, brokers);
    add_relay(system, store, std::move(brokers), find_kind);
    add_key_service(system, i, find_kind);
  }
  for (std::size_t i = 0; i < system.groups.size(); ++i) {
    if (!system.groups[i].kind->descriptor.archives_store) continue;
    encrypt_like_its_store(system, system.groups[i]);
    add_key_service(system, i, find_kind);
  }
}

void add_store_offer(const System& system, const Group& group, core::Offer& offer) {
  if (group.kind->has_local_store) {
    offer.has_local_store = true;
    offer.initial_data = group.initial_data();
    // A draft has no companions yet, so what its handlers ask for counts too.
    for (const Group& other : system.groups) {
      if (is_relay_of(other, group))
        offer.outbox_brokers.insert(offer.outbox_brokers.end(), other.to.begin(), other.to.end());
      for (const core::Contract::Reference& reference : other.contract.references)
        if (reference.outbox_of == group.name) offer.outbox_brokers.push_back(reference.group);
    }
  }
  for (const Group& store : system.groups)
    if (offer.is_topic() && store.kind->has_local_store && own_broker_name(store) == group.name)
      offer.feed_of = store.name;
}

std::vector<std::string> change_topics(const System& system, const Group& broker) {
  std::vector<std::string> topics;
  for (const Group& store : system.groups) {
    if (!store.kind->has_local_store) continue;
    if (own_broker_name(store) == broker.name) topics.emplace_back(core::kChangesTopic);
    else if (has_line(store, broker)) topics.push_back(store.name);
  }
  return topics;
}

std::size_t count_feed_readers(const System& system, const Group& store) {
  std::size_t readers = 0;
  for (const Group& group : system.groups)
    if (group.kind->descriptor.reads_change_feed && has_line(group, store))
      readers += group.count / (group.cells == store.cells ? group.cells : 1);
  return readers;
}

std::vector<core::NodeId> key_service_nodes(const System& system, const Group& group,
                                            std::size_t cell) {
  const Group* const service = key_service_of(system, group);
  if (service == nullptr) return {};
  const std::vector<core::NodeId> nodes = nodes_of(system, *service);
  return service->cells == group.cells ? core::equal_share(nodes, cell, group.cells) : nodes;
}

}  // namespace world
