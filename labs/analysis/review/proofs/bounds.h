// Proves that some keys stay within a bound, by the method of potentials (Tarjan, Amortized Computational
// Complexity, 1985). In a Petri net, this would be a place invariant.
//
// A step that checks the key itself needs no more. Any other step that moves it toward the bound must pay for
// that from a stock (stocks.h). Each stock gets a price, and the potential is the key plus the worth of all
// stocks. If no request can raise the potential, wherever it stops and whatever of it is repeated, then the key
// never passes the potential at the start.
//
// For example, `get seats require 1 add seats -1 add sold 1` keeps `sold` + `seats` the same. With ten seats,
// at most ten are sold.
#pragma once
#include "labs/analysis/review/blind_spots/blind_spots.h"
#include "labs/analysis/review/proofs/atomic_steps.h"

namespace review {

std::optional<BlindSpot> gap_in_bound(const AtomicSteps& steps, const world::Rule& rule);

}  // namespace review
