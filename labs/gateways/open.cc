#include "labs/gateways/dns/dns.h"
#include "labs/gateways/http/http.h"
#include "labs/gateways/kafka/kafka.h"
#include "labs/gateways/memcached/memcached.h"
#include "labs/gateways/metrics/metrics.h"
#include "labs/gateways/mqtt/mqtt.h"
#include "labs/gateways/resp/resp.h"
#include "labs/gateways/zookeeper/zookeeper.h"

namespace gateways {

Gateway* faultline_open_gateway(std::string_view protocol, const GatewayContext& house,
                                std::uint16_t port, const Limits& limits) {
  if (protocol == "resp") return open_resp(house, port, limits).release();
  if (protocol == "http") return open_http(house, port, limits).release();
  if (protocol == "memcached") return open_memcached(house, port, limits).release();
  if (protocol == "kafka") return open_kafka(house, port, limits).release();
  if (protocol == "mqtt") return open_mqtt(house, port, limits).release();
  if (protocol == "zookeeper") return open_zookeeper(house, port, limits).release();
  if (protocol == "metrics") return open_metrics(house, port, limits).release();
  if (protocol == "dns") return open_dns(house, port, limits).release();
  throw world::BadCommand("there is no gateway `" + std::string(protocol) + "`");
}

}  // namespace gateways
