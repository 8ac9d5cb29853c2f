// What a family's kinds.cc needs to list its kinds of nodes. A new mechanism adds one line there.
#pragma once
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/kind_of.h"
#include "labs/engine/world/layers/layered_kind.h"

// Each family's library defines this.
extern "C" [[gnu::visibility("default")]] void faultline_kinds(catalog::KindList& kinds);

namespace catalog {

template <class Insides>
core::Picture decode_detailed_picture(core::BytesView bytes) {
  return world::detail::picture_of(core::decode<Insides>(bytes), true);
}

// One for all the kinds that share it.
template <class Library>
const world::Kind* library_kind() {
  static const world::Kind* const kind = new world::KindOf<Library>({.name = "this connection"});
  return kind;
}

// `Library`: the client library that runs inside its callers (mechanisms/interfaces/call.h).
template <class Node, class Library = void>
void add(KindList& kinds, const core::Descriptor& descriptor) {
  world::Kind* const kind = world::with_layers(new world::KindOf<Node>(descriptor));
  if constexpr (!std::is_void_v<Library>) kind->library = library_kind<Library>();
  kinds.push_back({.kind = kind});
  if constexpr (core::MadeOfParts<Node>)
    world::detail::for_each_kind<Node>(
        "", [&]<class Part>(const std::string& prefix, std::type_identity<Part>) {
          kinds.back().parts.push_back(
              {.prefix = prefix, .picture = decode_detailed_picture<typename Part::Insides>});
        });
}

// `Transport`: runs inside the groups that it covers (mechanisms/interfaces/transport.h).
template <class Node, class Transport>
void add_with_transport(KindList& kinds, const core::Descriptor& descriptor) {
  add<Node>(kinds, descriptor);
  kinds.back().kind->set_transport(*library_kind<Transport>());
}

// What a group of a kind that is already listed runs with `replicated = true`.
template <class Node, class Library = void>
void add_replicated(KindList& kinds, const core::Descriptor& plain) {
  add<Node, Library>(kinds, replicated_descriptor(plain));
  for (const ListedKind& listed : kinds) {
    if (listed.kind->name != plain.name) continue;
    listed.kind->replicated = kinds.back().kind;
    kinds.back().kind->unreplicated = listed.kind;
  }
}

}  // namespace catalog
