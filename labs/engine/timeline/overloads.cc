#include "labs/engine/timeline/overloads.h"

#include <algorithm>
#include <cmath>

#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace timeline {

std::string Overload::command() const {
  const std::string surge = "send " + client + " surge ";
  if (rate <= 0) return surge + "off";
  std::string text = surge + std::to_string(std::llround(rate));
  if (!requests.empty()) text += " " + requests;
  if (!targets.empty()) text += " on " + strings::join(targets, " ");
  return shard ? text + "/" + std::to_string(*shard) : text;
}

std::optional<Overload> parse_overload(std::string_view command) {
  if (!command.starts_with("send ")) return std::nullopt;
  const std::vector<std::string> words = core::split_words(command);
  if (words.size() < 4 || words[2] != "surge") return std::nullopt;
  Overload overload;
  overload.client = words[1];
  if (words[3] == "off") return overload;
  if (!core::parse(words[3], overload.rate) || !(overload.rate >= 1 && overload.rate <= 1e6))
    return std::nullopt;
  const auto on = std::find(words.begin() + 4, words.end(), "on");
  overload.requests = strings::join(std::vector(words.begin() + 4, on), " ");
  if (on != words.end()) overload.targets.assign(on + 1, words.end());
  if (overload.targets.size() != 1) return overload;
  std::string& target = overload.targets.front();
  const std::size_t slash = target.find('/');
  if (std::uint64_t id = 0; slash != target.npos && core::parse(target.substr(slash + 1), id)) {
    overload.shard = id;
    target.erase(slash);
  }
  return overload;
}

std::vector<Overload> overloads_at(const Timeline& line, core::Time at) {
  const record::Recording& run = line.recording();
  std::vector<Overload> active;
  const auto end_those_of = [&](const record::NodeInfo& node) {
    std::erase_if(active, [&](const Overload& overload) {
      return overload.client == node.name || overload.client == node.group;
    });
  };
  for (const Mark& mark : line.marks()) {
    if (mark.at > at) break;
    if (mark.kind == Mark::Kind::crash && !active.empty())
      if (const record::NodeInfo* const node = run.node(run.at(mark.row).event.node))
        end_those_of(*node);
    if (mark.kind != Mark::Kind::command) continue;
    const record::Row row = run.at(mark.row);
    const auto overload = parse_overload(std::string(row.body.begin(), row.body.end()));
    if (!overload) continue;
    for (const record::NodeInfo& node : run.header().nodes)
      if (overload->client == node.name || overload->client == node.group) end_those_of(node);
    if (overload->rate > 0) active.push_back(*overload);
  }
  return active;
}

}  // namespace timeline
