// `faultline cache-sim TRACE --policy a,b --size N,..`: compares the policies' hit rates on a
// request trace. All caches process the trace together in batches of tens of thousands of requests,
// so it is read once and never held in memory. Only sizes in percent need an extra pass, to find
// the footprint.
#include <chrono>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <nlohmann/json.hpp>
#include <unordered_set>

#include "app/cli/cli.h"
#include "app/cli/text/table.h"
#include "app/cli/text/terminal_escape.h"
#include "app/cli/trace_reader.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"
#include "mechanisms/caching/policies/cache.h"
#include "mechanisms/core/text.h"

namespace cli {
namespace {

using Json = nlohmann::ordered_json;

// Increment when a field is removed or changes meaning. Adding fields is always allowed.
constexpr int kCacheSimFormat = 1;
constexpr std::size_t kTogether = 65536;

struct ArgumentError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

std::vector<caching::Policy> parse_policies(const std::string& list) {
  std::vector<caching::Policy> policies;
  std::vector<std::string> valid_names;
  for (const auto name : names(caching::Policy{})) valid_names.emplace_back(name);
  valid_names.emplace_back("all");
  for (const auto& word : strings::split<std::string>(list, ',')) {
    caching::Policy policy{};
    if (word == "all") {
      for (std::size_t i = 0; i < names(policy).size(); ++i)
        policies.push_back(static_cast<caching::Policy>(i));
    } else if (core::parse(word, policy)) {
      policies.push_back(policy);
    } else {
      const std::string near = core::closest_match(word, valid_names);
      throw ArgumentError("unknown policy `" + word + "`" +
                          (near.empty() ? "; available: " + strings::join_list(valid_names)
                                        : ", did you mean `" + near + "`?"));
    }
  }
  return policies;
}

// A requested size: `1000` objects, `64MiB`, or `10%` of the trace's footprint.
struct CacheSize {
  std::string words;
  enum class Unit { objects, bytes, footprint } of{};
  std::uint64_t number = 0;
  double percent = 0;
};

CacheSize parse_cache_size(const std::string& word) {
  CacheSize size{word};
  if (word.ends_with('%')) {
    size.of = CacheSize::Unit::footprint;
    double part = 0;
    if (core::parse(word, part) && part > 0 && part <= 1) {
      size.percent = part * 100;
      return size;
    }
  } else if (word.ends_with('B') ? core::parse(word, size.number) ||
                                       core::parse(word.substr(0, word.size() - 1), size.number)
                                 : core::parse(word, size.number)) {
    size.of = word.ends_with('B') ? CacheSize::Unit::bytes : CacheSize::Unit::objects;
    if (size.number > 0 && size.number <= 1'000'000'000'000) return size;
  }
  throw ArgumentError(
      "--size takes an object count, bytes such as 64MiB, or a percentage of the trace's footprint "
      "such as 10%, not `" +
      word + "`");
}

// The total of a trace's distinct objects. An object that changes size counts with its first size.
struct TraceFootprint {
  std::uint64_t objects = 0, bytes = 0;
};

std::ifstream open_trace(const std::string& path) {
  std::error_code ignored;
  if (!std::filesystem::exists(path, ignored)) throw TraceError("no such file");
  if (std::filesystem::is_directory(path, ignored)) throw TraceError("it is a folder");
  std::ifstream in(path, std::ios::binary);
  if (!in) throw TraceError("it cannot be read");
  return in;
}

TraceFootprint measure_footprint(const std::string& path) {
  std::error_code ignored;
  if (std::filesystem::exists(path, ignored) && !std::filesystem::is_regular_file(path, ignored) &&
      !std::filesystem::is_directory(path, ignored))
    throw TraceError(
        "a size in percent needs two passes over the trace, but a pipe can be read only once");
  std::ifstream in = open_trace(path);
  TraceReader trace(in);
  std::unordered_set<std::uint64_t> met;
  TraceFootprint footprint;
  for (TraceRequest request; trace.next(request);)
    if (met.insert(request.key).second) {
      ++footprint.objects;
      footprint.bytes += request.bytes;
    }
  return footprint;
}

struct EmptyValue {};  // Only sizes matter here.

struct SimulatedCache {
  SimulatedCache(caching::Policy p, const CacheSize& s, const caching::CacheSettings& settings)
      : policy(p), size(s), cache(settings) {}
  caching::Policy policy;
  CacheSize size;
  caching::Cache<std::uint64_t, EmptyValue> cache;
  std::uint64_t hit_bytes = 0;
  std::chrono::duration<double> took{};

