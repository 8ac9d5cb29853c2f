// A topic broker with its MQTT and RESP gateways open.
#pragma once
#include <gtest/gtest.h>

#include "tests/labs/gateways/messaging_samples.h"
#include "tests/labs/gateways/visitor.h"

class TopicGateways : public testing::Test {
 protected:
  static world::System one_broker() {
    world::System system{.machine = world::ideal_machine()};
    system.groups = {{"broker", catalog::find_kind("topic-broker"), 1, {}, {{"expiry", "1h"}}},
                     {"gateway", catalog::find_kind("users"), 1, {"broker"}, {{"active", "off"}}}};
    system.disk.files = false;
    return system;
  }
  visits::Visitor subscriber(const std::string& name, const std::string& filter) {
    auto one = town.visitor(mqtt);
    one.say(samples::mqtt_connect(name) + samples::mqtt_subscribe(filter, 0));
    EXPECT_EQ(one.hear_bytes(9), std::string("\x20\2\0\0\x90\3\0\1\0", 9));
    return one;
  }

  visits::Town town{one_broker(), std::chrono::milliseconds(1)};
  std::uint16_t mqtt = town.open("mqtt"), resp = town.open("resp");
};
