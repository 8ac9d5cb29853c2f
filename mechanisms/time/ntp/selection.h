// Selects which servers to trust, and combines their offsets (RFC 5905, section 11.2; Marzullo:
// Maintaining the Time in a Distributed System, 1984). Each server gives an interval that should
// contain the true time. The intervals of correct servers do, so they all overlap; a server that
// shares no point with a majority is a falseticker.
//
// Guarantee: if a majority of the candidates' intervals contain the true offset, so does at least
// one survivor's, and the combined offset is within the combined bound of the true one.
//
// Not implemented: the cluster algorithm (section 11.2.2), which discards survivors that are merely
// worse than others; and the rule that most midpoints must lie inside the intersection, which would
// reject a correct server behind a slow link.
#pragma once
#include <vector>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/ids.h"
#include "mechanisms/core/time.h"

namespace ntp {

struct Candidate {
  core::NodeId server{};
  core::Duration offset{};    // The middle of its interval,
  core::Duration distance{};  // and half its width: the root distance.
  FIELDS(Candidate, server, offset, distance)
  core::Duration low() const { return offset - distance; }
  core::Duration high() const { return offset + distance; }
};

// The survivors: those that share a point with as many others as possible, and at least with a
// majority. Empty: there is no majority.
std::vector<Candidate> select_survivors(const std::vector<Candidate>& candidates);

struct CombinedOffset {
  core::Duration offset{};  // Their mean, weighted by accuracy (section 11.2.3).
  core::Duration bound{};   // The maximum error of `offset`, if at least one of them is correct.
  FIELDS(CombinedOffset, offset, bound)
};
CombinedOffset combine_offsets(const std::vector<Candidate>& survivors);

}  // namespace ntp
