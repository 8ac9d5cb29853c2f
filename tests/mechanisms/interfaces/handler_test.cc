#include "mechanisms/interfaces/endpoint/handler.h"

#include <gtest/gtest.h>

namespace {

using handlers::Handler, handlers::Trigger;

std::string handler_error(const std::string& text) {
  Handler handler;
  return handlers::parse_handler(text, handler);
}

TEST(HandlerText, StepsRunInOrderAndActionsInParallel) {
  Handler handler;
  ASSERT_EQ(handlers::parse_handler("work 3ms;a.reserve undo a.release {key}&b.charge; db.put k v",
                                    handler),
            "");
  ASSERT_EQ(handler.size(), 3u);
  EXPECT_EQ(handler[0][0].work_time().mean(), std::chrono::milliseconds(3));
  ASSERT_EQ(handler[1].size(), 2u);
  EXPECT_EQ(handler[1][0].undo, (handlers::Invocation{"a", "release", {"{key}"}}));
  EXPECT_EQ(handler[2][0].arguments, (std::vector<std::string>{"k", "v"}));
}

TEST(HandlerText, WhatIsFormattedReadsBackTheSame) {
  for (const char* text :
       {"", "db.get a:{key} via cache or \"\"", "db.put k \"a; b & c\" fenced",
        "db.get f:{user}; db.insert in:{item} {id} each undo db.delete in:{item}",
        "work 3ms when {value}=paid; db.put a unless {key}=vip:* & wait 1s above 2",
        "db.add n:{tenant} limit 9 or 0; db.put a above 3 & db.put b up-to 3",
        "db.put o:{id}; log.publish placed via outbox & work 1s"}) {
    Handler handler;
    ASSERT_EQ(handlers::parse_handler(text, handler), "") << text;
    EXPECT_EQ(handlers::format_handler(handler), text);
  }
}

TEST(HandlerText, MistakesAreNamed) {
  for (const auto& [text, named] :
       std::vector<std::pair<std::string, std::string>>{{"payment", "`payment`"},
                                                        {"work", "duration"},
                                                        {"db.add n limit many", "number"},
                                                        {"work -1s", "duration"},
                                                        {"work 1 5ms", "duration"},
                                                        {"db.get {kye}", "{kye}"},
                                                        {"db.get via", "cache"},
                                                        {"db.get or", "value"},
                                                        {"a.b undo", "GROUP.OPERATION"},
                                                        {"a.b &", "GROUP.OPERATION"},
                                                        {"a.b when paid", "{value}=paid"},
                                                        {"a.b when value=paid", "placeholder"},
                                                        {"work 1ms via cache", "only above"},
                                                        {"a.b each k", "`k`"}})
    EXPECT_NE(handler_error(text).find(named), std::string::npos)
        << text << ": " << handler_error(text);
}

TEST(HandlerText, AValueIsNotSubstitutedAgain) {
  handlers::Bindings bindings;
  bindings[static_cast<std::size_t>(handlers::Placeholder::key)] = "{value}";
  bindings[static_cast<std::size_t>(handlers::Placeholder::value)] = "v";
  EXPECT_EQ(handlers::substitute("a:{key}:{value}", bindings), "a:{value}:v");
}

TEST(HandlerText, ItsNameSaysWhatStartsIt) {
  EXPECT_EQ(handlers::parse_trigger("checkout")->type, Trigger::Type::call);
  EXPECT_EQ(handlers::parse_trigger("events.placed"),
            (Trigger{.type = Trigger::Type::message, .group = "events", .topic = "placed"}));
  EXPECT_EQ(handlers::parse_trigger("every-1.5s")->period, std::chrono::milliseconds(1500));
  for (const char* name : {"", "every-0s", "every-day", "two words", "store", ".x", "x."})
    EXPECT_FALSE(handlers::parse_trigger(name)) << name;
}

}  // namespace
