#include "labs/gateways/maelstrom/maelstrom_transaction.h"

#include <map>

#include "labs/analysis/check/edn.h"
#include "labs/analysis/check/history.h"
#include "mechanisms/interfaces/store/transaction.h"

namespace gateways {
namespace {

// A handler touches the same rows whatever they hold. A missing row is null.
using JsonRows = std::map<std::string, Json>;

[[noreturn]] void refuse_transaction(const std::string& why) {
  throw MaelstromRefusal(MaelstromError::malformed, why);
}

Json run_txn(const Json& request, JsonRows& rows) {
  auto operations = request.at("txn").get<std::vector<std::tuple<std::string, Json, Json>>>();
  for (auto& [function, key, value] : operations) {
    Json& row = rows[key.dump()];
    if (function == "r") value = row;
    else if (function == "w") row = value;
    else if (function == "append") row.push_back(value);
    else refuse_transaction("an operation must be r, w or append");
  }
  return {{"txn", operations}};
}

// The names of these rows are not JSON, so no other workload can reach them.
Json& log_row(JsonRows& rows, std::string_view key) { return rows["log" + Json(key).dump()]; }
Json& offset_row(JsonRows& rows, std::string_view key) { return rows["offset" + Json(key).dump()]; }

std::map<std::string, std::size_t> requested_offsets(const Json& request) {
  std::map<std::string, std::size_t> offsets;
  for (const auto& [key, offset] : request.at("offsets").get<Json::object_t>()) {
    if (!offset.is_number_unsigned()) refuse_transaction("an offset must be a whole number");
    offsets[key] = offset.get<std::size_t>();
  }
  return offsets;
}

Json run_send(const Json& request, JsonRows& rows) {
  const auto key = request.at("key").get<std::string>();
  Json& log = log_row(rows, key);
  log.push_back(request.at("msg"));
  return {{"offset", log.size() - 1}};
}

Json run_poll(const Json& request, JsonRows& rows) {
  Json messages = Json::object();
  for (const auto& [key, first] : requested_offsets(request)) {
    const Json log = log_row(rows, key);
    for (std::size_t offset = first; offset < log.size(); ++offset)
      messages[key].push_back(Json::array({offset, log.at(offset)}));
  }
  return {{"msgs", messages}};
}

Json run_commit_offsets(const Json& request, JsonRows& rows) {
  for (const auto& [key, offset] : requested_offsets(request)) {
    Json& row = offset_row(rows, key);
    if (!row.is_number_unsigned() || row.get<std::size_t>() < offset) row = offset;
  }
  return Json::object();
}

Json run_list_offsets(const Json& request, JsonRows& rows) {
  Json offsets = Json::object();
  for (const std::string& key : request.at("keys").get<std::vector<std::string>>())
    if (const Json row = offset_row(rows, key); !row.is_null()) offsets[key] = row;
  return {{"offsets", offsets}};
}

const std::map<std::string, Json (*)(const Json&, JsonRows&)> kTransactionHandlers{
    {"txn", run_txn},
    {"send", run_send},
    {"poll", run_poll},
    {"commit_offsets", run_commit_offsets},
    {"list_committed_offsets", run_list_offsets}};

Json run_handler(const MaelstromMessage& request, JsonRows& rows) try {
  return kTransactionHandlers.at(request.type)(request.body, rows);
} catch (const Json::exception& error) {
  refuse_transaction(error.what());
}

// The values in `[[:read "a" "1"] ..]`, which another node has sent.
std::vector<std::string> values_read(const std::string& result) try {
  const check::Edn reads = check::EdnReader(result).read_top_level();
  std::vector<std::string> values;
  for (const check::Edn& read : reads.items) {
    const bool exists = read.items.size() == 3 && read.items[2].kind == check::Edn::Kind::text;
    values.push_back(exists ? read.items[2].text : "");
  }
  return values;
} catch (const check::BadHistory&) {
  refuse_transaction("the store's reply cannot be read");
}

std::string format_if_it_fits(const std::vector<clients::Access>& accesses) {
  std::string text = clients::format_accesses(accesses);
  if (text.size() > 2 * kMaelstromValue) refuse_transaction("its rows are longer than 64 KiB");
  return text;
}

}  // namespace

bool MaelstromTransaction::handles(const std::string& type) {
  return kTransactionHandlers.contains(type);
}

MaelstromTransaction::MaelstromTransaction(MaelstromMessage request)
    : request_(std::move(request)) {
  JsonRows touched;
  run_handler(request_, touched);
  for (const auto& [key, row] : touched) keys_.push_back(key);
}

std::string MaelstromTransaction::start() {
  is_writing_ = false;
  std::vector<clients::Access> reads;
  for (const std::string& key : keys_) reads.push_back({.key = key, .value = {}});
  return format_if_it_fits(reads);
}

std::optional<std::string> MaelstromTransaction::resume(const std::string& result) {
  if (is_writing_) return std::nullopt;
  std::vector<std::string> values = values_read(result);
  values.resize(keys_.size());
  JsonRows before;
  std::vector<clients::Access> accesses;
  for (std::size_t i = 0; i < keys_.size(); ++i) {
    before[keys_[i]] = is_valid_json_text(values[i]) ? Json::parse(values[i]) : Json();
    accesses.push_back({.key = keys_[i], .value = {}, .expected = values[i]});
  }
  JsonRows after = before;
  reply_ = run_handler(request_, after);
  if (after == before) return std::nullopt;
  for (const auto& [key, row] : after)
    if (row != before[key]) accesses.push_back({.writes = true, .key = key, .value = row.dump()});
  is_writing_ = true;
  return format_if_it_fits(accesses);
}

}  // namespace gateways
