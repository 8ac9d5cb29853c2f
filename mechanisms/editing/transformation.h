// Operational transformation with a server (Nichols, Curtis, Dixon, Lamping: High-Latency,
// Low-Bandwidth Windowing in the Jupiter Collaboration System, 1995), as in Google Docs.
//
// An operation names positions, so it is shifted past the operations that its author had not seen.
// That is sound between two parties (property TP1). Each client therefore listens only to the
// server, which issues the clients' operations again as its own.
//
// Without a server, as in dOPT (Ellis, Gibbs 1989), the result would also have to be the same for
// every order in which operations are passed (TP2). It is not, and texts diverge.
#pragma once
#include <map>

#include "mechanisms/editing/stamp.h"
#include "mechanisms/editing/text.h"

namespace editing {

// Inserts a piece, or deletes one character, or does nothing.
struct Primitive {
  std::uint32_t position{};
  bool deletes{};
  Piece inserted{};
  FIELDS(Primitive, position, deletes, inserted)
};
using Primitives = std::vector<Primitive>;

Primitives primitives_of(const Edit& edit);
void apply_primitives(const Primitives& primitives, Text& text);
// Both were made for the same text. Afterwards each can be applied after the other's original.
void transform(Primitives& a, Primitives& b);

struct Transformation {
  struct Operation {
    Primitives primitives{};
    core::NodeId on_behalf_of{};  // The client whose operation the server repeats.
    bool bypasses_server{};
    FIELDS(Operation, primitives, on_behalf_of, bypasses_server)
  };
  struct Outgoing {
    Stamp stamp{};
    Primitives primitives{};
    FIELDS(Outgoing, stamp, primitives)
  };

  core::NodeId self{}, server{};
  Text text{};
  // For each other party: the operations that lead from its last known text to this one.
  std::map<core::NodeId, std::vector<Outgoing>> outgoing{};
  FIELDS(Transformation, self, server, text, outgoing)

  // The first of the parties is the server.
  static Transformation among(const std::vector<core::NodeId>& parties, core::NodeId self);
  // Takes everybody's operations, once each and in causal order. At the server, a client's operation
  // yields the one that the server must issue next.
  std::optional<Operation> apply(const Stamp& stamp, Operation operation);
  // Requires that every future operation has seen this version.
  void forget(const Version& stable);
};

}  // namespace editing
