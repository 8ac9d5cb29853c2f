// The settings of a service in each of its versions, and the contract that all of them keep.
#include <algorithm>

#include "mechanisms/serving/routing.h"
#include "mechanisms/serving/service/settings.h"

namespace serving {
namespace {

using releases::Version;

// An entry of `versions` is named VERSION.SETTING. Returns the version 0 if this one is not.
std::pair<Version, std::string> split_version_entry(const std::string& entry) {
  const std::size_t dot = entry.find('.');
  Version version = 0;
  if (dot == entry.npos || !core::parse(entry.substr(0, dot), version)) return {};
  return {version, entry.substr(dot + 1)};
}

std::string version_entry_error(const ServiceSettings& first, const std::string& entry,
                                const std::string& value) {
  const auto [version, setting] = split_version_entry(entry);
  if (version <= releases::kFirstVersion || version > releases::kLastVersion)
    return "expected a version from 2 to 9 and a setting, as in versions.2.time";
  ServiceSettings changed = first;
  if (std::string error = core::set_setting(changed, setting, value); !error.empty()) return error;
  changed.versioning.flaws = first.versioning.flaws;
  if (changed.versioning != first.versioning || changed.scaling != first.scaling)
    return "scaling and releases belong to the whole group; set `" + setting + "` there";
  return "";
}

// The number after a defined version needs no settings, so that any service can be released.
std::string unknown_version_error(Version version, std::set<Version> defined) {
  defined.insert(releases::kFirstVersion);
  if (defined.contains(version) || defined.contains(version - 1)) return "";
  const std::string number = std::to_string(version);
  return "there is no version " + number + "; define it with a setting such as versions." + number +
         ".time";
}

// Callers and topics cannot know which version they will reach.
bool have_same_triggers(const ServiceSettings& a, const ServiceSettings& b,
                        const core::GroupContext& group) {
  Plans of_a, of_b;
  make_plans(a.on, group.connections, of_a);
  make_plans(b.on, group.connections, of_b);
  return std::ranges::equal(of_a, of_b, {}, &Plans::value_type::first, &Plans::value_type::first);
}

void merge_version_contract(core::Contract& all, const core::Contract& other, Version version) {
  const std::string lead = "in version " + std::to_string(version) + ", ";
  if (all.error.empty() && !other.error.empty()) all.error = lead + other.error;
  all.references.insert(all.references.end(), other.references.begin(), other.references.end());
  all.offer.operations = all.offer.operations & other.offer.operations;
  std::erase_if(all.offer.read_only_endpoints,
                [&](const std::string& name) { return !other.offer.is_read_only(name); });
  std::erase_if(all.offer.cacheable_endpoints,
                [&](const std::string& name) { return !other.offer.is_cacheable(name); });
  std::erase_if(all.ignored_settings,
                [&](const auto& entry) { return !other.ignored_settings.contains(entry.first); });
  for (core::Guarantee& guarantee : all.offer.guarantees) {
    for (const core::Guarantee& theirs : other.offer.guarantees) {
      if (!guarantee.holds || theirs.holds || theirs.endpoint != guarantee.endpoint ||
          theirs.property != guarantee.property)
        continue;
      guarantee.holds = false;
      guarantee.reason = lead + theirs.reason;
    }
  }
}

std::string unused_connection_error(const core::Contract& contract,
                                    const core::GroupContext& group) {
  if (group.connections.size() > kMaxConnections) return check_connection_count(group);
  for (const core::Connection& connection : group.connections) {
    const auto calls_it = [&](const auto& reference) {
      return reference.group == connection.group && !reference.subscribes;
    };
    if (connection.calls && std::ranges::none_of(contract.references, calls_it))
      return "it is connected to `" + connection.group +
             "`, but no handler uses that. Add a step that does, or remove the connection";
    if (connection.offer.has_one_topic && connection.offer.topics.size() > 1)
      return "`" + connection.group + "` is a single queue, but is used for both `" +
             connection.offer.topics[0] + "` and `" + connection.offer.topics[1] +
             "`. Use one queue for each, or a log";
  }
  return "";
}

}  // namespace

ServiceSettings ServiceSettings::in_version(Version version) const {
  ServiceSettings result = *this;
  for (const auto& [entry, value] : versioning.versions)
    if (const auto [number, setting] = split_version_entry(entry);
        number == version && !value.empty())
      core::set_setting(result, setting, value);
  return result;
}

core::Contract ServiceSettings::contract(const core::GroupContext& group) const {
  core::Contract result = handlers_contract(group);
  std::set<Version> later;
  for (const auto& [entry, value] : versioning.versions) {
    if (value.empty()) continue;
    const std::string error = version_entry_error(*this, entry, value);
    if (error.empty()) later.insert(split_version_entry(entry).first);
    else result.error = "versions." + entry + ": " + error;
  }
  for (const Version version : later) {
    const ServiceSettings changed = in_version(version);
    core::Contract contract = changed.handlers_contract(group);
    if (contract.error.empty()) contract.error = core::find_conflict(changed);
    if (contract.error.empty() && !have_same_triggers(*this, changed, group))
      contract.error = "the handlers have other names than in version 1; give both the same ones";
    merge_version_contract(result, contract, version);
  }
  if (result.error.empty()) result.error = unknown_version_error(versioning.version, later);
  // So that any service can be given a second version while it runs.
  for (const char* setting : {"versions.2.time", "versions.2.errors"})
    result.default_entries.emplace_back(setting, "");
  for (const auto& [name, text] : on)
    result.default_entries.emplace_back("versions.2.on." + name, "");
  if (result.error.empty() && versioning.release.strategy == releases::Strategy::canary &&
      versioning.version != releases::kFirstVersion && scaling.minimum(group.nodes) < 2)
    result.error = "a canary is compared with another node, so keep at least two in service";
  if (result.error.empty()) result.error = unused_connection_error(result, group);
  return result;
}

}  // namespace serving
