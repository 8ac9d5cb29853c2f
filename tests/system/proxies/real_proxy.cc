#include "tests/system/proxies/real_proxy.h"

#include <signal.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "labs/text/strings.h"
#include "tests/support/wait.h"

namespace proxies {
namespace {

// `attach` is bind or connect. Returns -1 if that fails.
int open_socket(const std::string& path, int (*attach)(int, const sockaddr*, socklen_t)) {
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
  path.copy(address.sun_path, sizeof address.sun_path - 1);
  const int socket = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (attach(socket, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0)
    return socket;
  ::close(socket);
  return -1;
}

std::string read_headers(int socket) {
  std::string text;
  char bytes[1024];
  while (!program::has(text, "\r\n\r\n")) {
    const ssize_t count = ::recv(socket, bytes, sizeof bytes, 0);
    if (count <= 0) break;
    text.append(bytes, count);
  }
  return text;
}

void send_text(int socket, const std::string& text) {
  ::send(socket, text.data(), text.size(), MSG_NOSIGNAL);
}

std::string nginx_file(const std::string& http) {
  std::string text =
      "daemon off; master_process off; pid @/pid; error_log @/log; events {}\nhttp { access_log "
      "off;\n";
  for (const std::string use : {"client_body", "proxy", "fastcgi", "uwsgi", "scgi"})
    text += use + "_temp_path @/temp;\n";
  return text + http + "}\n";
}

std::string haproxy_file(const std::string& listen) {
  std::string text = "global\nnbthread 1\nmaxconn 100\nlisten front\nmode http\nbind @/front\n";
  for (const std::string timeout : {"connect", "client", "server", "check"})
    text += "timeout " + timeout + " 30s\n";
  return text + listen + "\n";
}

}  // namespace

Backend::Backend(const std::string& path, char name, Failures fails)
    : listener_(open_socket(path, ::bind)) {
  if (::listen(listener_, 128) != 0) throw std::runtime_error("cannot listen on " + path);
  thread_ = std::thread(&Backend::serve, this, name, std::move(fails));
}

Backend::~Backend() {
  ::shutdown(listener_, SHUT_RDWR);
  thread_.join();
  ::close(listener_);
}

std::vector<Backend::Visit> Backend::visits() const {
  const std::scoped_lock lock(mutex_);
  return visits_;
}

void Backend::serve(char name, const Failures& fails) {
  for (int socket; (socket = ::accept4(listener_, nullptr, nullptr, SOCK_CLOEXEC)) >= 0;
       ::close(socket)) {
    const std::string request = read_headers(socket);
    const std::scoped_lock lock(mutex_);
    const std::string status = fails && fails(visits_.size()) ? "500 Error" : "200 OK";
    visits_.push_back({Clock::now(), request});
    send_text(socket,
              "HTTP/1.0 " + status + "\r\ncontent-length: 0\r\nbackend: " + name + "\r\n\r\n");
  }
}

RealProxy::RealProxy(Program which, const std::string& config, Backend::Failures a_fails) {
  for (const char name : {'a', 'b', 'c'})
    backends_.emplace_back(folder_ / std::string(1, name), name, std::exchange(a_fails, {}));
  const bool is_nginx = which == Program::nginx;
  const std::string text = is_nginx ? nginx_file(config) : haproxy_file(config);
  const std::string file = folder_.file("config", strings::replace_all(text, "@", folder_.path()));
  const program::Words command = is_nginx
                                     ? program::Words{"/usr/sbin/nginx", "-e", "stderr", "-c", file}
                                     : program::Words{"/usr/sbin/haproxy", "-db", "-f", file};
  program::How how;
  how.signal = SIGKILL;
  how.when = [this] { return stop_.load(); };
  process_ = std::async(std::launch::async, program::run, command, how);
  if (eventually([&] { return ::close(open_socket(folder_ / "front", ::connect)) == 0; })) return;
  stop_ = true;
  throw std::runtime_error(command[0] + " has not started: " + process_.get().err);
}

char RealProxy::get() const {
  constexpr std::string_view kHeader = "backend: ";
  const int socket = open_socket(folder_ / "front", ::connect);
  send_text(socket, "GET / HTTP/1.0\r\nHost: shop\r\n\r\n");
  const std::string response = read_headers(socket);
  ::close(socket);
  return program::has(response, " 200 OK") ? response[response.find(kHeader) + kHeader.size()]
                                           : kRefused;
}

}  // namespace proxies
