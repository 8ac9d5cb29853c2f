// Part of `bench window`: the whole window's CPU cost without a graphics driver. It compares
// scrubbing with being paused, simulation speed with and without the window, and, given a display,
// the first frame with a bare window's. Also `bench traffic`: frames with a hundred nodes under
// heavy and light load.
#include <time.h>

#include <algorithm>
#include <chrono>
#include <limits>
#include <memory>
#include <thread>

#include "app/window/platform/headless_shell.h"
#include "app/window/platform/native_window.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/catalog/labs.h"
#include "tests/bench/bench.h"
#include "tests/bench/display.h"

namespace bench {
namespace {

using Wall = std::chrono::steady_clock;
using session::Session;

double thread_seconds() {
  struct timespec now {};
  ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
  return static_cast<double>(now.tv_sec) + static_cast<double>(now.tv_nsec) / 1e9;
}

std::unique_ptr<Session> made(std::size_t memory) {
  session::SessionConfig origin;
  origin.lab = catalog::load_lab("raft-losing-the-leader");
  origin.lab.steps.clear();  // No steps for a fast world to pause at.
  origin.memory = memory;
  return std::make_unique<Session>(std::move(origin));
}

// The median frame time on this thread, calling `before` ahead of each frame. The median filters
// out machine noise.
template <class Before>
double frame_seconds(window::HeadlessShell& screen, int frames, const Before& before) {
  std::vector<double> all;
  for (int i = 0; i < frames; ++i) {
    before(i);
    const double began = thread_seconds();
    screen.frame();
    all.push_back(thread_seconds() - began);
  }
  return median(std::move(all));
}

void scrubbing(Report& report) {
  const std::size_t kEvents = scaled(10'000'000);
  auto owned = made(std::size_t{6} << 30);
  Session& session = *owned;
  session.stop_at_violation(false);
  session.run_at_max_speed();
  while (session.status().events < kEvents)
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  session.pause();
  window::HeadlessShell screen({});
  screen.shell().open(std::move(owned));
  screen.shell().enqueue(window::Play{false});
  for (int i = 0; i < 20 || screen.shell().player()->busy(); ++i) screen.frame();
  const auto end = screen.shell().player()->view().end.time_since_epoch().count();
  const auto frame = [&] { return frame_seconds(screen, 1, [](int) {}); };
  // A seek runs at the end of one frame and is drawn in the next, so count both. The baseline is
  // one paused frame before and one after.
  std::vector<double> standing, scrubbed;
  for (int i = 0; i < scaled(200); ++i) {
    const double before = frame();
    screen.shell().enqueue(
        window::Seek{core::kStart + core::Duration(end / 200 * ((i * 37) % 200))});
    const double wanted = frame(), drawn = frame();
    frame();
    const double there = frame();
    standing.push_back(there);
    scrubbed.push_back(drawn + std::max(0.0, wanted - before));
  }
  const double still = median(std::move(standing)), scrub = median(std::move(scrubbed));
  report.add({"frame, paused in 10 M events", still * 1e3, "ms", ""});
  report.add({"frame, scrubbed anywhere in 10 M events", scrub * 1e3, "ms", ""});
  report.add({"scrubbing / paused", scrub / still, "", "<= 1.5"});
}

// A hundred services in five groups, serving `rate` requests per second in total.
guide::Lab hundred_services(int rate) {
  guide::Lab lab;
  lab.name = lab.title = "A hundred services";
  lab.system.judge = false;
  for (const std::string name : {"accounts", "billing", "catalog", "delivery", "email"}) {
    lab.system.groups.push_back(
        {name, catalog::find_kind("service"), 20, {}, {{"workers", "8"}, {"time", "10ms"}}});
    lab.system.groups.push_back({"users-" + name,
                                 catalog::find_kind("users"),
                                 1,
                                 {name},
                                 {{"rate", std::to_string(rate / 5)}}});
  }
  return lab;
}

// Milliseconds per frame while playing back a 20 s run.
struct Playback {
  double window = 0, stage = 0, requests = 0;
};
Playback play_back(guide::Lab lab) {
  session::SessionConfig origin;
  origin.lab = std::move(lab);
  origin.memory = std::size_t{6} << 30;
  auto session = std::make_unique<Session>(std::move(origin));
  const core::Time end = core::kStart + std::chrono::seconds(20);
  session->run_until(end);
  while (session->status().working || session->status().now < end)
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  window::HeadlessShell screen({});
  screen.shell().open(std::move(session));
  const auto frame_ms = [&](const std::string& panel, ImVec2 size) {
    ImGui::GetIO().DisplaySize = size;
    screen.shell().show_only_panel(panel);
    screen.shell().enqueue(window::Seek{end - std::chrono::seconds(3)});
    screen.draw_until_idle();
    screen.shell().enqueue(window::Play{true});
    const int kPlayed = scaled(120);
    const double began = thread_seconds();
    for (int i = 0; i < kPlayed; ++i) screen.frame();
    return (thread_seconds() - began) / kPlayed * 1e3;  // The mean, since some work runs at 10 Hz.
  };
  // The stage is large enough for every card to show its insides.
  return {frame_ms("", {1600, 1000}), frame_ms("topology", {3840, 2400}),
          frame_ms("requests", {1600, 1000})};
}

// Simulated events per second, measured over half a second of real time.
double speed(const Session& session, const std::function<void()>& meanwhile) {
  const auto began = Wall::now();
  const auto events = session.status().events;
  while (Wall::now() - began < std::chrono::milliseconds(500)) meanwhile();
  return static_cast<double>(session.status().events - events) /
         std::chrono::duration<double>(Wall::now() - began).count();
}

double headless_speed() {
  const auto session = made(std::size_t{512} << 20);
  session->run_at_max_speed();
  return speed(*session, [] { std::this_thread::sleep_for(std::chrono::milliseconds(10)); });
}

double speed_with_window() {
  window::HeadlessShell screen({});
  screen.shell().open(made(std::size_t{512} << 20));
  screen.shell().enqueue(window::SetSpeed{0});
  screen.shell().enqueue(window::Play{true});
  screen.frame();
  auto next = Wall::now();
  return speed(screen.shell().player()->session(), [&] {
    screen.frame();
    next = std::max(next + std::chrono::microseconds(16'667), Wall::now());
    std::this_thread::sleep_until(next);
  });
}

// Interleave the rounds and take the best of each, since machine noise can only slow the world
// down.
void throughput(Report& report) {
  double headless = 0, open = 0;
  for (int round = 0; round < scaled(8); ++round) {
    headless = std::max(headless, headless_speed());
    open = std::max(open, speed_with_window());
  }
  report.add({"world at full speed, headless", headless / 1e6, "M events/s", ""});
  report.add({"world at full speed, window open", open / 1e6, "M events/s", ""});
  report.add({"window open / headless", open / headless, "", ">= 0.8"});
}

// A server without -noreset resets after its last window closes, and refuses connections meanwhile.
void let_it_forget() { std::this_thread::sleep_for(std::chrono::milliseconds(200)); }

// Time from startup to the first frame on the display, for our window or a bare one.
double window_seconds(bool ours) {
  let_it_forget();
  const auto began = Wall::now();
  // Same as window.cc.
  std::unique_ptr<window::Shell> shell;
  if (ours) shell = std::make_unique<window::Shell>(window::Platform{});
  window::NativeWindow host(1600, 1000, false, ours ? 1 : 0);
  window::UiContext look;
  look.fonts = host.prebuilt_fonts();
  if (ours) {
    window::set_style(*look.theme, 1);
    window::set_ui_context(look);
  }
  host.wait_for_events(0);
  host.begin_frame(0.016);
  ImGui::NewFrame();
  if (shell) shell->draw(0.016);
  else {
    ImGui::Begin("bare");
    ImGui::TextUnformatted("A window with a line of text.");
    ImGui::End();
  }
  ImGui::Render();
  host.end_frame(0);
  return std::chrono::duration<double>(Wall::now() - began).count();
}

void first_frame(Report& report) {
  const Display display;
  const auto none = [&](const std::string& why) {
    report.add(
        {"first frame: not measured, " + why, std::numeric_limits<double>::quiet_NaN(), "", ""});
  };
  if (!display.missing().empty()) return none(display.missing());
  std::vector<double> bare, ours, opening;
  try {
    window_seconds(false);  // Warm-up: loads the driver.
    for (int i = 0; i < scaled(9); ++i) {
      bare.push_back(window_seconds(false));
      ours.push_back(window_seconds(true));
    }
  } catch (const window::NoDisplayError& no) {
    return none(no.why);
  }
  // Take the best of each, since machine noise can only slow down the window and the display
  // server.
  const double least = *std::min_element(bare.begin(), bare.end()),
               gallery = *std::min_element(ours.begin(), ours.end());
  report.add({"first frame of a bare window", least * 1e3, "ms", ""});
  report.add({"first frame of the gallery", gallery * 1e3, "ms", ""});
  report.add({"first frame, ours / bare", gallery / least, "", "<= 1.5"});
  for (int i = 0; i < scaled(5); ++i) {
    let_it_forget();
    opening.push_back(opening_ms());
  }
  if (median(opening) > 0)
    report.add({"from process start to first frame", median(opening), "ms", "<= 1000"});
}

}  // namespace

void traffic_bench(Report& report) {
  const Playback quiet = play_back(hundred_services(500)),
                 busy = play_back(hundred_services(scaled(50'000)));
  const auto compare = [&](const std::string& what, double Playback::*ms) {
    report.add({what + ", 500 requests/s", quiet.*ms, "ms", ""});
    report.add({what + ", 50,000 requests/s", busy.*ms, "ms", "<= 16"});
    report.add({what + ", 50,000 / 500", busy.*ms / quiet.*ms, "", ""});
  };
  compare("frame of the window with 100 nodes", &Playback::window);
  compare("frame of the stage with their insides", &Playback::stage);
  compare("frame of the Requests tab after 20 s", &Playback::requests);
}

void shell_bench(Report& report) {
  first_frame(report);
  throughput(report);
  scrubbing(report);
}

}  // namespace bench
