// The LSM tree's write amplification beside that of RocksDB, if db_bench (Debian's rocksdb-tools) is
// installed. Both get as many random writes, and the same table and level sizes.
#include <cstdlib>
#include <fstream>

#include "mechanisms/core/local_store/engine/engine.h"
#include "tests/bench/bench.h"
#include "tests/bench/scratch.h"

namespace bench {
namespace {

const std::uint32_t kLsmWrites = scaled(200'000), kLsmKeyBytes = 16, kLsmValueBytes = 100;
constexpr std::uint32_t kLsmTableBytes = 256 * 1024;

double own_table_bytes() {
  core::Step step;
  core::Rng rng(1);
  storage::Engine engine;
  engine.configure(step, {.engine = storage::EngineType::lsm, .log_size = kLsmTableBytes}, {});
  double bytes = 0;
  for (std::uint32_t i = 0; i < kLsmWrites; ++i) {
    std::string key = std::to_string(rng.below(kLsmWrites));
    key.insert(0, kLsmKeyBytes - key.size(), '0');
    engine.write(step, {.key = key, .value = std::string(kLsmValueBytes, 'v')});
    for (const auto& write : step.writes)
      if (write.type == core::type_id<storage::SaveFile>) bytes += write.end - write.begin;
    step.clear();
  }
  return bytes;
}

// 0 if it is not installed. Writes are throttled, so that its compaction keeps up as ours does.
double rocksdb_table_bytes() {
  const Scratch folder;
  std::string command =
      "db_bench --benchmarks=fillrandom --statistics --compression_type=none --seed=1 "
      "--level_compaction_dynamic_level_bytes=false --db='" +
      folder.path + "/db'";
  for (const auto& [option, value] :
       std::map<std::string, std::uint32_t>{{"num", kLsmWrites},
                                            {"key_size", kLsmKeyBytes},
                                            {"value_size", kLsmValueBytes},
                                            {"write_buffer_size", kLsmTableBytes},
                                            {"target_file_size_base", kLsmTableBytes},
                                            {"max_bytes_for_level_base", 4 * kLsmTableBytes},
                                            {"benchmark_write_rate_limit", 2'000'000}})
    command += " --" + option + "=" + std::to_string(value);
  if (std::system((command + " >'" + folder.path + "/out' 2>&1").c_str()) != 0) return 0;
  std::ifstream output(folder.path + "/out");
  double bytes = 0;
  for (std::string line; std::getline(output, line);)
    if (line.starts_with("rocksdb.flush.write.bytes ") ||
        line.starts_with("rocksdb.compact.write.bytes "))
      bytes += std::stod(line.substr(line.rfind(' ')));
  return bytes;
}

}  // namespace

void storage_bench(Report& report) {
  const double kDataBytes = kLsmWrites * (kLsmKeyBytes + kLsmValueBytes);
  const double own = own_table_bytes() / kDataBytes;
  report.add({"LSM tree: bytes of tables written per byte of data", own, "", ""});
  if (const double rocksdb = rocksdb_table_bytes() / kDataBytes; rocksdb > 0) {
    report.add({"RocksDB: the same", rocksdb, "", ""});
    report.add({"difference / RocksDB", std::abs(own - rocksdb) / rocksdb, "", "<= 0.3"});
  }
}

}  // namespace bench
