// What a request costs our cache, proxy, primary and Raft leader on their simulated machines, beside
// the CPU time that Redis, nginx, PostgreSQL and etcd take for it on this one. The default costs
// (mechanisms/core/timing/costs.h) are right if every ratio between two of ours is within a factor of
// two of that between the real ones.
//
// It needs Debian's redis-server, nginx, postgresql, etcd-server and nghttp2-client.
#include <filesystem>
#include <fstream>
#include <iostream>
#include <sstream>
#include <thread>

#include "labs/engine/catalog/labs.h"
#include "labs/engine/outcome/account.h"
#include "labs/engine/world/simulated.h"
#include "labs/guide/system_toml.h"
#include "labs/text/strings.h"
#include "mechanisms/core/check.h"
#include "tests/bench/bench.h"
#include "tests/bench/programs.h"
#include "tests/bench/scratch.h"
#include "tests/support/free_port.h"

namespace bench {
namespace {

// CPU microseconds for a read, and for a write. Both are 0 if the program is not installed.
using RequestCosts = std::array<double, 2>;

// --- Ours.

// `groups`: the first is called `s`. The cost is that of its busiest node.
RequestCosts simulated_costs(const std::string& groups) {
  RequestCosts costs{};
  for (const bool writes : {false, true}) {
    const std::string text = "link.delay = '100us'\ngroup = [" + groups +
                             ", { kind = 'users', to = ['s'], settings = { rate = 20000, "
                             "keys.count = 1000, mix.reads = 0 } }]";
    const world::System system = guide::parse_system_toml(text, catalog::kind_resolver());
    world::SimulatedWorld world(system, 1);
    outcome::Account account(world.nodes());
    world.add_listener(&account);
    const core::Time from(std::chrono::seconds(2)), until = from + std::chrono::milliseconds(500);
    world.run_for(std::chrono::seconds(1));  // The keys exist, as they do in the real programs.
    if (!writes) world.apply("set users.mix.reads=1");
    world.run_until(until + std::chrono::milliseconds(200));
    const outcome::Outcome measured = account.between(from, until);
    double share = 0;
    for (const outcome::NodeLoad& node : measured.nodes)
      if (node.group == "s") share = std::max(share, node.cpu_share);
    costs[writes] =
        1e6 * share * system.machine.cores / measured.per_second(measured.all.answered());
  }
  return costs;
}

// --- The real ones.

bool succeeds(const std::string& command) {
  return std::system(("(" + command + ") >/dev/null 2>&1").c_str()) == 0;
}

class RealServer {
 public:
  explicit RealServer(const std::string& command)
      : pid_(start_program({"sh", "-c", "exec " + command}, {})) {}
  ~RealServer() { end_program(pid_, SIGQUIT); }
  RealServer(const RealServer&) = delete;
  RealServer& operator=(const RealServer&) = delete;

  // For each of the requests that this command makes.
  double cost_of(const std::string& command, int requests) const {
    const double before = cpu_ticks(std::to_string(pid_));
    CHECK(succeeds(command));
    std::this_thread::sleep_for(std::chrono::milliseconds(200));  // Its children end.
    const auto ticks_in_second = static_cast<double>(::sysconf(_SC_CLK_TCK));
    return (cpu_ticks(std::to_string(pid_)) - before) * 1e6 / ticks_in_second / requests;
  }

 private:
  // With those of its children, running or ended: fields 14 to 17 of proc_pid_stat(5).
  static double cpu_ticks(const std::string& pid) {
    std::ifstream stat("/proc/" + pid + "/stat"),
        children("/proc/" + pid + "/task/" + pid + "/children");
    double ticks = 0;
    std::string word;
    for (int field = 1; field <= 17 && stat >> word; ++field)
      if (field >= 14) ticks += std::stod(word);
    while (children >> word) ticks += cpu_ticks(word);
    return ticks;
  }

