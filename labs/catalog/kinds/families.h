// The lists of node kinds, one file per family, because each kind takes seconds to compile. A new mechanism adds a line to its
// family's list.
#pragma once
#include <memory>
#include <vector>

#include "labs/world/kind_of.h"

namespace catalog {

struct ListedKind {
  struct Part {
    std::string prefix;                         // `range / `
    core::Picture (*picture)(core::BytesView);  // Throws core::Malformed.
  };
  std::unique_ptr<const world::Kind> kind;
  std::vector<Part> parts;
};
using KindList = std::vector<ListedKind>;

KindList consensus_kinds();
KindList coordination_kinds();
KindList election_kinds();
KindList membership_kinds();
KindList messaging_kinds();
KindList replication_kinds();
KindList serving_kinds();
KindList storage_kinds();
KindList stream_kinds();
KindList time_kinds();
KindList transaction_kinds();

// Parts of families that would compile too slowly as one file.
void add_event_kinds(KindList& list);
void add_index_kinds(KindList& list);
void add_pubsub_kinds(KindList& list);
void add_lock_kinds(KindList& list);
void add_pbft_kinds(KindList& list);
void add_synod_and_broadcast(KindList& list);
void add_quorum_store(KindList& list);
void add_range_store(KindList& list);
void add_replicated_database(KindList& list);
void add_replicated_saga(KindList& list);
void add_replicated_table(KindList& list);
void add_sagas_and_clients(KindList& list);
void add_spanner(KindList& list);

// Both act on the end of the list. They are not inline, so that each family does not compile them again.
void add_kind(KindList& list, const world::Kind* owned);
void add_part(KindList& list, const std::string& prefix, core::Picture (*picture)(core::BytesView));

template <class Insides>
core::Picture large_picture(core::BytesView bytes) {
  return world::detail::picture_of(core::decode<Insides>(bytes), true);
}

template <class Node>
void add(KindList& list, const core::Descriptor& descriptor) {
  add_kind(list, new world::KindOf<Node>(descriptor));
  if constexpr (core::MadeOfParts<Node>)
    world::detail::each_kind<Node>("", [&]<class Part>(const std::string& prefix, std::type_identity<Part>) {
      add_part(list, prefix, large_picture<typename Part::Insides>);
    });
}

}  // namespace catalog
