#include "labs/guide/course.h"

#include <gtest/gtest.h>

namespace {

guide::Lab lab_of(const std::string& name, std::size_t number,
                  std::vector<std::string> builds_on = {}) {
  guide::Lab lab;
  lab.name = name;
  lab.number = number;
  lab.minutes = 5;
  lab.builds_on = std::move(builds_on);
  return lab;
}

bool has_mistake(const std::vector<guide::Lab>& labs, const std::string& words) {
  for (const auto& mistake : guide::validate_course(labs))
    if (mistake.find(words) != std::string::npos) return true;
  return false;
}

TEST(Course, ALabComesAfterItsPrerequisites) {
  const std::vector<guide::Lab> labs{lab_of("a", 1), lab_of("b", 2, {"a"}),
                                     lab_of("c", 3, {"a", "b"}), lab_of("d", 4)};
  EXPECT_EQ(guide::all_prerequisites(labs, "c"), (std::set<std::string>{"a", "b"}));
  EXPECT_TRUE(guide::validate_course(labs).empty());
}

TEST(Course, ItsErrorsAreReported) {
  EXPECT_TRUE(has_mistake({lab_of("a", 1, {"x"})}, "a builds on x, which does not exist"));
  EXPECT_TRUE(has_mistake({lab_of("a", 1, {"b"}), lab_of("b", 2)}, "a comes before b"));
  EXPECT_TRUE(has_mistake({lab_of("a", 1, {"b"}), lab_of("b", 2, {"a"})}, "a builds on itself"));
  EXPECT_TRUE(has_mistake({lab_of("a", 1), lab_of("b", 1)}, "have the same number"));
}

}  // namespace
