#include "app/library/json_codec.h"

#include <algorithm>
#include <cmath>

#include "app/library/atomic_file.h"
#include "labs/engine/record/run_store.h"

namespace library {

using nlohmann::json;

json encode_json(const LabProgress& p) {
  json answers = json::array();
  for (const auto& [question, choice] : p.answers) {
    answers.push_back({question.first, question.second, choice});
    if (const auto sure = p.sure.find(question); sure != p.sure.end())
      answers.back().push_back(sure->second);
  }
  json object = {{"steps_done", p.steps_done},
                 {"steps", p.steps},
                 {"hints", p.hints},
                 {"answers", std::move(answers)},
                 {"right_answers", p.right_answers},
                 {"when", p.when}};
  for (const std::size_t step : p.pending_steps) object["pending_steps"].push_back(step);
  for (const auto& [question, review] : p.reviews)
    object["reviews"].push_back(
        {question.first, question.second, review.when, review.right ? 1 : 0});
  for (const auto& [title, challenge] : p.challenges)
    object["challenges"][title] = {{"tries", challenge.tries},
                                   {"won", challenge.won},
                                   {"best", challenge.best},
                                   {"score", challenge.score}};
  return object;
}

namespace {

void read_reviews(const json& j, LabProgress& p) {
  for (const json& item : json_member_or<json>(j, "reviews", json::array())) {
    const bool numbers =
        item.is_array() && item.size() == 4 &&
        std::all_of(item.begin(), item.end(), [](const json& n) { return n.is_number_unsigned(); });
    if (!numbers) continue;
    p.reviews[{item[0].get<std::size_t>(), item[1].get<std::size_t>()}] = {
        item[2].get<std::int64_t>(), item[3] == 1};
  }
}

void read_challenges(const json& j, LabProgress& p) {
  const json challenges = json_member_or<json>(j, "challenges", json::object());
  if (!challenges.is_object()) return;
  for (const auto& [title, entry] : challenges.items()) {
    const double best = json_member_or<double>(entry, "best", 0);
    p.challenges[title] = {
        json_member_or<std::size_t>(entry, "tries", 0), json_member_or<bool>(entry, "won", false),
        std::isfinite(best) ? best : 0, json_member_or<std::string>(entry, "score", "")};
  }
}

}  // namespace

LabProgress progress_from_json(const json& j) {
  LabProgress p;
  p.steps_done = json_member_or<std::size_t>(j, "steps_done", 0);
  p.steps = json_member_or<std::size_t>(j, "steps", 0);
  p.hints = json_member_or<std::size_t>(j, "hints", 0);
  p.right_answers = json_member_or<std::size_t>(j, "right_answers", 0);
  p.when = json_member_or<std::int64_t>(j, "when", 0);
  read_reviews(j, p);
  read_challenges(j, p);
  for (const json& step : json_member_or<json>(j, "pending_steps", json::array()))
    if (step.is_number_unsigned()) p.pending_steps.insert(step.get<std::size_t>());
  for (const json& answer : json_member_or<json>(j, "answers", json::array())) {
    if (!answer.is_array() || answer.size() < 3 || answer.size() > 4 ||
        !std::all_of(answer.begin(), answer.end(),
                     [](const json& n) { return n.is_number_unsigned(); }))
      continue;
    const std::pair question{answer[0].get<std::size_t>(), answer[1].get<std::size_t>()};
    p.answers[question] = answer[2].get<std::size_t>();
    if (answer.size() == 4)
      p.sure[question] = std::min<std::size_t>(answer[3].get<std::size_t>(), 2);
  }
  return p;
}

namespace {

json encode_json(const LastView& last) {
  return {{"run", last.run},
          {"title", last.title},
          {"at", last.at.time_since_epoch().count()},
          {"node", last.node},
          {"filter", last.filter}};
}

LastView last_view_from_json(const json& j) {
  LastView last;
  last.run = json_member_or<std::string>(j, "run", "");
  last.title = json_member_or<std::string>(j, "title", "");
  last.at = core::kStart +
            core::Duration(std::max<std::int64_t>(0, json_member_or<std::int64_t>(j, "at", 0)));
  last.node = json_member_or<std::string>(j, "node", "");
  last.filter = json_member_or<std::string>(j, "filter", "");
  return last;
}

}  // namespace

json encode_json(const Preferences& p) {
  return {{"scale", p.scale},
          {"theme", p.theme},
          {"width", p.width},
          {"height", p.height},
          {"maximized", p.maximized},
          {"left", p.left},
          {"right", p.right},
          {"bottom", p.bottom},
          {"lesson_plots", p.lesson_plots},
          {"all_panels", p.all_panels},
          {"details", p.details},
          {"plot_strip", p.plot_strip},
          {"step_plots", p.step_plots},
          {"hidden_panels", p.hidden_panels},
          {"enlarged_panel", p.enlarged_panel},
          {"stop_at_violation", p.stop_at_violation},
          {"slow_down", p.slow_down},
          {"run_limit", p.run_limit},
          {"unnamed_limit", p.unnamed_limit},
          {"plots", p.plots},
          {"last", encode_json(p.last)},
          {"report_seen", p.report_seen}};
}

Preferences preferences_from_json(const json& j) {
  const auto bounded = [&](const char* name, float otherwise, float least, float greatest) {
    const float value = json_member_or<float>(j, name, otherwise);
    return std::isfinite(value) ? std::clamp(value, least, greatest) : otherwise;
  };
  Preferences p;
  const float scale = bounded("scale", 0, 0, 2.5f);
  p.scale = scale <= 0 ? 0 : std::max(scale, 0.75f);
  p.theme = json_member_or<std::string>(j, "theme", p.theme);
  p.width = std::clamp(json_member_or<int>(j, "width", p.width), 320, 16384);
  p.height = std::clamp(json_member_or<int>(j, "height", p.height), 240, 16384);
  p.maximized = json_member_or<bool>(j, "maximized", p.maximized);
  p.left = bounded("left", p.left, 0, 0.9f);
  p.right = bounded("right", p.right, 0, 0.9f);
  p.bottom = bounded("bottom", p.bottom, 0, 0.9f);
  p.lesson_plots = bounded("lesson_plots", p.lesson_plots, 0, 0.9f);
  p.all_panels = json_member_or<bool>(j, "all_panels", p.all_panels);
  p.details = bounded("details", p.details, 0, 0.9f);
  p.plot_strip = bounded("plot_strip", p.plot_strip, 0, 0.9f);
  const auto shares = json_member_or<std::vector<float>>(j, "step_plots", {});
  for (std::size_t i = 0; i < std::min(shares.size(), p.step_plots.size()); ++i)
    p.step_plots[i] = std::clamp(shares[i], 0.0f, 1.0f);
  p.hidden_panels = json_member_or<std::vector<std::string>>(j, "hidden_panels", {});
  p.enlarged_panel = json_member_or<std::string>(j, "enlarged_panel", "");
  p.stop_at_violation = json_member_or<bool>(j, "stop_at_violation", p.stop_at_violation);
  p.slow_down = json_member_or<bool>(j, "slow_down", p.slow_down);
  p.run_limit = json_member_or<std::uint64_t>(j, "run_limit", p.run_limit);
  if (p.run_limit > 0) p.run_limit = std::max(p.run_limit, record::RunStore::kMinLimit);
  p.unnamed_limit = json_member_or<std::uint64_t>(j, "unnamed_limit", p.unnamed_limit);
  p.plots = json_member_or<std::map<std::string, std::vector<std::string>>>(j, "plots", {});
  p.last = last_view_from_json(json_member_or<json>(j, "last", json::object()));
  p.report_seen = json_member_or<std::string>(j, "report_seen", "");
  return p;
}

}  // namespace library
