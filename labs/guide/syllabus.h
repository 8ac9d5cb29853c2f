// How the start page presents the labs: subjects, ways to begin, and paths through the course. It
// is read from labs/course/syllabus.toml, whose keys are the names of these fields.
#pragma once
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace guide {

struct Syllabus {
  // The labs of one family.
  struct Subject {
    std::string family, title, summary;
    bool practice = false;  // Listed under Practice.
  };
  // Opens `lab`, or else the first unfinished lab of `family`, or else the canvas.
  struct Entry {
    enum class Picture : std::uint8_t { stage, cluster, boxes, outage };
    std::string title, summary, button, lab, family;
    Picture picture{};
    bool free_play = false;  // The lab opens with its guide folded away.
  };
  struct Path {
    std::string title, summary;
    std::vector<std::string> labs;  // In the order in which to take them.
  };

  std::vector<Subject> subjects;
  std::vector<Entry> entries;  // The first is a banner above the others.
  std::vector<Path> paths;
};

// Throws BadLab, with the line.
Syllabus parse_syllabus(std::string_view text);

}  // namespace guide
