// The four session guarantees (Terry, Demers, Petersen, Spreitzer, Theimer, Welch: Session
// Guarantees for Weakly Consistent Replicated Data, 1994), to the extent that clients can observe
// them. A session is a process.
//
// Each guarantee constrains the system's order of the writes to a key (their WriteOrder):
//   read your writes     a session's read is no older than its earlier writes
//   monotonic reads      a session's read is no older than its earlier reads
//   monotonic writes     a session's write is newer than its earlier writes
//   writes follow reads  a session's write is newer than its earlier reads
// In addition, a key's initial empty value is the oldest, and writes that both report a version are
// ordered by version. If the system reports no versions, a session's writes are in session order,
// and a cas follows the write that it compared with. A key that is appended to reveals its order:
// writes that a read shows as adjacent are adjacent, and session order is then not assumed to be
// the system's. Real time imposes no further order: the system chooses which of two sessions'
// writes comes first (its clocks may differ). A guarantee is broken when no order satisfies all of
// this, that is, when the constraints form a cycle. Values read as siblings are unordered in the
// system, so if one session wrote both, or read one before writing the other, that breaks monotonic
// writes or writes follow reads.
//
// Clients of many servers cannot see what a single server holds. A write missing from a server that
// has a later one is found by causal.h, together with what the session read.
#pragma once
#include <vector>

#include "labs/analysis/check/promise.h"
#include "labs/analysis/check/sessions.h"

namespace check {

// Operations that together break the guarantee; empty if no violation is found.
std::vector<std::size_t> find_guarantee_violation(const Sessions& sessions, Promise guarantee);

}  // namespace check
