// Valid requests in Kafka's protocol and MQTT, for tests to send and to damage.
#pragma once
#include "labs/gateways/kafka/kafka_codec.h"
#include "labs/gateways/mqtt/mqtt_codec.h"

namespace samples {

using Out = gateways::WireWriter;

inline std::string kafka_request(int api, int version, const Out& body) {
  return Out().blob(Out().i16(api).i16(version).i32(7).text("test").raw(body.out).out).out;
}
inline std::string kafka_join(const std::string& group, const std::string& member = "") {
  return kafka_request(
      11, 0,
      Out().text(group).i32(100).text(member).text("consumer").i32(1).text("range").blob("x"));
}
inline std::vector<std::string> kafka_requests() {
  const std::string partition = Out().i32(1).text("events").i32(1).i32(0).out,
                    member = Out().text("g").i32(1).text("member-1").out;
  const std::string batch =
      gateways::kafka::encode_record_batch({{.key = "k", .value = "v"}}, 0, 1, 0);
  return {
      kafka_request(0, 3, Out().i16(-1).i16(-1).i32(1000).raw(partition).blob(batch)),
      kafka_request(1, 4,
                    Out().i32(-1).i32(10).i32(1).i32(1000).i8(0).raw(partition).i64(0).i32(1000)),
      kafka_request(2, 1, Out().i32(-1).raw(partition).i64(5)),
      kafka_request(3, 1, Out().i32(1).text("events")),
      kafka_join("g"),
      kafka_request(14, 0, Out().raw(member).i32(1).text("member-1").blob("y")),
      kafka_request(12, 0, Out().raw(member)),
      kafka_request(8, 2, Out().text("h").i32(-1).text("").i64(-1).raw(partition).i64(1).text("")),
      kafka_request(9, 1, Out().text("h").raw(partition)),
      kafka_request(13, 0, Out().text("g").text("member-1"))};
}

inline std::string mqtt_packet(int first, const Out& body) {
  return Out().i8(first).varint(body.out.size()).raw(body.out).out;
}
inline std::string mqtt_connect(const std::string& client, int keep_alive = 0) {
  return mqtt_packet(0x10, Out().text("MQTT").i8(4).i8(2).i16(keep_alive).text(client));
}
inline std::string mqtt_subscribe(const std::string& filter, int qos) {
  return mqtt_packet(0x82, Out().i16(1).text(filter).i8(qos));
}
inline std::vector<std::string> mqtt_conversations() {
  return {mqtt_connect("a") + mqtt_subscribe("a/+/#", 1) +
              mqtt_packet(0x33, Out().text("a/é").i16(2).raw("v")) +
              mqtt_packet(0x40, Out().i16(1)) + mqtt_packet(0xa2, Out().i16(3).text("a/+/#")),
          mqtt_packet(0x10,
                      Out().text("MQTT").i8(4).i8(12).i16(9).text("b").text("will").text("gone")) +
              mqtt_packet(0x34, Out().text("b").i16(2)) + mqtt_packet(0x62, Out().i16(2)) +
              mqtt_packet(0xc0, {}) + mqtt_packet(0xe0, {})};
}

}  // namespace samples
