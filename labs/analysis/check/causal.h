// Causal consistency, checked with the bad patterns of Bouajjani, Enea, Guerraoui and Hamza (On
// Verifying Causal Consistency, POPL 2017). CO, the causal order, is the transitive closure of
// session order and reads-from.
//
//   CyclicCO         an effect precedes its cause
//   ThinAirRead      a read returns a value that was never written
//   WriteCOInitRead  a read returns nothing, although a write to the key is in its causal past
//   WriteCORead      a read returns a write that another write in its causal past had overwritten
//   CyclicCF         no single order of the writes fits: if a read has w1 in its causal past and
//                    returns w2, w1 must precede w2 for every process
//   WriteHBInitRead, CyclicHB
//                    no order of the writes fits one process, which may have its own order. HB, the
//                    order that its reads force, extends CO: if one of its reads follows w1 in HB
//                    and returns w2, w1 precedes w2
//
// The first four define their causal consistency (CC), here `weak-causal`: each read can be
// explained on its own. Adding CyclicCF gives causal convergence (CCv), as in COPS, here `causal`;
// this one implies the four session guarantees, whatever order the system uses. Adding the last two
// instead gives causal memory (CM; Ahamad et al., 1995), here `causal-memory`: processes may
// disagree forever on the order of two writes, but each is self-consistent. Neither CCv nor CM
// implies the other; sequential consistency implies both.
//
// A read of several siblings has all of them in its past and forces no order among them, but none
// may have overwritten another. Which server wrote what is irrelevant. The check is polynomial: one
// lookup per session for each read.
#pragma once
#include <string>
#include <vector>

#include "labs/analysis/check/object_model.h"
#include "labs/analysis/check/sessions.h"

namespace check {

struct CausalFinding {
  // The operations that form the bad pattern; empty: none found.
  std::vector<std::size_t> operations;
  std::string why;      // A description of the pattern.
  std::string gave_up;  // Or why the check was inconclusive.
};
enum class CausalModel : std::uint8_t { weak, convergent, memory };
CausalFinding find_bad_pattern(const Sessions& sessions, CausalModel strength,
                               const SearchLimits& limits, TimeBudget& work);

}  // namespace check
