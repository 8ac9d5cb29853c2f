// A run of a system that is recorded, so that it can be exported or drawn.
#pragma once
#include "tests/labs/output/exports/exported.h"
#include "tests/labs/systems/system_run.h"

namespace exports {

class RecordedSystem : public systems::SystemRun {
 public:
  explicit RecordedSystem(const std::string& text) : SystemRun(text), recording(header()) {
    world.add_listener(&recording);
  }

  std::string export_as(const char* format) const {
    record::Folder folder;
    exported(recording, format, folder / "out");
    return content(folder / "out");
  }

  record::Recording recording;

 private:
  record::RunHeader header() const {
    record::RunHeader made;
    made.level = record::DetailLevel::outline;
    made.nodes = world.nodes();
    return made;
  }
};

}  // namespace exports
