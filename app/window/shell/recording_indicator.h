// The top bar's recording indicator: how fast the run file grows, or what has not been saved.
#pragma once
#include <string>

#include "labs/engine/session/session.h"

namespace window {

struct RecordingIndicator {
  std::string label, size;  // "Recording", "34.2 MB". An empty label hides the indicator.
  std::string detail;       // For its tooltip: "0.6 MB/s · 46 h left".
  std::string tip;
  bool saved = false;    // The run so far is saved to a file.
  bool trouble = false;  // It should be saved but is not.
};
RecordingIndicator recording_indicator(const session::Status& status);

// `brief`: only a dot, for narrow windows. The width does not depend on the text, so neighboring
// widgets do not move.
float recording_indicator_width(bool brief);
void draw_recording_indicator(const RecordingIndicator& sign, bool brief);  // At the cursor.

}  // namespace window
