#include "labs/analysis/review/histories/scans.h"

#include "mechanisms/interfaces/store/scan.h"

namespace review {
namespace {

// By key. The accesses are in the order in which they began.
std::map<std::string, const Access*> newest_writes(const Accesses& accesses, const Access& scan,
                                                   const std::string& until) {
  constexpr std::size_t kNewest = 3;
  constexpr std::ptrdiff_t kLookBack = 1000;  // Accesses.
  std::map<std::string, const Access*> writes;
  const auto end = std::ranges::lower_bound(accesses, scan.first_event, {}, &Access::first_event);
  bool has_own = false;
  for (auto next = end; next != accesses.begin() && end - next < kLookBack;) {
    const Access& write = *--next;
    if (write.is_read() || write.store != scan.store || write.cell != scan.cell ||
        write.key < scan.key || write.key >= until || write.key.contains(' '))
      continue;
    const bool is_own = write.call.process == scan.call.process;
    if (writes.size() < kNewest || (is_own && !has_own)) writes.emplace(write.key, &write);
    has_own |= is_own;
  }
  return writes;
}

// A handler sees only the keys. That tells the value too, if just one write can have made the key. Null
// otherwise.
const Access* only_source(const std::vector<const Access*>& writes, const Access& scan) {
  const Access* source = nullptr;
  for (const Access* const write : writes) {
    if (write->first_event > scan.last_event) break;
    if (source != nullptr || !sets_value(write->call.function) || !write->call.initial.empty())
      return nullptr;
    source = write;
  }
  return source;
}

Access get_by(Access scan, const Access& write, std::uint64_t id) {
  scan.key = write.key;
  scan.call = {.id = id,
               .process = scan.call.process,
               .function = core::Function::get,
               .key = write.call.key,
               .value = "",
               .expected = "",
               .initial = write.call.initial};
  scan.result = {.id = id, .outcome = core::Outcome::ok};
  return scan;
}

}  // namespace

void add_scanned_keys(const Ledger& ledger, Accesses& accesses) {
  std::map<std::string, std::vector<const Access*>> sources;  // By place.
  for (const Access& write : accesses)
    if (!write.is_read() && write.call.function != core::Function::del &&
        write.result.outcome != core::Outcome::failed)
      sources[write.place()].push_back(&write);
  Accesses reads;
  std::uint64_t next_id = 1ull << 32;  // Between those of split_transactions() and those of nodes.
  for (Access& scan : ledger.whole_calls(core::is_search)) {
    if (!scan.is_ok() || ledger.request_of(scan) == nullptr) continue;
    const std::vector<std::string> found =
        core::split_words(std::exchange(scan.result.value, std::nullopt).value_or(""));
    const bool is_cut_short = found.size() >= clients::kMaxScanRows;
    for (const auto& [key, write] :
         newest_writes(accesses, scan, is_cut_short ? found.back() : scan.call.value)) {
      Access read = get_by(scan, *write, next_id++);
      if (std::ranges::count(found, key) > 0) {
        const Access* const source = only_source(sources[write->place()], scan);
        if (source == nullptr) continue;
        read.result.value = source->call.value;
      }
      reads.push_back(std::move(read));
    }
  }
  std::ranges::move(reads, std::back_inserter(accesses));
  std::ranges::stable_sort(accesses, {}, &Access::first_event);
}

}  // namespace review