  void replay_requests(const std::vector<TraceRequest>& requests) {
    const auto began = std::chrono::steady_clock::now();
    for (const TraceRequest& request : requests) {
      if (cache.get(request.key, core::kStart) != nullptr) hit_bytes += request.bytes;
      else cache.put(request.key, {}, request.bytes, caching::kNever, core::kStart);
    }
    took += std::chrono::steady_clock::now() - began;
  }
};

caching::CacheSettings make_cache_settings(caching::Policy policy, const CacheSize& size,
                                           const TraceFootprint& footprint, bool sizes) {
  caching::CacheSettings settings;
  settings.policy = policy;
  const bool bytes =
      size.of == CacheSize::Unit::bytes || (size.of == CacheSize::Unit::footprint && sizes);
  std::uint64_t room = size.number;
  if (size.of == CacheSize::Unit::footprint)
    room = std::max<std::uint64_t>(
        1,
        static_cast<std::uint64_t>(
            static_cast<double>(bytes ? footprint.bytes : footprint.objects) * size.percent / 100 +
            0.5));
  settings.entries = bytes ? 0 : room;
  settings.bytes = bytes ? room : 0;
  return settings;
}

struct TraceTotals {
  std::uint64_t requests = 0, bytes = 0;
  bool sizes = false;
};

double percent_of(std::uint64_t part, std::uint64_t whole) {
  return whole == 0 ? 0 : 100.0 * static_cast<double>(part) / static_cast<double>(whole);
}

double requests_per_second(const SimulatedCache& cache, const TraceTotals& totals) {
  return cache.took.count() <= 0 ? 0 : static_cast<double>(totals.requests) / cache.took.count();
}

std::string format_capacity(const SimulatedCache& cache) {
  const auto& settings = cache.cache.settings();
  const std::string room = settings.bytes > 0 ? strings::format_integer(settings.bytes) + " bytes"
                                              : strings::format_integer(settings.entries, "object");
  return cache.size.of == CacheSize::Unit::footprint ? cache.size.words + " = " + room : room;
}

void print_results(const std::vector<SimulatedCache>& caches, const TraceTotals& totals) {
  std::vector<std::vector<std::string>> rows{
      {"policy", "size", "hits %", "evictions", "requests/s"}};
  if (totals.sizes) rows[0].insert(rows[0].begin() + 3, "hit bytes %");
  for (const auto& item : caches) {
    auto& row = rows.emplace_back(std::vector<std::string>{
        core::text(item.policy), format_capacity(item),
        strings::format_fixed(percent_of(item.cache.counts().hits, totals.requests), 2),
        strings::format_integer(item.cache.counts().evictions),
        strings::format_number(requests_per_second(item, totals))});
    if (totals.sizes)
      row.insert(row.begin() + 3,
                 strings::format_fixed(percent_of(item.hit_bytes, totals.bytes), 2));
  }
  std::cout << strings::format_integer(totals.requests) << " requests"
            << (totals.sizes ? " of " + strings::format_integer(totals.bytes) + " bytes" : "")
            << "\n"
            << format_table(rows);
}

Json results_json(const std::string& path, const std::vector<SimulatedCache>& caches,
                  const TraceTotals& totals, const TraceFootprint& footprint) {
  Json json{
      {"format", kCacheSimFormat}, {"trace", escape_line(path)}, {"requests", totals.requests}};
  if (totals.sizes) json["bytes"] = totals.bytes;
  if (footprint.objects > 0)
    json["footprint"] = {{"objects", footprint.objects}, {"bytes", footprint.bytes}};
  for (const auto& item : caches) {
    Json result{{"policy", core::text(item.policy)}, {"size", item.size.words}};
    const auto& settings = item.cache.settings();
    if (settings.bytes > 0) result["capacity_bytes"] = settings.bytes;
    else result["capacity_objects"] = settings.entries;
    result["hits"] = item.cache.counts().hits;
    result["misses"] = item.cache.counts().misses;
    result["evictions"] = item.cache.counts().evictions;
    result["hit_rate_percent"] = percent_of(item.cache.counts().hits, totals.requests);
    if (totals.sizes) result["byte_hit_rate_percent"] = percent_of(item.hit_bytes, totals.bytes);
    result["requests_per_second"] = requests_per_second(item, totals);
    json["results"].push_back(result);
  }
  return json;
}

// Runs every policy at every size over the whole trace.
std::vector<SimulatedCache> simulate_caches(std::istream& in,
                                            const std::vector<caching::Policy>& policies,
                                            const std::vector<CacheSize>& sizes,
                                            const TraceFootprint& footprint, TraceTotals& totals) {
  TraceReader trace(in);
  totals.sizes = trace.has_sizes();
  std::vector<SimulatedCache> caches;
  for (const CacheSize& size : sizes)
    for (const auto policy : policies)
      caches.emplace_back(policy, size, make_cache_settings(policy, size, footprint, totals.sizes));
  std::vector<TraceRequest> together;
  for (bool more = true; more;) {
    together.clear();
    for (TraceRequest request; together.size() < kTogether && (more = trace.next(request));) {
      together.push_back(request);
      totals.bytes += request.bytes;
    }
    totals.requests += together.size();
    for (auto& item : caches) item.replay_requests(together);
  }
  return caches;
}

}  // namespace

int run_cache_sim(const CacheSimArguments& a) {
  try {
    const auto policies = parse_policies(a.policies);
    std::vector<CacheSize> sizes;
    bool twice = false;
    for (const auto& word : strings::split<std::string>(a.sizes, ',')) {
      sizes.push_back(parse_cache_size(word));
      twice = twice || sizes.back().of == CacheSize::Unit::footprint;
    }
    const bool standard_input = a.path == "-";
    if (twice && standard_input)
      throw ArgumentError(
          "a size in percent needs two passes, but standard input can be read only once: give a "
          "file or an absolute size");
    const TraceFootprint footprint = twice ? measure_footprint(a.path) : TraceFootprint{};
    std::ifstream file;
    if (!standard_input) file = open_trace(a.path);
    else std::ios::sync_with_stdio(false);
    TraceTotals totals;
    const auto caches =
        simulate_caches(standard_input ? std::cin : file, policies, sizes, footprint, totals);
    if (a.json)
      std::cout << results_json(a.path, caches, totals, footprint)
                       .dump(2, ' ', false, Json::error_handler_t::replace)
                << "\n";
    else print_results(caches, totals);
    return kValid;
  } catch (const ArgumentError& bad) {
    return report_error(kUsage, bad.what());
  } catch (const TraceError& bad) {
    return report_error(kBadData, (a.path == "-" ? "standard input" : a.path) + ": " + bad.what());
  }
}

}  // namespace cli
