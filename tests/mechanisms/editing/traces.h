// Real editing sessions, keystroke by keystroke (github.com/josephg/editing-traces). They are not
// part of the repository: put the files into ../shared/data.
#pragma once
#include <cstdio>
#include <filesystem>
#include <memory>
#include <nlohmann/json.hpp>

#include "mechanisms/editing/fugue.h"
#include "tests/support/paths.h"

namespace editing {

inline constexpr std::array kTraceNames{"sveltecomponent", "seph-blog1", "friendsforever"};

struct Trace {
  struct Transaction {
    std::size_t agent = 0;
    std::vector<std::size_t> seen;  // How many edits of each agent its author had.
    std::vector<Edit> edits;
  };
  std::size_t agents = 1;
  std::vector<Transaction> transactions;
  std::string result;
};

inline std::string trace_path(const std::string& name) {
  return source_path("../shared/data/" + name + ".json.gz");
}

inline nlohmann::json json_printed_by(const std::string& command) {
  const std::unique_ptr<FILE, int (*)(FILE*)> output(::popen(command.c_str(), "r"), ::pclose);
  return nlohmann::json::parse(output.get(), nullptr, /*allow_exceptions=*/false);
}

inline std::optional<Trace> read_trace(const std::string& name) {
  if (!std::filesystem::exists(trace_path(name))) return std::nullopt;
  const nlohmann::json file = json_printed_by("gzip -dc '" + trace_path(name) + "'");
  Trace trace{file.value("numAgents", 1u), {}, file.at("endContent")};
  std::vector<std::uint32_t> typed(trace.agents);
  for (const nlohmann::json& entry : file.at("txns")) {
    Trace::Transaction next{entry.value("agent", 0u), std::vector<std::size_t>(trace.agents), {}};
    for (const std::size_t parent : entry.value("parents", std::vector<std::size_t>{}))
      for (std::size_t i = 0; i < trace.agents; ++i)
        next.seen[i] = std::max(next.seen[i], trace.transactions[parent].seen[i]);
    for (const nlohmann::json& patch : entry.at("patches")) {
      const Piece piece{{core::NodeId(next.agent + 1), typed[next.agent]}, patch[2]};
      next.edits.push_back({patch[0], patch[1], piece});
      typed[next.agent] += piece.ids().length;
      ++next.seen[next.agent];
    }
    trace.transactions.push_back(std::move(next));
  }
  return trace;
}

// With one replica for each of at most two agents. Returns that of the last one.
inline Fugue replay(const Trace& trace) {
  std::array<Fugue, 2> replicas;
  std::array<std::vector<Fugue::Operation>, 2> sent;
  std::array<std::size_t, 2> received{};
  for (const auto& [agent, seen, edits] : trace.transactions) {
    Fugue& replica = replicas.at(agent);
    while (trace.agents > 1 && received[agent] < seen[1 - agent])
      replica.apply(sent[1 - agent][received[agent]++]);
    for (const Edit& edit : edits) {
      Fugue::Operation operation = replica.prepare(edit);
      replica.apply(operation);
      if (trace.agents > 1) sent[agent].push_back(std::move(operation));
    }
  }
  return std::move(replicas[trace.transactions.back().agent]);
}

}  // namespace editing
