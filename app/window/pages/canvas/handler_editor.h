// Shows a service's handlers as lists of steps, and edits them with the mouse.
#pragma once
#include <optional>
#include <string>

#include "app/window/pages/canvas/handler_edits.h"

namespace window {

class HandlerEditor {
 public:
  void draw(world::Group& service);

 private:
  struct Place {
    std::string handler;
    std::size_t step = 0, action = 0;
    friend bool operator==(const Place&, const Place&) = default;
  };

  // Each returns whether it has changed the handler.
  bool draw_steps(const world::Group& service, NamedHandler& handler);
  bool draw_action(const world::Group& service, NamedHandler& handler, const Place& place);
  bool draw_action_menu(const world::Group& service, handlers::Handler& steps, const Place& place);
  bool draw_action_field(handlers::Action& action);
  void draw_new_handler(world::Group& service);

  std::optional<Place> typing_;  // The action that is being edited as text.
  std::string text_;
  bool naming_ = false;  // A new handler's name is being typed.
  std::string name_;
  bool focuses_ = false;  // One of the two fields has just been opened.
};

}  // namespace window
