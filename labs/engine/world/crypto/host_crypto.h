// mechanisms/core/crypto.h, by OpenSSL's libcrypto.
#pragma once

namespace core {
class Crypto;
}

namespace world {

// Any thread may use it.
const core::Crypto* host_crypto();

}  // namespace world
