// `faultline maelstrom-node`: runs one Maelstrom node until standard input ends. Messages go to
// standard output, and logs to standard error.
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <iostream>
#include <random>

#include "app/cli/cli.h"
#include "app/cli/interrupt_guard.h"
#include "app/cli/text/terminal_escape.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/catalog/libraries.h"
#include "labs/gateways/maelstrom/maelstrom_workloads.h"
#include "mechanisms/core/check.h"

namespace cli {
namespace {

using Clock = std::chrono::steady_clock;

// Returns false if the reader has gone.
bool write_all(std::string_view lines) {
  while (!lines.empty()) {
    const ssize_t written = ::write(STDOUT_FILENO, lines.data(), lines.size());
    if (written < 0 && errno != EINTR) return false;
    if (written > 0) lines.remove_prefix(static_cast<std::size_t>(written));
  }
  return true;
}

// The timeout for poll(), rounded up so that it does not wake early.
int poll_timeout(core::Time now, core::Time due) {
  if (due == gateways::MaelstromWorkload::kNever) return -1;
  const auto left = std::chrono::ceil<std::chrono::milliseconds>(
      std::clamp(due - now, core::Duration{}, core::Duration(std::chrono::minutes(1))));
  return static_cast<int>(left.count());
}

int serve(gateways::MaelstromNode& node) {
  const auto began = Clock::now();
  const auto now = [&] {
    return core::Time(std::chrono::duration_cast<core::Duration>(Clock::now() - began));
  };
  const InterruptGuard until_interrupted;
  gateways::MaelstromOutput out;
  std::string input(1u << 16, '\0');
  while (!interrupted) {
    struct pollfd in {
      STDIN_FILENO, POLLIN, 0
    };
    const int ready = ::poll(&in, 1, poll_timeout(now(), node.next_deadline()));
    if (ready < 0 && errno != EINTR) return report_error(kBroken, "cannot poll standard input");
    const ssize_t got = ready > 0 ? ::read(STDIN_FILENO, input.data(), input.size()) : -1;
    if (got > 0)
      node.on_bytes(now(), std::string_view(input).substr(0, static_cast<std::size_t>(got)), out);
    // Handle timers after input, which may include a message from the leader.
    if (node.next_deadline() <= now()) node.on_tick(now(), out);
    for (const auto& line : out.log) std::cerr << escape_line(line) << "\n";
    if (!write_all(out.lines) || got == 0) return kValid;
    out.lines.clear();
    out.log.clear();
  }
  return kInterrupted;
}

}  // namespace

int run_maelstrom_node(const MaelstromNodeArguments& a) {
  std::random_device chance;
  const std::uint64_t high = chance(), low = chance();
  try {
    const auto make = catalog::entry_point<decltype(gateways::faultline_maelstrom_node)>(
        "gateways", "faultline_maelstrom_node");
    const std::unique_ptr<gateways::MaelstromNode> node(
        make(a.mechanism, a.settings, catalog::kind_resolver(), high << 32 | low));
    return serve(*node);
  } catch (const guide::BadLab& bad) {
    return report_error(kUsage, bad.what());
  } catch (const core::CheckFailed& bug) {
    return report_error(kBroken, std::string("the node crashed: ") + bug.what());
  }
}

}  // namespace cli
