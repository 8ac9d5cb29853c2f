#include "tests/bench/producers.h"

#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>
#include <asio/read.hpp>
#include <asio/write.hpp>
#include <future>
#include <list>

#include "labs/engine/timeline/percentile.h"
#include "labs/gateways/mqtt/mqtt_codec.h"
#include "labs/gateways/resp/resp_codec.h"

namespace bench {
namespace {

// Each producer has its own stream or topic.
std::string produce_request(bool mqtt, std::size_t producer, std::size_t id) {
  using gateways::resp_bulk;
  const std::string name = "s" + std::to_string(producer), payload(100, 'x');
  if (mqtt)
    return gateways::mqtt::encode_publish({0, name, payload, true}, static_cast<std::uint16_t>(id));
  return gateways::resp_array(
      {resp_bulk("XADD"), resp_bulk(name), resp_bulk("*"), resp_bulk("v"), resp_bulk(payload)});
}

struct BatchSocket {
  asio::ip::tcp::socket socket;
  std::array<char, 16 * 1024> buffer{};

  // Passes incoming data to `take` until it returns false or the peer closes.
  void read(std::function<bool(std::string_view)> take) {
    socket.async_read_some(
        asio::buffer(buffer),
        [this, next = std::move(take)](std::error_code failed, std::size_t count) mutable {
          if (!failed && next({buffer.data(), count})) read(std::move(next));
        });
  }
};

void connect_producer(BatchSocket& batch_socket, std::uint16_t port, bool mqtt) {
  batch_socket.socket.connect({asio::ip::address_v4::loopback(), port});
  batch_socket.socket.set_option(asio::ip::tcp::no_delay(true));
  if (!mqtt) return;
  const auto hello = gateways::WireWriter().text("MQTT").i8(4).i8(2).i16(60).text("");
  asio::write(batch_socket.socket,
              asio::buffer(encode_packet(gateways::mqtt::PacketType::connect, hello)));
  asio::read(batch_socket.socket, asio::buffer(batch_socket.buffer, 4));
}

Crowded run_producers(std::uint16_t port, const Producers& all) {
  const auto now = std::chrono::steady_clock::now;
  asio::io_context io;
  std::list<BatchSocket> sockets;
  for (std::size_t i = 0; i < all.count; ++i)
    connect_producer(sockets.emplace_back(BatchSocket{asio::ip::tcp::socket(io)}), port, all.mqtt);
  std::vector<double> latencies;
  const auto began = now();
  std::size_t running = 0;
  for (BatchSocket& batch_socket : sockets) {
    std::string batch;
    for (std::size_t id = 1; id <= all.batch; ++id) batch += produce_request(all.mqtt, running, id);
    ++running;
    asio::write(batch_socket.socket, asio::buffer(batch));
    batch_socket.read(
        [&, batch, sent = now(), seen = std::size_t{0}](std::string_view bytes) mutable {
          // A PUBACK is four bytes and an ID is two lines. Only errors contain spaces.
          if (!all.mqtt && bytes.find(' ') != bytes.npos)
            throw std::runtime_error("XADD failed: " + std::string(bytes.substr(0, 80)));
          seen += all.mqtt ? bytes.size() : std::count(bytes.begin(), bytes.end(), '\n');
          if (seen < all.batch * (all.mqtt ? 4 : 2)) return true;
          latencies.push_back(std::chrono::duration<double, std::milli>(now() - sent).count());
          seen = 0;
          sent = now();
          if (sent - began > all.time || latencies.size() * all.batch >= all.messages) {
            --running;
            return false;
          }
          asio::write(batch_socket.socket, asio::buffer(batch));
          return true;
        });
  }
  io.run_for(all.time + std::chrono::seconds(15));
  if (running > 0) throw std::runtime_error("a server stopped acknowledging messages");
  const double seconds = std::chrono::duration<double>(now() - began).count();
  return {static_cast<double>(latencies.size() * all.batch) / seconds,
          timeline::percentile(latencies, 0.5), timeline::percentile(latencies, 0.99)};
}

}  // namespace

Crowded produce_at(std::uint16_t port, const Producers& producers,
                   const std::function<void()>& serve) {
  auto result = std::async(std::launch::async, run_producers, port, producers);
  while (serve && result.wait_for(std::chrono::seconds(0)) != std::future_status::ready) serve();
  return result.get();
}

Crowded produce_at_bare_server(const Producers& producers) {
  asio::io_context io;
  asio::ip::tcp::acceptor acceptor(io, {asio::ip::address_v4::loopback(), 0});
  std::list<BatchSocket> sockets;
  const std::size_t length = produce_request(false, 0, 1).size();
  for (std::size_t i = 0; i < producers.count; ++i)
    acceptor.async_accept([&](std::error_code, asio::ip::tcp::socket socket) {
      socket.set_option(asio::ip::tcp::no_delay(true));
      BatchSocket& batch_socket = sockets.emplace_back(BatchSocket{std::move(socket)});
      batch_socket.read(
          [&batch_socket, length, unanswered = std::size_t{0}](std::string_view bytes) mutable {
            std::string replies;
            for (unanswered += bytes.size(); unanswered >= length; unanswered -= length)
              replies += "$8\r\n100000-0\r\n";
            asio::write(batch_socket.socket, asio::buffer(replies));
            return true;
          });
    });
  return produce_at(acceptor.local_endpoint().port(), producers,
                    [&] { io.run_for(std::chrono::milliseconds(10)); });
}

}  // namespace bench
