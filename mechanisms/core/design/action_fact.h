// What an action of a handler has done for a request. A store cannot tell a second charge from a
// second purchase, but a handler can. The world checks these facts (labs/engine/world/effects/).
#pragma once
#include <cstdint>
#include <string>

namespace core {

struct ActionFact {
  enum class Type : std::uint8_t {
    called,       // An endpoint of another service.
    accumulated,  // It has added or appended, so doing it again would count twice.
    read,         // A value on which a later write of the same run depends.
    rewritten,    // That write is acknowledged.
    merged,       // A read has returned siblings, so its store keeps concurrent writes.
    unpublished,  // A row is written, and its message is still to be sent.
    published,
    undone,     // The handler has failed, and takes back what it did.
    read_back,  // An audit has read a key: see interfaces/audit.h.
    // For these three, `action` is its position in the handler, counted from 1.
    reached,    // It begins `count` times. Only for the first action, and those that vary.
    fell_back,  // It has failed, and the handler goes on as if it had not.
    stopped,    // Its step has failed or was declined, and the handler ends here.
  };

  Type type{};
  std::uint64_t trace = 0;  // The user's request.
  // The call or message that has started the handler. It is the same if that comes again.
  std::uint64_t origin = 0;
  std::uint64_t run = 0;     // This execution of the handler.
  std::uint64_t action = 0;  // Tells the actions of a run apart, in the same way in each run.
  std::uint64_t call = 0;    // For `called`: the `origin` that the callee will report.
  std::uint64_t count = 0;
  std::string handler{}, store{}, key{};
  std::string value{};  // That was read.
};

}  // namespace core
