// Reads external histories: Jepsen's EDN logs of registers, and the text formats of porcupine's
// test data. Files are untrusted: every length is bounded, and errors include the line number.
#pragma once
#include <string>
#include <string_view>

#include "labs/analysis/check/history.h"
#include "labs/engine/record/recording.h"

namespace check {

// Detects the format automatically:
//   {:index 0, :time 1200, :process 0, :type :invoke, :f :cas, :value [1 2]}
//       one map per line, optionally in [..] or (..); values are `nil`, numbers, strings, [from to]
//       for a cas, or [key value] tuples for independent keys; non-numeric processes (:nemesis) are
//       skipped, except for `:f :quiet`, which marks the start of the quiet period
//   {:process 0, :type :invoke, :f :get, :key "k", :value nil}
//       strings by key, initially empty
//   {:process 0, :type :ok, :f :send, :value [[:send 1 [12 "a"]]]}
//       messages: messages/read_messages.h
//   INFO  jepsen.util - 0 :invoke :write 3
//       one register
//
// A `:fail` means only that the operation did not happen. With `:error :precondition-failed` it is
// also an observation: a cas, create or delete found something other than it expected. Our own
// exports add this where it applies; in lines that begin with INFO it is always implied.
//
// Throws BadHistory, with the line number.
History read_history(std::string_view text);
History read_history_file(const std::string& path);
// The operations of a run's clients before `until`. Also throws core::Malformed.
History recorded_history(const record::Recording& run, core::Time until = core::Time::max());

}  // namespace check
