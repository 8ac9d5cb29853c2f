#include "app/library/json_forms.h"

#include <algorithm>
#include <cmath>

#include "app/library/atomic_file.h"
#include "labs/engine/record/run_store.h"

namespace library {

using nlohmann::json;

json json_of(const LabProgress& p) {
  json answers = json::array();
  for (const auto& [question, choice] : p.answers) {
    answers.push_back({question.first, question.second, choice});
    if (const auto sure = p.sure.find(question); sure != p.sure.end()) answers.back().push_back(sure->second);
  }
  json all = {{"steps_done", p.steps_done},       {"steps", p.steps}, {"hints", p.hints}, {"answers", std::move(answers)},
              {"right_answers", p.right_answers}, {"when", p.when}};
  if (p.skipped) all["skipped"] = true;
  for (const auto& [question, review] : p.reviews)
    all["reviews"].push_back({question.first, question.second, review.when, review.right ? 1 : 0});
  for (const auto& [title, one] : p.challenges)
    all["challenges"][title] = {{"tries", one.tries}, {"won", one.won}, {"best", one.best}, {"score", one.score}};
  return all;
}

namespace {

void read_reviews(const json& j, LabProgress& p) {
  for (const json& one : member<json>(j, "reviews", json::array())) {
    const bool numbers = one.is_array() && one.size() == 4 &&
                         std::all_of(one.begin(), one.end(), [](const json& n) { return n.is_number_unsigned(); });
    if (!numbers) continue;
    p.reviews[{one[0].get<std::size_t>(), one[1].get<std::size_t>()}] = {one[2].get<std::int64_t>(), one[3] == 1};
  }
}

void read_challenges(const json& j, LabProgress& p) {
  const json all = member<json>(j, "challenges", json::object());
  if (!all.is_object()) return;
  for (const auto& [title, one] : all.items()) {
    const double best = member<double>(one, "best", 0);
    p.challenges[title] = {member<std::size_t>(one, "tries", 0), member<bool>(one, "won", false), std::isfinite(best) ? best : 0,
                           member<std::string>(one, "score", "")};
  }
}

}  // namespace

LabProgress progress_of(const json& j) {
  LabProgress p;
  p.steps_done = member<std::size_t>(j, "steps_done", 0);
  p.steps = member<std::size_t>(j, "steps", 0);
  p.hints = member<std::size_t>(j, "hints", 0);
  p.right_answers = member<std::size_t>(j, "right_answers", 0);
  p.when = member<std::int64_t>(j, "when", 0);
  p.skipped = member<bool>(j, "skipped", false);
  read_reviews(j, p), read_challenges(j, p);
  for (const json& answer : member<json>(j, "answers", json::array())) {
    if (!answer.is_array() || answer.size() < 3 || answer.size() > 4 ||
        !std::all_of(answer.begin(), answer.end(), [](const json& n) { return n.is_number_unsigned(); }))
      continue;
    const std::pair question{answer[0].get<std::size_t>(), answer[1].get<std::size_t>()};
    p.answers[question] = answer[2].get<std::size_t>();
    if (answer.size() == 4) p.sure[question] = std::min<std::size_t>(answer[3].get<std::size_t>(), 2);
  }
  return p;
}

namespace {

json json_of(const LastLook& last) {
  return {{"run", last.run},
          {"title", last.title},
          {"at", last.at.time_since_epoch().count()},
          {"node", last.node},
          {"filter", last.filter}};
}

LastLook last_of(const json& j) {
  LastLook last;
  last.run = member<std::string>(j, "run", ""), last.title = member<std::string>(j, "title", "");
  last.at = core::kStart + core::Duration(std::max<std::int64_t>(0, member<std::int64_t>(j, "at", 0)));
  last.node = member<std::string>(j, "node", ""), last.filter = member<std::string>(j, "filter", "");
  return last;
}

}  // namespace

json json_of(const Preferences& p) {
  return {{"scale", p.scale},         {"theme", p.theme},         {"width", p.width},
          {"height", p.height},       {"maximized", p.maximized}, {"left", p.left},
          {"right", p.right},         {"bottom", p.bottom},       {"stop_at_violation", p.stop_at_violation},
          {"slow_down", p.slow_down}, {"run_limit", p.run_limit}, {"unnamed_limit", p.unnamed_limit},
          {"plots", p.plots},         {"last", json_of(p.last)},  {"report_seen", p.report_seen}};
}

Preferences preferences_of(const json& j) {
  const auto bounded = [&](const char* name, float otherwise, float least, float greatest) {
    const float value = member<float>(j, name, otherwise);
    return std::isfinite(value) ? std::clamp(value, least, greatest) : otherwise;
  };
  Preferences p;
  const float scale = bounded("scale", 0, 0, 2.5f);
  p.scale = scale <= 0 ? 0 : std::max(scale, 0.75f);
  p.theme = member<std::string>(j, "theme", p.theme);
  p.width = std::clamp(member<int>(j, "width", p.width), 320, 16384);
  p.height = std::clamp(member<int>(j, "height", p.height), 240, 16384);
  p.maximized = member<bool>(j, "maximized", p.maximized);
  p.left = bounded("left", p.left, 0, 0.9f);
  p.right = bounded("right", p.right, 0, 0.9f);
  p.bottom = bounded("bottom", p.bottom, 0, 0.9f);
  p.stop_at_violation = member<bool>(j, "stop_at_violation", p.stop_at_violation);
  p.slow_down = member<bool>(j, "slow_down", p.slow_down);
  p.run_limit = member<std::uint64_t>(j, "run_limit", p.run_limit);
  if (p.run_limit > 0) p.run_limit = std::max(p.run_limit, record::RunStore::kLeastLimit);
  p.unnamed_limit = member<std::uint64_t>(j, "unnamed_limit", p.unnamed_limit);
  p.plots = member<std::map<std::string, std::vector<std::string>>>(j, "plots", {});
  p.last = last_of(member<json>(j, "last", json::object()));
  p.report_seen = member<std::string>(j, "report_seen", "");
  return p;
}

}  // namespace library
