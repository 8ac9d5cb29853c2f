// Whether users can make their requests of what they are connected to, and what they are guaranteed.
#include <algorithm>

#include "mechanisms/core/text.h"
#include "mechanisms/serving/access/policy.h"
#include "mechanisms/serving/users_settings.h"

namespace serving {
namespace {

// The store operations that the mix can draw.
core::Operations operations_of(const workload::MixSettings& mix) {
  using workload::MixPreset;
  core::Operations used{Function::get, Function::put};
  const bool own = mix.mix == MixPreset::own;
  if (own && mix.appends > 0) used.insert(Function::append);
  if (own && mix.deletes > 0) used.insert(Function::del);
  if (own && mix.cas > 0) used = used | core::Operations{Function::cas, Function::create};
  if (own ? mix.scans > 0 : mix.mix == MixPreset::ycsb_e) used.insert(Function::scan);
  if (mix.counters > 0) used.insert(Function::add);
  if (mix.sets > 0) used.insert(Function::insert);
  if (mix.transactions > 0) used.insert(Function::txn);
  return used;
}

std::map<Function, double> write_shares_of(const workload::MixSettings& mix) {
  const bool is_own = mix.mix == workload::MixPreset::own;
  const double appends = is_own ? mix.appends : 0, writes = is_own ? 1 - mix.scans : 1;
  const double deletes = is_own ? mix.deletes : 0;
  const double single = 1 - mix.transactions, plain = single * (1 - mix.counters) * (1 - mix.sets);
  std::map<Function, double> shares{
      {Function::put, mix.transactions + plain * (writes - appends - deletes)},
      {Function::del, plain * deletes},
      {Function::append, plain * appends},
      {Function::add, single * writes * mix.counters},
      {Function::insert, single * writes * (1 - mix.counters) * mix.sets}};
  std::erase_if(shares, [](const auto& entry) { return entry.second < 1e-12; });
  return shares;
}

std::string mix_error(const UsersSettings& settings, const core::Offer& offer) {
  const std::vector<std::string> served = request_names(offer);
  for (const auto& [name, weight] : settings.request)
    if (std::ranges::count(served, name) == 0) {
      const std::string near = core::closest_match(name, served);
      return "nothing that it is connected to serves `" + name + "`" +
             (near.empty() ? "" : ", did you mean `" + near + "`?");
    }
  if (!served.empty() &&
      std::ranges::none_of(served, [&](const auto& name) { return settings.weight_of(name) > 0; }))
    return "every request has the weight 0";
  if (settings.txn.total_share() > 0)
    return offer.operations.contains(Function::statements)
               ? ""
               : "transfers, audits and lists need a database, Spanner or services with sagas";
  if (!offer.is_store()) return "";
  core::Operations missing = operations_of(settings.mix);
  if (settings.find_back) missing.insert(Function::find);
  missing = missing - offer.operations;
  if (missing.empty()) return "";
  if (missing.contains(Function::scan) && !offer.why_no_scans.empty())
    return "its mix needs scan, which the store cannot do: " + offer.why_no_scans;
  return "its mix needs " + missing.to_text() + ", but the store has only " +
         (offer.operations & core::kStoreOperations).to_text();
}

}  // namespace

core::Contract UsersSettings::contract(const core::GroupContext& group) const {
  core::Contract result = routing.forwarding_contract(group);
  if (result.error.empty()) result.error = mix_error(*this, result.offer);
  for (const auto& [name, value] : header)
    if (std::ranges::any_of(name, [](char c) { return c >= 'A' && c <= 'Z'; }))
      result.error = "write the name of the header `" + name + "` in lower case";
  // `{ a = 1 }` lists what users send, and `{ a = 0 }` what they do not.
  const bool lists_requests =
      std::ranges::any_of(request, [](const auto& entry) { return entry.second > 0; });
  if (const auto served = request_names(result.offer); served.size() > 1)
    for (const std::string& name : served) {
      result.default_entries.emplace_back("request." + name, "1");
      if (lists_requests && !request.contains(name))
        result.omitted_entries.emplace_back("request." + name, "0");
    }
  for (const core::Connection& connection : group.connections)
    if (connection.offer.is_topic() && !connection.offer.has_one_topic)
      result.references.push_back({.group = connection.group, .topic = std::string(kDefaultTopic)});
  allow_one_identity_provider(result, group);
  result.has_cache = own.on;
  // Any transaction may write, and they take the place of the mix.
  result.read_share = txn.total_share() > 0 ? 0 : mix.read_share();
  result.write_shares = write_shares_of(mix);
  if (own.on)
    revoke_guarantee(result.offer, core::Property::linearizable,
                     "`" + group.name + "` cache what they read");
  result.offer = {.guarantees = std::move(result.offer.guarantees)};  // Nobody calls users.
  return result;
}

}  // namespace serving
