// Writes a small text report with the cause and stack when the program crashes. The recording
// itself loses at most the last 200 ms. Everything is prepared in advance, so the signal handler
// does not allocate.
#pragma once
#include <string>
#include <string_view>

namespace app {

// Installs handlers so that a fatal signal or uncaught exception writes a report to `folder`, which
// must exist. The process then dies from the original signal. Call once, at startup.
void install_crash_handler(const std::string& folder);

// Context for the report: the run file being recorded and the latest commands. Call from the UI
// thread.
void set_crash_run_path(std::string_view run_path);
void log_command_for_crash(std::string_view command);

// The path of the newest report in `folder` that is newer than `seen`; empty if there is none.
std::string newest_crash_report(const std::string& folder, const std::string& last_seen);

}  // namespace app