  pid_t pid_;
};

void wait_until_it_succeeds(const std::string& command) {
  for (int tries = 0; !succeeds(command); ++tries) {
    CHECK(tries < 300);
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
  }
}

std::string write_file(const std::string& path, const std::string& text) {
  std::ofstream(path) << text;
  return path;
}

RequestCosts redis_costs() {
  if (!succeeds("command -v redis-server && command -v redis-benchmark")) return {};
  constexpr int kRequests = 200'000;
  const std::string port = free_port();
  const RealServer redis("redis-server --bind 127.0.0.1 --save '' --port " + port);
  wait_until_it_succeeds("redis-cli -p " + port + " ping");
  const std::string load =
      "redis-benchmark -c 50 -r 1000 -p " + port + " -n " + std::to_string(kRequests) + " -t ";
  const double write = redis.cost_of(load + "set", kRequests);
  return {redis.cost_of(load + "get", kRequests), write};
}

RequestCosts nginx_costs(const std::string& folder) {
  if (!succeeds("command -v nginx && command -v h2load")) return {};
  constexpr int kRequests = 80'000;
  const auto command = [&](const std::string& port, const std::string& upstream,
                           const std::string& location) {
    const std::string name = folder + "/nginx-" + port;
    return "nginx -c " +
           write_file(name,
                      "daemon off; master_process off; error_log /dev/null; pid " + name +
                          ".pid; events {} http { access_log off; keepalive_requests 1000000;" +
                          upstream + "server { listen 127.0.0.1:" + port + "; location / {" +
                          location + "} } }");
  };
  const std::string back = free_port(), front = free_port();
  const RealServer backend(command(back, "", "return 200 v;"));
  const RealServer proxy(
      command(front, "upstream u { server 127.0.0.1:" + back + "; keepalive 64; }",
              "proxy_pass http://u; proxy_http_version 1.1; proxy_set_header Connection '';"));
  const std::string url = " http://127.0.0.1:" + front + "/k";
  wait_until_it_succeeds("curl -f" + url);
  const std::string load = "h2load --h1 -c 50 -n " + std::to_string(kRequests);
  return {proxy.cost_of(load + url, kRequests),
          proxy.cost_of(load + " -d " + write_file(folder + "/value", "vvv") + url, kRequests)};
}

RequestCosts postgres_costs() {
  std::string programs;
  std::error_code none;
  for (const auto& version : std::filesystem::directory_iterator("/usr/lib/postgresql", none))
    programs = version.path().string() + "/bin/";
  if (programs.empty()) return {};
  constexpr int kClients = 16, kEach = 3000;
  // It refuses to run as root, so it gets a folder that anybody can use.
  const Scratch folder;
  std::filesystem::permissions(folder.path, std::filesystem::perms::all);
  const std::string as_user =
      ::geteuid() == 0 ? "setpriv --reuid=nobody --regid=nogroup --clear-groups " : "";
  const std::string port = free_port(), data = " -D " + folder.path + "/data";
  CHECK(succeeds(as_user + programs + "initdb -N -U u" + data));
  const RealServer postgres(as_user + programs + "postgres -k '' -h 127.0.0.1 -p " + port + data);
  const std::string server = " -h 127.0.0.1 -U u -p " + port + " postgres";
  wait_until_it_succeeds(programs +
                         "psql -c \"create table kv(k int primary key, v text); insert into "
                         "kv select k, 'v' from generate_series(1, 1000) k\"" +
                         server);
  const auto cost_of = [&](const std::string& statement) {
    const std::string script =
        write_file(folder.path + "/script", "\\set k random(1, 1000)\n" + statement + "\n");
    return postgres.cost_of(programs + "pgbench -n -M prepared -c " + std::to_string(kClients) +
                                " -t " + std::to_string(kEach) + " -f " + script + server,
                            kClients * kEach);
  };
  return {cost_of("select v from kv where k = :k"),
          cost_of("update kv set v = 'vvv' where k = :k")};
}

// Three members, of which the first times out first, and so leads.
RequestCosts etcd_costs(const std::string& folder) {
  if (!succeeds("command -v etcd && command -v h2load")) return {};
  constexpr int kRequests = 20'000;
  std::vector<std::string> peers, clients, members;
  for (int i = 0; i < 3; ++i) {
    peers.push_back("http://127.0.0.1:" + free_port());
    clients.push_back("http://127.0.0.1:" + free_port());
    members.push_back(std::to_string(i) + "=" + peers.back());
  }
  const auto command = [&](int i) {
    return "etcd --name " + std::to_string(i) + " --data-dir " + folder + "/etcd-" +
           std::to_string(i) + " --listen-peer-urls " + peers[i] +
           " --initial-advertise-peer-urls " + peers[i] + " --listen-client-urls " + clients[i] +
           " --advertise-client-urls " + clients[i] + " --initial-cluster " +
           strings::join(members, ",") + " --initial-election-tick-advance=false" +
           " --election-timeout " + (i == 0 ? "500" : "20000");
  };
  const RealServer leader(command(0)), second(command(1)), third(command(2));
  wait_until_it_succeeds("curl " + clients[0] + "/metrics | grep '^etcd_server_is_leader 1'");
  // A gRPC message is a flag and a length, and then its fields: the key, and perhaps a value.
  const auto cost_of = [&](const std::string& method, const std::string& fields) {
    const std::string body = std::string(4, '\0') + static_cast<char>(fields.size()) + fields;
    return leader.cost_of("h2load -c 50 -H 'content-type: application/grpc' -H 'te: trailers' -n " +
                              std::to_string(kRequests) + " -d " +
                              write_file(folder + "/body", body) + " " + clients[0] +
                              "/etcdserverpb.KV/" + method,
                          kRequests);
  };
  const double write = cost_of("Put", "\x0a\x01k\x12\x03vvv");
  return {cost_of("Range", "\x0a\x01k"), write};
}

struct Counterparts {
  std::string ours, real;
  RequestCosts simulated, measured;
};

void compare_costs(Report& report, const std::vector<Counterparts>& all, bool writes) {
  const std::string request = writes ? "a write" : "a read";
  for (const Counterparts& one : all) {
    report.add({request + " at our " + one.ours, one.simulated[writes], "us", ""});
    if (one.measured[writes] > 0)
      report.add({request + " at " + one.real, one.measured[writes], "us", ""});
  }
  double worst = 0, out_of_order = 0;
  for (const Counterparts& a : all)
    for (const Counterparts& b : all) {
      if (&a == &b || a.measured[writes] == 0 || b.measured[writes] == 0) continue;
      const double ours = a.simulated[writes] / b.simulated[writes],
                   real = a.measured[writes] / b.measured[writes];
      worst = std::max(worst, ours / real);
      out_of_order += ours > 1 && real < 1;
    }
  if (worst == 0) return;
  report.add({request + ": our ratio / theirs, for the worst pair", worst, "", "<= 2"});
  report.add({request + ": pairs in the wrong order", out_of_order, "", "<= 0"});
}

}  // namespace

void costs_bench(Report& report) {
  const Scratch folder;
  const auto unless_brief = [](const auto& measure) {
    return is_brief() ? RequestCosts{} : measure();
  };
  const std::vector<Counterparts> all{
      {"cache", "Redis", simulated_costs("{ name = 's', kind = 'cache' }"),
       unless_brief(redis_costs)},
      {"proxy", "nginx",
       simulated_costs("{ name = 's', kind = 'proxy', to = ['service'] }, "
                       "{ kind = 'service', settings.time = '1us' }"),
       unless_brief([&] { return nginx_costs(folder.path); })},
      {"primary", "PostgreSQL", simulated_costs("{ name = 's', kind = 'replica' }"),
       unless_brief(postgres_costs)},
      {"Raft leader", "etcd", simulated_costs("{ name = 's', kind = 'raft', count = 3 }"),
       unless_brief([&] { return etcd_costs(folder.path); })}};
  for (const Counterparts& one : all)
    if (one.measured[0] == 0 && !is_brief())
      std::cerr << one.real << " or its load generator is missing: see tests/bench/costs/\n";
  compare_costs(report, all, false);
  compare_costs(report, all, true);
}

}  // namespace bench
