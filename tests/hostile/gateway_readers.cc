#include "gateway_readers.h"

#include <algorithm>
#include <functional>
#include <stdexcept>

#include "labs/gateways/http/http_codec.h"
#include "labs/gateways/memcached/memcached_codec.h"
#include "labs/gateways/resp/resp_codec.h"
#include "labs/gateways/resp/resp_value.h"
#include "mechanisms/core/text.h"
#include "tests/labs/gateways/messaging_samples.h"

namespace hostile {
namespace {

// The requests parsed from a client's bytes, and the error for the first invalid one.
struct Heard {
  std::vector<std::string> requests;
  std::string refused;
  bool operator==(const Heard&) const = default;
};

// Feeds the bytes in pieces of this length. `take` sees all unconsumed bytes and returns how many
// it consumed; 0 if it needs more.
void hear(std::string_view all, std::size_t piece,
          const std::function<std::size_t(std::string_view)>& take) {
  std::size_t come = 0, taken = 0;
  while (come < all.size()) {
    come = std::min(all.size(), come + piece);
    while (taken < come) {
      const std::size_t more = take(all.substr(taken, come - taken));
      if (more == 0) break;
      if (more > come - taken) throw std::logic_error("it takes more than has come");
      taken += more;
    }
  }
}

// The result must not depend on how the bytes are split.
std::string same_in_pieces(Heard (*read)(std::string_view all, std::size_t piece),
                           const std::string& bytes) {
  const Heard whole = read(bytes, bytes.size());
  // Long inputs use longer pieces, to limit their number.
  if (!(read(bytes, 1 + bytes.size() / 1000) == whole))
    throw std::logic_error("in pieces it is read in another way");
  return whole.refused;
}

std::vector<std::string> resp_conversations() {
  return {"*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$5\r\na\r\nbc\r\n*2\r\n$3\r\nGET\r\n$1\r\nk\r\n",
          "PING\r\nset \"a b\" 'c\\'d' \\x41\r\n\r\nMGET a b c\n", "*0\r\n*-1\r\n*1\r\n$0\r\n\r\n",
          "*5\r\n$3\r\nSET\r\n$1\r\nk\r\n$14\r\n\x01"
          "1234567890\x01v\n\r\n$2\r\nPX\r\n$3\r\n100\r\n"};
}

Heard read_resp(std::string_view all, std::size_t piece) {
  Heard heard;
  gateways::RespReader reader;
  try {
    hear(all, piece, [&](std::string_view bytes) {
      const std::size_t taken = reader.read(bytes);
      if (taken == 0) return taken;
      for (const std::string& word : reader.arguments()) {
        // The value must round-trip through its stored form.
        const auto found = gateways::decode_value(gateways::encode_value({word, {}}), 0).value;
        if (!found || found->text != word) throw std::logic_error("the store keeps another value");
        gateways::decode_value(word, 0);
      }
      heard.requests.push_back(core::text(reader.arguments()));
      return taken;
    });
  } catch (const gateways::BadResp& bad) {
    heard.refused = gateways::resp_error(bad.what());
    heard.refused.resize(heard.refused.size() - 2);  // Strip the line ending.
  }
  return heard;
}

std::vector<std::string> memcached_conversations() {
  return {"set k 5 60 3\r\na\r\n\r\nget k other\r\ncas k 0 0 1 17\r\nv\r\ngats 100 k\r\n",
          "incr n 18446744073709551615 noreply\r\ndecr n 1\r\ntouch n -1\r\ndelete n 0\r\n",
          "flush_all 10 noreply\r\nverbosity 1\r\nstats settings\r\nversion\r\nappend k 0 0 "
          "0\r\n\r\nquit\r\n"};
}

Heard read_memcached(std::string_view all, std::size_t piece) {
  Heard heard;
  std::size_t unread = 0;  // Bytes left of a rejected request.
  bool over = false;
  hear(all, piece, [&](std::string_view bytes) {
    std::size_t taken = 0;
    if (over) return bytes.size();
    if (unread == 0) {
      try {
        if (const auto request = gateways::parse_memcached_request(bytes, taken)) {
          const gateways::MemcachedItem item{
              request->flags, gateways::expiry_deadline(request->seconds, 1), 0, request->value};
          if (gateways::decode_item(gateways::encode_item(item)).value != item.value)
            throw std::logic_error("the store keeps another value");
          gateways::decode_item(request->value);
          heard.requests.push_back(core::text(request->verb) + core::text(request->keys) +
                                   core::text(request->value));
        }
        return taken;
      } catch (const gateways::BadMemcached& bad) {
        if (heard.refused.empty()) heard.refused = bad.what();
        over = bad.ends;
        unread = bad.length;
      }
    }
    taken = std::min(unread, bytes.size());
    unread -= taken;
    return taken;
  });
  return heard;
}

std::vector<std::string> http_conversations() {
  return {
      "GET /kv/a%20b?x HTTP/1.1\r\nHost: localhost:8080\r\nOrigin: "
      "http://127.0.0.1:8080\r\n\r\nHEAD / HTTP/1.0\r\n\r\n",
      "PUT /kv/k HTTP/1.1\r\nHost: [::1]\r\nContent-Length: 5\r\nExpect: "
      "100-continue\r\n\r\nvalueDELETE "
      "http://localhost/kv/k HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n",
      "POST /kv/k HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: "
      "chunked\r\n\r\n5;a=\"b\"\r\nvalue\r\na\r\n0123456789\r\n0\r\nTrailer: x\r\n\r\n"};
}

Heard read_http(std::string_view all, std::size_t piece) {
  Heard heard;
  gateways::HttpReader reader;
  try {
    hear(all, piece, [&](std::string_view bytes) {
      std::size_t taken = 0;
      if (const auto request = reader.read(bytes, taken)) {
        gateways::percent_decoded(request->path());
        gateways::parse_host_header(request->host);
        heard.requests.push_back(core::text(std::vector{request->method, request->target,
                                                        request->host, request->body}) +
                                 core::text(request->headers));
      }
      reader.expects_continue();
      return taken;
    });
  } catch (const gateways::BadHttp& bad) {
    heard.refused = bad.what();
  }
  return heard;
}

template <class Request, std::size_t (*read)(std::string_view, Request&)>
Heard read_binary(std::string_view all, std::size_t piece) {
  Heard heard;
  try {
    hear(all, piece, [&](std::string_view bytes) {
      Request request;
      const std::size_t taken = read(bytes, request);
      if (taken > 0) heard.requests.emplace_back(bytes.substr(0, taken));
      return taken;
    });
  } catch (const gateways::BadWire& bad) {
    heard.refused = bad.what();
  }
  return heard;
}
constexpr auto read_kafka = read_binary<gateways::kafka::ApiRequest, gateways::kafka::read_request>;
constexpr auto read_mqtt = read_binary<gateways::mqtt::Packet, gateways::mqtt::read_packet>;

}  // namespace

std::vector<Reader> gateway_readers() {
  return {{"resp", resp_conversations,
           [](const std::string& bytes) { return same_in_pieces(read_resp, bytes); }},
          {"kafka", samples::kafka_requests,
           [](const std::string& bytes) { return same_in_pieces(read_kafka, bytes); }},
          {"mqtt", samples::mqtt_conversations,
           [](const std::string& bytes) { return same_in_pieces(read_mqtt, bytes); }},
          {"memcached", memcached_conversations,
           [](const std::string& bytes) { return same_in_pieces(read_memcached, bytes); }},
          {"http", http_conversations,
           [](const std::string& bytes) { return same_in_pieces(read_http, bytes); }}};
}

}  // namespace hostile
